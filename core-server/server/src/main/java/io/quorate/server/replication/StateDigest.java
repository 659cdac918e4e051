package io.quorate.server.replication;

/**
 * Identifies the state of one replica after one entry, in 64 bits.
 *
 * @param zxid applied
 * @param version of the state machine in force after it
 * @param digest rolling digest; equal at equal zxids on every replica, or one of them is wrong
 */
public record StateDigest(long zxid, int version, long digest) {
  /** No state at all. */
  public static final StateDigest NONE = new StateDigest(0, 0, 0);

  /** Whether two servers have the same state after the same zxid. */
  public boolean isSameState(StateDigest other) {
    return digest == other.digest && version == other.version;
  }
}
