package io.quorate.server.zookeeper.fourletter;

import io.quorate.data.internal.ServerStatus;
import io.quorate.server.request.MessageCounts;
import io.quorate.server.request.ServerView;
import io.quorate.server.transport.client.ServerInfo;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes the answers to {@code srvr} and {@code mntr}. */
final class ServerTexts {
  /** The release of ZooKeeper with which the answers are compatible. */
  private static final String ZOOKEEPER_VERSION = "3.9.7";

  private final ServerInfo info;
  final MeterFigures meters;

  ServerTexts(ServerInfo info) {
    this.info = info;
    meters = new MeterFigures(info);
  }

  /** Returns the version in the format that monitors parse. */
  static String version(ServerInfo info) {
    return ZOOKEEPER_VERSION + "-quorate-" + info.release() + ", built on unknown";
  }

  void srvr(ServerView server, StringBuilder text) {
    head(server, text);
    figures(server, text);
  }

  /** Writes the beginning of {@code srvr} and {@code stat}. */
  void head(ServerView server, StringBuilder text) {
    text.append("Zookeeper version: ").append(version(info)).append('\n');
    if (server.service() == ServerView.Service.READ_ONLY) {
      text.append("READ-ONLY mode; serving only read-only clients\n");
    }
  }

  /** Writes the end of {@code srvr} and {@code stat}. */
  void figures(ServerView server, StringBuilder text) {
    ServerStatus status = server.status();
    MessageCounts traffic = server.traffic();
    Latency latency = new Latency(traffic);
    text.append("Latency min/avg/max: ").append(latency.min()).append('/');
    text.append(latency.mean()).append('/').append(latency.max()).append('\n');
    text.append("Received: ").append(traffic.received()).append('\n');
    text.append("Sent: ").append(traffic.sent()).append('\n');
    text.append("Connections: ").append(status.connections()).append('\n');
    text.append("Outstanding: ").append(server.waiting()).append('\n');
    text.append("Zxid: 0x").append(Long.toHexString(status.appliedZxid())).append('\n');
    text.append("Mode: ").append(mode(server, status)).append('\n');
    text.append("Node count: ").append(status.znodes()).append('\n');
    if (mode(server, status).equals("leader")) {
      List<Integer> sizes = proposalSizes(server);
      text.append("Proposal sizes last/min/max: ").append(sizes.get(0)).append('/');
      text.append(sizes.get(1)).append('/').append(sizes.get(2)).append('\n');
    }
  }

  /** Returns the last, the smallest and the largest size; -1 if there was no proposal. */
  static List<Integer> proposalSizes(ServerView server) {
    IntSummaryStatistics sizes = server.loggedBytes();
    return sizes.getCount() == 0
        ? List.of(-1, -1, -1)
        : List.of(server.lastLoggedBytes(), sizes.getMin(), sizes.getMax());
  }

  static String mode(ServerView server, ServerStatus status) {
    if (server.service() == ServerView.Service.READ_ONLY) {
      return "read-only";
    }
    return ServerInfo.modeOf(status);
  }

  /** Reads the meters and counts the open files first, which can take long. */
  Answer mntr() {
    Map<String, Object> measured = meters.forMonitor();
    return Answer.of(
        (server, text) ->
            monitor(server, measured)
                .forEach((key, value) -> text.append("zk_" + key + "\t" + value + "\n")));
  }

  /** Returns the figures of {@code mntr}: those of the node, and then the given ones. */
  Map<String, Object> monitor(ServerView server, Map<String, Object> measured) {
    Map<String, Object> figures = new LinkedHashMap<>();
    ServerStatus status = server.status();
    MessageCounts traffic = server.traffic();
    Latency latency = new Latency(traffic);
    String mode = mode(server, status);
    figures.put("version", version(info));
    figures.put("server_state", mode);
    if (server.service() == ServerView.Service.ALL && !mode.equals("standalone")) {
      figures.put("peer_state", peerState(mode));
    }
    figures.put("ephemerals_count", server.state().ephemeralCount());
    figures.put("num_alive_connections", status.connections());
    figures.put("avg_latency", latency.mean());
    figures.put("min_latency", latency.min());
    figures.put("max_latency", latency.max());
    figures.put("outstanding_requests", server.waiting());
    figures.put("znode_count", status.znodes());
    figures.put("global_sessions", status.sessions());
    figures.put("local_sessions", 0);
    figures.put("packets_sent", traffic.sent());
    figures.put("packets_received", traffic.received());
    figures.put("watch_count", status.watches());
    figures.put("approximate_data_size", server.state().stateBytes());
    figures.put("uptime", status.uptimeMillis());
    figures.put("quorum_size", voters(status));
    if (status.role().equals("leader")) {
      peers(status.peers(), figures);
      List<Integer> sizes = proposalSizes(server);
      figures.put("last_proposal_size", sizes.get(0));
      figures.put("min_proposal_size", sizes.get(1));
      figures.put("max_proposal_size", sizes.get(2));
    }
    figures.putAll(measured);
    return figures;
  }

  private static String peerState(String mode) {
    return switch (mode) {
      case "leader" -> "leading - broadcast";
      case "observer" -> "observing - broadcast";
      default -> "following - broadcast";
    };
  }

  private static long voters(ServerStatus status) {
    long others = status.peers().stream().filter(peer -> peer.role().equals("voter")).count();
    return others + (status.role().equals("observer") ? 0 : 1);
  }

  private static void peers(List<ServerStatus.Peer> peers, Map<String, Object> figures) {
    long learners = peers.stream().filter(ServerStatus.Peer::linkUp).count();
    long followers = peers.stream().filter(peer -> isSynced(peer, "voter")).count();
    figures.put("learners", learners);
    figures.put("synced_followers", followers);
    figures.put("synced_non_voting_followers", 0);
    figures.put("synced_observers", peers.stream().filter(p -> isSynced(p, "observer")).count());
    figures.put("pending_syncs", peers.stream().filter(p -> p.state().equals("snapshot")).count());
  }

  static boolean isSynced(ServerStatus.Peer peer, String role) {
    return peer.linkUp() && peer.role().equals(role) && peer.state().equals("stream");
  }
}
