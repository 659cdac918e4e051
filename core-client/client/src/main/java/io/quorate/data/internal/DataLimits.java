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

  /** The largest text of a label, in bytes. */
  public static final int LABEL_BYTES_MAX = 2048;

  /** The longest path that can have a history or attachments. */
  public static final int HISTORY_PATH_CHARS_MAX = 1024;

  /**
   * How many znodes with a history one multi can change. ZooKeeper's shell deletes 1,000 at once.
   */
  public static final int HISTORY_VALUES_MAX = 1024;

  /** The number of changes that the history keeps for each value. */
  public static final int HISTORY_VERSIONS_MAX = 100;

  private DataLimits() {}
}
