package io.quorate.data;

/**
 * Limits that the client and the servers share. They affect the results of operations, so a change
 * needs a new version of the state machine.
 */
public final class DataLimits {
  /** The largest data of a znode, in bytes. */
  public static final int DATA_BYTES_MAX = 1 << 20;

  /** The largest number of operations in a multi. */
  public static final int MULTI_OPS_MAX = 4096;

  private DataLimits() {}
}
