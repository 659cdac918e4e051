package io.quorate.server.console;

import io.quorate.data.ServerStatus;
import io.quorate.server.replication.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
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
    List<Diagnosis.Warning> warnings) {

  /**
   * @param behind committed writes that the server lacks; -1 if that is unknown
   * @param report null if the server has not answered
   */
  record Server(
      int id, String address, String role, long behind, long lagMillis, @Nullable Report report) {}

  /**
   * @param self the id of this server, whose report is always there
   */
  static Overview of(int self, SortedMap<Integer, Report> reports) {
    ServerStatus own = Objects.requireNonNull(reports.get(self)).status();
    // The leader knows best how far the others are.
    ServerStatus best =
        reports.values().stream()
            .map(Report::status)
            .filter(status -> status.role().equals("leader") && status.serving())
            .max(Comparator.comparingLong(ServerStatus::epoch))
            .orElse(own);
    Map<Integer, ServerStatus.Peer> peers = new HashMap<>();
    best.peers().forEach(peer -> peers.put(peer.serverId(), peer));
    Set<Integer> ids = new TreeSet<>(peers.keySet());
    ids.addAll(List.of(self, best.serverId()));

    List<Server> servers = new ArrayList<>();
    List<Diagnosis.Warning> warnings = new ArrayList<>();
    int healthy = 0;
    for (int id : ids) {
      Diagnosis diagnosis = new Diagnosis(id, reports.get(id), peers.get(id), best);
      servers.add(
          new Server(
              id,
              addressOf(id, best),
              diagnosis.role(),
              diagnosis.behind(),
              diagnosis.lagMillis(),
              reports.get(id)));
      warnings.addAll(diagnosis.warnings());
      healthy += diagnosis.isHealthy() ? 1 : 0;
    }
    int leader = best.serving() ? best.leaderId() : Member.NOBODY;
    long electionMillis =
        reports.values().stream()
            .filter(report -> report.status().epoch() == best.epoch())
            .mapToLong(Report::electionMillis)
            .max()
            .orElse(0);
    return new Overview(
        summary(leader, healthy, ids.size()),
        leader,
        electionMillis,
        best.sessions(),
        best.znodes(),
        servers,
        warnings);
  }

  private static String addressOf(int id, ServerStatus status) {
    return status.members().stream()
        .filter(member -> member.startsWith(id + "@"))
        .map(member -> member.substring(member.indexOf('@') + 1))
        .findFirst()
        .orElse("");
  }

  /** The servers compare their digests themselves, and a difference shows as an alarm. */
  private static String summary(int leader, int healthy, int all) {
    if (leader == Member.NOBODY) {
      return "This server knows no leader, so it cannot write.";
    }
    if (healthy < all) {
      return "%d of %d servers %s healthy.".formatted(healthy, all, healthy == 1 ? "is" : "are");
    }
    return all == 1 ? "The server is running." : "All " + all + " servers agree.";
  }
}
