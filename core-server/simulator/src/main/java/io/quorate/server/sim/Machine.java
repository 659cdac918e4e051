package io.quorate.server.sim;

import io.quorate.data.OpResult;
import io.quorate.data.Zxid;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.base.RandomSource;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.node.DivergedException;
import io.quorate.server.node.Node;
import io.quorate.server.node.NodePorts;
import io.quorate.server.node.RemovedException;
import io.quorate.server.node.SnapshotPort;
import io.quorate.server.node.SnapshotThread;
import io.quorate.server.node.StorageWorker;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaConfig;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.ReplicaStatus.Role;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateDefect;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CrashError;
import io.quorate.server.storage.file.FileStorage;
import io.quorate.server.storage.file.SimDisk;
import io.quorate.server.storage.file.SnapshotFiles;
import io.quorate.server.storage.file.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One simulated computer with a disk, a clock and one process at a time. Each process is a real
 * {@link Node}, whose log thread and snapshot thread are separate actors. The disk outlives the
 * processes.
 *
 * <p>A process can die at any disk operation, at any effect and between events. It can also be
 * paused, and its inputs then wait.
 */
final class Machine {
  private static final long MILLI = SimConfig.MILLI;
  private static final long SECOND = SimConfig.SECOND;
  private static final long HEARTBEAT_NANOS = 60 * MILLI;
  private static final long ELECTION_MIN_NANOS = 350 * MILLI;
  private static final long ELECTION_MAX_NANOS = 700 * MILLI;
  private static final long TURN_NANOS_MAX = 200_000;
  private static final int SWEEP_BATCH = 3;

  /** Free space is measured often, so that a tiny reserve is enough. */
  private static final Duration MEASURE_INTERVAL = Duration.ofMillis(100);

  /** More than any run uses up. */
  private static final long EPOCHS_LEFT = 2_000;

  /** Thrown when the process detects that its state has diverged. */
  private static final class SelfRebuild extends Error {
    private static final long serialVersionUID = 1L;

    private final transient Divergence divergence;

    SelfRebuild(Divergence divergence) {
      super(divergence.describe(), null, false, false);
      this.divergence = divergence;
    }
  }

  /** Thrown when the process halts itself with a message for the operator. */
  private static final class SelfEnd extends Error {
    private static final long serialVersionUID = 1L;

    SelfEnd(String reason) {
      super(reason, null, false, false);
    }
  }

  /** The process ends because it is no longer a member. */
  private static final class Removed extends Error {
    private static final long serialVersionUID = 1L;

    Removed() {
      super("removed", null, false, false);
    }
  }

  private final Simulation simulation;
  private final World world;
  private final SimConfig config;
  private final int id;
  private final Xoshiro256 random;
  private final Unsynced.Chooser survivors;
  private final SimClock clock;
  private final DiskRecord record;

  private @Nullable ServerConfig nodeConfig;
  private SimDisk disk;
  private long incarnation;
  private boolean alive;
  private boolean ioErrorInjected;

  /** The incarnation in which the disk had an I/O error, or -1. */
  private long incarnationOfIoError = -1;

  /**
   * Counts how often the disk was filled, so that the end of one filling does not undo a later one.
   */
  private int fillings;

  /** Whether the filling left all voters enough space, and only their own logs have grown since. */
  private boolean reserveMustHold;

  /** Whether a history from the leader is being installed, or may have left temporary files. */
  private boolean stages;

  private long slowNanos;

  /** Identifies the pending work of the log thread. Work with another ticket is cancelled. */
  private long workTicket;

  private long pausedUntilNanos;
  private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
  private long effectsUntilDeath = -1;
  private long downTimeAfterDeath;

  /** What the next crash does to unsynced data. Null if that is random. */
  private @Nullable Unsynced deathToCome;

  private int deathsToCome;
  private boolean diesChanging;

  /** An earlier content of the disk, and the hard state that it contains. */
  private record Image(Map<String, byte[]> files, @Nullable HardState hardState) {}

  private @Nullable Image image;

  private boolean staysDown;

  /** Whether there is no machine with this id at the moment. */
  private boolean spare;

  /** The members in the configuration file. Null if the next start gets a new file. */
  private @Nullable Membership configured;

  private final BitSet peers = new BitSet();
  private Simulation.Isolation isolation = Simulation.Isolation.NONE;

  private long refusedWritesAtStart;
  private boolean upgraded;
  private @Nullable Divergence toRebuild;

  /** Whether the state was ever altered. It may then differ until the divergence is detected. */
  private boolean wasAltered;

  // The following fields belong to the current incarnation.
  private boolean alterNext;
  private boolean altered;
  private boolean differed;
  private @Nullable Replica replica;
  private @Nullable Node node;
  private @Nullable Storage storage;
  private @Nullable StorageWorker worker;
  private final List<Effect.Storage> submitted = new ArrayList<>();
  private boolean storageBusy;
  private long lastDoneNanos;
  private boolean turnPending;
  private @Nullable ReplicaStatus seen;
  private long declaredZxid;

