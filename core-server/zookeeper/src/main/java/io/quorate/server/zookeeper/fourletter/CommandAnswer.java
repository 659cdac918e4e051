package io.quorate.server.zookeeper.fourletter;

import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.ServerLine;
import io.quorate.server.request.MessageCounts;
import io.quorate.server.request.ServerView;
import io.quorate.server.transport.client.ServerInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The answer to one command of the AdminServer, in ZooKeeper's JSON. */
final class CommandAnswer implements Answer {
  private static final int TICKS_PER_SESSION_MIN = 2;

  private final AdminCommand command;
  private final ServerInfo info;
  private final PagedJson json = new PagedJson();
  private final Answer members;
  private boolean begun;

  /** Reads the disk or the system if the command {@link AdminCommand#isSlow}. */
  CommandAnswer(AdminCommand command, ServerInfo info, Answers answers) {
    this.command = command;
    this.info = info;
    members = membersOf(answers);
  }

  /** Returns the whole answer to a command that has failed. */
  static String error(String command, String error) {
    StringBuilder text = new StringBuilder();
    new PagedJson().on(text).object().put("command", command).put("error", error).end();
    return text.toString();
  }

  @Override
  public boolean next(ServerView server, StringBuilder text) {
    json.on(text);
    if (!begun) {
      begun = true;
      json.object();
    }
    // The server can lose its state between two pages.
    boolean fails = command.needsService() && server.service() == ServerView.Service.NONE;
    if (!fails && members.next(server, text)) {
      return true;
    }
    json.endTo(1)
        .put("command", command.text())
        .put("error", fails ? Answers.NOT_SERVING : null)
        .end();
    return false;
  }

  private Answer membersOf(Answers answers) {
    return switch (command) {
      case RUOK -> Answer.of("");
      case IS_READ_ONLY -> page(server -> json.put("read_only", isReadOnly(server)));
      case CONFIGURATION -> fixed(configuration());
      case INITIAL_CONFIGURATION ->
          fixed(Map.of("initial_configuration", SetupTexts.lines(SetupTexts.settings(info))));
      case DIRS ->
          fixed(
              Map.of(
                  "datadir_size",
                  info.snapshotBytes().getAsLong(),
                  "logdir_size",
                  info.logBytes().getAsLong()));
      case ENVIRONMENT -> fixed(SetupTexts.environment(info));
      case SYSTEM_PROPERTIES -> fixed(SetupTexts.systemProperties());
      case GET_TRACE_MASK -> fixed(Map.of("tracemask", answers.traceMask()));
      case MONITOR -> {
        Map<String, Object> measured = answers.texts.meters.forMonitor();
        yield page(server -> json.putAll(answers.texts.monitor(server, measured)));
      }
      case SERVER_STATS -> serverStats(answers);
      case STATS -> Answer.inTurn(serverStats(answers), connections(false));
      case CONNECTIONS -> connections(true);
      case DUMP -> dump();
      case HASH -> page(server -> hash(server.status()));
      case LAST_SNAPSHOT -> page(server -> lastSnapshot(server.status()));
      case LEADER -> page(this::leader);
      case OBSERVERS -> page(this::observers);
      case VOTING_VIEW -> page(this::votingView);
      case ZABSTATE -> page(this::zabState);
      case WATCH_SUMMARY -> page(this::watchSummary);
      case WATCHES ->
          Answer.inTurn(
              page(server -> json.object("session_id_to_watched_paths")),
              new WatchTexts.ByConnection(json.groupsAt(2)));
      case WATCHES_BY_PATH -> watchesByPath();
    };
  }

  private static Answer page(Consumer<ServerView> page) {
    return Answer.of((server, text) -> page.accept(server));
  }

  private Answer fixed(Map<String, ?> values) {
    return page(server -> json.putAll(values));
  }

  private static boolean isReadOnly(ServerView server) {
    return server.service() == ServerView.Service.READ_ONLY;
  }

  private static boolean leads(ServerStatus status) {
    return status.role().equals("leader");
  }

  // --- setup

