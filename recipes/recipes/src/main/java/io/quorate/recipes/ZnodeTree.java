package io.quorate.recipes;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read-only access to znodes, for the functions that inspect a recipe. The console implements it
 * with the state of its server. Applications do not need it.
 *
 * <p>A missing znode looks like one without children. Two reads can see different moments.
 */
public interface ZnodeTree {
  /** Returns a znode with its data, or null if it is missing. */
  @Nullable Znode get(String path);

  /** Returns the stat of a znode, or null if it is missing. */
  @Nullable ZnodeStat stat(String path);

  /** Returns the names of all children, in name order. */
  List<String> children(String path);

  /** Returns the next names after {@code afterName}. Long names can make the page shorter. */
  List<String> page(String path, String afterName, int max);

  /** Returns the number of znodes below a znode, at any depth. */
  long descendants(String path);

  /** Returns the number of children of a znode. */
  default int childCount(String path) {
    ZnodeStat stat = stat(path);
    return stat == null ? 0 : stat.numChildren();
  }
}