  Machine(Simulation simulation, World world, SimConfig config, int id) {
    this.simulation = simulation;
    this.world = world;
    this.config = config;
    this.id = id;
    random = world.random("machine/" + id);
    survivors = new Unsynced.Chooser(world.random("disk/" + id));
    disk = new SimDisk(survivors);
    record = new DiskRecord(id, world.marks());
    spare = id > config.servers() - config.spares();
    long rate = config.clockRatePpm();
    clock =
        new SimClock(
            world,
            random.between(0, 1_000_000) * SECOND,
            rate == 0 ? 0 : random.between(-rate, rate),
            random.between(-60_000, 60_000));
    if (!spare && config.faults().nearLimits()) {
      ageEpoch();
    }
  }

  int id() {
    return id;
  }

  /** Counts the starts of the process; messages for an earlier incarnation are lost. */
  long incarnation() {
    return incarnation;
  }

  /** Whether a node runs and can be reached. */
  boolean isUp() {
    return alive && node != null;
  }

  /** What its disk is known to hold. */
  DiskRecord record() {
    return record;
  }

  DurableLog log() {
    return record.log();
  }

  boolean isVoter() {
    return simulation.ghost().members().isVoter(id);
  }

  /** Whether its disk counts towards quorums. */
  boolean counts() {
    return record.isKept() && isVoter();
  }

  boolean isMember() {
    return simulation.ghost().members().member(id) != null;
  }

  /** Whether its process dials that server, and treats it as a peer. */
  boolean knows(int peer) {
    return peers.get(peer);
  }

  void setPeers(List<EnsembleMember> known) {
    peers.clear();
    known.forEach(peer -> peers.set(peer.id()));
  }

  /** Whether its disk has a membership that names it. Only then can it notice a removal. */
  boolean hasJoined() {
    HardState hardState = record.hardState();
    return hardState != null && hardState.membership() != null;
  }

  /** In a run with upgrades, a machine restarts at some time with a future release. */
  private int knownVersion() {
    return StateMachine.VERSION + (config.faults().upgrade() && upgraded ? 1 : 0);
  }

  /**
   * Replaces this machine with a new one that has the same id and an empty disk. It starts after a
   * delay.
   */
  void replaceByNewOne(long delayNanos) {
    spare = true;
    upgraded = true; // the version in force may have been raised
    world.after(0, () -> wipe(0));
    world.after(
        delayNanos,
        () -> {
          spare = false;
          start();
        });
  }

  /** An operator brings the configuration file up to date, and restarts the server. */
  void reconfigure() {
    configured = null;
    dieAndRestart(false, MILLI);
  }

  /** Whether its disk has that committed entry, or a state after it. */
  boolean holds(LogEntry entry) {
    return log().baseZxid() >= entry.zxid()
        || log().identifiers().contains(entry.zxid(), entry.chainHash());
  }

  boolean hasRot() {
    return record.hasRot();
  }

  SimClock clock() {
    return clock;
  }

  @Nullable ReplicaStatus status() {
    return alive && replica != null && node != null ? replica.status() : null;
  }

  /**
   * The timestamp that this leader would give a new entry. Returns 0 if the server does not lead.
   */
  long logTimeMillis() {
    return replica == null ? 0 : replica.logTimeMillis();
  }

  @Nullable Node node() {
    return alive ? node : null;
  }

  /** Corrupts this server's state by changing the name of the next session that is opened. */
  void alterNext() {
    alterNext = true;
  }

  void alterNoMore() {
    alterNext = false;
  }

  /** Whether the state is corrupted or is about to be. */
  boolean isAltered() {
    return alterNext || altered;
  }

  /** Whether the state differs from the reference. */
  boolean differs() {
    NodeStatus status = node.status();
    Ghost ghost = simulation.ghost();
    return ghost.find(status.appliedZxid()) != null
        && status.digest() != ghost.digestAt(status.appliedZxid());
  }

  boolean wasAltered() {
    return wasAltered;
  }

  /** Changes the name of a session, which affects the digest but is invisible to clients. */
  private void alter(long zxid, Command.OpenSession open) {
    alterNext = false;
    altered = true;
    wasAltered = true;
    world.marks().hit(Mark.ALTERED);
    world.note("n" + id + " has another name for session 0x" + Long.toHexString(zxid));
    StateDefect.renameSession(node, zxid, open);
  }

  /**
   * Fills the disk for the given time.
   *
   * @param reserveMustHold whether the process must survive this
   */
  void fillDisk(long usableBytes, boolean reserveMustHold, long nanos) {
    this.reserveMustHold = reserveMustHold && !stages && log().lastZxid() != 0;
    int mine = ++fillings;
    disk.fillUpTo(usableBytes);
    world.marks().hit(Mark.DISK_FILLED);
    world.after(
        nanos,
        () -> {
          if (mine == fillings) {
            freeDisk();
          }
        });
  }

  void freeDisk() {
    fillings++;
    reserveMustHold = false;
    disk.setCapacityBytes(Long.MAX_VALUE);
  }

  /** Notes that a history from the leader is being staged. The reserve does not cover its space. */
  void staging() {
    stages = true;
    reserveMustHold = false;
  }

  /** Restores the normal speed for current and future disk operations. */
  void healDisk() {
    slowNanos = 0;
    if (storageBusy) {
      workLater(incarnation);
    }
  }

  void slowDisk(long nanos) {
    slowNanos = nanos;
  }

  // --- start and stop ----------------------------------------------------------------------------

