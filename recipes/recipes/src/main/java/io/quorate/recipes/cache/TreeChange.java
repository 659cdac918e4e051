package io.quorate.recipes.cache;

import io.quorate.client.Znode;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.ZnodeChange;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes in a {@link TreeCache} since its listener was last called.
 *
 * @param zxid the id of the last transaction that these changes include
 * @param changes in path order, at most one for each znode
 */
public record TreeChange(long zxid, List<ZnodeChange> changes) {
  /**
   * Copies the list.
   *
   * @param zxid the zxid of the last change
   * @param changes the changes in path order
   */
  public TreeChange {
    changes = List.copyOf(changes);
  }

  /** Null if nothing is left of both. */
  static @Nullable TreeChange merge(TreeChange earlier, TreeChange later) {
    TreeMap<String, ZnodeChange> all = new TreeMap<>();
    earlier.changes.forEach(change -> all.put(change.path(), change));
    for (ZnodeChange change : later.changes) {
      ZnodeChange before = all.remove(change.path());
      Znode was = before == null ? change.was() : before.was();
      if (ZnodeChange.isOne(was, change.now())) {
        all.put(change.path(), new ZnodeChange(change.path(), was, change.now()));
      }
    }
    return all.isEmpty() ? null : new TreeChange(later.zxid, List.copyOf(all.values()));
  }

  @Override
  public String toString() {
    return "TreeChange(%d changes up to %s)".formatted(changes.size(), Zxid.format(zxid));
  }
}
