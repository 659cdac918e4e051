package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What storage found on disk at the start, or has after an installed history: durable, verified,
 * nothing from memory.
 *
 * @param hardState null if there is no valid superblock slot: an empty or wiped data directory
 * @param snapshot the newest verified snapshot, or null
 * @param log identifiers of every retained entry; its base is at or below the snapshot, or 0
 * @param holes entries that are known by identifier but damaged; a server with one above its
 *     snapshot does not lead until it was repaired
 * @param records the readable entries that are no commands, in order; they name the members of the
 *     ensemble
 * @param lastTimeMillis time of the last entry; 0 if there is none or it is damaged
 */
public record Recovered(
    @Nullable HardState hardState,
    @Nullable SnapshotMeta snapshot,
    LogIdentifiers log,
    List<Hole> holes,
    List<LogEntry> records,
    long lastTimeMillis) {
  /** An empty disk. */
  static final Recovered NOTHING =
      new Recovered(null, null, new LogIdentifiers(Zxid.NONE, 0), List.of(), List.of(), 0);

  public Recovered {
    holes = List.copyOf(holes);
    records = List.copyOf(records);
  }

  /**
   * The same for the next incarnation of the server. Its hard state has to be saved before the
   * server says anything. A server without an ensemble has no incarnation to continue.
   */
  public Recovered inNewIncarnation(long incarnation) {
    HardState next =
        hardState == null || hardState.clusterId() == 0
            ? hardState
            : hardState.inNewIncarnation(incarnation);
    return new Recovered(next, snapshot, log, holes, records, lastTimeMillis);
  }

  /** A damaged entry whose identifier survived. */
  public record Hole(long zxid, String where, String what) {}
}
