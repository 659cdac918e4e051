package io.quorate.server.replication;

/** The purpose of a request for a quorum round. It decides which entries the request waits for. */
public enum ConfirmKind {
  /**
   * A linearizable read or a sync. It waits for all entries that the leader has acknowledged,
   * because a follower may have committed them.
   */
  READ(1),
  /**
   * A renewal of sessions. It waits only until the leader knows which of these entries were
   * committed, because sessions must stay alive while disks hang.
   */
  PING(2);

  private final int wireNumber;

  ConfirmKind(int wireNumber) {
    this.wireNumber = wireNumber;
  }

  public int wireNumber() {
    return wireNumber;
  }

  /** Returns the kind with a number; fails if there is none. */
  public static ConfirmKind ofWireNumber(int number) {
    for (ConfirmKind kind : values()) {
      if (kind.wireNumber == number) {
        return kind;
      }
    }
    throw new IllegalArgumentException("unknown kind of confirmation " + number);
  }
}
