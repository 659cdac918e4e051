package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Injects random faults and ends the temporary ones. Each family has its own random stream and
 * interval. At most a minority of the servers has lost data at any time.
 */
final class FaultInjector {
  private static final long MILLI = SimConfig.MILLI;
  private static final long SECOND = SimConfig.SECOND;
  private static final long PROBE_NANOS = 60 * MILLI;

  private final Simulation simulation;
  private final Scheduler scheduler;
  private final SimConfig config;
  private final SimConfig.Faults faults;
  private final Xoshiro256 random;
  private final Xoshiro256 probes;

  /**
   * Chooses the slow disks that clients probe. It is a separate stream because a scenario draws the
   * probes but not this choice.
   */
  private final Xoshiro256 watched;

  private boolean stopped;

  FaultInjector(Simulation simulation, Scheduler scheduler, SimConfig config) {
    this.simulation = simulation;
    this.scheduler = scheduler;
    this.config = config;
    this.faults = config.faults();
    this.random = scheduler.random("faults");
    this.probes = scheduler.random("faults/probes");
    this.watched = scheduler.random("faults/watched");
  }

  void start() {
    for (Fault fault : Fault.values()) {
      long interval = faults.interval(fault);
      if (interval > 0) {
        String name = fault.name().toLowerCase(Locale.ROOT).replace('_', '-');
        again(scheduler.random("faults/" + name), interval, () -> strike(fault));
      }
    }
  }

  private void strike(Fault fault) {
    switch (fault) {
      case DEATH -> death();
      case DEATH_AT_DISK -> deathAtDisk();
      case DEATH_BETWEEN_EFFECTS -> deathBetweenEffects();
      case KILL_ALL -> killAll();
      case SHUTDOWN -> act(StepKind.SHUTDOWN, any().id(), millis(downTime()));
      case PAUSE -> pause();
      case CUT -> cut();
      case BLACKHOLE -> blackhole();
      case PARTITION -> partition();
      case DEPOSE -> depose();
      case LEADER_BEHIND -> leaderBehind();
      case CLIENT_CUT -> clientCut();
      case CLIENT_PAUSE -> clientPause();
      case CLIENT_ISOLATION -> clientIsolation();
      case CLIENT_DEATH -> clientDeath();
      case LAST_CALLS -> lastCalls();
      case WIPE -> wipe();
      case ROT -> rot();
      case LAST_COPY -> lastCopy();
      case DAMAGE -> damage();
      case OLD_IMAGE -> oldImage();
      case IO_ERROR -> ioError();
      case CRASH_LOOP -> crashLoop();
      case DEATH_AT_CHANGE -> deathAtChange();
      case HALF_OPEN -> halfOpen();
      case WIRE_ERROR -> wireError();
      case SLOW_LINK -> slowLink();
      case REFUSED_ACCEPT -> refusedAccept();
      case RECONNECT_STORM -> reconnectStorm((int) random.between(1, 5));
      case STRANGER -> stranger();
      case CLOCK_LEAP -> clockLeap();
      case SLOW_DISK -> slowDisk();
      case HUNG_DISK -> hungDisk();
      case SICK_DISKS -> act(StepKind.SICK_DISKS, simulation.sickDisks().draw(random, config));
      case FAILOVER -> failover();
      case ALTERATION -> alteration();
      case FULL_DISK -> fullDisk();
      case CHANGE_OF_MEMBERS -> act(StepKind.CHANGE_MEMBERS, any().id(), random.nextLong());
    }
  }

  /** Stops injecting faults. {@link Simulation} undoes the lasting ones. */
  void stop() {
    stopped = true;
    simulation.machines().forEach(one -> one.corruption().alterNoMore());
  }

  private void again(Xoshiro256 own, long interval, Runnable fault) {
    scheduler.after(
        own.around(interval),
        () -> {
          if (!stopped) {
            fault.run();
            again(own, interval, fault);
          }
        });
  }

