package io.quorate.server.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Episodes in which disks are slow or hang while nothing else goes wrong, so that the checkers can
 * tell what they cost the clients. Any other fault ends these checks for the rest of the run.
 */
final class SickDisks {
  private static final long MILLI = SimConfig.MILLI;
  private static final long SECOND = SimConfig.SECOND;

  /** The time after an episode in which its consequences still count, and no other one begins. */
  private static final long AFTERMATH_NANOS = 2 * SECOND;

  private static final Set<StepKind> HARMLESS =
      Set.of(StepKind.SICK_DISKS, StepKind.WRITE, StepKind.CLIENT_CRASH);

  /**
   * @param syncNanos the longest time of a disk operation; 0 if the disks hang
   * @param leaderDies whether the leader is down for the whole episode
   */
  record Episode(
      long startNanos,
      long endNanos,
      long syncNanos,
      boolean majorityIsHealthy,
      boolean leaderDies) {}

  private final Simulation simulation;
  private final Scheduler scheduler;
  private @Nullable Episode last;
  private boolean disturbed;

  SickDisks(Simulation simulation) {
    this.simulation = simulation;
    scheduler = simulation.scheduler();
  }

  /** Returns the episode that lasts or has just ended; null if nothing is to be checked. */
  @Nullable Episode current() {
    return disturbed || last == null || scheduler.now() > last.endNanos + AFTERMATH_NANOS
        ? null
        : last;
  }

  void acted(StepKind kind) {
    disturbed |= !HARMLESS.contains(kind);
  }

  /** The end of a run stops and isolates servers. */
  void stop() {
    disturbed = true;
  }

  /** Chooses the values of a {@link StepKind#SICK_DISKS}. */
  Object[] draw(Xoshiro256 random, SimConfig config) {
    List<Machine> members = new ArrayList<>(simulation.members());
    Collections.rotate(members, random.below(members.size()));
    Machine leader = simulation.leader();
    if (leader != null && random.chance(1, 3)) {
      Collections.swap(members, 0, members.indexOf(leader));
    }
    int voters = config.voters();
    // A small window makes a sick server fall behind. Its clients must then attach their sessions
    // elsewhere, which needs a healthy majority.
    boolean onlyMinority = MachineSettings.hasSmallWindow(config);
    int count =
        switch (random.below(onlyMinority ? 2 : 4)) {
          case 0 -> 1;
          case 1 -> Math.max(1, voters / 2);
          case 2 -> voters / 2 + 1;
          default -> members.size();
        };
    boolean leaderDies = voters > 1 && random.chance(1, 4);
    long syncMillis =
        leaderDies
            ? random.between(400, 1_500)
            : random.chance(1, 2) ? 0 : random.between(300, 2_500);
    String servers =
        members.stream()
            .limit(count)
            .map(machine -> String.valueOf(machine.id()))
            .collect(Collectors.joining(","));
    long millis = leaderDies ? 15_000 : random.between(2_000, 12_000);
    return new Object[] {servers, syncMillis, leaderDies ? "yes" : "no", millis};
  }

  /** Begins an episode, unless the ensemble has not recovered from the last one. */
  void begin(List<Machine> sick, long syncNanos, boolean leaderDies, long nanos) {
    Machine leader = simulation.leader();
    if (current() != null
        || leader == null
        || !simulation.members().stream()
            .allMatch(one -> one.isUp() && one.node().status().serving())) {
      return;
    }
    long healthy =
        simulation.members().stream().filter(one -> one.isVoter() && !sick.contains(one)).count();
    boolean majorityIsHealthy = healthy >= simulation.oracle().members().majority();
    last =
        new Episode(
            scheduler.now(), scheduler.now() + nanos, syncNanos, majorityIsHealthy, leaderDies);
    sick.forEach(machine -> machine.disk().sicken(syncNanos, nanos));
    if (leaderDies) {
      leader.dieAndRestart(false, nanos);
    }
    scheduler
        .coverage()
        .hit(majorityIsHealthy ? CoveragePoint.SICK_MINORITY : CoveragePoint.SICK_MAJORITY);
    keepWriting(last);
  }

  /** The random calls of a run are too rare to fill the window of a follower. */
  private void keepWriting(Episode episode) {
    if (episode.equals(current()) && scheduler.now() < episode.endNanos) {
      simulation.clients().stream()
          .filter(client -> client.outstanding() == 0)
          .forEach(SimClient::write);
      scheduler.after(200 * MILLI, () -> keepWriting(episode));
    }
  }
}
