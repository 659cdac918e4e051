package io.quorate.server.tree;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;

/** The paths that ZooKeeper reserves for its own znodes. */
public final class SystemPaths {
  public static final String ROOT = "/zookeeper";
  public static final String CONFIG = ROOT + "/config";

  /** The quota of {@code /a} is in the children of {@code QUOTAS + "/a"}. */
  public static final String QUOTAS = ROOT + "/quota";

  /** The suffix of the znode with the limits of a quota. */
  public static final String LIMITS = "/zookeeper_limits";

  /** The suffix of the znode with the usage of a quota. */
  public static final String USAGE = "/zookeeper_stats";

  private SystemPaths() {}

  /** Whether a path is {@code /zookeeper} or below it. */
  public static boolean isSystem(String path) {
    return ZnodePath.isInSubtree(path, ROOT);
  }

  /** Whether a system path is outside the attachments, which have their own rules. */
  public static boolean isOfZooKeeper(String path) {
    return isSystem(path) && !Attachments.contains(path);
  }

  /** Whether a znode exists from the start and cannot be deleted. */
  public static boolean isBuiltIn(String path) {
    return path.equals(ZnodePath.ROOT)
        || path.equals(ROOT)
        || path.equals(CONFIG)
        || path.equals(QUOTAS);
  }

  /** Number of built-in children, which the counters of a znode do not include. */
  public static int builtInChildren(String path) {
    return path.equals(ZnodePath.ROOT) ? 1 : path.equals(ROOT) ? 2 : 0;
  }
}
