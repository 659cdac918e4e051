package io.quorate.server.sim;

import io.quorate.data.internal.ReadOp;
import io.quorate.server.node.Node;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.status.NodeStatus;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run from its seed to its verdict. The phases are: warm-up, faults (only safety is checked),
 * healing of a majority that must then become quiescent, final reads, and a restart of all servers
 * from disk.
 */
final class Simulation {
  private static final long SECOND = SimConfig.SECOND;
  private static final long WARM_UP_NANOS_MAX = 60 * SECOND;
  private static final long SETTLE_NANOS_MAX = 120 * SECOND;
  private static final long HOPELESS_NANOS = 15 * SECOND;
  private static final long LEFT_OPEN_NANOS_MAX = 20 * SECOND;
  private static final long SWEPT_NANOS_MAX = 10 * SECOND;
  private static final long ALARM_NANOS_MAX = 10 * SECOND;
  private static final long ROOM_NANOS_MAX = 10 * SECOND;
  private static final long LOST_NANOS_MAX = 5 * SECOND;

  /**
   * Expiry by log time is only as exact as the servers' wall clocks agree. See {@code
   * docs/recipes/lock.md}.
   */
  private static final long WALL_ERROR_MILLIS_OF_APPLICATION = 10;

  /** Applications write more entries than clients, so the fault phase is shorter by this factor. */
  private static final int SHORTER_WITH_APPLICATION = 2;

  private static final int FEWER_CALLS_WITH_APPLICATION = 8;

  /** A race may begin this long before a znode is due, on the leader's clock. */
  private static final long RACE_AHEAD_MILLIS = 10;

  private static final long RACE_EVERY_NANOS = 8 * SimConfig.MILLI;
  private static final int RACES_MAX = 80;

  private final Scheduler scheduler;
  private final SimConfig config;
  private final List<Machine> machines = new ArrayList<>();
  private final List<SimClient> clients = new ArrayList<>();
  private final List<Checker> checkers = new ArrayList<>();
  private final Operator operator;
  private final OnlyOperatorsFinalize upgrades;
  private final Oracle oracle;
  private final PeerNetwork network;
  private final ClientNetwork clientNetwork;
  private final FaultInjector faults;
  private final SickDisks sickDisks;
  private final FullServersKeepSessions fullServers;
  private final StalledLeaders stalledLeaders = new StalledLeaders();
  private final Xoshiro256 random;
  private final ExpiryNotTooLate expiryNotTooLate;
  private final @Nullable Application application;
  private long acknowledgedZxid;
  private boolean healed;
  private int calls;
  private int callsMax;
  private long alarmSinceNanos;
  private long lostSinceNanos;
  private long foundedAtNanos;

  /** The time at which the last temporary fault ends. */
  private long faultsEndNanos;

  private final List<Step> done = new ArrayList<>();
  private final List<Step> called = new ArrayList<>();

