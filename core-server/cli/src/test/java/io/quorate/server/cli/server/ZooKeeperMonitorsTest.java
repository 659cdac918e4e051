package io.quorate.server.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.admin.Commands;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Probes, operators and dashboards for ZooKeeper, with servers that start from a zoo.cfg. */
@Tag("slow")
class ZooKeeperMonitorsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<Integer> PORTS = FreePorts.find(12);
  private static final List<CommandRun> SERVERS = new ArrayList<>();

  @TempDir private static Path directory;
  private static ZooKeeper client;
  private static int leader;

  private record Response(int status, String type, String body) {}

  @BeforeAll
  static void start() throws Exception {
    SERVERS.add(start(1, servers(1, 2)));
    SERVERS.add(start(2, servers(1, 2)));
    Await.until("a leader", () -> isLeader(1) || isLeader(2));
    leader = isLeader(1) ? 1 : 2;
    client = new ZooKeeper("127.0.0.1:" + port(leader, 1), 30_000, event -> {}, false);
    client.create("/e", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    client.getData("/e", true, null);
  }

  @AfterAll
  static void stop() throws Exception {
    if (client != null) {
      client.close();
    }
    for (CommandRun server : SERVERS) {
      server.stop();
    }
  }

  /** The kinds are 0 for peers, 1 for clients, 2 for commands and 3 for metrics. */
  private static int port(int id, int kind) {
    return PORTS.get(4 * (id - 1) + kind);
  }

  private static String servers(int... ids) {
    return IntStream.of(ids)
        .mapToObj(id -> "server.%d=127.0.0.1:%d:3888;%d\n".formatted(id, port(id, 0), port(id, 1)))
        .collect(Collectors.joining());
  }

  private static CommandRun start(int id, String more) throws IOException {
    Path data = Files.createTempDirectory(directory, "data");
    Files.writeString(data.resolve("myid"), String.valueOf(id));
    String settings =
        """
        dataDir=%s
        clientPortAddress=127.0.0.1
        clientPort=%d
        admin.serverAddress=127.0.0.1
        admin.serverPort=%d
        metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
        metricsProvider.httpHost=127.0.0.1
        metricsProvider.httpPort=%d
        DigestAuthenticationProvider.superDigest=super:hunter2hunter2hunter2hunter2=
        """
            .formatted(data, port(id, 1), port(id, 2), port(id, 3));
    Path file = Files.writeString(data.resolve("zoo.cfg"), settings + more);
    CommandRun server = CommandRun.begin("", "server", "--zoo-cfg", file.toString());
    Await.until(
        () -> "the start; found " + server.err(), () -> server.out().contains("admin http"));
    return server;
  }

  private static Response get(int port, String path) {
    try {
      HttpURLConnection request =
          (HttpURLConnection)
              URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
      int status = request.getResponseCode();
      try (InputStream in = status < 400 ? request.getInputStream() : request.getErrorStream()) {
        return new Response(status, request.getContentType(), new String(in.readAllBytes(), UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Response command(int id, String name) {
    return get(port(id, 2), "/commands/" + name);
  }

  /** Scripts find the leader with grep, so the blanks matter. */
  private static boolean isLeader(int id) {
    Response response = command(id, "leader");
    assertThat(response.status()).isEqualTo(200);
    return response.body().contains("\n  \"is_leader\" : true,\n");
  }

  private static JsonNode json(String name) throws IOException {
    Response response = command(leader, name);
    assertThat(response.status()).as(name).isEqualTo(200);
    assertThat(response.type()).isEqualTo("application/json");
    return JSON.readTree(response.body());
  }

  /** Health checks are pipes such as: grep error | grep null. */
  @Test
  void ruok_hasTheBytesOfZooKeeper() {
    assertThat(command(leader, "ruok?from=probe").body())
        .isEqualTo("{\n  \"command\" : \"ruok\",\n  \"error\" : null\n}");
    assertThat(command(leader, "nosuch"))
        .isEqualTo(
            new Response(
                200,
                "application/json",
                "{\n  \"command\" : \"nosuch\",\n  \"error\" : \"Unknown command: nosuch\"\n}"));
  }

  /** The list of commands is ZooKeeper's own, so a newer release with more of them fails here. */
  @Test
  void eachCommandOfZooKeeper_answersUnderAllItsNames_orSaysThatItChangesNothing()
      throws Exception {
    String index = get(port(leader, 2), "/commands").body();
    assertThat(get(port(leader, 2), "/commands/").body()).isEqualTo(index);
    assertThat(Commands.getPrimaryNames()).hasSizeGreaterThan(25);
    for (String primary : Commands.getPrimaryNames()) {
      boolean reads = !primary.matches(".*reset|set_.*|snapshot|restore");
      assertThat(index.contains("<a href=\"/commands/%s\">%1$s</a>".formatted(primary)))
          .isEqualTo(reads);
      for (String name : Commands.getCommand(primary).getNames()) {
        Response response = command(leader, name);
        JsonNode answer = JSON.readTree(response.body());
        assertThat(response.status()).as(name).isEqualTo(reads ? 200 : 501);
        assertThat(answer.get("command").asText()).isEqualTo(primary);
        assertThat(answer.get("error").isNull()).as(name).isEqualTo(reads);
        assertThat(response.body()).as(name).doesNotContain("hunter2");
      }
    }
  }

  @Test
  void answers_haveAllFieldsOfZooKeeper_withTheirTypes() throws IOException {
    List<String> theirs;
    try (InputStream in = getClass().getResourceAsStream("/admin-commands.txt")) {
      theirs =
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> !line.startsWith("#"))
              .toList();
    }
    Set<String> ours = new TreeSet<>();
    for (String name : theirs.stream().map(line -> line.split("\\.", 2)[0]).distinct().toList()) {
      addFields(name, json(name), ours);
    }

    assertThat(ours).containsAll(theirs);
  }

  private static void addFields(String path, JsonNode node, Set<String> fields) {
    if (node.isObject()) {
      node.properties()
          .forEach(
              field ->
                  addFields(
                      path + "." + field.getKey().replaceFirst("^(\\d+|/.*)$", "*"),
                      field.getValue(),
                      fields));
    } else {
      fields.add(path + " " + node.getNodeType().name().toLowerCase(Locale.ROOT));
      node.forEach(element -> addFields(path + "[]", element, fields));
    }
  }

  @Test
  void answers_describeThisEnsemble() throws IOException {
    long session = client.getSessionId();
    JsonNode ofFollower = JSON.readTree(command(3 - leader, "leader").body());

    assertThat(ofFollower.get("is_leader").asBoolean()).isFalse();
    assertThat(ofFollower.get("leader_id").asInt()).isEqualTo(leader);
    assertThat(json("mntr").get("server_state").asText()).isEqualTo("leader");
    assertThat(json("mntr").get("synced_followers").intValue()).isEqualTo(1);
    assertThat(json("mntr").get("cnt_fsynctime").longValue()).isPositive();
    assertThat(json("cons").at("/connections/0/session_id").longValue()).isEqualTo(session);
    assertThat(json("wchp").at("/path_to_session_ids/~1e/0").longValue()).isEqualTo(session);
    assertThat(json("dump").at("/session_id_to_ephemeral_paths/" + session + "/0").asText())
        .isEqualTo("/e");
  }

  @Test
  void systemProperties_hideValuesThatCanBeSecrets() throws IOException {
    System.setProperty("monitors.test.password", "hunter2");
    try {
      assertThat(json("sysp").get("monitors.test.password").asText()).isEqualTo("***");
      assertThat(json("sysp").get("java.version").asText())
          .isEqualTo(System.getProperty("java.version"));
    } finally {
      System.clearProperty("monitors.test.password");
    }
  }

  @Test
  void answersOfManyPages_areWhole() throws Exception {
    int count = 300;
    ZooKeeper other = new ZooKeeper("127.0.0.1:" + port(leader, 1), 30_000, event -> {}, false);
    try {
      for (int i = 0; i < count; i++) {
        String path = "/\"quoted\" " + "x".repeat(500) + i;
        other.create(
            path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, (a, b, c, d) -> {}, 0);
        other.exists(path, true, (a, b, c, d) -> {}, 0);
      }
      other.exists("/", false);

      String session = String.valueOf(other.getSessionId());
      assertThat(json("dump").get("session_id_to_ephemeral_paths").get(session)).hasSize(count);
      assertThat(json("wchc").get("session_id_to_watched_paths").get(session)).hasSize(count);
      assertThat(json("wchp").get("path_to_session_ids")).hasSize(count + 1);
    } finally {
      other.close();
    }
  }

  /** The names are those of ZooKeeper's example alerts and of its dashboard for Grafana. */
  @Test
  void metrics_haveTheNamesOfDashboardsAndAlerts() {
    Response response = get(port(leader, 3), "/metrics");
    Map<String, Double> samples = new HashMap<>();
    for (String line : response.body().lines().filter(each -> !each.startsWith("#")).toList()) {
      int blank = line.lastIndexOf(' ');
      assertThat(samples.put(line.substring(0, blank), Double.valueOf(line.substring(blank + 1))))
          .as(line)
          .isNull();
    }

    assertThat(response.type()).startsWith("text/plain; version=0.0.4");
    assertThat(response.body().lines().filter(line -> line.startsWith("# TYPE")))
        .doesNotHaveDuplicates();
    for (String positive :
        """
        znode_count num_alive_connections approximate_data_size watch_count ephemerals_count uptime
        open_file_descriptor_count max_file_descriptor_count global_sessions quorum_size learners
        synced_followers leader_uptime packets_sent packets_received election_time_count looking_count
        fsynctime_count fsynctime_sum fsynctime{quantile="0.5"} updatelatency_count readlatency_count
        updatelatency{quantile="0.99"} commit_count proposal_count connection_request_count
        jvm_memory_bytes_used{area="heap"} jvm_memory_bytes_max{area="heap"} jvm_threads_current
        jvm_classes_loaded process_cpu_seconds_total process_start_time_seconds process_open_fds
        """
            .split("\\s+")) {
      assertThat(samples.get(positive)).as(positive).isPositive();
    }
    assertThat(samples)
        .containsKeys(
            "avg_latency",
            "outstanding_requests",
            "snapshottime_sum",
            "unrecoverable_error_count",
            "process_resident_memory_bytes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/status", "/backup", "/console/", "/commands/dump"})
  void metricsPort_servesNothingElse(String path) {
    assertThat(get(port(leader, 3), path).status()).isEqualTo(404);
  }

  /** A probe that fails without a quorum would kill the first pods before the last one starts. */
  @Test
  void serverWithoutAQuorum_answersProbesAndScrapes() throws Exception {
    CommandRun alone =
        start(3, servers(3) + "server.4=127.0.0.1:1:2;3\nadmin.commandURL=/zk/admin/\n");
    try {
      for (String name : List.of("ruok", "mntr", "leader", "dump")) {
        Response response = get(port(3, 2), "/zk/admin/" + name);
        assertThat(response.status()).isEqualTo(200);
        assertThat(JSON.readTree(response.body()).get("error").asText())
            .isEqualTo("This ZooKeeper instance is not currently serving requests");
      }
      assertThat(get(port(3, 2), "/zk/admin/zabstate").body())
          .contains("\"zabstate\" : \"election\"");
      assertThat(command(3, "ruok").status()).isEqualTo(404);
      assertThat(get(port(3, 3), "/metrics").body())
          .contains("\nlooking_count ")
          .doesNotContain("znode_count");
    } finally {
      alone.stop();
    }
  }
}
