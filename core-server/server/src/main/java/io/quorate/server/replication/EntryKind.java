package io.quorate.server.replication;

/** What the payload of a log entry is. */
public enum EntryKind {
  /**
   * First entry of an epoch, counter 0. It names the leader and the cluster. The same fsync makes
   * history and epoch durable.
   */
  EPOCH(1),
  /**
   * Commands of the state machine, opaque to replication. Each has a zxid of its own, and the last
   * one has that of the entry.
   */
  COMMANDS(2),
  /**
   * A new membership: the voters and observers, each with its incarnation. Majorities follow it as
   * soon as it is in the log.
   */
  MEMBERSHIP(3);

  private final byte wireNumber;

  EntryKind(int wireNumber) {
    this.wireNumber = (byte) wireNumber;
  }

  public byte wireNumber() {
    return wireNumber;
  }

  /** The kind with that number; refuses unknown numbers. */
  public static EntryKind ofWireNumber(int number) {
    for (EntryKind kind : values()) {
      if (kind.wireNumber == number) {
        return kind;
      }
    }
    throw new IllegalArgumentException("unknown entry kind " + number);
  }
}
