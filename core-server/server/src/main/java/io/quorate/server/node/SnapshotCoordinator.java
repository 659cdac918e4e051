package io.quorate.server.node;

import io.quorate.server.base.Invariant;
import io.quorate.server.base.OpenViews;
import io.quorate.server.base.RandomSource;
import io.quorate.server.config.StorageConfig;
import io.quorate.server.replication.DiskSpace;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.status.Observers;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the node writes a snapshot. It writes one at a time.
 *
 * <p>When a snapshot is due, the node takes a view of its state. It writes the view when its state
 * was found to agree with that of the other servers, at this entry or a later one. So every
 * snapshot on a disk can be trusted, even by a server that must rebuild its state.
 */
final class SnapshotCoordinator {
  /** Interval of snapshots while the disk is low, if anything was applied. */
  private static final long HURRY_NANOS = 10_000_000_000L;

  /**
   * Each snapshot is taken earlier by up to this part, so that the servers write at different
   * times.
   */
  private static final int JITTER_PERCENT = 40;

  /** Pause after a snapshot was given up, so that attempts do not occupy the disk. */
  private static final long RETRY_NANOS = 5_000_000_000L;

  private final StorageConfig config;
  private final SnapshotPort port;
  private final RandomSource jitter;
  private final DiskGauge disk;
  private final Observers observers;

  private final BackupRequest backup = new BackupRequest();

  private boolean hurried;
  private long hurriedNanos;

  /** Whether the next snapshot is due, however short the log is. */
  private boolean requested;

  // The log since the last snapshot.
  private long entries;
  private long commands;
  private long bytes;

  /** The size of the state at the last snapshot, or less if it has shrunk since. */
  private long stateBytes;

  /** When the last snapshot was taken, or the state was loaded. */
  private long takenNanos;

  /** The present interval is so much of the configured one. */
  private int percent;

  /** The view that waits for the agreement of the other servers; null if there is none. */
  private @Nullable CapturedState taken;

  private @Nullable CapturedState underWay;
  private boolean postponed;

  /** Whether the last snapshot was given up because of its memory, and when. */
  private boolean gaveUp;

  private long gaveUpNanos;

  /** The history was replaced while a snapshot of the old one was being written. */
  private boolean outdated;

  SnapshotCoordinator(
      StorageConfig config,
      SnapshotPort port,
      RandomSource jitter,
      DiskGauge disk,
      Observers observers) {
    this.disk = disk;
    this.observers = observers;
    this.config = config;
    this.port = port;
    this.jitter = jitter;
    restart();
  }

  /** Completes the future with the present state or a later one, when the servers agree on it. */
  void backUp(CompletableFuture<CapturedState> result) {
    backup.begin(result);
  }

  /** An entry with so many commands is applied. */
  void applies(int moreCommands, int moreBytes) {
    entries++;
    commands += moreCommands;
    bytes += moreBytes;
  }

  /** The history was replaced by a snapshot. The next one is due after a whole interval. */
  void replaced() {
    backup.dropTaken();
    dropTaken();
    outdated = underWay != null;
    restart();
  }

  /**
   * Makes a snapshot due because the disk is low. Deleted data frees space only when a newer
   * snapshot allows the server to delete the log and the older snapshots.
   */
  private void hurry(long nowNanos) {
    if (taken == null && commands > 0 && (!hurried || nowNanos - hurriedNanos >= HURRY_NANOS)) {
      hurried = true;
      hurriedNanos = nowNanos;
      requested = true;
    }
  }

  /**
   * Drops the waiting view after a change of the leader or a digest alarm. Another one is taken
   * soon. A later agreement would not validate it, because a write may delete the differing data.
   */
  void dropWaiting() {
    backup.dropTaken();
    if (taken != null) {
      dropTaken();
      requested = true;
    }
  }

  private void dropTaken() {
    if (taken != null) {
      taken.close();
      taken = null;
    }
  }

  /** Bounds the memory of all open views. A snapshot that loses its view is repeated soon. */
  void limitViews(OpenViews views, long bytesMax, long nowNanos) {
    CapturedState own = underWay == null ? taken : underWay;
    boolean wasIntact = own != null && !own.isRevoked();
    views.limitTo(bytesMax);
    if (own != null && wasIntact && own.isRevoked()) {
      dropTaken();
      requested = true;
      gaveUp = true;
      gaveUpNanos = nowNanos;
      String text =
          ("Abandoned a snapshot, because clients replaced more than %d bytes of the state before"
               + " it was written. The next attempt follows in 5 s. If this repeats, use a faster"
               + " disk or a larger heap")
              .formatted(bytesMax);
      observers.forEach(each -> each.notice(text, true));
    }
  }

  /**
   * Takes a view of the present state if a snapshot is due and the disk has room, and writes it
   * when the states of the servers agree.
   *
   * @param agreedZxid newest zxid at which the state was found to agree
   */
  void startIfDue(StateMachine state, Replica replica, long agreedZxid, long nowNanos) {
    backup.advance(state, replica, agreedZxid);
    if (underWay != null || (gaveUp && nowNanos - gaveUpNanos < RETRY_NANOS)) {
      return;
    }
    if (!disk.space().isAmple()) {
      hurry(nowNanos);
    }
    long neededBytes = state.stateBytes();
    if (stateBytes == Long.MAX_VALUE) {
      takenNanos = nowNanos;
    }
    stateBytes = Math.min(stateBytes, neededBytes);
    long commandsMax = config.commandsBetweenSnapshots(stateBytes, nowNanos - takenNanos);
    boolean due =
        requested
            || entries >= config.entriesBetweenSnapshots(stateBytes) * percent / 100
            || commands >= commandsMax * percent / 100
            || bytes >= config.bytesBetweenSnapshots(stateBytes) * percent / 100;
    if ((due || taken != null) && !disk.holdsSnapshot(neededBytes, othersKeepWriting(replica))) {
      postpone(neededBytes);
      return;
    }
    postponed = false;
    if (taken == null && due) {
      taken = CapturedState.of(state, replica);
      restart();
      stateBytes = neededBytes;
      takenNanos = nowNanos;
    }
    CapturedState agreed = taken;
    // The state can be ahead of the own disk, but a start needs the snapshot's entry in the log.
    if (agreed != null
        && agreed.meta().zxid() <= Math.min(agreedZxid, replica.status().durableZxid())) {
      taken = null;
      underWay = agreed;
      port.write(agreed.view(), agreed.meta());
      disk.snapshotBegun(neededBytes);
    }
  }

  private static boolean othersKeepWriting(Replica replica) {
    ReplicaStatus status = replica.status();
    return status.leaderId() != EnsembleMember.NOBODY
        && status.leaderId() != status.nodeId()
        && replica.room().level() != DiskSpace.Level.SCARCE;
  }

  private void postpone(long neededBytes) {
    if (!postponed) {
      postponed = true;
      String text =
          "Cannot write a snapshot: it needs about %d bytes, but only %d are usable"
              .formatted(neededBytes, disk.space().usableBytes());
      observers.forEach(each -> each.notice(text, true));
    }
  }

  /** The snapshot is finished; returns whether it belongs to the present history. */
  boolean finished() {
    disk.snapshotEnded();
    Invariant.present(underWay, "a snapshot was written that nobody asked for").close();
    underWay = null;
    boolean current = !outdated;
    outdated = false;
    return current;
  }

  private void restart() {
    requested = false;
    entries = 0;
    commands = 0;
    bytes = 0;
    stateBytes = Long.MAX_VALUE;
    percent = 100 - (int) jitter.nextBelow(JITTER_PERCENT);
  }
}
