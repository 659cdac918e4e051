package io.quorate.server.statemachine;

import io.quorate.data.ErrorCode;
import io.quorate.data.ZnodePath;
import io.quorate.server.session.Refusal;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.TreeView;
import java.util.List;
import java.util.TreeMap;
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
  static final String PREFIX = "/zookeeper/quota";
  private static final String LIMITS = "/zookeeper_limits";
  private static final String STATS = "/zookeeper_stats";

  private final TreeMap<String, QuotaLimits> limits = new TreeMap<>();

  /** Length of the longest key so far. Longer prefixes of a path need no lookup. */
  private int longest;

  /** The subtree whose limits a znode contains; null for all other znodes. */
  static @Nullable String limitedBy(String znode) {
    return subtree(znode, LIMITS);
  }

  /** The subtree whose size a znode shows; null for all other znodes. */
  static @Nullable String shownBy(String znode) {
    return subtree(znode, STATS);
  }

  private static @Nullable String subtree(String znode, String name) {
    if (!znode.startsWith(PREFIX + "/") || !znode.endsWith(name)) {
      return null;
    }
    String path = znode.substring(PREFIX.length(), znode.length() - name.length());
    return path.isEmpty() ? ZnodePath.ROOT : path;
  }

  /** Sets the limits of a subtree, or removes them with null. Returns the previous limits. */
  @Nullable QuotaLimits put(String subtree, @Nullable QuotaLimits next) {
    longest = Math.max(longest, subtree.length());
    return next == null ? limits.remove(subtree) : limits.put(subtree, next);
  }

  boolean isEmpty() {
    return limits.isEmpty();
  }

  /** Whether the subtree has a hard limit now. */
  boolean isHard(String subtree) {
    QuotaLimits present = limits.get(subtree);
    return present != null && present.isHard();
  }

  /**
   * Refuses an operation that would exceed a hard limit between the root and a path. An operation
   * that does not grow a subtree is always allowed.
   *
   * @param enforced whether hard limits refuse; otherwise they only warn, as soft ones do
   * @param countsExcess whether long paths and access control lists count as bytes
   * @param warnings gets a line for each limit that this change exceeds without being refused
   */
  void check(
      TreeView tree,
      String path,
      int moreZnodes,
      long moreBytes,
      boolean enforced,
      boolean countsExcess,
      List<String> warnings) {
    if (limits.isEmpty() || (moreZnodes <= 0 && moreBytes <= 0) || TreeLimits.isSystem(path)) {
      return;
    }
    int end = 1;
    while (true) {
      String subtree = path.substring(0, end);
      QuotaLimits found = limits.get(subtree);
      if (found != null) {
        FoundZnode root = tree.at(subtree);
        long znodes = root == null ? 0 : root.descendants() + 1;
        long bytes =
            root == null ? 0 : root.subtreeBytes() + (countsExcess ? root.subtreeExcessBytes() : 0);
        if (enforced) {
          refuse(moreZnodes, znodes, found.countHard());
          refuse(moreBytes, bytes, found.bytesHard());
        }
        warn(subtree, "znodes", found.count(), znodes, moreZnodes, warnings);
        warn(subtree, "bytes", found.bytes(), bytes, moreBytes, warnings);
        if (!enforced) {
          warn(subtree, "znodes", found.countHard(), znodes, moreZnodes, warnings);
          warn(subtree, "bytes", found.bytesHard(), bytes, moreBytes, warnings);
        }
      }
      if (end == path.length() || end >= longest) {
        return;
      }
      int slash = path.indexOf('/', end + 1);
      end = slash < 0 ? path.length() : slash;
    }
  }

  private static void refuse(long more, long before, long limit) {
    Refusal.unless(
        more <= 0 || !exceeds(before + more, limit),
        ErrorCode.QUOTA_EXCEEDED,
        limit,
        before + more);
  }

  private static boolean exceeds(long found, long limit) {
    return limit != QuotaLimits.NONE && found > limit;
  }

  private static void warn(
      String subtree, String what, long limit, long before, long more, List<String> warnings) {
    if (exceeds(before + more, limit) && !exceeds(before, limit)) {
      warnings.add(
          "%s holds %d %s, its soft quota is %d".formatted(subtree, before + more, what, limit));
    }
  }
}
