package io.quorate.server.sim;

import io.quorate.server.node.Node;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.ReplicaStatus;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One simulated computer with a disk, a clock and one process at a time. The disk outlives the
 * processes. This class starts and kills the process, and knows its role in the ensemble.
 */
final class Machine {
  private static final long MILLI = SimConfig.MILLI;
  private static final long SECOND = SimConfig.SECOND;

  private final Simulation simulation;
  private final Scheduler scheduler;
  private final SimConfig config;
  private final int id;
  private final Xoshiro256 random;
  private final SimClock clock;
  private final DiskModel record;
  private final MachineSettings settings;
  private final MachineDisk disk;
  private final CrashPoints crashes;
  private final StateCorruption corruption;
  private final ServerProcess process;

  private boolean staysDown;

  /** Whether there is no machine with this id at the moment. */
  private boolean spare;

  private final BitSet peers = new BitSet();
  private Simulation.Isolation isolation = Simulation.Isolation.NONE;

  Machine(Simulation simulation, Scheduler scheduler, SimConfig config, int id) {
    this.simulation = simulation;
    this.scheduler = scheduler;
    this.config = config;
    this.id = id;
    random = scheduler.random("machine/" + id);
    settings = new MachineSettings(this);
    disk = new MachineDisk(this);
    crashes = new CrashPoints(this);
    corruption = new StateCorruption(this);
    process = new ServerProcess(this);
    record = new DiskModel(id, scheduler.coverage());
    spare = id > config.servers() - config.spares();
    long rate = config.clockRatePpm();
    clock =
        new SimClock(
            scheduler,
            random.between(0, 1_000_000) * SECOND,
            rate == 0 ? 0 : random.between(-rate, rate),
            random.between(-60_000, 60_000));
    if (!spare && config.faults().nearLimits()) {
      disk.ageEpoch();
    }
  }

  int id() {
    return id;
  }

  Simulation simulation() {
    return simulation;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  SimConfig config() {
    return config;
  }

  /** One stream for all parts of this machine, so the order of their draws matters. */
  Xoshiro256 random() {
    return random;
  }

  MachineSettings settings() {
    return settings;
  }

  MachineDisk disk() {
    return disk;
  }

  CrashPoints crashes() {
    return crashes;
  }

  StateCorruption corruption() {
    return corruption;
  }

  ServerProcess process() {
    return process;
  }

  /** Counts the starts of the process; messages for an earlier incarnation are lost. */
  long incarnation() {
    return process.incarnation();
  }

  /** Whether a node runs and can be reached. */
  boolean isUp() {
    return process.node() != null;
  }

  /** What its disk is known to hold. */
  DiskModel record() {
    return record;
  }

  DurableLog log() {
    return record.log();
  }

  boolean isVoter() {
    return simulation.oracle().members().isVoter(id);
  }

  /** Whether its disk counts towards quorums. */
  boolean counts() {
    return record.isKept() && isVoter();
  }

  boolean isMember() {
    return simulation.oracle().members().member(id) != null;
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

  /**
   * Replaces this machine with a new one that has the same id and an empty disk. It starts after a
   * delay.
   */
  void replaceByNewOne(long delayNanos) {
    spare = true;
    settings.upgrade(); // the version in force may have been raised
    scheduler.after(0, () -> wipe(0));
    scheduler.after(
        delayNanos,
        () -> {
          spare = false;
          start();
        });
  }

  /** An operator brings the configuration file up to date, and restarts the server. */
  void reconfigure() {
    settings.forgetMembers();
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
    return isUp() ? process.replica().status() : null;
  }

  /**
   * The timestamp that this leader would give a new entry. Returns 0 if the server does not lead.
   */
  long logTimeMillis() {
    return process.replica() == null ? 0 : process.replica().logTimeMillis();
  }

  @Nullable Node node() {
    return process.node();
  }

  void start() {
    if (process.isAlive() || spare) {
      return;
    }
    peers.clear();
    settings.beforeStart();
    disk.processStarted();
    corruption.processStarted();
    crashes.processStarted();
    process.start();
  }

  /** Kills the process now. If {@code power} is set, unsynced data is lost too. */
  void dieAndRestart(boolean power, long downTimeNanos) {
    dieAndRestart(UnsyncedData.afterPowerCut(power), downTimeNanos);
  }

  void dieAndRestart(UnsyncedData unsynced, long downTimeNanos) {
    if (process.isAlive()) {
      die(unsynced);
      restartAfter(downTimeNanos);
    }
  }

  void restartAfter(long downTimeNanos) {
    long dead = process.incarnation();
    scheduler.after(
        downTimeNanos,
        () -> {
          if (!process.isAlive() && process.incarnation() == dead && !staysDown) {
            start();
          }
        });
  }

  Simulation.Isolation isolation() {
    return isolation;
  }

  void setIsolation(Simulation.Isolation now) {
    isolation = now;
  }

  /** The server's own explanation of why it neither leads nor follows. */
  @Nullable String reason() {
    return process.replica() == null ? null : process.replica().whyNotServing();
  }

  /** Sets whether the process stays down instead of restarting. */
  void stayDown(boolean stays) {
    staysDown = stays;
  }

  void die(boolean power) {
    die(UnsyncedData.afterPowerCut(power));
  }

  void die(UnsyncedData unsynced) {
    if (!process.isAlive()) {
      return;
    }
    // Power and disk never fail together. See MachineDisk.damage().
    boolean power = unsynced.isPowerCut() && !record.hasUnseenRot();
    scheduler
        .trace()
        .add(scheduler.now(), Trace.Kind.DEATH, id, process.incarnation(), power ? 1 : 0);
    process.kill();
    crashes.processDied();
    if (power) {
      disk.cutPower(unsynced);
    } else {
      disk.files().kill();
    }
    boolean silently = power || random.chance(1, 3);
    simulation.network().died(id, silently);
    simulation.clientNetwork().died(id, silently);
  }

  /** Replaces the disk with an empty one. */
  void wipe(long downTimeNanos) {
    die(true);
    settings.forgetMembers(); // RefoundingPhase covers old lists, which can found a second ensemble
    disk.erase();
    record.wiped();
    restartAfter(downTimeNanos);
  }

  boolean leads() {
    ReplicaStatus status = status();
    return status != null && status.serving() && status.role() == ReplicaStatus.Role.LEADER;
  }
}
