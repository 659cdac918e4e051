package io.quorate.server.status;

import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.status.HealthFinding.Kind;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns the status of servers into findings. The probes, {@code quorate status}, {@code quorate
 * top} and the console all call {@link #findings}, and only choose how to show the result.
 */
public final class HealthRules {
  // Liveness has a long limit, because killing the process does not help against a long pause of
  // the
  // JVM. The node thread normally takes a turn every 10 ms.
  private static final long NODE_HANG_MILLIS = 10_000;

  private static final long DISK_HANG_MILLIS = 30_000;

  /** A member has had this time to answer the question for its status. */
  private static final long SILENCE_MILLIS = 1_000;

  private static final long CERTIFICATE_DAYS = 7;

  private static final String CHECK_PAUSES =
      "Check its machine for swapping, a CPU limit and long garbage collections.";
  private static final String CHECK_PROCESS =
      "Check that its process runs, and that the other servers can reach its peer port.";
  private static final String CHECK_DISK =
      "Give its data directory a faster disk, or one that no other program uses.";
  private static final String CHECK_LOAD =
      "Check its charts in the console for pauses and a slow disk. Then check its CPU and network.";
  private static final String READ_LOG = "If this lasts for more than a minute, read its log.";
  private static final String READ_RUNBOOK =
      "Look up this message in the runbook (docs/operations/runbook.md).";

  private final List<ServerStatus> statuses;
  private final List<ServerStatus> leaders;

  /** A set, because one server can answer under several names. */
  private final Set<HealthFinding> findings = new LinkedHashSet<>();

  private HealthRules(List<Observation> observations) {
    statuses = observations.stream().map(Observation::status).filter(Objects::nonNull).toList();
    leaders = statuses.stream().filter(HealthRules::leads).toList();
  }

  /**
   * Returns all that is wrong: first with each observed server, then with the ensemble. The result
   * depends only on the argument.
   */
  public static List<HealthFinding> findings(List<Observation> observations) {
    HealthRules rules = new HealthRules(observations);
    observations.forEach(rules::checkServer);
    rules.checkRivals(observations);
    rules.checkMembers();
    rules.checkStates();
    rules.checkUpgrade();
    return List.copyOf(rules.findings);
  }

  /** Returns whether a server is an established leader. */
  public static boolean leads(ServerStatus status) {
    return status.serving() && status.role().equals("leader");
  }

  // --- one server --------------------------------------------------------------------------------

  private void checkServer(Observation observed) {
    ServerStatus status = observed.status();
    if (status == null) {
      String text = observed.source() + " does not answer: " + observed.failure();
      addForEnsemble(Kind.UNREACHABLE, text, CHECK_PROCESS);
      return;
    }
    int id = status.serverId();
    Vitals vitals = observed.vitals();
    if (status.serving()) {
      checkLag(status, vitals);
    } else {
      add(Kind.NOT_SERVING, id, "does not serve: " + status.reason(), READ_LOG);
    }
    if (!status.alarm().isEmpty()) {
      Kind kind = vitals != null && vitals.writesHeld() ? Kind.WRITES_HELD : Kind.ALARM;
      add(kind, id, "alarm: " + status.alarm(), READ_RUNBOOK);
    }
    if (vitals != null) {
      checkVitals(id, vitals);
    }
  }

  private void checkVitals(int id, Vitals vitals) {
    long age = vitals.turnAgeMillis();
    if (age > Lag.MILLIS_MAX) {
      Kind kind = age > NODE_HANG_MILLIS ? Kind.NODE_HANGS : Kind.NODE_STALLS;
      add(kind, id, "has made no progress for " + age + " ms", CHECK_PAUSES);
    }
    if (vitals.diskWaitMillis() > DISK_HANG_MILLIS) {
      String text = "has waited for its disk for " + vitals.diskWaitMillis() + " ms";
      add(Kind.DISK_HANGS, id, text, CHECK_DISK);
    }
    Long days = vitals.certificateDays();
    if (days != null && days < CERTIFICATE_DAYS) {
      String text = "has a certificate that expires in " + days + " days";
      add(Kind.CERTIFICATE_EXPIRES, id, text, "Replace its file. The server needs no restart.");
    }
    if (vitals.lostAuditLines() > 0) {
      add(
          Kind.AUDIT_LINES_LOST,
          id,
          "has lost " + vitals.lostAuditLines() + " lines of its audit log",
          "Check the disk of audit.file. The other servers have the lines of writes.");
    }
  }

  private void checkLag(ServerStatus status, @Nullable Vitals vitals) {
    int id = status.serverId();
    ServerStatus leader = Objects.requireNonNullElse(leaderOf(status), status);
    Lag lag = Lag.of(id, status, vitals, leader);
    if (lag.exceedsLimit()) {
      Kind kind = status.lagMillis() > Lag.MILLIS_MAX ? Kind.LAGS : Kind.ACKNOWLEDGES_LATE;
      String text = "has lagged behind the leader for " + lag.millis() + " ms";
      add(kind, id, text, CHECK_LOAD);
    }
  }

  // --- the ensemble ------------------------------------------------------------------------------

  /** Finds several ensembles, and several leaders. */
  private void checkRivals(List<Observation> observations) {
    Map<Long, String> ensembles = new LinkedHashMap<>();
    Map<List<?>, String> rivals = new LinkedHashMap<>();
    for (Observation observed : observations) {
      ServerStatus status = observed.status();
      if (status == null) {
        continue;
      }
      String server = "server %d (%s)".formatted(status.serverId(), observed.source());
      if (status.clusterId() != 0) {
        ensembles.putIfAbsent(
            status.clusterId(), "%s is in cluster %x".formatted(server, status.clusterId()));
      }
      if (leads(status)) {
        // One server can have several names. Copies of a data directory have the same ids.
        rivals.putIfAbsent(
            List.of(status.serverId(), status.startId(), status.members()),
            "%s leads epoch %d".formatted(server, status.epoch()));
      }
    }
    addIfSeveral("different ensembles", ensembles);
    addIfSeveral("leaders", rivals);
  }

  private void addIfSeveral(String what, Map<?, String> found) {
    if (found.size() > 1) {
      String text = found.size() + " " + what + ": " + String.join(", ", found.values());
      addForEnsemble(Kind.DISAGREEMENT, text, READ_RUNBOOK);
    }
  }

  private void checkMembers() {
    leaders.forEach(leader -> leader.peers().forEach(peer -> checkMember(peer, leader)));
    for (ServerStatus status : statuses) {
      if (status.serving() && leaderOf(status) == null) {
        addForEnsemble(
            Kind.LEADER_UNSEEN,
            "server %d follows server %d, which has not answered as the leader of epoch %d"
                .formatted(status.serverId(), status.leaderId(), status.epoch()),
            "If this lasts for more than a minute, read the log of the leader.");
      }
    }
    if (leaders.isEmpty()) {
      statuses.stream()
          .flatMap(status -> status.peers().stream())
          .filter(peer -> !hasAnswered(peer))
          .forEach(this::checkMemberWithoutLeader);
    }
    if (statuses.isEmpty()) {
      addForEnsemble(
          Kind.NO_LEADER,
          "no server has answered, so the state of the ensemble is unknown",
          "Name all servers in --connect or QUORATE_CONNECT, and check that they run.");
    } else if (statuses.stream().noneMatch(ServerStatus::serving)) {
      addForEnsemble(Kind.NO_LEADER, "no leader serves", READ_RUNBOOK);
    }
  }

  /** Judges a member by what the leader knows about it. */
  private void checkMember(ServerStatus.Peer peer, ServerStatus leader) {
    int id = peer.serverId();
    if (!peer.linkUp()) {
      add(Kind.UNREACHABLE, id, "is not connected to the leader", CHECK_PROCESS);
    } else if (!peer.state().equals("stream") || Zxid.epoch(peer.matchZxid()) < leader.epoch()) {
      add(Kind.JOINING, id, "has not caught up with the leader", READ_LOG);
    } else if (!peer.counts() && peer.role().equals("voter")) {
      add(Kind.JOINING, id, "does not vote yet", READ_LOG);
    } else if (!hasAnswered(peer) && peer.ackAgeMillis() >= SILENCE_MILLIS) {
      String text = "has not answered the leader for " + peer.ackAgeMillis() + " ms";
      add(Kind.UNREACHABLE, id, text, CHECK_PAUSES);
    } else if (!hasAnswered(peer)) {
      addNoStatus(peer);
    }
  }

  private void checkMemberWithoutLeader(ServerStatus.Peer silent) {
    if (silent.linkUp()) {
      addNoStatus(silent);
    } else {
      add(Kind.UNREACHABLE, silent.serverId(), "is not connected", CHECK_PROCESS);
    }
  }

  private void addNoStatus(ServerStatus.Peer peer) {
    add(Kind.NO_STATUS, peer.serverId(), "is connected, but does not answer", CHECK_PAUSES);
  }

  private void checkStates() {
    for (int i = 0; i < statuses.size(); i++) {
      ServerStatus one = statuses.get(i);
      for (ServerStatus other : statuses.subList(i + 1, statuses.size())) {
        if (one.appliedZxid() == other.appliedZxid() && one.digest() != other.digest()) {
          addForEnsemble(
              Kind.DISAGREEMENT,
              "servers %d and %d differ in their state at %s"
                  .formatted(one.serverId(), other.serverId(), Zxid.format(one.appliedZxid())),
              READ_RUNBOOK);
        }
      }
    }
  }

  private void checkUpgrade() {
    UpgradeState.of(statuses)
        .filter(UpgradeState::isPending)
        .ifPresent(it -> addForEnsemble(Kind.UPGRADE_PENDING, it.describe(), it.advice()));
  }

  /** Returns null if the leader that a server follows has not answered as such. */
  private @Nullable ServerStatus leaderOf(ServerStatus status) {
    return leaders.stream()
        .filter(
            leader -> status.leaderId() == leader.serverId() && status.epoch() == leader.epoch())
        .findFirst()
        .orElse(null);
  }

  private boolean hasAnswered(ServerStatus.Peer peer) {
    return statuses.stream().anyMatch(status -> status.serverId() == peer.serverId());
  }

  private void add(Kind kind, int serverId, String text, String advice) {
    findings.add(new HealthFinding(kind, serverId, "server " + serverId + " " + text, advice));
  }

  private void addForEnsemble(Kind kind, String text, String advice) {
    findings.add(new HealthFinding(kind, EnsembleMember.NOBODY, text, advice));
  }
}
