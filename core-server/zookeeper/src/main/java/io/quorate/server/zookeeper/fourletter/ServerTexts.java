package io.quorate.server.zookeeper.fourletter;

import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.request.ServerView;
import io.quorate.server.request.Traffic;
import io.quorate.server.transport.client.ServerInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.IntSummaryStatistics;
import java.util.List;

/** Writes the answers to {@code srvr} and {@code mntr}. */
final class ServerTexts {
  /** The release of ZooKeeper with which the answers are compatible. */
  private static final String ZOOKEEPER_VERSION = "3.9.4";

  private final ServerInfo info;

  ServerTexts(ServerInfo info) {
    this.info = info;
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
    ServerMessage.Status status = server.status();
    Traffic traffic = server.traffic();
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
  private static List<Integer> proposalSizes(ServerView server) {
    IntSummaryStatistics sizes = server.loggedBytes();
    return sizes.getCount() == 0
        ? List.of(-1, -1, -1)
        : List.of(server.lastLoggedBytes(), sizes.getMin(), sizes.getMax());
  }

  /** Returns the mode. ZooKeeper calls a server without peers standalone, not leader. */
  private static String mode(ServerView server, ServerMessage.Status status) {
    if (server.service() == ServerView.Service.READ_ONLY) {
      return "read-only";
    }
    return status.peers().isEmpty() ? "standalone" : status.role();
  }

  /** Counts the open files first, which can take long with many connections. */
  Answer mntr() {
    String files = files();
    return Answer.of(
        (server, text) -> {
          figuresOfMonitors(server, text);
          text.append(files);
        });
  }

  private void figuresOfMonitors(ServerView server, StringBuilder text) {
    ServerMessage.Status status = server.status();
    Traffic traffic = server.traffic();
    Latency latency = new Latency(traffic);
    String mode = mode(server, status);
    line(text, "version", version(info));
    line(text, "server_state", mode);
    if (server.service() == ServerView.Service.ALL && !mode.equals("standalone")) {
      line(text, "peer_state", peerState(mode));
    }
    line(text, "ephemerals_count", server.state().ephemeralCount());
    line(text, "num_alive_connections", status.connections());
    line(text, "avg_latency", latency.mean());
    line(text, "min_latency", latency.min());
    line(text, "max_latency", latency.max());
    line(text, "outstanding_requests", server.waiting());
    line(text, "znode_count", status.znodes());
    line(text, "global_sessions", status.sessions());
    line(text, "local_sessions", 0);
    line(text, "packets_sent", traffic.sent());
    line(text, "packets_received", traffic.received());
    line(text, "watch_count", status.watches());
    line(text, "approximate_data_size", server.state().stateBytes());
    line(text, "uptime", status.uptimeMillis());
    line(text, "quorum_size", voters(status));
    if (status.role().equals("leader")) {
      peers(status.peers(), text);
      List<Integer> sizes = proposalSizes(server);
      line(text, "last_proposal_size", sizes.get(0));
      line(text, "min_proposal_size", sizes.get(1));
      line(text, "max_proposal_size", sizes.get(2));
    }
  }

  private static String peerState(String mode) {
    return switch (mode) {
      case "leader" -> "leading - broadcast";
      case "observer" -> "observing - broadcast";
      default -> "following - broadcast";
    };
  }

  private static long voters(ServerMessage.Status status) {
    long others = status.peers().stream().filter(peer -> peer.role().equals("voter")).count();
    return others + (status.role().equals("observer") ? 0 : 1);
  }

  private static void peers(List<ServerMessage.PeerStatus> peers, StringBuilder text) {
    long learners = peers.stream().filter(ServerMessage.PeerStatus::linkUp).count();
    long followers = peers.stream().filter(peer -> isSynced(peer, "voter")).count();
    line(text, "learners", learners);
    line(text, "synced_followers", followers);
    line(text, "synced_non_voting_followers", 0);
    line(text, "synced_observers", peers.stream().filter(p -> isSynced(p, "observer")).count());
    line(text, "pending_syncs", peers.stream().filter(p -> p.state().equals("snapshot")).count());
  }

  private static boolean isSynced(ServerMessage.PeerStatus peer, String role) {
    return peer.linkUp() && peer.role().equals(role) && peer.state().equals("stream");
  }

  private static String files() {
    StringBuilder text = new StringBuilder();
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    if (system instanceof com.sun.management.UnixOperatingSystemMXBean unix) {
      line(text, "open_file_descriptor_count", unix.getOpenFileDescriptorCount());
      line(text, "max_file_descriptor_count", unix.getMaxFileDescriptorCount());
    }
    return text.toString();
  }

  private static void line(StringBuilder text, String key, Object value) {
    text.append("zk_").append(key).append('\t').append(value).append('\n');
  }
}