  void start() {
    if (alive || spare) {
      return;
    }
    if (configured == null || (simulation.operator().hasChanged() && random.chance(1, 2))) {
      configured = simulation.operator().configuration(id);
    }
    peers.clear();
    alive = true;
    incarnation++;
    stages = false;
    refusedWritesAtStart = disk.refusedWrites();
    alterNext = false;
    altered = false;
    differed = false;
    if (config.faults().upgrade() && random.chance(1, 2)) {
      upgraded = true;
    }
    node = null;
    replica = null;
    seen = null;
    storageBusy = false;
    turnPending = false;
    submitted.clear();
    backlog.clear();
    pausedUntilNanos = 0;
    effectsUntilDeath = -1;
    world.trace().add(world.now(), Trace.Kind.START, id, incarnation, 0);
    Storage real =
        new FileStorage(
            disk,
            id,
            new StorageOptions(
                (int) config.segmentBytes(),
                config.snapshotsKept(),
                0,
                config.diskReserveBytes(),
                false),
            text -> world.note("n" + id + " storage: " + text));
    storage = new ObservedStorage(real, this);
    worker = new StorageWorker(storage, clock, event -> {});
    if (deathsToCome > 0) {
      deathsToCome--;
      downTimeAfterDeath = random.between(1, 50) * MILLI;
      disk.crashBefore(random.below(20));
    }
    later(incarnation, diskDelay(), this::recover);
  }

  private void recover() {
    Divergence rebuilt = toRebuild;
    toRebuild = null;
    // The fixed seeds depend on the name of this stream.
    Recovered found = worker.recover(rebuilt, world.random("life/" + id + "/" + incarnation));
    if (found.snapshot() != null) {
      world.marks().hit(Mark.RESTART_FROM_SNAPSHOT);
    }
    long now = incarnation;
    ReplicaConfig replicaConfig =
        ReplicaConfig.defaults(id, configured)
            .withTimings(HEARTBEAT_NANOS, ELECTION_MIN_NANOS, ELECTION_MAX_NANOS)
            .withLimits(
                new ReplicaConfig.Limits(config.tailBytes(), 600, 2_000, 700, 7, counterMax()));
    RandomSource replicaRandom = world.random("replica/" + id + "/" + incarnation);
    replica = new Replica(replicaConfig, replicaRandom);
    RandomSource secrets = world.random("secrets/" + id + "/" + incarnation);
    RandomSource jitter = world.random("jitter/" + id + "/" + incarnation);
    NodePorts ports =
        new NodePorts(
            simulation.network().transportOf(this, now),
            effects -> submit(now, effects),
            new Snapshots(now),
            clock,
            secrets,
            jitter,
            (where, cause) -> {
              if (cause instanceof DivergedException diverged) {
                throw new SelfRebuild(diverged.divergence());
              }
              if (cause instanceof RemovedException) {
                throw new Removed();
              }
              throw new SelfEnd(where + ": " + cause.getMessage());
            },
            List.of(new Observer())::forEach);
    Node fresh = new Node(nodeConfig(), knownVersion(), replica, ports);
    node = fresh;
    fresh.start(found, rebuilt);
    turn();
    simulation.network().started(id);
    later(now, 0, () -> tick(now));
  }

  /** Builds the configuration only once, because that takes longer than the rest of a start. */
  private ServerConfig nodeConfig() {
    if (nodeConfig == null) {
      nodeConfig =
          ServerConfig.of(
              "server.id", id,
              "ensemble.servers", "%d@127.0.0.%d:2888".formatted(id, id),
              "limits.memory.budget", simulation.memoryBudgetBytes(),
              "session.timeout.min", config.sessionTimeoutMillis(),
              "snapshot.every.commands", config.snapshotEvery(),
              "snapshot.every.bytes", 1 << 20,
              "storage.disk.reserve", config.diskReserveBytes(),
              "storage.disk.interval", MEASURE_INTERVAL,
              "sweep.due.interval", Duration.ofNanos(config.dueEveryNanos()),
              "sweep.containers.interval", Duration.ofNanos(config.containersEveryNanos()),
              "sweep.batch.max", SWEEP_BATCH,
              "watch.history.changes.max", config.historyChanges(),
              "watch.history.bytes.max", 1 << 20,
              "watch.slice.work", config.sliceWork(),
              "watch.turn.slices", config.turnSlices());
    }
    return nodeConfig;
  }

  /** The highest counter of an epoch. It is small enough that epochs end within a run. */
  private long counterMax() {
    return config.faults().nearLimits() ? 50 : Zxid.COUNTER_MAX;
  }

  /** Makes the server promise one of the last possible epochs before it knows any ensemble. */
  private void ageEpoch() {
    FileStorage fresh =
        new FileStorage(disk, id, new StorageOptions((int) config.segmentBytes(), 1), text -> {});
    fresh.recover();
    fresh.saveHardState(new HardState(0, 0, Zxid.EPOCH_LIMIT - EPOCHS_LEFT, 0, null));
    fresh.close();
  }

  private void tick(long ofIncarnation) {
    node.tick();
    for (Checker checker : simulation.checkers()) {
      checker.ticked(this);
    }
    turn();
    later(ofIncarnation, config.tickNanos() + random.below(1_000_000), () -> tick(ofIncarnation));
  }