  /** All faults go through this method, so that a scenario can replay them. */
  private void act(StepKind kind, Object... values) {
    simulation.act(kind, values);
  }

  private static long millis(long nanos) {
    return nanos / MILLI;
  }

  private static String yes(boolean condition) {
    return condition ? "yes" : "no";
  }

  private Machine any() {
    List<Machine> candidates = new ArrayList<>();
    for (Machine machine : simulation.machines()) {
      boolean synchronizing =
          machine.isUp()
              && machine.status() != null
              && machine.status().role() == ReplicaStatus.Role.FOLLOWER
              && !machine.status().serving();
      if (synchronizing) {
        candidates.add(machine);
      }
    }
    if (faults.syncPhaseOnly() && !candidates.isEmpty()) {
      return candidates.get(random.below(candidates.size()));
    }
    // A third of the faults hit the leader, because they matter most there.
    Machine leader = simulation.leader();
    if (leader != null && random.chance(1, 3)) {
      return leader;
    }
    List<Machine> members = simulation.members();
    return members.get(random.below(members.size()));
  }

  private long downTime() {
    return random.chance(1, 3) ? random.between(1, 6) * SECOND : random.between(1, 600) * MILLI;
  }

  private static UnsyncedData power(boolean cut) {
    return UnsyncedData.afterPowerCut(cut);
  }

  private void death() {
    Machine machine = any();
    if (machine.isUp()) {
      act(StepKind.CRASH, machine.id(), power(random.chance(1, 2)), millis(downTime()));
    }
  }

  private void failover() {
    List<Machine> members = simulation.members();
    if (config.voters() > 1
        && members.stream().allMatch(one -> one.isUp() && one.node().status().serving())) {
      act(
          StepKind.CRASH,
          members.get(random.below(members.size())).id(),
          power(false),
          config.sessionTimeoutMillis());
    }
  }

  private void deathAtDisk() {
    Machine machine = any();
    if (machine.isUp()) {
      act(
          StepKind.CRASH_AT_DISK,
          machine.id(),
          random.below(24),
          UnsyncedData.ANY,
          millis(downTime()));
    }
  }

  private void deathBetweenEffects() {
    Machine machine = any();
    if (machine.isUp()) {
      act(
          StepKind.CRASH_AT_EFFECT,
          machine.id(),
          random.below(40),
          UnsyncedData.ANY,
          millis(downTime()));
    }
  }

  private void killAll() {
    boolean power = random.chance(1, 2);
    for (Machine machine : simulation.machines()) {
      if (machine.isUp()) {
        act(StepKind.CRASH, machine.id(), power(power), millis(downTime()));
      }
    }
    scheduler.coverage().hit(CoveragePoint.ALL_DEAD);
  }

  private void pause() {
    Machine machine = any();
    long nanos =
        random.chance(1, 3) ? random.between(1, 5) * SECOND : random.between(1, 400) * MILLI;
    act(StepKind.PAUSE, machine.id(), millis(nanos));
  }

  private void cut() {
    int first = any().id();
    int second = other(first);
    if (second != 0) {
      scheduler.coverage().hit(CoveragePoint.LINK_CUT);
      act(StepKind.CUT, first, second);
    }
  }

  private int other(int id) {
    int count = simulation.machines().size();
    if (count == 1) {
      return 0;
    }
    int drawn = 1 + random.below(count - 1);
    return drawn >= id ? drawn + 1 : drawn;
  }

  private void blackhole() {
    int from = any().id();
    int to = other(from);
    if (to != 0) {
      long nanos = random.between(50, 6_000) * MILLI;
      scheduler.coverage().hit(CoveragePoint.BLACKHOLE);
      act(StepKind.BLOCK, from, to, yes(false), millis(nanos));
    }
  }

