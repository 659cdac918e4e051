package io.quorate.server.backup;

import io.quorate.data.internal.ClusterId;
import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Progress;
import io.quorate.server.base.XxHash64;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.EpochClock;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.storage.file.ImportedHistory;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;

/**
 * Creates the data directory of the server that founds a new ensemble with a saved state.
 *
 * <p>Nobody knows which zxids the old ensemble issued after the state was saved. So the state moves
 * to the epoch of the {@link EpochClock}. This is only a lower bound, because the founder reads the
 * clock again at its first start. See ADR 0021.
 */
public final class NewEnsemble {
  /** How far the clock may be behind the saved state. */
  private static final long SKEW_SECONDS_MAX = 60;

  private NewEnsemble() {}

  /**
   * Fails unless a new ensemble can be written to this directory.
   *
   * @throws BackupException if it contains the data of a server
   */
  public static void requireEmpty(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    if (RealDisk.isInUse(directory)) {
      throw new BackupException(
          directory + " is in use by a running server. Choose a new directory.");
    }
    List<String> found = ImportedHistory.obstacles(RealDisk.openReadOnly(directory));
    if (!found.isEmpty()) {
      throw new BackupException(
          "%s contains the data of a server: %s. Move it away, or choose a new directory."
              .formatted(directory, found));
    }
  }

  /**
   * Returns an epoch above all that the old ensemble has used.
   *
   * @param knownEpoch the highest epoch in the files of the old ensemble
   * @param savedMillis the time of the saved state
   * @param aboveZxid a zxid that the operator knows to be above all others, or {@link Zxid#NONE}
   * @throws BackupException if the clock is clearly wrong, and the operator has named no zxid
   */
  public static long epochAfter(long knownEpoch, long savedMillis, long aboveZxid, Instant now) {
    long byClock = EpochClock.epochAt(now.toEpochMilli());
    long behind = Math.max(savedMillis / 1000 - now.getEpochSecond(), knownEpoch - byClock);
    if (behind > SKEW_SECONDS_MAX && aboveZxid == Zxid.NONE) {
      throw new BackupException(
          ("The clock of this machine (%s) is behind the saved state (%s, epoch %d), so zxids could"
                  + " repeat. Set the clock, or name the highest zxid ever issued with --above.")
              .formatted(now, Instant.ofEpochMilli(savedMillis), knownEpoch));
    }
    long epoch = Math.max(byClock, Math.max(knownEpoch, Zxid.epoch(aboveZxid)) + 1);
    if (epoch > EpochClock.FIRST_EPOCH_MAX) {
      throw new BackupException(
          "Expected a new epoch up to %d, found %d. Check the clock (%s) and --above."
              .formatted(EpochClock.FIRST_EPOCH_MAX, epoch, now));
    }
    return epoch;
  }

  /**
   * Moves a state to the new epoch and ends its sessions. Their clients have seen later states, so
   * they could believe that they hold locks which this state does not contain.
   */
  public static void begin(StateMachine state, long epoch) {
    long zxid = Zxid.of(epoch, 0);
    state.advance(zxid, state.logTimeMillis());
    for (SessionInfo session : state.sessions().all()) {
      state.apply(
          ++zxid,
          state.logTimeMillis(),
          new Command.ExpireSession(session.id(), session.attachZxid()));
    }
  }

  /**
   * Writes a data directory durably, with a new cluster id and without members.
   *
   * @param endedSessions whether {@link #begin} has ended the sessions. The founder then waits
   *     until their clients have given up their locks
   * @throws StorageException if the directory is in use, has data or cannot be written
   */
  public static void write(
      StateMachine state, boolean endedSessions, Path directory, Progress progress) {
    long drawn = ClusterId.create(System.currentTimeMillis(), new SecureRandom().nextLong(), true);
    long clusterId = endedSessions ? ClusterId.withEndedSessions(drawn) : drawn;
    long hash = XxHash64.mix(state.digest(), clusterId);
    SnapshotMeta meta =
        new SnapshotMeta(
            clusterId,
            state.appliedZxid(),
            hash,
            state.logTimeMillis(),
            List.of(new EpochBoundary(state.appliedZxid(), hash)),
            new Membership(0, List.of()),
            state.version(),
            state.digest());
    try (RealDisk disk = RealDisk.open(directory);
        StateView view = state.view()) {
      progress.begin("Writing " + directory);
      ImportedHistory.write(disk, meta, SnapshotCodec.blocks(view));
    }
  }
}