  /** Kills the process now. If {@code power} is set, unsynced data is lost too. */
  void dieAndRestart(boolean power, long downTimeNanos) {
    dieAndRestart(Unsynced.afterPowerCut(power), downTimeNanos);
  }

  void dieAndRestart(Unsynced unsynced, long downTimeNanos) {
    if (alive) {
      die(unsynced);
      restartAfter(downTimeNanos);
    }
  }

  /** Simulates SIGTERM. The process ends when the node has departed, or after two seconds. */
  void shutDown(long downTimeNanos) {
    if (isUp()) {
      boolean led = leads();
      long ofIncarnation = incarnation;
      input(() -> node.depart());
      endWhenDeparted(ofIncarnation, led, world.now() + 2 * SECOND, downTimeNanos);
    }
  }

  private void endWhenDeparted(
      long ofIncarnation, boolean led, long untilNanos, long downTimeNanos) {
    if (incarnation != ofIncarnation) {
      return;
    }
    if (!node.hasDeparted() && world.now() < untilNanos) {
      world.after(5 * MILLI, () -> endWhenDeparted(ofIncarnation, led, untilNanos, downTimeNanos));
      return;
    }
    if (led && !leads() && replica.status().serving()) {
      world.marks().hit(Mark.HANDOVER);
    }
    dieAndRestart(false, downTimeNanos);
  }

  private void restartAfter(long downTimeNanos) {
    long dead = incarnation;
    world.after(
        downTimeNanos,
        () -> {
          if (!alive && incarnation == dead && !staysDown) {
            start();
          }
        });
  }

  /** Cancels all scheduled crashes. */
  void disarm() {
    effectsUntilDeath = -1;
    deathsToCome = 0;
    diesChanging = false;
    disk.setHook((operation, name) -> {});
  }

  Simulation.Isolation isolation() {
    return isolation;
  }

  void setIsolation(Simulation.Isolation now) {
    isolation = now;
  }

  /** The server's own explanation of why it neither leads nor follows. */
  @Nullable String reason() {
    return replica == null ? null : replica.whyNotServing();
  }

  /** Sets whether the process stays down instead of restarting. */
  void stayDown(boolean stays) {
    staysDown = stays;
  }

  /**
   * Schedules a crash at a disk operation. If {@code unsynced} is random, a sync may fail instead.
   */
  void dieAtDiskOperation(int operations, Unsynced unsynced, long downTimeNanos) {
    expectDeath(unsynced, downTimeNanos);
    if (deathToCome == null && random.chance(1, 6)) {
      failAfter(SimDisk.Operation.SYNC, operations);
    } else {
      disk.crashBefore(operations);
    }
  }

  private void expectDeath(Unsynced unsynced, long downTimeNanos) {
    downTimeAfterDeath = downTimeNanos;
    deathToCome = unsynced.equals(Unsynced.ANY) ? null : unsynced;
  }

  /**
   * Makes one operation of this kind fail after the given number of operations. The process then
   * halts.
   */
  void failAfter(SimDisk.Operation failing, int operations) {
    long target = disk.operations() + operations;
    disk.setHook(
        (operation, name) -> {
          if (operation == failing && disk.operations() >= target) {
            ioErrorInjected = true;
            incarnationOfIoError = incarnation;
            world.marks().hit(Mark.IO_ERROR);
            disk.setHook((other, file) -> {});
            throw new IOException("injected: input/output error at " + failing);
          }
        });
  }

  /** Kills the process now and shortly after each of its next starts, also during recovery. */
  void dieAgainAndAgain(int times) {
    deathsToCome = times;
    dieAndRestart(random.chance(1, 2), random.between(1, 100) * MILLI);
  }

  /** Kills the process when it next truncates its log or installs a history from the leader. */
  void dieAtNextChangeOfHistory() {
    diesChanging = true;
  }

  private void changesHistory(Mark mark) {
    if (diesChanging) {
      diesChanging = false;
      downTimeAfterDeath = random.between(1, 600) * MILLI;
      disk.crashBefore(random.below(8));
      world.marks().hit(mark);
    }
  }

  void dieAtEffect(int effects, Unsynced unsynced, long downTimeNanos) {
    expectDeath(unsynced, downTimeNanos);
    effectsUntilDeath = effects;
  }

  /** Called by the ports before each effect of a node. */
  void beforeEffect(long ofIncarnation) {
    if (ofIncarnation == incarnationOfIoError) {
      throw new Violation("S9 NothingAfterAnIoError", id, "goes on after its disk failed");
    }
    if (ofIncarnation == incarnation && effectsUntilDeath >= 0 && effectsUntilDeath-- == 0) {
      world.marks().hit(Mark.DEATH_BETWEEN_EFFECTS);
      throw new CrashError("between effects");
    }
  }

  void die(boolean power) {
    die(Unsynced.afterPowerCut(power));
  }