  private void partition() {
    int count = simulation.machines().size();
    if (count == 1) {
      return;
    }
    scheduler.coverage().hit(CoveragePoint.PARTITION);
    long nanos = random.between(300, 8_000) * MILLI;
    boolean[] left = new boolean[count + 1];
    int bridge = 0;
    if (count > 3 && random.chance(1, 4)) {
      ring(count, nanos);
      return;
    }
    switch (random.below(3)) {
      case 0 -> left[any().id()] = true;
      case 1 -> {
        for (int id = 1; id <= count; id++) {
          left[id] = random.chance(1, 2);
        }
      }
      default -> {
        for (int id = 1; id <= count; id++) {
          left[id] = random.chance(1, 2);
        }
        bridge = 1 + random.below(count);
      }
    }
    boolean oneWay = random.chance(1, 4);
    List<String> sides = List.of(ids(left, true, bridge), ids(left, false, bridge));
    if (!sides.contains("")) {
      act(StepKind.BLOCK, sides.get(0), sides.get(1), yes(!oneWay), millis(nanos));
    }
  }

  private static String ids(boolean[] left, boolean wanted, int bridge) {
    return IntStream.range(1, left.length)
        .filter(id -> left[id] == wanted && id != bridge)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(","));
  }

  /** Links each server to just enough neighbours on a ring that it sees its own majority. */
  private void ring(int count, long nanos) {
    int reach = (count / 2 + 1) / 2;
    for (int from = 1; from <= count; from++) {
      boolean[] near = new boolean[count + 1];
      for (int to = 1; to <= count; to++) {
        int apart = Math.floorMod(from - to, count);
        near[to] = Math.min(apart, count - apart) <= reach;
      }
      String far = ids(near, false, 0);
      if (!far.isEmpty()) {
        act(StepKind.BLOCK, from, far, yes(false), millis(nanos));
      }
    }
  }

  /**
   * Deposes the leader without its knowledge. Its clients keep reading, while the other clients
   * write.
   */
  private void depose() {
    Machine leader = simulation.leader();
    if (leader == null || simulation.machines().size() == 1) {
      return;
    }
    long nanos = random.between(400, 2_500) * MILLI;
    if (random.chance(1, 3)) {
      act(StepKind.PAUSE, leader.id(), millis(nanos));
    } else {
      boolean[] all = new boolean[simulation.machines().size() + 1];
      act(StepKind.BLOCK, leader.id(), ids(all, false, leader.id()), yes(true), millis(nanos));
    }
    act(StepKind.PROBE, leader.id(), millis(nanos) + 200);
  }

  private void leaderBehind() {
    Machine leader = simulation.leader();
    if (leader == null) {
      return;
    }
    long byMillis = random.between(50, 600);
    long millis = random.between(400, 2_500);
    boolean isAhead = random.chance(1, 2);
    for (Machine machine : simulation.machines()) {
      if (machine != leader && machine.isVoter()) {
        if (isAhead) {
          act(StepKind.SLOW_LINK, machine.id(), leader.id(), byMillis, millis);
        } else {
          act(StepKind.SLOW_DISK, machine.id(), byMillis, millis);
        }
        isAhead = !isAhead;
      }
    }
    act(StepKind.PROBE, leader.id(), millis);
  }

  /** Makes clients read from this server the data that they change through other servers. */
  void probe(int server, long untilNanos) {
    if (stopped || scheduler.now() >= untilNanos) {
      return;
    }
    for (SimClient client : simulation.clients()) {
      client.probe(server);
    }
    scheduler.after(probes.around(PROBE_NANOS), () -> probe(server, untilNanos));
  }

  private SimClient anyClient() {
    return simulation.clients().get(random.below(simulation.clients().size()));
  }

  private void clientCut() {
    SimClient client = anyClient();
    act(StepKind.CLIENT_CUT, client.id());
  }

  private void clientPause() {
    SimClient client = anyClient();
    long nanos =
        random.chance(1, 2)
            ? client.timeoutNanos() + random.between(100, 4_000) * MILLI
            : random.between(10, 1_500) * MILLI;
    act(StepKind.CLIENT_PAUSE, client.id(), millis(nanos));
  }

  private void clientIsolation() {
    SimClient client = anyClient();
    long nanos =
        random.chance(1, 2)
            ? client.timeoutNanos() + random.between(100, 4_000) * MILLI
            : random.between(10, 1_500) * MILLI;
    int server = random.chance(1, 3) ? 0 : 1 + random.below(simulation.machines().size());
    boolean out = random.chance(2, 3);
    boolean in = !out || random.chance(2, 3);
    act(StepKind.CLIENT_ISOLATE, client.id(), server, yes(out), yes(in), millis(nanos));
  }

  private void clientDeath() {
    SimClient client = anyClient();
    act(StepKind.CLIENT_CRASH, client.id(), random.between(50, 3_000));
  }

  /**
   * The forwarded requests are usually in the log by then, but the server cannot know that. When it
   * follows again it forwards them again, so writes arrive after the end of their session.
   */
  private void lastCalls() {
    SimClient client = anyClient();
    Machine leader = simulation.leader();
    int server = client.server();
    if (leader == null || server == 0 || server == leader.id()) {
      return;
    }
    act(StepKind.CLIENT_CLOSE, client.id());
    scheduler.after(
        random.between(1, 5) * config.networkDelayNanos(),
        () -> act(StepKind.CUT, server, leader.id()));
  }

  private void wipe() {
    Machine machine = any();
    if (simulation.mayLoseDisk(machine)) {
      scheduler.coverage().hit(CoveragePoint.WIPE);
      act(StepKind.WIPE, machine.id(), millis(downTime()));
    }
  }

  private void rot() {
    Machine machine = any();
    if (simulation.mayLoseDisk(machine)) {
      damage(machine, DiskDamage.ROT);
    }
  }

  /**
   * Lets some servers fall behind, then kills the up-to-date ones and corrupts the leader's disk.
   */
  private void lastCopy() {
    Machine leader = simulation.leader();
    List<Machine> others = new ArrayList<>(simulation.machines());
    others.removeIf(machine -> machine == leader || !machine.isVoter());
    if (leader == null || others.size() < 2) {
      return;
    }
    Collections.rotate(others, random.below(others.size()));
    List<Machine> keepers = others.subList(0, others.size() / 2);
    boolean[] behind = new boolean[simulation.machines().size() + 1];
    others.stream()
        .filter(machine -> !keepers.contains(machine))
        .forEach(m -> behind[m.id()] = true);
    long nanos = random.between(1_000, 2_000) * MILLI;
    act(StepKind.BLOCK, ids(behind, true, 0), ids(behind, false, 0), yes(true), millis(nanos));
    scheduler.after(
        nanos - MILLI,
        () -> {
          if (!stopped && simulation.leader() == leader && simulation.mayLoseDisk(leader)) {
            for (Machine keeper : keepers) {
              act(StepKind.CRASH, keeper.id(), power(false), random.between(2_000, 4_000));
            }
            act(StepKind.DAMAGE, leader.id(), DiskDamage.ROT_AT_END.word(), random.nextLong(), 10);
          }
        });
  }

  private void damage() {
    Machine machine = any();
    if (simulation.mayLoseDisk(machine)) {
      DiskDamage[] all = DiskDamage.values();
      damage(machine, all[random.below(all.length)]);
    }
  }

  private void damage(Machine machine, DiskDamage damage) {
    act(StepKind.DAMAGE, machine.id(), damage.word(), random.nextLong(), millis(downTime()));
  }

  private void oldImage() {
    Machine machine = any();
    if (simulation.mayLoseDisk(machine)) {
      act(StepKind.OLD_IMAGE, machine.id(), millis(downTime()));
    }
  }

  private void ioError() {
    Machine machine = any();
    if (machine.isUp()) {
      String failing =
          switch (random.below(3)) {
            case 0 -> "read";
            case 1 -> "write";
            default -> "sync";
          };
      act(StepKind.IO_ERROR, machine.id(), failing, random.below(12));
    }
  }

  private void crashLoop() {
    Machine machine = any();
    if (machine.isUp()) {
      act(StepKind.CRASH_LOOP, machine.id(), random.between(1, 6));
    }
  }

  private void deathAtChange() {
    act(StepKind.CRASH_AT_CHANGE, any().id());
  }

  private void halfOpen() {
    int first = any().id();
    int second = other(first);
    if (second != 0) {
      scheduler.coverage().hit(CoveragePoint.HALF_OPEN);
      act(StepKind.HALF_OPEN, first, second);
    }
  }

  private void wireError() {
    int from = any().id();
    int to = other(from);
    if (to != 0) {
      act(StepKind.WIRE_ERROR, from, to);
    }
  }

  private void slowLink() {
    int from = any().id();
    int to = other(from);
    if (to != 0) {
      scheduler.coverage().hit(CoveragePoint.SLOW_LINK);
      act(StepKind.SLOW_LINK, from, to, random.between(5, 300), random.between(1, 8) * 1_000);
    }
  }

  private void refusedAccept() {
    scheduler.coverage().hit(CoveragePoint.ACCEPT_REFUSED);
    act(StepKind.REFUSE, any().id(), random.between(200, 5_000));
  }

  private void reconnectStorm(int times) {
    scheduler.coverage().hit(CoveragePoint.RECONNECT_STORM);
    for (SimClient client : simulation.clients()) {
      act(StepKind.CLIENT_CUT, client.id());
    }
    if (times > 1) {
      scheduler.after(random.between(1, 150) * MILLI, () -> reconnectStorm(times - 1));
    }
  }

  private void stranger() {
    act(StepKind.STRANGER, any().id(), random.nextLong());
  }

  private void alteration() {
    Machine machine = any();
    // Spare a server that is being rebuilt, because it does not recover from a second divergence
    // (R25).
    boolean serves = machine.isUp() && machine.node() != null && machine.node().status().serving();
    if (serves && simulation.mayLoseDisk(machine)) {
      act(StepKind.ALTER, machine.id());
    }
  }

  private void clockLeap() {
    Machine machine = any();
    if (!machine.clock().mayLeap()) {
      return;
    }
    long nanos = random.between(100, 60_000) * MILLI;
    scheduler.coverage().hit(CoveragePoint.CLOCK_LEAP);
    act(StepKind.LEAP, machine.id(), millis(nanos), random.between(-7_200_000, 7_200_000));
  }

  private void hungDisk() {
    long millis = random.between(1_000, 8_000);
    boolean several = random.chance(1, 2);
    Machine leader = simulation.leader();
    for (Machine machine : simulation.members()) {
      if (several ? random.chance(2, 3) : machine == leader) {
        act(StepKind.HANG_DISK, machine.id(), millis);
        if (machine == leader) {
          scheduler.coverage().hit(CoveragePoint.LEADERS_DISK_HANGS);
        }
      }
    }
  }

  /**
   * Usually fills disks into the reserve, and lets the servers' own log use the rest. If all disks
   * are filled, the reserve must keep the processes alive. A single disk may be filled completely.
   */
  private void fullDisk() {
    long reserve = simulation.reserveBytes();
    boolean all = random.chance(2, 3);
    boolean toTheLast = random.chance(1, 4);
    long usable =
        toTheLast ? random.between(0, 400) : random.between(reserve / 8, reserve + reserve / 4);
    long nanos = random.between(300, 9_000) * MILLI;
    Machine one = any();
    for (Machine machine : simulation.machines()) {
      if (all || machine == one) {
        boolean holds = all && usable >= reserve / 2;
        act(StepKind.FILL_DISK, machine.id(), usable, yes(holds), millis(nanos));
      }
    }
  }

  private void slowDisk() {
    Machine machine = any();
    long nanos = random.between(5, 400) * MILLI;
    act(StepKind.SLOW_DISK, machine.id(), millis(nanos), random.between(1, 8) * 1_000);
    if (watched.chance(1, 2)) {
      act(StepKind.PROBE, machine.id(), 800); // it lags, and reads must not reveal that
    }
  }
}
