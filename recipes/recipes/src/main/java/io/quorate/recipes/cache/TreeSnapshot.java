package io.quorate.recipes.cache;

import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A consistent snapshot of all znodes of a {@link TreeCache}. Immutable, if you do not change the
 * arrays.
 *
 * @param zxid the id of the last transaction that this snapshot includes
 * @param znodes by path, in path order
 */
public record TreeSnapshot(long zxid, SortedMap<String, Znode> znodes) {
  /**
   * Copies the map.
   *
   * @param zxid the id of the last transaction that this snapshot includes
   * @param znodes the znodes by path
   */
  public TreeSnapshot {
    znodes = Collections.unmodifiableSortedMap(new TreeMap<>(znodes));
  }

  /**
   * {@return the znode at a path; empty if there was none}
   *
   * @param path the full path of the znode
   */
  public Optional<Znode> get(String path) {
    return Optional.ofNullable(znodes.get(path));
  }

  /**
   * {@return the names of the children, in name order; empty if there was no such znode}
   *
   * @param path the full path of the znode
   */
  public List<String> children(String path) {
    return children(znodes, path);
  }

  static List<String> children(SortedMap<String, Znode> znodes, String path) {
    String below = ZnodePath.child(path, "");
    List<String> names = new ArrayList<>();
    Iterator<String> paths = znodes.tailMap(below).keySet().iterator();
    while (paths.hasNext()) {
      String at = paths.next();
      if (!at.startsWith(below)) {
        break;
      }
      int slash = at.indexOf('/', below.length());
      if (slash >= 0) {
        // Past all that is below that child: 0 is the character after the slash.
        paths = znodes.tailMap(at.substring(0, slash) + '0').keySet().iterator();
      } else if (at.length() > below.length()) {
        names.add(at.substring(below.length()));
      }
    }
    return names;
  }

  @Override
  public String toString() {
    return "TreeSnapshot(" + znodes.size() + " znodes at " + Zxid.format(zxid) + ")";
  }
}