  void die(Unsynced unsynced) {
    if (!alive) {
      return;
    }
    // Power and disk never fail together. See damage().
    boolean power = unsynced.isPowerCut() && !record.hasUnseenRot();
    world.trace().add(world.now(), Trace.Kind.DEATH, id, incarnation, power ? 1 : 0);
    if (storageBusy || !submitted.isEmpty()) {
      world.marks().hit(Mark.DEATH_WITH_DISK_WORK_PENDING);
    }
    declare();
    alive = false;
    incarnation++;
    node = null;
    replica = null;
    storage = null;
    worker = null;
    seen = null;
    submitted.clear();
    backlog.clear();
    effectsUntilDeath = -1;
    if (power) {
      survivors.follow(unsynced);
      disk.crash();
      survivors.follow(Unsynced.ANY);
      world.marks().hit(Mark.UNSYNCED_LOST);
    } else {
      disk.kill();
    }
    boolean silently = power || random.chance(1, 3);
    simulation.network().died(id, silently);
    simulation.clientNetwork().died(id, silently);
  }

  /** Replaces the disk with an empty one. */
  void wipe(long downTimeNanos) {
    die(true);
    configured = null; // Successions covers old lists, which can found a second ensemble
    disk = new SimDisk(survivors);
    fillings++;
    reserveMustHold = false;
    record.wiped();
    restartAfter(downTimeNanos);
  }

  /**
   * Kills the process and damages its disk. Does nothing if the process is dead or has not
   * recovered yet. After a power failure, the identifiers of the last entries may be unsynced, and
   * damage would then look like a torn tail (ADR 0002).
   */
  void damage(DiskDamage damage, Xoshiro256 faults, long downTimeNanos) {
    String name = damage.anyFile(disk, faults);
    if (name == null || replica == null) {
      return;
    }
    die(false);
    damage.strike(disk, name, faults);
    world.trace().add(world.now(), Trace.Kind.FAULT, id, 0, 0, damage + " in " + name);
    world.marks().hit(damage.mark());
    record.damaged();
    configured = null; // it may lose its identity
    restartAfter(downTimeNanos);
  }

  /**
   * Replaces the disk with the image from the previous call. The current content becomes the next
   * image, so two copies of the directory alternate. If some server could not detect that the image
   * is old, the superblock is removed from it, as an operator would have to do.
   */
  void restoreOldImage(long downTimeNanos) {
    Image old = image;
    Map<String, byte[]> files = new TreeMap<>();
    for (String name : disk.files()) {
      files.put(name, disk.content(name));
    }
    image = new Image(files, record.hardState());
    if (old == null) {
      return;
    }
    boolean proven =
        old.hardState() != null && simulation.allKnowLaterIncarnation(this, old.hardState());
    world.marks().hit(proven ? Mark.OLD_COPY : Mark.OLD_IMAGE);
    wipe(downTimeNanos);
    old.files()
        .forEach(
            (name, content) -> {
              if (proven || !name.startsWith("superblock")) {
                disk.put(name, content);
              }
            });
  }

  /** Pauses the process for the given time. Its inputs wait. */
  void pause(long nanos) {
    world.marks().hit(Mark.PAUSE);
    pausedUntilNanos = Math.max(pausedUntilNanos, world.now() + nanos);
    world.at(pausedUntilNanos, this::resume);
  }

  /** Ends a pause early. */
  void wake() {
    pausedUntilNanos = 0;
    resume();
  }

  private void resume() {
    if (world.now() < pausedUntilNanos) {
      return;
    }
    long now = incarnation;
    while (now == incarnation && !backlog.isEmpty() && world.now() >= pausedUntilNanos) {
      execute(backlog.removeFirst());
    }
  }

  private boolean isPaused() {
    return world.now() < pausedUntilNanos || !backlog.isEmpty();
  }

  // --- the process's threads ---------------------------------------------------------------------

  /**
   * Runs the action after a delay as one step of the process, if the incarnation is still the same.
   */
  private void later(long ofIncarnation, long delayNanos, Runnable action) {
    world.after(delayNanos, () -> run(ofIncarnation, action));
  }

  /** Runs one step of the given incarnation, either now or after the current pause. */
  private void run(long ofIncarnation, Runnable action) {
    if (!alive || incarnation != ofIncarnation) {
      return;
    }
    if (isPaused()) {
      backlog.add(action);
      return;
    }
    execute(action);
  }

  private void execute(Runnable action) {
    long now = incarnation;
    try {
      action.run();
    } catch (CrashError e) {
      if (now == incarnation) {
        if (effectsUntilDeath != -1 || !e.getMessage().equals("between effects")) {
          world.marks().hit(Mark.DEATH_AT_DISK_OPERATION);
        }
        if (node == null) {
          world.marks().hit(Mark.DEATH_IN_RECOVERY);
        }
        world.note("n" + id + " dies: " + e.getMessage());
        die(deathToCome == null ? Unsynced.afterPowerCut(random.chance(2, 3)) : deathToCome);
        restartAfter(downTimeAfterDeath);
      }
      return;
    } catch (SelfEnd e) {
      ended(e.getMessage());
      return;
    } catch (Removed e) {
      removed();
      return;
    } catch (SelfRebuild e) {
      rebuild(e.divergence);
      return;
    } catch (StorageException e) {
      if (disk.refusedWrites() > refusedWritesAtStart) {
        diskFull(e);
        return;
      }
      if ((!hasRot() || node != null) && !ioErrorInjected) {
        throw new Violation("L5 StartsAfterAnyCrash", id, "storage fails: " + e.getMessage(), e);
      }
      ended(e.getMessage());
      return;
    } catch (Violation e) {
      throw e;
    } catch (RuntimeException e) {
      throw new Violation("R34 AssertionsHold", id, e.toString(), e);
    }
    if (now == incarnation) {
      observe();
    }
  }

