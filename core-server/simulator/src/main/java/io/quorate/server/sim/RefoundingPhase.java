package io.quorate.server.sim;

import io.quorate.data.internal.ClusterId;
import io.quorate.data.internal.Zxid;
import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.storage.file.SimDisk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The last part of each run, in which one ensemble follows another: an operator wipes disks, starts
 * servers with outdated lists, and restores backups.
 *
 * <p>Each committed command stands for the grant of a lock, with its zxid as the fencing token.
 */
final class RefoundingPhase extends ReplicaOnlyPhase {
  /** How long two ensembles may serve after they can reach each other. */
  private static final long MEETING_NANOS = 1_500 * MILLI;

  private final Set<Long> grantHashes = new HashSet<>();
  private long highestToken;
  private long lastGrantClusterId;
  private int grants;

  /** The only ensemble that may grant locks; 0 for any. */
  private long rightfulClusterId;

  private String oneEnsembleRule = "R35 OneEnsemble";

  /** False while a second ensemble exists, which is reported as an error. */
  private boolean tokensMustRise = true;

  RefoundingPhase(Scheduler outer) {
    super(outer, "successions");
  }

  void run() {
    connectAndPropose();
    if (random.chance(2, 3)) {
      staleMemberList();
    } else {
      twoRestores();
    }
  }

  // --- what the operator does --------------------------------------------------------------------

  /** The founders of a grown ensemble lose their disks and start with their first list. */
  private void staleMemberList() {
    List<ReplicaOnlyServer> founders = draw(random.chance(2, 3) ? 1 : 3, servers);
    List<ReplicaOnlyServer> survivors =
        draw(random.chance(2, 3) ? 2 : 4, without(servers, founders));
    List<ReplicaOnlyServer> all = without(servers, without(without(servers, founders), survivors));
    startAll(founders, founders);
    awaitGrant();
    long first = lastGrantClusterId;
    startAll(survivors, all);
    changeMembers(all);
    boolean survivorsServe = survivors.size() > founders.size();
    if (survivorsServe && random.chance(1, 4)) {
      changeMembers(survivors);
    }
    founders.forEach(ReplicaOnlyServer::wipe);
    if (survivorsServe && random.chance(1, 4)) {
      founders.get(0).insert(restore(founders.get(0)));
    }
    boolean reachable = random.chance(1, 2);
    if (reachable) {
      outer.coverage().hit(CoveragePoint.STALE_LIST_CORRECTED);
      rightfulClusterId = first;
      if (random.chance(2, 3)) {
        startStarved(founders);
      } else {
        startAll(founders, founders);
      }
      pass(4 * SECOND);
    } else {
      foundSecondEnsemble(founders, survivors, first);
    }
    if (survivorsServe) {
      tokensMustRise = true;
      awaitGrant();
    }
  }

  /** The other members call all the time, but the founders cannot hear them for seconds. */
  private void startStarved(List<ReplicaOnlyServer> founders) {
    outer.coverage().hit(CoveragePoint.STARVED_AT_START);
    oneEnsembleRule = "R35 DeafServersFoundNothing";
    Starvation starvation = Starvation.draw(random, scheduler.now());
    founders.forEach(founder -> founder.starve(starvation));
    startAll(founders, founders);
    pass(starvation.endNanos() - scheduler.now());
  }

  private void foundSecondEnsemble(
      List<ReplicaOnlyServer> founders, List<ReplicaOnlyServer> survivors, long first) {
    List<ReplicaOnlyServer> all = new ArrayList<>(founders);
    all.addAll(survivors);
    boolean down = random.chance(1, 2);
    if (down) {
      survivors.forEach(ReplicaOnlyServer::stop);
    }
    cutOff.addAll(survivors);
    tokensMustRise = false;
    startAll(founders, founders);
    await("L1 FoundsItself", () -> grants > 0 && lastGrantClusterId != first);
    pass(random.between(0, 1_000) * MILLI);

    cutOff.clear();
    if (down) {
      startAll(survivors, all);
    }
    if (survivors.size() > founders.size()) {
      await("L1 CoreComesToRest", () -> survivors.stream().allMatch(ReplicaOnlyServer::serves));
    }
    pass(MEETING_NANOS);
    outer.coverage().hit(CoveragePoint.SECOND_ENSEMBLE_STOPPED);
    rightfulClusterId = first;
    pass(2 * SECOND);

    // It must stay stopped without a reminder.
    cutOff.addAll(survivors);
    founders.forEach(ReplicaOnlyServer::stop);
    startAll(founders, founders);
    pass(3 * SECOND);
  }

