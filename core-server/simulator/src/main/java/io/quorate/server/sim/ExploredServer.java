package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.RandomSource;
import io.quorate.server.node.RealClock;
import io.quorate.server.node.StorageWorker;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaConfig;
import io.quorate.server.replication.ReplicaConfigBuilder;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.file.FileStorage;
import io.quorate.server.storage.file.SimDisk;
import io.quorate.server.storage.file.StorageOptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replica with its storage worker and a simulated disk. It has no clients and no state machine.
 */
final class ExploredServer {
  private static final StorageOptions OPTIONS = new StorageOptions(4 << 10, 1);

  /**
   * Holds the newest one or two entries. Without a cache, a leader would read each entry from its
   * disk before it sends it, and no follower could be ahead of that disk.
   */
  private static final int CACHE_BYTES = 400;

  private final int id;
  private final ExplorerInvariants invariants;
  private final UnsyncedData.Chooser survivors = new UnsyncedData.Chooser(Xoshiro256.ofSeed(1));
  private final DurableLog log = new DurableLog();
  private SimDisk disk = new SimDisk(survivors);
  private @Nullable DurableLog lostLog;
  private @Nullable HardState hardState;
  private int incarnations;
  private int unsyncedChanges;
  private boolean hangs;

  // The replica of the current incarnation.
  private @Nullable Replica replica;
  private @Nullable StorageWorker worker;
  private List<Effect.Storage> submitted = new ArrayList<>();

  ExploredServer(int id, ExplorerInvariants invariants) {
    this.id = id;
    this.invariants = invariants;
  }

  int id() {
    return id;
  }

  boolean isUp() {
    return replica != null;
  }

  Replica replica() {
    return replica;
  }

  /** Null if it is down. */
  @Nullable ReplicaStatus status() {
    return replica == null ? null : replica.status();
  }

  /** What its disk is known to hold. */
  DurableLog log() {
    return log;
  }

  /** The log of the lost disk. Null once the new disk counts. */
  @Nullable DurableLog lostLog() {
    return lostLog;
  }

  /** The last hard state that the server saved or recovered. */
  @Nullable HardState hardState() {
    return hardState;
  }

  void readmitted() {
    lostLog = null;
  }

  SimDisk disk() {
    return disk;
  }

  /** The number of unsynced changes whose fate the last power failure decided. */
  int unsyncedChanges() {
    return unsyncedChanges;
  }

  boolean hangs() {
    return hangs;
  }

  /** Makes the disk hang or resume. */
  void hang(boolean nowHangs) {
    hangs = nowHangs;
  }

  boolean hasWork() {
    return !submitted.isEmpty();
  }

  /** Starts the process and returns the first input for its replica. */
  Input start(Membership configured, RandomSource random) {
    incarnations++;
    open();
    Recovered found = worker.recover(null, random);
    invariants.recovered(this, found);
    log.recovered(found.log());
    hardState = found.hardState();
    ReplicaConfig config =
        new ReplicaConfigBuilder(id, configured)
            .withTimings(60 * SimConfig.MILLI, 350 * SimConfig.MILLI, 700 * SimConfig.MILLI)
            .withLimits(new ReplicaConfig.Limits(CACHE_BYTES, 600, 2_000, 700, 7, Zxid.COUNTER_MAX))
            .build();
    replica = new Replica(config, random);
    return new Input.Start(found);
  }

  int incarnations() {
    return incarnations;
  }

  private Storage open() {
    Storage storage = new FileStorage(disk, id, OPTIONS, text -> {});
    worker = new StorageWorker(storage, new RealClock(), event -> {});
    return storage;
  }

  void submit(Effect.Storage effect) {
    submitted.add(effect);
  }

  /** Executes all pending storage work. */
  List<Input> work() {
    List<Effect.Storage> batch = submitted;
    submitted = new ArrayList<>();
    List<Input> done = new ArrayList<>();
    List<Effect.Storage> appends = new ArrayList<>();
    for (Effect.Storage effect : batch) {
      if (effect instanceof Effect.Append append) {
        log.wrote(append.entries());
        appends.add(effect);
        continue;
      }
      append(appends, done);
      if (effect instanceof Effect.Truncate cut) {
        invariants.truncating(this, cut.afterZxid());
        log.truncated(cut.afterZxid());
      } else if (effect instanceof Effect.SaveHardState save) {
        hardState = save.hardState();
      }
      done.addAll(worker.execute(List.of(effect)));
    }
    append(appends, done);
    return done;
  }

  private void append(List<Effect.Storage> appends, List<Input> done) {
    if (!appends.isEmpty()) {
      done.addAll(worker.execute(appends));
      log.synced();
      appends.clear();
    }
  }

  void die(UnsyncedData unsynced) {
    replica = null;
    worker = null;
    submitted = new ArrayList<>();
    if (unsynced.isPowerCut()) {
      survivors.follow(unsynced);
      disk.crash();
      unsyncedChanges = survivors.changes();
      survivors.follow(UnsyncedData.ANY);
    } else {
      disk.kill();
    }
  }

  /** Replaces the disk with an empty one. */
  void wipe() {
    DurableLog lost = new DurableLog();
    lost.recovered(log.identifiers());
    lostLog = lost;
    log.wiped();
    hardState = null;
    disk = new SimDisk(survivors);
  }

  /**
   * Runs recovery on the disk of a dead server and returns the result. This may modify the disk.
   */
  Recovered peek() {
    Recovered found = open().recover();
    worker = null;
    disk.kill();
    return found;
  }

  /** Entries that its storage was given and has not begun to write. */
  List<LogEntry> pending() {
    List<LogEntry> entries = new ArrayList<>();
    for (Effect.Storage effect : submitted) {
      if (effect instanceof Effect.Append append) {
        entries.addAll(append.entries());
      }
    }
    return entries;
  }
}