  private Simulation(
      Scheduler scheduler,
      SimConfig config,
      @Nullable Function<SimEnvironment, Application> program) {
    this.scheduler = scheduler;
    this.config = config;
    random = scheduler.random("phases");
    Machine[] byId = new Machine[config.servers() + 1];
    for (int id = 1; id <= config.servers(); id++) {
      byId[id] = new Machine(this, scheduler, config, id);
      machines.add(byId[id]);
    }
    network = new PeerNetwork(scheduler, config, byId);
    clientNetwork = new ClientNetwork(scheduler, config, byId, checkers);
    operator = new Operator(this, config);
    checkers.add(operator);
    upgrades = new OnlyOperatorsFinalize(this, config);
    checkers.add(upgrades);
    oracle = new Oracle(scheduler, machines, checkers, operator);
    expiryNotTooLate = new ExpiryNotTooLate(this);
    checkers.add(new OneLeaderPerEpoch(scheduler));
    checkers.add(new EntriesHaveOneAuthor());
    checkers.add(new LeaderLogIsIntact());
    checkers.add(new ObserversOnlyFollow(scheduler, operator));
    checkers.add(new LeadersHearAQuorum(config.servers(), operator));
    checkers.add(new FollowersHoldAPrefix(machines));
    checkers.add(new OneServerAtATime());
    checkers.add(new ConfirmedRemovalsHold(oracle, operator));
    checkers.add(new LeaderCompleteness(oracle));
    checkers.add(new TruncateNeverBelowCommitted(oracle));
    checkers.add(new RecoveryKeepsDurable(oracle));
    checkers.add(
        new SnapshotsOutliveLogs(config.diskReserveBytes() > 0 ? 1 : config.snapshotsKept()));
    checkers.add(new EpochsNeverDecrease());
    checkers.add(new AppliedIsCommitted(oracle));
    checkers.add(new SessionsEndForGood(scheduler, oracle));
    checkers.add(new ClientSignalsLostBeforeExpiry(this));
    checkers.add(new ExpiryNotEarly(oracle));
    checkers.add(expiryNotTooLate);
    checkers.add(new RefusalsOnlyOfGrowth(this));
    checkers.add(new MemoryCeilingHolds(this));
    checkers.add(new RepliesMatchModel(scheduler, oracle));
    checkers.add(new SessionOrder());
    checkers.add(new LinearizableReads(this));
    checkers.add(new WritesInRealTime());
    checkers.add(new ViewsAreRecent(oracle, timeoutNanos()));
    checkers.add(new WatchBeforeRead(scheduler, oracle));
    checkers.add(new EveryChangeIsDelivered(scheduler, oracle));
    checkers.add(new EventsMatchModel(scheduler, oracle));
    checkers.add(new ExactlyOnce(oracle));
    checkers.add(new FenceNeverGoesBack(scheduler));
    sickDisks = new SickDisks(this);
    checkers.add(new SickServerCostsLittle(this));
    checkers.add(new SlowDisksCostNoSession(this));
    checkers.add(new SlowDisksElect(this));
    checkers.add(new LostSessionsEnd(this));
    checkers.add(new AbandonedAttachesCutNothing());
    fullServers = new FullServersKeepSessions(config);
    checkers.add(fullServers);
    checkers.add(stalledLeaders);
    for (int i = 0; i < config.clients(); i++) {
      clients.add(new SimClient(this, scheduler, config, i));
    }
    faults = new FaultInjector(this, scheduler, config);
    application =
        program == null ? null : program.apply(new SimEnvironment(this, scheduler, config));
    if (application != null) {
      checkers.add(new SimEnvironment.Commits(application));
      machines.forEach(each -> each.clock().keepWall(WALL_ERROR_MILLIS_OF_APPLICATION));
    }
  }

  /**
   * Runs one seed.
   *
   * @param log where to print the trace; null for nowhere
   */
  static RunResult run(SimConfig config, long seed, @Nullable PrintStream log) {
    return run(config, seed, null, log);
  }

  /**
   * Runs one seed with an application that also uses the ensemble.
   *
   * @param program creates the application; null for none
   */
  static RunResult run(
      SimConfig config,
      long seed,
      @Nullable Function<SimEnvironment, Application> program,
      @Nullable PrintStream log) {
    Scheduler scheduler = new Scheduler(seed, log);
    return new Simulation(scheduler, config, program).run(run -> run.faults.start(), true);
  }

  /** Runs a scenario. If it names a mutant, this JVM must have that mutant. */
  static RunResult run(Scenario scenario, @Nullable PrintStream log) {
    Scheduler scheduler = new Scheduler(scenario.seed(), scenario.evenDelays(), log);
    return new Simulation(scheduler, scenario.config(), null).run(scenario::begin, true);
  }

  /** Runs a scenario only until its faults end, so later violations are not detected. */
  static RunResult runFaultsOnly(Scenario scenario) {
    Scheduler scheduler = new Scheduler(scenario.seed(), scenario.evenDelays(), null);
    return new Simulation(scheduler, scenario.config(), null).run(scenario::begin, false);
  }

  private RunResult run(Consumer<Simulation> faultsToCome, boolean heals) {
    Violation violation = null;
    try {
      suffer(faultsToCome);
      if (heals) {
        heal();
      }
      if (heals && application == null) {
        new RefoundingPhase(scheduler).run();
        new RepairPhase(scheduler).run();
      }
    } catch (Violation e) {
      violation = e;
    } catch (RuntimeException | AssertionError e) {
      violation = new Violation("SimulatorWorks", 0, e.toString(), e);
    }
    return new RunResult(
        scheduler.seed(),
        config,
        violation,
        scheduler.steps(),
        scheduler.trace().count(),
        scheduler.now(),
        scheduler.now() - foundedAtNanos,
        scheduler.trace().hash(),
        oracle.size(),
        scheduler.coverage(),
        done,
        called);
  }