  private void removed() {
    world.trace().add(world.now(), Trace.Kind.FAULT, id, 0, 0, "stops as removed");
    if ((isVoter() && record.isKept()) || !simulation.operator().wasEverRemoved(id)) {
      throw new Violation("R32 OnlyRemovedServersStop", id, "stops although it is a member");
    }
    ReplicaStatus status = replica.status();
    if (status.role() == Role.LEADER
        && status.epoch() == Zxid.epoch(simulation.ghost().lastZxid())) {
      throw new Violation("R32 LeadersHandOver", id, "has led until its removal");
    }
    world.marks().hit(Mark.STOPPED_AS_REMOVED);
    if (isMember()) { // its id has been reused, and a lagging server has reported the old removal
      wipe(random.between(200, 2_000) * MILLI);
    } else {
      die(false);
    }
  }

  /** Restarts a process that has detected a divergence, so that it rebuilds its state. */
  private void rebuild(Divergence divergence) {
    world.trace().add(world.now(), Trace.Kind.FAULT, id, 0, 0, "rebuilds: " + divergence);
    if (!wasAltered) {
      throw new Violation("R25 NoNeedlessRebuild", id, divergence.describe());
    }
    world.marks().hit(Mark.REBUILT);
    die(false);
    toRebuild = divergence;
    restartAfter(random.between(1, 200) * MILLI);
  }

  /** The disk is full. The process ends and is restarted until there is space again. */
  private void diskFull(StorageException e) {
    world.trace().add(world.now(), Trace.Kind.FAULT, id, 0, 0, "disk full: " + e.getMessage());
    if (reserveMustHold) {
      throw new Violation(
          "R16 ReserveKeepsRunning", id, e.getMessage() + "; files: " + disk.listing(), e);
    }
    world.marks().hit(Mark.DISK_FULL_ENDS);
    die(random.chance(1, 3));
    restartAfter(random.between(50, 2_000) * MILLI);
  }

  /** Handles a process that has halted itself, as an operator would. */
  private void ended(String reason) {
    world.marks().hit(Mark.HALT);
    world.trace().add(world.now(), Trace.Kind.FAULT, id, 0, 0, "ends itself: " + reason);
    if (hasRot()) {
      world.marks().hit(Mark.ROT_FOUND);
      wipe(random.between(200, 2_000) * MILLI);
    } else if (ioErrorInjected) {
      ioErrorInjected = false;
      die(true);
      restartAfter(random.between(10, 2_000) * MILLI);
    } else {
      throw new Violation("L5 NoNeedlessHalt", id, reason);
    }
  }

  /** Ends the node's turn a moment later. Inputs that arrive until then belong to the same turn. */
  private void turn() {
    if (!turnPending) {
      turnPending = true;
      long now = incarnation;
      later(now, random.nextBelow(TURN_NANOS_MAX), this::endTurn);
    }
  }

  private void endTurn() {
    turnPending = false;
    if (node.endOfTurn()) {
      turn();
    }
  }

  private long diskDelay() {
    return random.around(config.diskDelayNanos()) + (slowNanos == 0 ? 0 : random.around(slowNanos));
  }

  private void submit(long ofIncarnation, List<Effect.Storage> effects) {
    beforeEffect(ofIncarnation);
    boolean leads = leads();
    for (Effect.Storage effect : effects) {
      if (effect instanceof Effect.Append append) {
        for (Checker checker : simulation.checkers()) {
          checker.logged(this, append.entries());
          if (leads) {
            checker.proposed(this, append.entries());
          }
        }
      } else if (effect instanceof Effect.Truncate cut) {
        // Check now, not when the disk does the work. That may be much later, and entries that are
        // committed in between rely on other servers.
        for (Checker checker : simulation.checkers()) {
          checker.truncating(this, cut.afterZxid());
        }
      }
    }
    submitted.addAll(effects);
    if (!storageBusy) {
      storageBusy = true;
      workLater(ofIncarnation);
    }
  }

  /** Lets the log thread process all pending work as one batch, and repeats while there is more. */
  private void work(long ofIncarnation) {
    if (mustWaitForRoom()) {
      world.marks().hit(Mark.DISK_FULL_WAITS);
      node.storageDone(List.of(new Input.SpaceMeasured(0)));
      turn();
      workAfter(ofIncarnation, 100 * MILLI);
      return;
    }
    List<Effect.Storage> batch = List.copyOf(submitted);
    submitted.clear();
    world.trace().add(world.now(), Trace.Kind.DISK, id, batch.size(), disk.operations());
    List<Input> done = worker.execute(batch);
    if (!done.isEmpty()) {
      // Keep the order, however long each handover takes.
      lastDoneNanos = Math.max(lastDoneNanos, world.now() + random.below(300_000));
      later(
          ofIncarnation,
          lastDoneNanos - world.now(),
          () -> {
            node.storageDone(done);
            turn();
          });
    }
    if (submitted.isEmpty()) {
      storageBusy = false;
      if (random.chance(1, 4)) {
        worker.settle(); // it stays idle
      }
    } else {
      workLater(ofIncarnation);
    }
  }

