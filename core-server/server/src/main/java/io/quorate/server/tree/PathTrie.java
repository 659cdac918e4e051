package io.quorate.server.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A map from paths to values that finds the values of all ancestors of a path in one pass. A map of
 * whole paths would need a substring for each ancestor, which takes quadratic time.
 *
 * <p>Paths must begin with a slash. Not thread-safe.
 */
public final class PathTrie<V> {
  /** Approximate memory of a name without its text. */
  private static final int NAME_BYTES = 160;

  private final Branch<V> root = new Branch<>("");
  private long bytes;

  private static final class Branch<V> {
    final String name;
    final TreeMap<String, Branch<V>> children = new TreeMap<>();
    @Nullable V value;

    Branch(String name) {
      this.name = name;
    }

    boolean isEmpty() {
      return value == null && children.isEmpty();
    }

    long bytes() {
      return NAME_BYTES + (long) Character.BYTES * name.length();
    }
  }

  /** Sets the value of a path, or removes it with null. Returns the previous value. */
  public @Nullable V put(String path, @Nullable V value) {
    List<Branch<V>> branches = branches(path, true);
    Branch<V> last = branches.get(branches.size() - 1);
    V before = last.value;
    last.value = value;
    for (int i = branches.size() - 1; i > 0 && branches.get(i).isEmpty(); i--) {
      branches.get(i - 1).children.remove(branches.get(i).name);
      bytes -= branches.get(i).bytes();
    }
    return before;
  }

  /** Returns the value of a path; null if it has none. */
  public @Nullable V get(String path) {
    List<@Nullable V> values = along(path);
    int depth = TreeLimits.depth(path);
    return depth < values.size() ? values.get(depth) : null;
  }

  /**
   * Returns the values from the root down to a path. The index is the depth, and null stands for no
   * value. The list may end early if no value follows.
   */
  public List<@Nullable V> along(String path) {
    List<@Nullable V> values = new ArrayList<>();
    for (Branch<V> branch : branches(path, false)) {
      values.add(branch.value);
    }
    return values;
  }

  private List<Branch<V>> branches(String path, boolean create) {
    List<Branch<V>> branches = new ArrayList<>();
    Branch<V> at = root;
    branches.add(at);
    for (int from = 1; from < path.length() && (create || !at.children.isEmpty()); ) {
      int slash = path.indexOf('/', from);
      String name = path.substring(from, slash < 0 ? path.length() : slash);
      Branch<V> next = at.children.get(name);
      if (next == null) {
        if (!create) {
          break;
        }
        next = new Branch<>(name);
        at.children.put(name, next);
        bytes += next.bytes();
      }
      branches.add(next);
      at = next;
      from += name.length() + 1;
    }
    return branches;
  }

  /** Returns the memory that a path needs if it shares no name with others. */
  public static long bytesMax(String path) {
    return NAME_BYTES * (long) TreeLimits.depth(path) + (long) Character.BYTES * path.length();
  }

  public boolean isEmpty() {
    return root.isEmpty();
  }

  /** Approximate memory without the values. It depends only on the present paths. */
  public long bytes() {
    return bytes;
  }
}