  /** Founds the ensemble, and lets clients call while faults happen. */
  private void suffer(Consumer<Simulation> faultsToCome) {
    phase(0);
    for (Machine machine : machines) {
      scheduler.after(random.between(1, 300) * SimConfig.MILLI, machine::start);
    }
    settle("L1 FoundsItself", WARM_UP_NANOS_MAX, () -> leader() != null);
    found();

    phase(1);
    callsMax = config.calls() / (application == null ? 1 : FEWER_CALLS_WITH_APPLICATION);
    foundedAtNanos = scheduler.now();
    for (SimClient client : clients) {
      client.start();
    }
    if (application != null) {
      application.begin();
    }
    faultsToCome.accept(this);
    long end =
        scheduler.now()
            + config.safetyNanos() / (application == null ? 1 : SHORTER_WITH_APPLICATION);
    scheduler.at(end, () -> {});
    if (config.faults().upgrade()) {
      upgrades.begin(end - scheduler.now());
    }
    if (config.calls() > 0) {
      race(scheduler.random("races"), end, RACES_MAX);
    }
    while (scheduler.now() < end) {
      step();
    }
    faults.stop();
    sickDisks.stop();
    fullServers.stop();
    while (clients.size() > config.connectionsMax()) { // one server may have to serve all that stay
      clients.remove(clients.size() - 1).fallSilent();
    }
    lostSinceNanos = scheduler.now();
  }

  /** Heals some servers and then all of them, and requires the ensemble to recover. */
  private void heal() {
    phase(2);
    callsMax = 0;
    if (config.faults().overBudget() && isPastHelp()) {
      scheduler.coverage().hit(CoveragePoint.EXCUSED);
      return;
    }
    if (application != null) {
      // Its load must end like that of the clients. It can write as fast as the fastest majority of
      // the disks allows, and a learner with a slower disk would never catch up.
      application.settle();
    }
    completeChange();
    List<Machine> core = chooseCore();
    if (application != null) {
      settle(
          "L1 ApplicationSettles",
          SETTLE_NANOS_MAX,
          () -> {
            completeChange();
            return application.isSettled();
          });
    }
    settle(
        "L1 CoreComesToRest",
        SETTLE_NANOS_MAX,
        () -> completeChange() || isAtRest(core.stream().filter(Machine::isMember).toList()));

    phase(3);
    for (Machine machine : machines) {
      revive(machine);
    }
    settle(
        "L2 AllComeToRest",
        SETTLE_NANOS_MAX,
        () -> isAtRest(members()) && operator.isDone() && haveFaultsEnded());
    settle("R32 RemovedServersStop", SETTLE_NANOS_MAX, this::haveRemovedServersStopped);
    for (Machine machine : machines) {
      if (!machine.isMember()) {
        machine.stayDown(true);
        machine.die(false);
      }
    }
    long epoch = leader().status().epoch();
    settle("M4 WhatIsDueGoes", SWEPT_NANOS_MAX, this::isSwept);
    clients.get(random.below(clients.size())).fallSilent();
    expiryNotTooLate.begin();
    settle(expiryNotTooLate.rule(), expiryNotTooLate.nanosMax(), expiryNotTooLate::noneIsLeft);
    settle("R16 ThereIsRoomAgain", ROOM_NANOS_MAX, this::hasRoom);
    healed = true;
    finalReads();
    settle("L1 ReadsAreAnswered", SETTLE_NANOS_MAX, () -> isAtRest(members()));
    requireSameEpoch(epoch);

    phase(4);
    for (Machine machine : machines) {
      machine.die(random.chance(1, 2));
    }
    scheduler.coverage().hit(CoveragePoint.ALL_DEAD);
    for (Machine machine : members()) {
      scheduler.after(random.between(1, 500) * SimConfig.MILLI, machine::start);
    }
    settle("S5 SameAfterRestart", SETTLE_NANOS_MAX, () -> isAtRest(members()));
    for (Checker checker : checkers) {
      checker.ended(this);
    }
    if (application != null) {
      application.ended();
    }
    clients.forEach(SimClient::fallSilent);
    settle("L4 NothingIsLeftOpen", LEFT_OPEN_NANOS_MAX, this::isNothingOpen);
  }