  private Map<String, Object> configuration() {
    Map<String, Object> values = new LinkedHashMap<>();
    SetupTexts.settings(info)
        .forEach(
            (name, value) ->
                values.put(name.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT), value));
    values.put(
        "tick_time", info.config().client().sessionTimeoutMin().toMillis() / TICKS_PER_SESSION_MIN);
    values.put("client_port_listen_backlog", -1);
    return values;
  }

  // --- clients

  private Answer serverStats(Answers answers) {
    long snapshotBytes = info.snapshotBytes().getAsLong();
    long logBytes = info.logBytes().getAsLong();
    Map<String, Object> counters = answers.texts.meters.counters();
    return page(
        server -> {
          Map<String, Object> figures = answers.texts.monitor(server, counters);
          json.put("version", figures.get("version")).put("read_only", isReadOnly(server));
          json.object("server_stats");
          Stream.of(
                  "packets_sent",
                  "packets_received",
                  "server_state",
                  "outstanding_requests",
                  "min_latency",
                  "avg_latency",
                  "max_latency",
                  "uptime",
                  "auth_failed_count")
              .forEach(name -> json.put(name, figures.get(name)));
          json.put("num_alive_client_connections", figures.get("num_alive_connections"));
          json.put("data_dir_size", snapshotBytes).put("log_dir_size", logBytes);
          json.put("last_processed_zxid", server.status().appliedZxid())
              .put("provider_null", false);
          // These figures are not measured, and keep their initial values in ZooKeeper.
          List<Integer> noSizes = List.of(-1, -1, -1);
          Stream.of(
                  "fsync_threshold_exceed_count",
                  "non_mtlsremote_conn_count",
                  "non_mtlslocal_conn_count")
              .forEach(name -> json.put(name, 0));
          sizes("client_response_stats", noSizes);
          json.end();
          sizes("client_response", noSizes);
          if (leads(server.status())) {
            sizes("proposal_stats", ServerTexts.proposalSizes(server));
          }
          json.put("node_count", figures.get("znode_count"));
        });
  }

  private void sizes(String name, List<Integer> sizes) {
    json.object(name).put("last_buffer_size", sizes.get(0));
    json.put("min_buffer_size", sizes.get(1)).put("max_buffer_size", sizes.get(2)).end();
  }

  private Answer connections(boolean full) {
    return Answer.inTurn(
        page(server -> json.array("connections")),
        new ConnectionTexts((server, connection, text) -> connection(server, connection, full)),
        page(server -> json.end().put("secure_connections", List.of())));
  }

  private void connection(ServerView server, ServerView.ConnectionInfo connection, boolean full) {
    MessageCounts traffic = connection.traffic();
    json.object().put("remote_socket_address", connection.remoteAddress().replaceFirst("^/", ""));
    json.put("interest_ops", 1).put("outstanding_requests", connection.waiting());
    json.put("packets_received", traffic.received()).put("packets_sent", traffic.sent());
    if (full) {
      Latency latency = new Latency(traffic);
      json.put("session_id", connection.sessionId());
      json.put("last_operation", ConnectionTexts.lastOperation(traffic));
      json.put("established", connection.sinceMillis());
      json.put("session_timeout", connection.timeoutMillis());
      json.put("last_cxid", -1).put("last_zxid", traffic.lastZxid());
      json.put("last_response_time", server.wallMillis(traffic.lastReplyNanos()));
      json.put("last_latency", latency.last()).put("min_latency", latency.min());
      json.put("avg_latency", Math.round(latency.mean())).put("max_latency", latency.max());
    }
    json.end();
  }

  /** All sessions have one expiry time: the latest possible one, as an uptime. */
  private Answer dump() {
    long timeoutMax = info.config().client().sessionTimeoutMax().toMillis();
    return Answer.inTurn(
        page(
            server ->
                json.object("expiry_time_to_session_ids")
                    .array(server.status().uptimeMillis() + timeoutMax)),
        new DumpText.Sessions((session, text) -> json.add(session.id())),
        page(server -> json.endTo(1).object("session_id_to_ephemeral_paths")),
        new DumpText.Ephemerals(json.groupsAt(2)));
  }

  private void watchSummary(ServerView server) {
    json.put("num_connections", server.watches().holderCount());
    json.put("num_paths", server.watches().pathCount());
    json.put("num_total_watches", server.status().watches());
  }

  private Answer watchesByPath() {
    WatchTexts.ByPath listing = new WatchTexts.ByPath(json.groupsAt(2));
    return Answer.inTurn(
        page(server -> json.object("path_to_session_ids")),
        listing,
        page(server -> json.endTo(1).put("truncated", listing.isCut())));
  }

  // --- ensemble

  private void hash(ServerStatus status) {
    json.array("digests").object().put("zxid", status.appliedZxid()).put("digest", status.digest());
  }

  private void lastSnapshot(ServerStatus status) {
    long age = status.snapshotAgeMillis();
    json.put("zxid", Long.toHexString(status.snapshotZxid()));
    json.put(
        "timestamp",
        age < 0 ? -1 : TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis() - age));
  }

  private void leader(ServerView server) {
    ServerStatus status = server.status();
    ServerLine leader = server.members().server(status.leaderId());
    json.put("is_leader", leads(status)).put("leader_id", status.leaderId());
    json.put("leader_ip", leader == null ? "" : leader.peer().address().host());
  }

  private void observers(ServerView server) {
    List<ServerStatus.Peer> synced =
        server.status().peers().stream()
            .filter(peer -> ServerTexts.isSynced(peer, "observer"))
            .toList();
    json.put("synced_observers", synced.size()).array("observers");
    for (ServerStatus.Peer observer : synced) {
      ServerLine line = server.members().server(observer.serverId());
      json.object().put("remote_socket_address", line == null ? "" : line.peer().address());
      json.put("sid", observer.serverId()).put("last_zxid", observer.matchZxid()).end();
    }
  }

  private void votingView(ServerView server) {
    json.object("current_config");
    for (ServerLine line : server.members().servers()) {
      if (!line.peer().observer()) {
        json.object(line.id()).put("server_addresses", List.of(line.peer().address()));
        json.put("election_addresses", List.of(electionAddress(line)));
        json.put("client_address", Objects.toString(line.client(), ""));
        json.put("learner_type", "participant").end();
      }
    }
  }

  private static HostPort electionAddress(ServerLine line) {
    return new HostPort(line.peer().address().host(), line.electionPort());
  }

  private void zabState(ServerView server) {
    ServerStatus status = server.status();
    boolean serves = server.service() == ServerView.Service.ALL;
    ServerLine self = serves ? server.members().server(status.serverId()) : null;
    json.put("myid", status.serverId()).put("is_leader", leads(status));
    if (self != null) {
      address("quorum_address", self.peer().address());
      address("election_address", electionAddress(self));
    }
    json.put(
        "client_address",
        new HostPort(info.config().client().bind(), info.config().client().port()));
    json.put("voting", self != null && !self.peer().observer());
    json.put("last_zxid", Zxid.format(status.durableZxid()));
    json.put("zab_epoch", Zxid.epoch(status.durableZxid()));
    json.put("zab_counter", Zxid.counter(status.durableZxid()));
    boolean elects = status.role().equals("looking") || status.role().equals("unfounded");
    json.put("zabstate", serves ? "broadcast" : elects ? "election" : "synchronization");
  }

  /** A server of ZooKeeper can have several addresses, which it describes in many ways. */
  private void address(String name, HostPort address) {
    json.object(name).put("empty", false);
    Stream.of("all_addresses", "all_reachable_addresses", "all_reachable_addresses_or_all")
        .forEach(key -> json.put(key, List.of(address)));
    Stream.of("reachable_address", "reachable_or_one", "one")
        .forEach(key -> json.put(key, address));
    json.put("wildcard_addresses", List.of("0.0.0.0:" + address.port()));
    json.put("all_ports", List.of(address.port())).put("all_host_strings", List.of(address.host()));
    json.end();
  }
}
