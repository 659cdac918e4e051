package io.quorate.recipes.internal.znodes;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Read-only access to znodes, for the functions that inspect a recipe. The console implements it
 * with the state of its server. Applications do not need it.
 *
 * <p>A missing znode looks like one without children. Two reads can see different moments.
 */
public interface ZnodeReader {
  /**
   * Returns a znode with its data, or null if it is missing.
   *
   * @param path the absolute path of the znode
   * @return the znode, or null
   */
  @Nullable Znode get(String path);

  /** As {@link #get}, but larger data counts as none. So hostile data takes no memory. */
  default @Nullable Znode getIfSmall(String path, int bytesMax) {
    ZnodeStat stat = stat(path);
    return stat != null && stat.dataLength() > bytesMax
        ? new Znode(null, stat, stat.mzxid())
        : get(path);
  }

  /**
   * Returns the stat of a znode, or null if it is missing.
   *
   * @param path the absolute path of the znode
   * @return the stat, or null
   */
  @Nullable ZnodeStat stat(String path);

  /**
   * Returns the names of all children, in name order.
   *
   * @param path the absolute path of the znode
   * @return the names, without the path
   */
  List<String> children(String path);

  /**
   * Returns the next names after {@code afterName}. Long names can make the page shorter.
   *
   * @param path the absolute path of the znode
   * @param afterName the last name of the previous page; empty for the first page
   * @param max the largest number of names
   * @return the names in name order; empty after the last page
   */
  List<String> page(String path, String afterName, int max);

  /** Returns the result of costly work. A reader that repeats an inspection does it only once. */
  default <T> T once(List<?> key, Supplier<T> work) {
    return work.get();
  }

  /**
   * Returns the number of children of a znode.
   *
   * @param path the absolute path of the znode
   * @return 0 if the znode is missing
   */
  default int childCount(String path) {
    ZnodeStat stat = stat(path);
    return stat == null ? 0 : stat.numChildren();
  }

  /**
   * Announces that the caller will read the children of a znode. A remote reader then fetches them
   * in pages instead of one by one.
   *
   * @param path the absolute path of the parent
   * @param max the largest number of children, from the first one on
   */
  default void prefetch(String path, int max) {}

  /** {@return the namespace to which the paths of this reader are relative} */
  default String namespace() {
    return ZnodePath.ROOT;
  }
}