  /**
   * Heals all servers and waits for the change of the members, if one is under way. A request may
   * still be committed after the faults have ended.
   */
  private boolean completeChange() {
    if (!operator.isChanging()) {
      return false;
    }
    machines.forEach(this::revive);
    settle("R32 ChangeCompletes", SETTLE_NANOS_MAX, () -> operator.isDone() && leader() != null);
    operator.completed();
    return true;
  }

  /** A removed server cannot find out if it has no history, or if it knows none of the members. */
  private boolean haveRemovedServersStopped() {
    return machines.stream()
        .filter(machine -> machine.isUp() && !machine.isMember() && machine.hasJoined())
        .noneMatch(removed -> members().stream().anyMatch(member -> removed.knows(member.id())));
  }

  /** Without faults, only counters, disk space, and a demoted or stalled leader end an epoch. */
  private void requireSameEpoch(long epoch) {
    Machine leader = leader();
    boolean mayChange =
        config.faults().nearLimits()
            || config.diskReserveBytes() > 0
            || operator.hasDemotedLeaderOf(epoch)
            || stalledLeaders.hasEnded(epoch)
            || machines.stream().anyMatch(one -> one.corruption().wasAltered());
    if (!mayChange && (leader == null || leader.status().epoch() != epoch)) {
      throw new Violation(
          "L4 EpochStandsStill", 0, "epoch " + epoch + " ended without a fault: " + describe());
    }
  }

  private boolean haveFaultsEnded() {
    return scheduler.now() > faultsEndNanos && !network.hasUnnoticedBreak();
  }

