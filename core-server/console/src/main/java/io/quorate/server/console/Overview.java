package io.quorate.server.console;

import io.quorate.data.internal.ServerStatus;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.status.HealthFinding;
import io.quorate.server.status.HealthRules;
import io.quorate.server.status.Lag;
import io.quorate.server.status.Observation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of the ensemble.
 *
 * @param summary one or two sentences
 * @param leader -1 if there is none
 * @param electionMillis since when it leads; 0 if no server knows
 */
record Overview(
    String summary,
    int leader,
    long electionMillis,
    int sessions,
    long znodes,
    List<Server> servers,
    List<Warning> warnings) {
  /**
   * With the default budget, this is the third of the heap at which the alert QuorateMemoryFilling
   * fires. The server begins to refuse writes at 75 percent.
   */
  private static final int MEMORY_PERCENT = 55;

  private static final long DISK_BYTES = 1L << 30;

  /**
   * @param server -1 if no single server is at fault
   * @param next what the operator should do
   */
  record Warning(int server, boolean severe, String text, String next) {
    static Warning of(HealthFinding finding) {
      String text = finding.text();
      return new Warning(
          finding.serverId(),
          finding.isAtLeast(HealthFinding.Severity.PROBLEM),
          Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".",
          finding.advice());
    }

    /** Warns before a server runs out of memory or disk space, and raises its alarm. */
    static Stream<Warning> ofResources(ServerReport report) {
      int id = report.status().serverId();
      List<Warning> warnings = new ArrayList<>();
      long budget = report.memoryBudgetBytes();
      long percent = budget == 0 ? 0 : 100 * report.stateBytes() / budget;
      if (percent >= MEMORY_PERCENT) {
        String text = "Server %d uses %d%% of its memory budget.".formatted(id, percent);
        warnings.add(
            new Warning(id, false, text, "Delete data, or give the server a larger heap."));
      }
      if (report.usableBytes() >= 0 && report.usableBytes() < DISK_BYTES) {
        String text =
            "Server %d has only %d MiB of free disk space."
                .formatted(id, report.usableBytes() >> 20);
        warnings.add(new Warning(id, false, text, "Free some space, or enlarge the disk."));
      }
      return warnings.stream();
    }
  }

  /**
   * @param behind committed writes that the server lacks; -1 if that is unknown
   * @param report null if the server has not answered
   */
  record Server(
      int id,
      String address,
      String role,
      long behind,
      long lagMillis,
      boolean lags,
      @Nullable ServerReport report) {}

  /**
   * @param self the id of this server, whose report is always there
   */
  static Overview of(int self, SortedMap<Integer, ServerReport> reports) {
    ServerStatus own = Objects.requireNonNull(reports.get(self)).status();
    // The leader knows best how far the others are.
    ServerStatus best =
        reports.values().stream()
            .map(ServerReport::status)
            .filter(HealthRules::leads)
            .max(Comparator.comparingLong(ServerStatus::epoch))
            .orElse(own);
    Set<Integer> ids = new TreeSet<>(List.of(self, best.serverId()));
    best.peers().forEach(peer -> ids.add(peer.serverId()));

    // A removed server can still be connected and answer, but it is no member.
    List<Observation> members = new ArrayList<>();
    Set<Integer> healthy = new HashSet<>();
    for (int id : ids) {
      ServerReport report = reports.get(id);
      if (report != null) {
        members.add(Observation.of(addressOf(id, best), report.status(), report.vitals()));
        healthy.add(id);
      }
    }
    List<HealthFinding> findings = HealthRules.findings(members);
    List<HealthFinding> problems =
        findings.stream().filter(each -> each.isAtLeast(HealthFinding.Severity.PROBLEM)).toList();
    problems.forEach(problem -> healthy.remove(problem.serverId()));
    int leader = best.serving() ? best.leaderId() : EnsembleMember.NOBODY;
    long electionMillis =
        reports.values().stream()
            .filter(report -> report.status().epoch() == best.epoch())
            .mapToLong(ServerReport::electionMillis)
            .max()
            .orElse(0);
    return new Overview(
        summary(leader, healthy.size(), ids.size(), problems),
        leader,
        electionMillis,
        best.sessions(),
        best.znodes(),
        ids.stream().map(id -> row(id, reports.get(id), best)).toList(),
        Stream.concat(
                findings.stream().map(Warning::of),
                ids.stream()
                    .map(reports::get)
                    .filter(Objects::nonNull)
                    .flatMap(Warning::ofResources))
            .toList());
  }

  private static Server row(int id, @Nullable ServerReport report, ServerStatus best) {
    boolean linked = best.peers().stream().anyMatch(peer -> peer.serverId() == id && peer.linkUp());
    String silent = linked ? "no answer" : "unreachable";
    String role = report == null ? silent : report.status().role();
    Lag lag =
        report == null
            ? Lag.of(id, null, null, best)
            : Lag.of(id, report.status(), report.vitals(), best);
    return new Server(
        id, addressOf(id, best), role, lag.writes(), lag.millis(), lag.exceedsLimit(), report);
  }

  private static String addressOf(int id, ServerStatus status) {
    return status.members().stream()
        .filter(member -> member.startsWith(id + "@"))
        .map(member -> member.substring(member.indexOf('@') + 1))
        .findFirst()
        .orElse("");
  }

  private static String summary(int leader, int healthy, int all, List<HealthFinding> problems) {
    if (leader == EnsembleMember.NOBODY) {
      return "This server knows no leader, so it cannot write.";
    }
    if (healthy < all) {
      return "%d of %d servers %s healthy.".formatted(healthy, all, healthy == 1 ? "is" : "are");
    }
    if (!problems.isEmpty()) {
      return "The servers do not agree.";
    }
    return all == 1 ? "The server is running." : "All " + all + " servers agree.";
  }
}
