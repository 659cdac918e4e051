package io.quorate.data.internal;

/**
 * Limits that the client and the servers share. They affect the results of operations, so a change
 * needs a new version of the state machine.
 */
public final class DataLimits {
  /** The largest data of a znode, in bytes. */
  public static final int DATA_BYTES_MAX = 1 << 20;

  /** The largest number of operations in a multi. */
  public static final int MULTI_OPS_MAX = 4096;

  /** The largest size of the message and the commit of a release together, in bytes. */
  public static final int RELEASE_TEXT_BYTES_MAX = 1024;

  /** The longest path of a value in a release. */
  public static final int RELEASE_PATH_CHARS_MAX = 1024;

  /** The number of changes that the history keeps for each value. */
  public static final int HISTORY_VERSIONS_MAX = 100;

  private DataLimits() {}
}