  /**
   * Whether the log thread must wait for space instead of failing. It does not wait if the reserve
   * should have been enough.
   */
  private boolean mustWaitForRoom() {
    long needed = 0;
    for (Effect.Storage effect : submitted) {
      if (effect instanceof Effect.Append append) {
        needed = Math.max(needed, 2L * config.segmentBytes());
        for (LogEntry entry : append.entries()) {
          needed += 256 + entry.payload().length;
        }
      }
    }
    return needed > disk.usableBytes() && config.diskReserveBytes() > 0 && !reserveMustHold;
  }

  private void workLater(long ofIncarnation) {
    workAfter(ofIncarnation, diskDelay());
  }

  private void workAfter(long ofIncarnation, long nanos) {
    long ticket = ++workTicket;
    later(
        ofIncarnation,
        nanos,
        () -> {
          if (ticket == workTicket) {
            work(ofIncarnation);
          }
        });
  }

  /**
   * Simulates the snapshot thread. A write takes several steps, and the log thread may run between
   * them.
   */
  private final class Snapshots implements SnapshotPort {
    private final long ofIncarnation;
    private long lastDoneNanos;

    Snapshots(long ofIncarnation) {
      this.ofIncarnation = ofIncarnation;
    }

    /** Runs the actions one at a time, in order. */
    private void next(Runnable action) {
      lastDoneNanos = Math.max(lastDoneNanos, world.now()) + diskDelay();
      world.at(lastDoneNanos, () -> run(ofIncarnation, action));
    }

    @Override
    public void write(StateView view, SnapshotMeta meta) {
      beforeEffect(ofIncarnation);
      next(
          () -> {
            Storage.SnapshotSink sink = storage.createSnapshot(meta);
            Iterator<ByteBuffer> blocks = SnapshotCodec.blocks(view);
            writeNext(sink, blocks, view, meta);
          });
    }

    private void writeNext(
        Storage.SnapshotSink sink, Iterator<ByteBuffer> blocks, StateView view, SnapshotMeta meta) {
      if (blocks.hasNext()) {
        sink.write(blocks.next());
        next(() -> writeNext(sink, blocks, view, meta));
        return;
      }
      SnapshotThread.verify(view, meta);
      boolean counted = sink.commit();
      if (counted) {
        world.marks().hit(Mark.SNAPSHOT_TAKEN);
      }
      later(
          ofIncarnation,
          random.below(300_000),
          () -> {
            if (counted) {
              node.snapshotWritten(meta);
            } else {
              node.snapshotDropped();
            }
            turn();
          });
    }

    @Override
    public void load(SnapshotMeta meta) {
      beforeEffect(ofIncarnation);
      next(
          () -> {
            StateMachine state = SnapshotThread.loadNow(storage, meta, knownVersion());
            if (state == null) {
              return;
            }
            later(
                ofIncarnation,
                random.below(300_000),
                () -> {
                  node.stateLoaded(state);
                  turn();
                });
          });
    }
  }

  // --- what the networks deliver -----------------------------------------------------------------

  void linkUp(int peer) {
    input(
        () -> {
          simulation.network().heardOfLink(id, peer);
          node.peerUp(peer);
        });
  }

  void linkDown(int peer, String reason) {
    input(() -> node.peerDown(peer, reason));
  }

  void received(int peer, byte[] body) {
    input(
        () -> {
          for (Checker checker : simulation.checkers()) {
            checker.peerHeard(this, peer);
          }
          if (leads() && simulation.operator().isHeardByLeader(peer)) {
            SignsOfLife.in(body, replica.status().epoch(), this::hear);
          }
          node.peerMessage(peer, body);
        });
  }

  private boolean leads() {
    ReplicaStatus status = status();
    return status != null && status.serving() && status.role() == ReplicaStatus.Role.LEADER;
  }

  private void hear(long session) {
    for (Checker checker : simulation.checkers()) {
      checker.heard(this, session);
    }
  }

  /** A write has arrived on a connection of this session. */
  void writeArrived(long session, long number) {
    input(
        () -> {
          if (leads()) {
            for (Checker checker : simulation.checkers()) {
              checker.writeArrived(this, session, number);
            }
          }
        });
  }

  void clientOpened(ClientConnection connection) {
    input(() -> node.requests().opened(connection));
  }

  void clientReceived(ClientConnection connection, ClientMessage message) {
    input(() -> node.requests().received(connection, message, 0));
  }

  void clientClosed(ClientConnection connection) {
    input(() -> node.requests().closed(connection));
  }

  private void input(Runnable call) {
    if (isUp()) {
      run(
          incarnation,
          () -> {
            call.run();
            turn();
          });
    }
  }

  // --- what the run must know --------------------------------------------------------------------

  /** Receives the node's events at the moment when they happen. */
  private final class Observer implements NodeObserver {
    @Override
    public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
      if (alterNext
          && command instanceof Command.OpenSession open
          && result.answer() instanceof OpResult.Done) {
        alter(zxid, open);
      }
    }

    @Override
    public void applied(LogEntry entry, long digest) {
      declare();
      appliedUpTo(entry.zxid(), digest);
    }

    @Override
    public void stateLoaded(long zxid, long digest) {
      appliedUpTo(zxid, digest);
    }

