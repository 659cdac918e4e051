package io.quorate.server.statemachine;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.session.Refusal;
import io.quorate.server.tree.PathTrie;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeView;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The limits of subtrees. As in ZooKeeper, the znode {@code
 * /zookeeper/quota/<path>/zookeeper_limits} contains the limits of {@code <path>} as text. A znode
 * must satisfy the limits of all subtrees that contain it. Nothing below {@code /zookeeper} is
 * limited, so that a quota can always be changed.
 *
 * <p>The tree knows the sizes. So a check costs one lookup for each component of the path, and
 * nothing if there are no limits. Confined to the node thread.
 */
final class QuotaIndex {

  /** Approximate memory of the limits of one subtree. */
  private static final int LIMITS_BYTES = 48;

  /** The number of warnings that wait for the log. Further ones are dropped. */
  static final int WARNINGS_MAX = 64;

  private static final int WARNING_PATH_CHARS_MAX = 1 << 10;

  private final PathTrie<QuotaLimits> limits = new PathTrie<>();
  private int count;

  /** The subtree whose limits a znode contains; null for all other znodes. */
  static @Nullable String limitedBy(String znode) {
    return subtree(znode, SystemPaths.LIMITS);
  }

  /** The subtree whose size a znode shows; null for all other znodes. */
  static @Nullable String shownBy(String znode) {
    return subtree(znode, SystemPaths.USAGE);
  }

  private static @Nullable String subtree(String znode, String name) {
    if (!znode.startsWith(SystemPaths.QUOTAS + "/") || !znode.endsWith(name)) {
      return null;
    }
    String path = znode.substring(SystemPaths.QUOTAS.length(), znode.length() - name.length());
    return path.isEmpty() ? ZnodePath.ROOT : path;
  }

  /** Sets the limits of a subtree, or removes them with null. Returns the previous limits. */
  @Nullable QuotaLimits put(String subtree, @Nullable QuotaLimits next) {
    QuotaLimits before = limits.put(subtree, next);
    count += (next == null ? 0 : 1) - (before == null ? 0 : 1);
    return before;
  }

  /** Approximate memory of the index. */
  long bytes() {
    return limits.bytes() + (long) LIMITS_BYTES * count;
  }

  boolean isEmpty() {
    return limits.isEmpty();
  }

  /** Whether the subtree has a hard limit now. */
  boolean isHard(String subtree) {
    QuotaLimits present = limits.get(subtree);
    return present != null && present.isHard();
  }

  /** What an operation adds to a subtree. */
  record More(int znodes, long bytes) {}

  /**
   * Refuses an operation that would exceed a hard limit between the root and a path. An operation
   * that does not grow a subtree is always allowed.
   *
   * @param growthAtDepth the growth of the subtree whose root has so many names of the path
   * @param enforced whether hard limits refuse; otherwise they only warn, as soft ones do
   * @param warnings gets a line for each limit that this change exceeds without being refused
   */
  void check(
      TreeView tree,
      String path,
      IntFunction<More> growthAtDepth,
      boolean enforced,
      List<String> warnings) {
    if (SystemPaths.isSystem(path)) {
      return;
    }
    List<@Nullable QuotaLimits> above = limits.along(path);
    List<TreeView.Size> sizes = tree.sizesAlong(path);
    for (int depth = 0; depth < above.size(); depth++) {
      QuotaLimits found = above.get(depth);
      if (found != null) {
        TreeView.Size size = depth < sizes.size() ? sizes.get(depth) : new TreeView.Size(0, 0, 0);
        long znodes = size.znodes();
        long bytes = size.dataBytes() + size.excessBytes();
        if (depth == 0) {
          TreeView.Size attachments = AttachmentRules.sizeBelow(tree, ZnodePath.ROOT);
          znodes -= attachments.znodes();
          bytes -= attachments.dataBytes() + attachments.excessBytes();
        }
        More more = growthAtDepth.apply(depth);
        Growth count = new Growth(path, depth, "znodes", znodes, more.znodes());
        Growth data = new Growth(path, depth, "bytes", bytes, more.bytes());
        if (enforced) {
          count.requireWithin(found.countHard());
          data.requireWithin(found.bytesHard());
        }
        count.warn(found.count(), warnings);
        data.warn(found.bytes(), warnings);
        if (!enforced) {
          count.warn(found.countHard(), warnings);
          data.warn(found.bytesHard(), warnings);
        }
      }
    }
  }

  private static boolean exceeds(long found, long limit) {
    return limit != QuotaLimits.NONE && found > limit;
  }

  /** The growth of the subtree whose root has the first {@code depth} names of a path. */
  private record Growth(String path, int depth, String unit, long before, long more) {
    void requireWithin(long limit) {
      long after = before + more;
      Refusal.unless(more <= 0 || !exceeds(after, limit), ErrorCode.QUOTA_EXCEEDED, limit, after);
    }

    void warn(long limit, List<String> warnings) {
      long after = before + more;
      if (exceeds(after, limit) && !exceeds(before, limit) && warnings.size() < WARNINGS_MAX) {
        int end = 0;
        for (int i = 0; i < depth; i++) {
          int slash = path.indexOf('/', end + 1);
          end = slash < 0 ? path.length() : slash;
        }
        String subtree = path.substring(0, Math.max(1, Math.min(end, WARNING_PATH_CHARS_MAX)));
        warnings.add("%s holds %d %s, its soft quota is %d".formatted(subtree, after, unit, limit));
      }
    }
  }
}