  /** One backup is restored twice. The copies, and empty disks, are then used in any order. */
  private void twoRestores() {
    List<ReplicaOnlyServer> members = draw(random.chance(1, 2) ? 1 : 3, servers);
    ReplicaOnlyServer founder = members.get(0);
    serveAndWipe(members);
    List<SimDisk> disks = new ArrayList<>(List.of(restore(founder)));
    pass(random.between(0, 3_000) * MILLI);
    disks.add(restore(founder));
    disks.add(founder.emptyDisk());
    while (!disks.isEmpty()) {
      founder.insert(disks.remove(random.below(disks.size())));
      serveAndWipe(members);
    }
    outer.coverage().hit(CoveragePoint.RESTORED_TWICE);
  }

  private void serveAndWipe(List<ReplicaOnlyServer> members) {
    startAll(members, members);
    awaitGrant();
    if (random.chance(1, 2)) { // an election
      members.forEach(ReplicaOnlyServer::stop);
      pass(SECOND);
      startAll(members, members);
      awaitGrant();
      pass(2 * SECOND); // the guarantee ends if elections outrun the clock
    }
    members.forEach(ReplicaOnlyServer::wipe);
  }

  /** Does what {@code quorate restore} does with a backup that knows nothing of the last epochs. */
  private SimDisk restore(ReplicaOnlyServer at) {
    long millis = at.wallMillis();
    long epoch = NewEnsemble.epochAfter(1, 0, Zxid.NONE, Instant.ofEpochMilli(millis));
    outer.note("n" + at.id() + " restores a backup in epoch " + epoch);
    return at.restoredDisk(ClusterId.create(millis, random.nextLong(), true), Zxid.of(epoch, 0));
  }

  private void changeMembers(List<ReplicaOnlyServer> wanted) {
    Membership membership = listOf(wanted);
    await(
        "R32 ChangeCompletes",
        () -> {
          servers.forEach(
              server -> server.step(new Input.Reconfigure(membership, server.appliedZxid())));
          return wanted.stream().allMatch(server -> server.hasSettledIn(membership));
        });
  }

  private void awaitGrant() {
    int before = grants;
    await("L1 AnswersCalls", () -> grants > before);
  }

  // --- checks ------------------------------------------------------------------------------------

  /** A server has applied a command. */
  @Override
  void applied(ReplicaOnlyServer server, long clusterId, LogEntry entry) {
    if (!grantHashes.add(entry.chainHash())) {
      return;
    }
    if (rightfulClusterId != 0 && clusterId != rightfulClusterId) {
      throw new Violation(
          oneEnsembleRule,
          server.id(),
          "grants a lock in the ensemble %x beside %x".formatted(clusterId, rightfulClusterId));
    }
    if (tokensMustRise && entry.zxid() <= highestToken) {
      throw new Violation(
          "R35 TokensOnlyRise",
          server.id(),
          "grants the token %d after %d".formatted(entry.zxid(), highestToken));
    }
    highestToken = Math.max(highestToken, entry.zxid());
    lastGrantClusterId = clusterId;
    grants++;
  }

  /** A server has stopped itself. Only a restored state beside a running ensemble is a reason. */
  @Override
  void halted(ReplicaOnlyServer server, String reason) {
    if (rightfulClusterId == 0 || !reason.contains("restored or imported state")) {
      super.halted(server, reason);
    }
  }
}
