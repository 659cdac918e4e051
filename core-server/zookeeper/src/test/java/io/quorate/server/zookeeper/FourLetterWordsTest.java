package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.transport.Await;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: four-letter words return the texts that operators and monitors know. Method: one client
 * does the same work on a real ZooKeeper leader and on ours. The answers are compared without their
 * numbers.
 */
@Tag("slow")
class FourLetterWordsTest {
  private static final Pattern NUMBER = Pattern.compile("0x[0-9a-f]+|-?[0-9]+(\\.[0-9]+)?");
  private static final Pattern VERSION = Pattern.compile("3\\.9\\.7-\\S+, built on .*");

  /** The keys of ZooKeeper's {@code conf} that Quorate does not have. */
  private static final Set<String> NO_SUCH_SETTING =
      Set.of("tickTime", "clientPortListenBacklog", "initLimit", "syncLimit", "electionAlg");

  /** The keys that Telegraf, Datadog and the Prometheus exporters show on their dashboards. */
  private static final List<String> WATCHED_BY_MONITORS =
      List.of(
          "zk_version",
          "zk_server_state",
          "zk_avg_latency",
          "zk_min_latency",
          "zk_max_latency",
          "zk_packets_received",
          "zk_packets_sent",
          "zk_num_alive_connections",
          "zk_outstanding_requests",
          "zk_znode_count",
          "zk_watch_count",
          "zk_ephemerals_count",
          "zk_approximate_data_size",
          "zk_open_file_descriptor_count",
          "zk_max_file_descriptor_count",
          "zk_learners",
          "zk_synced_followers",
          "zk_pending_syncs");

  private static final String ALL_BUT_GTMK =
      "conf,cons,crst,dirs,dump,envi,hash,isro,mntr,ruok,srvr,srst,stat,stmk,wchc,wchp,wchs";

