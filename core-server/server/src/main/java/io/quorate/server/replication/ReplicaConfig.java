package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;

/**
 * What a replica is told before it starts. Times are nanoseconds.
 *
 * @param nodeId this server's id; a member of {@code configured}
 * @param configured the servers as the configuration names them; incarnations 0
 * @param heartbeatNanos between two heartbeats of a leader
 * @param electionTimeoutMinNanos a follower that heard of its leader within this time does not help
 *     in another election; also the inclusive lower bound of the random silence after which it
 *     looks for a leader itself
 * @param electionTimeoutMaxNanos exclusive upper bound of the random time that an election may
 *     take; a leader that does not hear of a quorum for this long steps down
 * @param staysWhenRemoved whether this server waits to be added again, instead of stopping
 * @param needsImport whether this server refuses to found an ensemble without an imported state
 * @param foundingDelayNanos how long a server without a history listens for an existing ensemble
 *     before it helps to found one
 * @param restoreDelayNanos how long after a restore clients may still rely on their old locks
 */
public record ReplicaConfig(
    int nodeId,
    Membership configured,
    long heartbeatNanos,
    long electionTimeoutMinNanos,
    long electionTimeoutMaxNanos,
    boolean staysWhenRemoved,
    boolean needsImport,
    long foundingDelayNanos,
    long restoreDelayNanos,
    Limits limits) {
  /**
   * Sizes that only tests change, except the first.
   *
   * @param tailCacheBytesMax memory for the newest entries
   * @param appendBytesMax size of one append message, about; also of one read of the log
   * @param inFlightBytesMax sent to one follower and not yet acknowledged; also delivered and not
   *     yet durable
   * @param snapshotChunkBytes size of one piece of a snapshot
   * @param deliverEntriesMax entries in one delivery
   * @param counterMax counter from which on a leader changes the epoch; one entry may exceed it
   */
  public record Limits(
      long tailCacheBytesMax,
      int appendBytesMax,
      int inFlightBytesMax,
      int snapshotChunkBytes,
      int deliverEntriesMax,
      long counterMax) {
    /** The size of the tail cache, unless the memory budget is small. */
    public static final long TAIL_CACHE_BYTES = 32L << 20;

    /** Counters left when a leader begins to change the epoch. */
    private static final long COUNTER_RESERVE = 1L << 20;

    /** The limits of production. */
    public Limits(long tailCacheBytesMax) {
      this(
          tailCacheBytesMax,
          512 << 10,
          8 << 20,
          256 << 10,
          4_000,
          Zxid.COUNTER_MAX - COUNTER_RESERVE);
    }
  }

  public ReplicaConfig {
    Invariant.check(configured.member(nodeId) != null, "server %d is not configured", nodeId);
    Invariant.check(
        2 * heartbeatNanos < electionTimeoutMinNanos
            && electionTimeoutMinNanos < electionTimeoutMaxNanos,
        "election timeout of %d to %d ns with a heartbeat every %d ns",
        electionTimeoutMinNanos,
        electionTimeoutMaxNanos,
        heartbeatNanos);
  }

  /**
   * The exclusive upper bound of the silence after which a follower looks for another leader. The
   * range is narrow, because clients wait meanwhile and the pre-vote settles most ties.
   */
  long leaderSilenceMaxNanos() {
    return Math.min(electionTimeoutMaxNanos, electionTimeoutMinNanos + electionTimeoutMinNanos / 7);
  }

  /** A server whose acknowledgements take this long counts as slow. */
  long fastSyncNanosMax() {
    return electionTimeoutMinNanos / 2;
  }
}