    @Override
    public void synced(int peer, SyncPlan plan) {
      simulation.synced(peer, plan.kind());
      world.note("n" + id + " synchronizes n" + peer + " by " + plan);
    }

    @Override
    public void notice(String text, boolean urgent) {
      world.note("n" + id + " says: " + text);
      if (text.startsWith("Cannot write a snapshot")) {
        world.marks().hit(Mark.SNAPSHOT_POSTPONED);
      } else if (text.startsWith("ALARM")) {
        alarmed(text);
      } else if (text.startsWith("Resetting the link")) {
        throw new Violation("Z13 OnlyLegalMessages", id, text);
      }
    }

    private void alarmed(String text) {
      world.trace().add(world.now(), Trace.Kind.FAULT, id, 0, 0, "alarm");
      if (simulation.machines().stream().noneMatch(Machine::wasAltered)) {
        throw new Violation("R25 NoNeedlessAlarm", id, text);
      }
      world.marks().hit(Mark.ALARM);
    }
  }

  private void appliedUpTo(long zxid, long digest) {
    world.trace().add(world.now(), Trace.Kind.APPLY, id, zxid, digest);
    boolean differsNow = digest != simulation.ghost().digestAt(zxid);
    if (differed && !differsNow) {
      world.marks().hit(Mark.DIFFERENCE_VANISHED);
    }
    differed = differsNow;
    for (Checker checker : simulation.checkers()) {
      checker.applied(this, zxid, digest);
    }
  }

  private void declare() {
    if (replica != null && node != null && !hasRot()) {
      declare(replica.status().committedZxid());
    }
  }

  /** Checks each zxid only once, because a committed entry stays committed. */
  private void declare(long zxid) {
    if (zxid != declaredZxid) {
      simulation.ghost().declared(this, zxid);
      declaredZxid = zxid;
    }
  }

  private void observe() {
    if (replica == null || node == null) {
      return;
    }
    ReplicaStatus now = replica.status();
    ReplicaStatus before = seen;
    seen = now;
    declare();
    if (before == null || !sameRole(before, now)) {
      world
          .trace()
          .add(
              world.now(),
              Trace.Kind.ROLE,
              id,
              now.epoch(),
              now.leaderId(),
              now.role() + (now.serving() ? " serving" : ""));
      if (before != null) {
        if (now.role() == Role.LEADER
            && before.role() != Role.LEADER
            && Zxid.counter(log().lastZxid()) >= counterMax()) {
          world.marks().hit(Mark.EPOCH_ROLLED);
        }
        for (Checker checker : simulation.checkers()) {
          checker.statusChanged(this, before, now);
        }
      }
    }
  }

  private static boolean sameRole(ReplicaStatus a, ReplicaStatus b) {
    return a.role() == b.role()
        && a.epoch() == b.epoch()
        && a.leaderId() == b.leaderId()
        && a.serving() == b.serving();
  }

  // --- heard from storage ------------------------------------------------------------------------

  void recovered(Recovered found) {
    if (record.findsItselfWiped(found)) {
      return;
    }
    for (Checker checker : simulation.checkers()) {
      checker.recovered(this, found);
    }
    record.recovered(found);
    traceLog("recovered");
  }

  private void traceLog(String event) {
    world
        .trace()
        .add(world.now(), Trace.Kind.DURABLE, id, log().lastZxid(), log().lastHash(), event);
  }

  void promised(HardState hardState) {
    for (Checker checker : simulation.checkers()) {
      checker.promised(this, hardState);
    }
    record.promised(hardState);
  }

  void appending(List<LogEntry> entries) {
    simulation.ghost().saw(entries);
  }

  void synced() {
    log().synced();
    world.trace().add(world.now(), Trace.Kind.DURABLE, id, log().lastZxid(), log().lastHash());
  }

  void repaired(List<LogEntry> entries) {
    record.repaired(entries);
    world.marks().hit(Mark.REPAIRED);
    world.trace().add(world.now(), Trace.Kind.DURABLE, id, entries.size(), 0, "repaired");
  }

  void truncating(long afterZxid) {
    changesHistory(Mark.DEATH_AT_TRUNCATION);
    record.truncating(afterZxid);
  }

  void truncated(long afterZxid) {
    world.marks().hit(Mark.TRUNCATION);
    record.truncated(afterZxid);
    traceLog("truncated");
  }

  /**
   * Whether too many files are open. Only the log segments, the superblock and one snapshot may be.
   */
  boolean hasFilesLeftOpen() {
    return disk.openFiles() > disk.files().size() + 1;
  }

  List<Long> intactSnapshots() {
    return SnapshotFiles.intact(disk);
  }

  void retained(List<Long> intactBefore, long baseZxid) {
    List<Long> intact = intactSnapshots();
    for (Checker checker : simulation.checkers()) {
      checker.retained(this, intactBefore, intact, baseZxid);
    }
  }

  void switching() {
    changesHistory(Mark.DEATH_AT_INSTALLATION);
    record.switching();
  }

  void switched(Recovered installed) {
    world.marks().hit(Mark.SNAPSHOT_INSTALLED);
    for (Checker checker : simulation.checkers()) {
      checker.replacing(this, installed);
    }
    record.switched(installed);
    traceLog("installed");
  }
}