  @TempDir private static Path directory;
  private static ApacheQuorum apache;
  private static EmbeddedEnsemble ensemble;
  private static final List<ZooKeeper> CLIENTS = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    apache = new ApacheQuorum(directory);
    // With an observer, the only voter is a leader, and a slow machine cannot depose it.
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .observers(1)
            .setting("zookeeper.words", ALL_BUT_GTMK)
            .start();
    for (InetSocketAddress server : List.of(apache.address(), leader())) {
      ZooKeeper client = new ZooKeeper("127.0.0.1:" + server.getPort(), 10_000, event -> {}, false);
      CLIENTS.add(client);
      client.create("/a", new byte[1], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      client.create("/e", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      client.exists("/b", true);
      client.getData("/a", true, null);
    }
  }

  @AfterAll
  static void stop() throws Exception {
    for (ZooKeeper client : CLIENTS) {
      client.close();
    }
    ensemble.close();
    apache.close();
  }

  private static InetSocketAddress leader() {
    return address(ensemble.leader());
  }

  private static InetSocketAddress address(int id) {
    String[] address = ensemble.connectString(id).split(":");
    return new InetSocketAddress(address[0], Integer.parseInt(address[1]));
  }

  private static String ours(String word) {
    return WordClient.ask(leader(), word);
  }

  private static String theirs(String word) {
    return WordClient.ask(apache.address(), word);
  }

  /** Returns the text without its numbers. */
  private static String form(String text) {
    String noVersion = VERSION.matcher(text).replaceAll("VERSION");
    return NUMBER.matcher(noVersion).replaceAll("#");
  }

  /** Keys and values of lines, in their order. */
  private static Map<String, String> pairs(String text, String separator) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String line : text.split("\n")) {
      String[] pair = line.split(separator, 2);
      if (pair.length == 2) {
        pairs.put(pair[0], pair[1]);
      }
    }
    return pairs;
  }

  @ParameterizedTest
  @ValueSource(strings = {"ruok", "srvr", "srvr\n", "isro", "dirs", "crst", "wchs", "gtmk"})
  void word_isAnsweredInTheSameForm(String word) {
    assertThat(form(ours(word))).isEqualTo(form(theirs(word))).isNotEmpty();
  }

  /** The order is that of a hash table in ZooKeeper. */
  @ParameterizedTest
  @ValueSource(strings = {"wchc", "wchp"})
  void watches_areListedByClient_andByPath(String word) {
    assertThat(form(ours(word)).lines().sorted().toList())
        .isEqualTo(form(theirs(word)).lines().sorted().toList())
        .hasSizeGreaterThan(3);
  }

  @Tag("smoke")
  @Test
  void stat_isSrvrWithTheClients() {
    // Without repetitions: ZooKeeper lists the connection that asks, too.
    List<String> ours = form(ours("stat")).lines().distinct().toList();
    assertThat(ours).isEqualTo(form(theirs("stat")).lines().distinct().toList());
    assertThat(ours).startsWith("Zookeeper version: VERSION", "Clients:");
  }

  @Test
  void mntr_hasTheKeysOfMonitors_withValuesOfTheSameKind() {
    Map<String, String> theirs = pairs(theirs("mntr"), "\t");
    Map<String, String> ours = pairs(ours("mntr"), "\t");
    assertThat(ours.keySet()).containsAll(WATCHED_BY_MONITORS);
    assertThat(theirs.keySet()).containsAll(ours.keySet());
    for (Map.Entry<String, String> each : ours.entrySet()) {
      boolean whole = theirs.get(each.getKey()).matches("-?[0-9]+");
      assertThat(each.getValue().matches("-?[0-9]+")).as(each.toString()).isEqualTo(whole);
    }
    assertThat(ours)
        .containsEntry("zk_server_state", "leader")
        .containsEntry("zk_peer_state", theirs.get("zk_peer_state"))
        .containsEntry("zk_ephemerals_count", "1")
        .containsEntry("zk_watch_count", "2")
        .containsEntry("zk_znode_count", "6")
        .containsEntry("zk_learners", "1")
        .containsEntry("zk_synced_observers", "1")
        .containsEntry("zk_quorum_size", "1");
    assertThat(Long.parseLong(ours.get("zk_packets_received"))).isPositive();
  }

  @Test
  void cons_showsEachClientWithItsSession() {
    List<String> theirs = keysOfSession(theirs("cons"));
    List<String> ours = keysOfSession(ours("cons"));
    // Only ZooKeeper reports the client's own number for the last request.
    theirs.remove("lcxid");
    assertThat(ours).isEqualTo(theirs);
    String id = Long.toHexString(CLIENTS.get(1).getSessionId());
    assertThat(ours("cons")).contains("sid=0x" + id, "to=10000");
  }

  private static List<String> keysOfSession(String text) {
    String line = text.lines().filter(one -> one.contains("sid=")).findFirst().orElseThrow();
    return Arrays.stream(line.substring(line.indexOf('(') + 1).split(","))
        .map(pair -> pair.substring(0, pair.indexOf('=')))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  @Test
  void dump_hasSessionsAndTheirEphemerals() {
    String from = "ephemeral nodes dump:";
    String to = "Connections dump:";
    String ours = ours("dump");
    String theirs = theirs("dump");
    assertThat(form(ours.substring(ours.indexOf(from), ours.indexOf(to))))
        .isEqualTo(form(theirs.substring(theirs.indexOf(from), theirs.indexOf(to))));
    String id = "0x" + Long.toHexString(CLIENTS.get(1).getSessionId());
    assertThat(ours)
        .startsWith("SessionTracker dump:\nGlobal Sessions(1):\n" + id + "\t10000ms\n")
        .contains("sessionId: " + id);
  }

  /** Each listing needs more than one page. */
  @Test
  void longAnswers_areWhole() {
    int clients = 201;
    int watches = 2_001;
    List<WireClient> open = new ArrayList<>();
    try {
      Set<String> ids = new TreeSet<>();
      for (int i = 0; i < clients; i++) {
        WireClient client = new WireClient(leader(), WireClient.newSession(60_000));
        open.add(client);
        ids.add("0x" + Long.toHexString(client.welcome().sessionId()));
      }
      WireClient last = open.get(clients - 1);
      ByteBuffer packet = ByteBuffer.allocate(100 * watches);
      for (int i = 0; i < watches; i++) {
        packet.put(
            ClientFrames.encode(
                i, new ZooKeeperRequest.Create(OpCode.CREATE, "/l" + i, null, Acl.OPEN, 1, 0)));
        packet.put(
            ClientFrames.encode(i, new ZooKeeperRequest.Read(OpCode.EXISTS, "/w" + i, true)));
      }
      last.send(Arrays.copyOf(packet.array(), packet.position()));
      for (int i = 0; i < 2 * watches; i++) {
        last.next();
      }
      assertThat(found("sid=(0x[0-9a-f]+)", ours("cons"))).containsAll(ids);
      assertThat(found("recved=([0-9]+)", ours("stat"))).isNotEmpty();
      assertThat(ours("stat").lines().filter(line -> line.startsWith(" /")).count())
          .isEqualTo(clients + 1);
      assertThat(found("\t/w([0-9]+)", ours("wchc"))).hasSize(watches);
      assertThat(found("/w([0-9]+)\n\t0x", ours("wchp"))).hasSize(watches);
      String dump = ours("dump");
      assertThat(found("(0x[0-9a-f]+)\t60000ms", dump)).containsAll(ids);
      assertThat(found("\t/l([0-9]+)", dump)).hasSize(watches);
      assertThat(found("sessionId: (0x[0-9a-f]+)", dump)).containsAll(ids);
      for (WireClient client : open) {
        client.ask(new ZooKeeperRequest.Plain(OpCode.CLOSE_SESSION));
      }
    } finally {
      open.forEach(WireClient::close);
    }
  }

  private static Set<String> found(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toSet());
  }

  @Test
  void conf_hasTheSettingsThatThereAre_andTheMembership() {
    Map<String, String> theirs = pairs(theirs("conf"), "=");
    Map<String, String> ours = pairs(ours("conf"), "=");
    theirs.keySet().removeAll(NO_SUCH_SETTING);
    assertThat(ours.keySet()).containsAll(theirs.keySet());
    assertThat(ours("conf")).contains("membership: \nserver.1=").endsWith("\nversion=0");
    assertThat(ours).containsEntry("clientPort", String.valueOf(leader().getPort()));
    assertThat(Long.parseLong(ours.get("dataLogSize"))).isPositive();
  }

  @Test
  void envi_hasTheSameKeys() {
    assertThat(pairs(ours("envi"), "=").keySet()).isEqualTo(pairs(theirs("envi"), "=").keySet());
  }

  @Test
  void stmk_takesANumber() {
    byte[] word = ByteBuffer.allocate(12).put("stmk".getBytes(UTF_8)).putLong(7).array();
    assertThat(WordClient.ask(leader(), word)).isEqualTo("7");
    assertThat(WordClient.ask(apache.address(), word)).isEqualTo("7");
  }

  @Test
  void hash_isThatOfTheState() {
    ensemble.awaitEqualStates();
    assertThat(ours("hash"))
        .matches("[0-9a-f]+: [0-9]+\n")
        .isEqualTo(WordClient.ask(address(2), "hash"));
  }

  @Test
  void wordInPieces_isUnderstood() throws IOException {
    try (Socket socket = new Socket(leader().getAddress(), leader().getPort())) {
      socket.setTcpNoDelay(true);
      for (char letter : "ruok\r\n".toCharArray()) {
        socket.getOutputStream().write(letter);
      }
      assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("imok");
    }
  }

  /** Repeats the test, because the client may half-close before or after the answer is built. */
  @ParameterizedTest
  @ValueSource(strings = {"ruok", "mntr", "cons"})
  void clientThatEndsItsSide_isAnswered(String word) {
    String expected = ours(word).substring(0, 4);
    for (int i = 0; i < 50; i++) {
      assertThat(WordClient.askAndEnd(leader(), word)).startsWith(expected);
    }
    // The server must close before its deadline, which is longer than the client's timeout.
    assertThat(WordClient.askAndEnd(leader(), word.substring(1))).isEmpty();
  }

  @Test
  void whatIsNoWord_isNotAnswered() {
    assertThat(ours("nope")).isEmpty();
    assertThat(theirs("nope")).isEmpty();
  }

  @Test
  void srst_beginsToCountAnew() {
    assertThat(ours("srst")).isEqualTo("Server stats reset.\n").isEqualTo(theirs("srst"));
    // A client's ping between the two words counts as well.
    Await.until(
        () -> "no latency; found " + ours("srvr"),
        () -> {
          ours("srst");
          return ours("srvr").contains("\nLatency min/avg/max: 0/0.0/0\n");
        });
  }
}