  /** Whether no connection, watch or file handle has leaked. */
  private boolean isNothingOpen() {
    for (Machine machine : members()) {
      NodeStatus status = machine.node() == null ? null : machine.node().status();
      if (status == null
          || status.connections() > 0
          || status.watches() > 0
          || machine.disk().hasFilesLeftOpen()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether a majority of the voters has lost its data, so that no leader can be elected again. All
   * servers are still healed for a while, and any answer in that time must be correct.
   */
  private boolean isPastHelp() {
    for (Machine machine : machines) {
      revive(machine);
    }
    long end = scheduler.now() + HOPELESS_NANOS;
    scheduler.at(end, () -> {});
    while (scheduler.now() < end) {
      step();
    }
    long whole = machines.stream().filter(each -> each.counts() && !each.hasRot()).count();
    // A step that is not committed may need a voter whose disk is lost.
    return whole < oracle.members().majority() || (operator.hasChanged() && leader() == null);
  }

  private void phase(int number) {
    scheduler.trace().add(scheduler.now(), Trace.Kind.PHASE, 0, number, 0);
  }

  /**
   * Makes clients write to znodes that are about to be swept, so that some writes land between the
   * leader's scan and its sweep.
   */
  private void race(Xoshiro256 own, long end, int left) {
    scheduler.after(
        own.around(RACE_EVERY_NANOS),
        () -> {
          if (scheduler.now() < end && left > 0) {
            race(own, end, left - raceOnce(own));
          }
        });
  }

  private int raceOnce(Xoshiro256 own) {
    Machine leader = leader();
    List<String> ending =
        leader == null
            ? List.of()
            : oracle.model().leavable(leader.logTimeMillis() + RACE_AHEAD_MILLIS).stream()
                .filter(path -> !path.startsWith(SimEnvironment.ROOT))
                .toList();
    if (ending.isEmpty() ? !own.chance(1, 50) : own.chance(1, 4)) {
      return 0;
    }
    String path = ending.isEmpty() ? null : ending.get(own.below(ending.size()));
    clients.get(own.below(clients.size())).race(path);
    return 1;
  }

  private void step() {
    if (!scheduler.step()) {
      throw new Violation("L1 Progress", 0, "nothing will ever happen again");
    }
  }

  /**
   * Acts as an operator who responds to a lasting alarm. A server that was altered again and still
   * differs after its rebuild does not rebuild a second time by itself.
   */
  private void operate() {
    Machine leader = leader();
    NodeStatus status = leader == null ? null : leader.node().status();
    if (status == null || status.more().alarmZxid() == 0) {
      alarmSinceNanos = scheduler.now();
    } else if (scheduler.now() - alarmSinceNanos > ALARM_NANOS_MAX) {
      alarmSinceNanos = scheduler.now();
      for (Machine machine : machines) {
        if (machine.isUp() && machine.corruption().differs()) {
          scheduler.coverage().hit(CoveragePoint.OPERATOR_RESTARTS);
          machine.dieAndRestart(false, random.between(1, 500) * SimConfig.MILLI);
        }
      }
    }
  }

  /** A member that has missed too many changes needs the new members in its configuration. */
  private void helpLostServers() {
    List<Machine> members = members();
    List<Machine> lost =
        members.stream()
            .filter(
                one ->
                    one.isUp()
                        && members.stream()
                            .anyMatch(other -> other != one && !one.knows(other.id())))
            .toList();
    if (lost.isEmpty()) {
      lostSinceNanos = scheduler.now();
    } else if (scheduler.now() - lostSinceNanos > LOST_NANOS_MAX) {
      lostSinceNanos = scheduler.now();
      scheduler.coverage().hit(CoveragePoint.CONFIGURATION_UPDATED);
      lost.forEach(Machine::reconfigure);
    }
  }

  /**
   * Runs until {@code condition} holds. Reports a violation of {@code rule} if that takes too long.
   */
  private void settle(String rule, long nanosMax, BooleanSupplier condition) {
    long end = scheduler.now() + nanosMax;
    while (!condition.getAsBoolean()) {
      if (scheduler.now() >= end) {
        throw new Violation(rule, 0, "not within " + nanosMax / SECOND + " s: " + describe());
      }
      long next = scheduler.now() + 10 * SimConfig.MILLI;
      scheduler.at(next, () -> {});
      while (scheduler.now() < next) {
        step();
      }
      operate();
      helpLostServers();
    }
  }

  private void found() {
    SimClient first = clients.get(0);
    first.start();
    settle("L1 OpensSession", WARM_UP_NANOS_MAX, () -> first.liveSession() != 0);
    callsMax = 0;
    for (String path : Workload.foundation()) {
      first.submit(first.workload().found(path));
    }
    settle("L1 AnswersCalls", WARM_UP_NANOS_MAX, () -> first.outstanding() == 0);
    calls = 0;
  }

  private List<Machine> chooseCore() {
    List<Machine> counted = new ArrayList<>();
    List<Machine> others = new ArrayList<>();
    for (Machine machine : members()) {
      (machine.counts() && !machine.corruption().isAltered() ? counted : others).add(machine);
    }
    int majority = oracle.members().majority();
    for (Machine machine : List.copyOf(counted)) {
      boolean disregarded =
          counted.stream().anyMatch(other -> other.record().disregards(machine.record()));
      if (disregarded && counted.size() > majority) {
        counted.remove(machine);
        others.add(machine);
      }
    }
    while (counted.size() > majority) {
      others.add(counted.remove(random.below(counted.size())));
    }
    List<Machine> core = new ArrayList<>(counted);
    for (Machine machine : others) {
      switch (random.below(5)) {
        case 0 -> {
          machine.stayDown(true);
          machine.die(random.chance(1, 2));
        }
        case 1 -> isolate(machine, Isolation.WHOLE);
        case 2 -> isolate(machine, random.chance(1, 2) ? Isolation.DEAF : Isolation.MUTE);
        default -> core.add(machine);
      }
    }
    for (Machine machine : core) {
      revive(machine);
    }
    return core;
  }

  /** The directions that are blocked between one server and all others. */
  enum Isolation {
    NONE(false, false),
    /** The server can send but not receive. */
    DEAF(false, true),
    /** The server can receive but not send. */
    MUTE(true, false),
    WHOLE(true, true);

    private final boolean out;
    private final boolean in;

    Isolation(boolean out, boolean in) {
      this.out = out;
      this.in = in;
    }
  }

  private void isolate(Machine machine, Isolation isolation) {
    Isolation before = machine.isolation();
    machine.setIsolation(isolation);
    for (Machine peer : machines) {
      if (peer != machine) {
        change(machine, peer, before.out, isolation.out);
        change(peer, machine, before.in, isolation.in);
      }
    }
  }

  private void change(Machine from, Machine to, boolean blocked, boolean block) {
    if (block && !blocked) {
      network.block(from.id(), to.id());
    } else if (blocked && !block) {
      network.unblock(from.id(), to.id());
    }
  }

  private void revive(Machine machine) {
    isolate(machine, Isolation.NONE);
    machine.crashes().disarm();
    machine.stayDown(false);
    machine.process().wake();
    machine.disk().heal();
    machine.disk().free();
    machine.start();
  }

  /** Whether no znode is due for deletion at the leader's current log time. */
  private boolean isSwept() {
    Machine leader = leader();
    return leader != null && oracle.model().leavable(leader.logTimeMillis()).isEmpty();
  }

  /** Whether no server refuses writes for lack of disk space. */
  private boolean hasRoom() {
    for (Machine machine : members()) {
      Node node = machine.node();
      if (node == null || node.status().more().shortage().contains("disk")) {
        return false;
      }
    }
    return true;
  }

  /** Whether all calls are answered and all servers have applied all committed entries. */
  private boolean isAtRest(List<Machine> core) {
    for (SimClient client : clients) {
      if (client.outstanding() > 0) {
        return false;
      }
    }
    for (Machine machine : core) {
      NodeStatus status = machine.node() == null ? null : machine.node().status();
      if (status == null
          || !status.serving()
          || status.appliedZxid() != oracle.lastZxid()
          || status.digest() != oracle.digestAt(oracle.lastZxid())
          || status.more().alarmZxid() != 0) {
        return false;
      }
    }
    return true;
  }

  private String describe() {
    StringBuilder text = new StringBuilder();
    text.append(String.format("committed 0x%x", oracle.lastZxid()));
    for (Machine machine : machines) {
      text.append("; n").append(machine.id()).append(' ');
      if (machine.node() == null) {
        text.append("down");
      } else {
        NodeStatus status = machine.node().status();
        text.append(
            String.format(
                "%s epoch %d leader n%d%s durable 0x%x committed 0x%x applied 0x%x",
                status.replica().role(),
                status.replica().epoch(),
                status.replica().leaderId(),
                status.serving() ? " serving" : "",
                status.replica().durableZxid(),
                status.replica().committedZxid(),
                status.appliedZxid()));
        text.append(" connections ").append(status.connections());
        text.append(" watches ").append(status.watches());
        if (machine.reason() != null) {
          text.append(" (").append(machine.reason()).append(')');
        }
      }
      text.append(machine.counts() ? "" : " uncounted").append(machine.hasRot() ? " rotten" : "");
    }
    if (application != null && !application.isSettled()) {
      text.append("; ").append(application.describe());
    }
    for (SimClient client : clients) {
      if (client.outstanding() > 0) {
        text.append("; c").append(client.id()).append(" waits for ").append(client.outstanding());
      }
    }
    return text.toString();
  }

  private void finalReads() {
    for (SimClient client : clients) {
      client.wake();
      client.start();
      client.submit(client.workload().change());
      for (String path : Workload.foundation()) {
        client.submit(client.workload().read(new ReadOp.Get(path), true, false));
        client.submit(client.workload().read(new ReadOp.Children(path, "", 1_000), false, false));
      }
    }
  }

  // --- what the parts ask ------------------------------------------------------------------------

  Scheduler scheduler() {
    return scheduler;
  }

  /** An application's data is unbounded, so it must not be blamed for memory that stays full. */
  long memoryBudgetBytes() {
    return application == null ? config.memoryBudgetBytes() : Long.MAX_VALUE;
  }

  List<Machine> machines() {
    return machines;
  }

  List<SimClient> clients() {
    return clients;
  }

  List<Checker> checkers() {
    return checkers;
  }

  SickDisks sickDisks() {
    return sickDisks;
  }

  Oracle oracle() {
    return oracle;
  }

  PeerNetwork network() {
    return network;
  }

  ClientNetwork clientNetwork() {
    return clientNetwork;
  }

  long reserveBytes() {
    return config.diskReserveBytes();
  }

  /** Whether leaders change because zxids run out. */
  boolean epochsEndSoon() {
    return config.faults().nearLimits();
  }

  long timeoutNanos() {
    return config.sessionTimeoutMillis() * SimConfig.MILLI;
  }

  /** Whether everything is healed, for good. */
  boolean isHealed() {
    return healed;
  }

  OnlyOperatorsFinalize upgrades() {
    return upgrades;
  }

  Operator operator() {
    return operator;
  }

  /** The machines that the newest committed membership names. */
  List<Machine> members() {
    return machines.stream().filter(Machine::isMember).toList();
  }

  /** A server that leads and serves; null if there is none. */
  @Nullable Machine leader() {
    for (Machine machine : machines) {
      ReplicaStatus status = machine.status();
      if (status != null && status.serving() && status.role() == ReplicaStatus.Role.LEADER) {
        return machine;
      }
    }
    return null;
  }

  /**
   * Whether this server may lose its disk or its state. An observer always may. A voter may if a
   * majority keeps its data, or, in a run over budget, if one voter does.
   */
  boolean mayLoseDisk(Machine candidate) {
    if (candidate.hasRot() || candidate.corruption().isAltered()) {
      return false;
    }
    if (config.faults().overBudget()) {
      // If all servers lost their disks, they would found a new ensemble.
      return machines.stream()
          .anyMatch(each -> each != candidate && each.counts() && !each.hasRot());
    }
    return !operator.mayVote(candidate.id())
        || (candidate.record().isKept()
            && lostDisks(one -> operator.mayVote(one.id())) < (operator.fewestVoters() - 1) / 2);
  }

  /**
   * Whether every other voter knows a later incarnation of this server that the hard state does not
   * continue. The entry may be in its log or covered by its snapshot.
   */
  boolean allKnowLaterIncarnation(Machine server, HardState old) {
    LogEntry later = oracle.lastNamingOtherIncarnation(server.id(), old);
    return later != null
        && machines.stream()
            .filter(other -> other != server && operator.mayVote(other.id()))
            .allMatch(other -> !other.hasRot() && other.holds(later));
  }

  /**
   * Whether an operator may ask for this number of voters, given the disks that are currently lost.
   */
  boolean mayHaveVoters(int voters) {
    return machines.stream()
            .noneMatch(one -> one.isMember() && (one.corruption().isAltered() || one.hasRot()))
        && lostDisks(Machine::isVoter) <= (voters - 1) / 2;
  }

  private int lostDisks(Predicate<Machine> among) {
    int lost = 0;
    for (Machine machine : machines) {
      boolean whole =
          machine.record().isKept() && !machine.hasRot() && !machine.corruption().isAltered();
      boolean known =
          machines.stream()
              .noneMatch(other -> other.isVoter() && other.record().disregards(machine.record()));
      lost += !among.test(machine) || (whole && known) ? 0 : 1;
    }
    return lost;
  }

  /** Executes a step and records it. */
  void act(StepKind kind, Object... values) {
    Step step = new Step(scheduler.now() - foundedAtNanos, kind, values);
    done.add(step);
    String text = scheduler.trace().isPrinted() ? step.toString() : "";
    scheduler
        .trace()
        .add(scheduler.now(), Trace.Kind.FAULT, step.target(), kind.ordinal(), 0, text);
    sickDisks.acted(kind);
    kind.apply(this, step.values());
    faultsEndNanos = Math.max(faultsEndNanos, scheduler.now() + kind.lastsNanos(step.values()));
  }

  void probe(int server, long nanos) {
    faults.probe(server, scheduler.now() + nanos);
  }

  /** Mean time between two bursts of a client, so that the calls spread over the phase. */
  long thinkNanos() {
    long burst = (1L + config.pipeline()) / 2;
    return config.safetyNanos() * config.clients() * burst / Math.max(1, config.calls());
  }

  boolean mayCall() {
    return calls < callsMax;
  }

  void called(SimClient client) {
    calls++;
    called.add(new Step(scheduler.now() - foundedAtNanos, StepKind.WRITE, client.id()));
  }

  /** The highest zxid that any client has seen. */
  long acknowledgedZxid() {
    return acknowledgedZxid;
  }

  void answered(SimClient client, ClientCall call) {
    for (Checker checker : checkers) {
      checker.answered(client, call);
    }
    if (call.outcome == ClientCall.Outcome.ANSWERED) {
      shown(call.zxid);
    }
  }

  /** Records that a client has seen this zxid. */
  void shown(long zxid) {
    acknowledgedZxid = Math.max(acknowledgedZxid, zxid);
  }

  void lockTaken(SimClient taker) {
    OneHolder.check(this, taker);
  }

  void synced(int follower, SyncPlan.Kind kind) {
    if (kind == SyncPlan.Kind.SNAP && !oracle.members().isVoter(follower)) {
      scheduler.coverage().hit(CoveragePoint.OBSERVER_SNAP);
    }
    scheduler
        .coverage()
        .hit(
            switch (kind) {
              case NOTHING -> CoveragePoint.SYNC_NOTHING;
              case DIFF -> CoveragePoint.SYNC_DIFF;
              case TRUNC -> CoveragePoint.SYNC_TRUNC;
              case TRUNC_DIFF -> CoveragePoint.SYNC_TRUNC_DIFF;
              case SNAP -> CoveragePoint.SYNC_SNAP;
            });
  }
}
