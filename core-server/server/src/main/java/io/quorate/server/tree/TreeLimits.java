package io.quorate.server.tree;

import io.quorate.data.internal.ZnodePath;

/**
 * The limits of the tree. They decide whether an operation succeeds, so they belong to the version
 * of the state machine and cannot be configured.
 */
public final class TreeLimits {
  /**
   * Length of a path in UTF-16 code units. A page of names, or of watches to resume, must fit into
   * a frame even if this path is its last one.
   */
  public static final int PATH_CHARS_MAX = 1 << 16;

  /** Number of names in a path. It is limited because a change copies all znodes above. */
  public static final int DEPTH_MAX = 4096;

  /** Bytes of a znode's path and packed access control list that no quota of bytes counts. */
  public static final int UNCOUNTED_BYTES = 256;

  /** Names or paths in one page, even if the client asks for more. */
  public static final int PAGE_MAX = 10_000;

  /** Approximate size of a page in UTF-8 bytes. The name or path that reaches it is the last. */
  public static final int PAGE_BYTES_MAX = 512 * 1024;

  /** Longest time to live, and longest time until an expiry: about 34 years (ZooKeeper's). */
  public static final long LIFETIME_MILLIS_MAX = (1L << 40) - 1;

  private TreeLimits() {}

  /** Whether a znode can have that path. */
  public static boolean isPathPossible(String path) {
    boolean mayBeTooDeep = path.length() > 2 * DEPTH_MAX; // a name and its slash take two
    return path.length() <= PATH_CHARS_MAX
        && (!mayBeTooDeep || depth(path) <= DEPTH_MAX)
        && ZnodePath.isValid(path);
  }

  /** Returns the number of names in a path. */
  public static int depth(String path) {
    int slashes = 0;
    for (int at = path.indexOf('/'); at >= 0; at = path.indexOf('/', at + 1)) {
      slashes++;
    }
    return path.equals(ZnodePath.ROOT) ? 0 : slashes;
  }
}
