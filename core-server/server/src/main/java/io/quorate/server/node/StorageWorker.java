package io.quorate.server.node;

import io.quorate.server.base.NodeClock;
import io.quorate.server.base.RandomSource;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.status.Observers;
import io.quorate.server.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes storage effects in order, with group commit: consecutive appends share one sync, and
 * their completions are given only after it.
 *
 * <p>Confined to the log thread (or the simulator's), except {@link #busyNanos}. A {@link
 * io.quorate.server.storage.StorageException} passes through: none of the completions of the call
 * may be used then, and the process ends (R16).
 */
public final class StorageWorker {
  private static final long IDLE = Long.MIN_VALUE;

  private final Storage storage;
  private final NodeClock clock;
  private final Observers observers;

  /** Completions of entries that are appended, but not synced. */
  private final List<Input> unsynced = new ArrayList<>();

  private int unsyncedEntries;
  private long unsyncedBytes;

  /** Start of the present operation, or {@link #IDLE}. */
  private volatile long busySinceNanos = IDLE;

  /**
   * @param clock measures the operations
   * @param observers told of each operation, on the thread of this worker
   */
  public StorageWorker(Storage storage, NodeClock clock, Observers observers) {
    this.storage = storage;
    this.clock = clock;
    this.observers = observers;
  }

  /** Returns the duration of the present operation so far; 0 if there is none. Any thread. */
  public long busyNanos() {
    long since = busySinceNanos;
    return since == IDLE ? 0 : Math.max(1, clock.monotonicNanos() - since);
  }

  private void begin() {
    busySinceNanos = clock.monotonicNanos();
  }

  /** Ends the present operation; returns its duration. */
  private long end() {
    long nanos = clock.monotonicNanos() - busySinceNanos;
    busySinceNanos = IDLE;
    return nanos;
  }

  /**
   * Recovers the data of the server and begins a new incarnation of it, which is durable on return.
   * So an older copy of the data directory can be told from the present one.
   *
   * @param rebuilt what was wrong with the state; null if nothing was
   * @param random gives the incarnation its number
   */
  public Recovered recover(@Nullable Divergence rebuilt, RandomSource random) {
    Recovered found = storage.recover(rebuilt == null ? Long.MAX_VALUE : rebuilt.trustedZxid());
    Recovered begun = found.inNewIncarnation(random.nextLong() | 1); // never 0
    HardState hardState = begun.hardState();
    if (hardState != null && !hardState.equals(found.hardState())) {
      storage.saveHardState(hardState);
    }
    return begun;
  }

  /** Executes all; everything is durable on return. Returns the completions, in order. */
  public List<Input> execute(List<Effect.Storage> effects) {
    List<Input> done = new ArrayList<>(effects.size());
    for (Effect.Storage effect : effects) {
      if (effect instanceof Effect.Append append) {
        append(append);
        continue;
      }
      syncAppended(done);
      begin();
      Input completion = executeAlone(effect);
      end();
      observers.forEach(each -> each.stored(effect, completion));
      if (completion != null) {
        done.add(completion);
      }
    }
    syncAppended(done);
    return done;
  }

  /** Call this after a while without work; see {@link Storage#settle}. */
  public void settle() {
    begin();
    storage.settle();
    end();
  }

  private void append(Effect.Append append) {
    List<LogEntry> entries = append.entries();
    begin();
    storage.append(entries);
    end();
    unsyncedEntries += entries.size();
    for (LogEntry entry : entries) {
      unsyncedBytes += entry.payload().length;
    }
    unsynced.add(new Input.Appended(entries.get(entries.size() - 1).zxid()));
  }

  private void syncAppended(List<Input> done) {
    if (unsynced.isEmpty()) {
      return;
    }
    begin();
    storage.sync();
    long nanos = end();
    observers.forEach(each -> each.logSynced(unsyncedEntries, unsyncedBytes, nanos));
    unsyncedEntries = 0;
    unsyncedBytes = 0;
    done.addAll(unsynced);
    unsynced.clear();
  }

  /** Executes any effect but an append; returns null if the node awaits no completion. */
  private @Nullable Input executeAlone(Effect.Storage effect) {
    if (effect instanceof Effect.SaveHardState save) {
      storage.saveHardState(save.hardState());
      return new Input.HardStateSaved();
    }
    if (effect instanceof Effect.Truncate truncate) {
      storage.truncateAfter(truncate.afterZxid(), truncate.afterHash());
      return new Input.Truncated();
    }
    if (effect instanceof Effect.Repair repair) {
      storage.repair(repair.entries());
      return new Input.Repaired();
    }
    if (effect instanceof Effect.ReadLog read) {
      return new Input.LogRead(storage.read(read.afterZxid(), read.maxBytes()));
    }
    if (effect instanceof Effect.ReadSnapshotChunk read) {
      return readPiece(read);
    }
    if (effect instanceof Effect.Retain retain) {
      return new Input.LogPurged(storage.retain(retain.pinned()));
    }
    if (effect instanceof Effect.MeasureSpace) {
      return new Input.SpaceMeasured(storage.usableBytes());
    }
    return executeStaged(effect);
  }

  private Input readPiece(Effect.ReadSnapshotChunk read) {
    Storage.Piece piece =
        storage.readSnapshotPiece(read.snapshotZxid(), read.offset(), read.maxBytes());
    return piece == null
        ? new Input.SnapshotChunkRead(read.offset(), null, 0, 0)
        : new Input.SnapshotChunkRead(
            read.offset(), piece.bytes(), piece.totalLength(), piece.checksum());
  }

  private @Nullable Input executeStaged(Effect.Storage effect) {
    if (effect instanceof Effect.StageBegin) {
      storage.stageBegin();
      return null;
    }
    if (effect instanceof Effect.StageChunk chunk) {
      storage.stagePiece(chunk.offset(), chunk.bytes());
      return new Input.StageStored(chunk.stage(), chunk.offset() + chunk.bytes().length);
    }
    if (effect instanceof Effect.StageSeal seal) {
      return new Input.StageSealed(seal.stage(), storage.stageSeal());
    }
    if (effect instanceof Effect.StageDrop) {
      storage.stageDrop();
      return null;
    }
    if (effect instanceof Effect.StageAppend append) {
      storage.stageAppend(append.entries());
      return null;
    }
    if (effect instanceof Effect.StageSwitch change) {
      return new Input.HistorySwitched(
          change.keepsLog() ? storage.stageAdopt() : storage.stageSwitch());
    }
    throw new IllegalArgumentException("unknown storage effect " + effect);
  }
}
