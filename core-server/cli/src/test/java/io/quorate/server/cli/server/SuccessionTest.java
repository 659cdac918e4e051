package io.quorate.server.cli.server;

import static io.quorate.server.zookeeper.ApachePeer.sync;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.config.Environment;
import io.quorate.server.embedded.CertificateAuthority;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.faults.CapturedLog;
import io.quorate.server.transport.Await;
import io.quorate.server.zookeeper.ApachePeer;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.migration.SourceServer;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the steps in docs/operations/migrate-from-zookeeper.md lose no write, in whichever order
 * the servers stop and start. Method: runs them beside real ZooKeeper servers or on their files,
 * and checks the result with ZooKeeper's client. All servers share one machine and the default
 * admin port, which only one of them can open.
 */
@Tag("slow")
@ExtendWith(RestoredProperties.class)
class SuccessionTest {
  /** {@code /a} with "kept", and {@code /e}, which is ephemeral; written by ZooKeeper 3.9.4. */
  private static final Path WRITTEN = Path.of("../zookeeper/src/test/resources/zookeeper");

  private static final String FENCE = "version-2/log.7fffffffffffffff";

  /** Copies of one server's files. Copy N has the znodes {@code /1} to {@code /N}. */
  @TempDir private static Path histories;

  @TempDir private Path directory;

  private final List<Integer> ports = FreePorts.find(9);
  private final Map<Integer, CommandRun> servers = new TreeMap<>();
  private final Map<Integer, ApachePeer> old = new TreeMap<>();
  private final List<ZooKeeper> clients = new ArrayList<>();

  @BeforeAll
  static void writeHistories() throws Exception {
    Path source = Files.createDirectories(histories.resolve("source"));
    try (SourceServer server = new SourceServer(source);
        ZooKeeper zk = server.client()) {
      for (int i = 1; i <= 3; i++) {
        zk.create("/" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        SourceServer.copy(source, histories.resolve("" + i));
      }
    }
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    for (ZooKeeper zk : clients) {
      zk.close();
    }
    for (CommandRun server : servers.values()) {
      server.stop();
    }
    old.values().forEach(ApachePeer::close);
  }

  private static CommandRun run(Object... args) {
    return CommandRun.of("", Stream.of(args).map(String::valueOf).toArray(String[]::new));
  }

  private Path dataDir(int id) {
    return directory.resolve("zk" + id);
  }

  /** Gives each server the files of a stopped ZooKeeper with that many znodes. */
  private void stoppedWith(int... znodes) throws IOException {
    for (int id = 1; id <= 3; id++) {
      SourceServer.copy(histories.resolve("" + znodes[id - 1]), dataDir(id));
      Files.writeString(dataDir(id).resolve("version-2/currentEpoch"), "1");
    }
  }

  /** Runs the command of the page. */
  private void start(int... ids) throws IOException {
    String page = Files.readString(Path.of("../../docs/operations/migrate-from-zookeeper.md"));
    String command =
        page.lines().filter(line -> line.contains("$ quorate ")).findFirst().orElseThrow();
    for (int id : ids) {
      String[] words = command.substring(command.indexOf("server")).split(" ", -1);
      words[words.length - 1] = zooCfg(id).toString();
      servers.put(id, CommandRun.begin("", words));
    }
  }

  private void stop(int... ids) throws InterruptedException {
    for (int id : ids) {
      assertThat(servers.remove(id).stop().exitCode()).isZero();
    }
  }

  private void awaitOutput(int id, String text) {
    CommandRun run = servers.get(id);
    Await.until(
        () -> "server %d to print %s, but found %s%s".formatted(id, text, run.out(), run.err()),
        () -> (run.out() + run.err()).contains(text));
  }

  private List<String> znodes() throws Exception {
    return connect(3, 30_000).getChildren("/", false);
  }

  private void assertUntouched(int... ids) {
    for (int id : ids) {
      assertThat(dataDir(id).resolve(FENCE)).doesNotExist();
      assertThat(dataDir(id).resolve("quorate/superblock")).doesNotExist();
    }
  }

  // --- beside running servers --------------------------------------------------------------------

  @Test
  void runningEnsemble_isReplaced_andItsClientsContinue() throws Exception {
    for (int id = 1; id <= 3; id++) {
      old.put(id, ApachePeer.start(zooCfg(id)));
    }
    // Each server numbers its own sessions, so each gets a client.
    for (int id = 1; id <= 3; id++) {
      ZooKeeper zk = connect(id, 120_000);
      zk.create(ephemeralOf(zk), null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    }
    ZooKeeper first = clients.get(0);
    ZooKeeper last = clients.get(2);
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    sync(first);
    first.getData(ephemeralOf(last), event -> record(event, events), null);
    start(1, 2, 3);
    for (int id = 1; id <= 3; id++) {
      awaitOutput(id, "is ready to take over");
    }
    assertThat(run("status", "--zoo-cfg", zooCfg(2)))
        .returns(0, CommandRun::exitCode)
        .extracting(CommandRun::out)
        .asString()
        .hasLineCount(3);
    assertThat(servers.get(1).out()).contains("kept 3 sessions with 3 ephemeral znodes");

    int leader = old.keySet().stream().filter(id -> old.get(id).isLeader()).findAny().orElseThrow();
    old.remove(leader).close();
    awaitOutput(leader, "waits, because ZooKeeper runs at 127.0.0.1");
    old.put(leader, ApachePeer.start(zooCfg(leader)));
    clients.forEach(ApachePeer::sync);
    assertUntouched(1, 2, 3);

    old.remove(1).close();
    sync(last);
    last.create("/late", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    old.remove(2).close();
    old.remove(3).close();

    for (ZooKeeper zk : clients) {
      sync(zk);
      assertThat(zk.setData(ephemeralOf(zk), null, 0).getEphemeralOwner())
          .isEqualTo(zk.getSessionId());
    }
    assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("NodeDataChanged");
    last.close();
    sync(first);
    assertThat(first.getChildren("/", false))
        .containsExactlyInAnyOrder(
            "zookeeper", "late", "" + first.getSessionId(), "" + clients.get(1).getSessionId());
    assertThat(servers.get(2).out()).contains("verified the znodes with ZooKeeper's digest");
    for (int id = 1; id <= 3; id++) {
      File files = dataDir(id).toFile();
      assertThatThrownBy(new ZKDatabase(new FileTxnSnapLog(files, files))::loadDataBase)
          .as("the start of ZooKeeper")
          .hasMessageContaining("invalid magic number");
    }
  }

  @Test
  void oldServerThatRestartsByItself_getsItsPeersBack() throws Exception {
    stoppedWith(1, 1, 1);
    start(1, 2);
    awaitOutput(1, "waits for the servers [3]");

    try (ServerSocket elections = electionPort(3)) {
      awaitOutput(1, "waits, because ZooKeeper runs at 127.0.0.1:" + elections.getLocalPort());
      Await.until("server 1 to release its ports", () -> isFree(ports.get(0), ports.get(6)));
      assertUntouched(1, 2, 3);
      SourceServer.copy(histories.resolve("3"), dataDir(2));
    }
    start(3);

    assertThat(znodes()).contains("3");
  }

  /** Stands in for a running ZooKeeper. Its backlog must hold all calls of the standbys. */
  private ServerSocket electionPort(int id) throws IOException {
    return new ServerSocket(ports.get(id + 2), 4_000);
  }

  private static boolean isFree(int peerPort, int clientPort) {
    try (ServerSocket peers = new ServerSocket(peerPort);
        ServerSocket clients = new ServerSocket(clientPort)) {
      return peers.isBound() && clients.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void otherSecretAndTakenPort_areShownByOneCommand_whileZooKeeperRuns() throws Exception {
    stoppedWith(1, 1, 1);
    assertThat(run("status", "--zoo-cfg", zooCfg(1), "--timeout", "100ms"))
        .returns(ExitCodes.FAILED, CommandRun::exitCode)
        .extracting(CommandRun::out)
        .asString()
        .contains("No standby");
    ServerSocket elections = electionPort(1);
    try (elections;
        ServerSocket taken = new ServerSocket(0);
        CapturedLog log = new CapturedLog()) {
      rewrite(1, text -> text + "quorate.peer.secret=the secret of servers 1 and 3");
      rewrite(2, text -> text + "quorate.peer.secret=another secret of server 2");
      rewrite(
          3,
          text ->
              text
                  + "quorate.peer.secret=the secret of servers 1 and 3\nquorate.admin.port="
                  + taken.getLocalPort());
      start(1, 2, 3);

      Path file = zooCfg(1);
      Await.until(
          () -> run("status", "--zoo-cfg", file).out(),
          () ->
              run("status", "--zoo-cfg", file)
                  .out()
                  .matches(
                      "(?s)standby 1 is NOT READY.*different shared secret.*standby 3 is NOT READY:"
                          + " its admin port.*"));
      assertThat(run("status", "--zoo-cfg", file).exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(servers.values()).noneMatch(server -> server.out().contains("is ready"));
      assertThat(log.text()).doesNotContain("elected leader");
    }
  }

  @Test
  void newHost_needsAConfirmationOfItsOptions_andItsPeerPort() throws Exception {
    stoppedWith(1, 1, 1);
    Directories.delete(dataDir(1).resolve("version-2"));

    try (ServerSocket elections = electionPort(2);
        ServerSocket stranger =
            new ServerSocket(
                ZooCfg.read(zooCfg(1), Environment.EMPTY).config().ensemble().port())) {
      rewrite(1, text -> text.replace("copied=yes", "copied=no"));
      assertThat(run("server", "--zoo-cfg", zooCfg(1)).err())
          .contains("This new host", "options.copied");
      rewrite(1, text -> text.replace("copied=no", "copied=yes"));
      start(1);
      awaitOutput(1, "another program listens at its peer port");
    }
  }

  @Test
  void invisibleZooKeeper_needsAConfirmationOfItsOptions() throws Exception {
    stoppedWith(1, 1, 1);
    rewrite(1, text -> text.replace("copied=yes", "copied=no"));
    try (ServerSocket clients =
        new ServerSocket(ZooCfg.read(zooCfg(1), Environment.EMPTY).config().client().port())) {
      start(1);
      awaitOutput(1, "it cannot see ZooKeeper's process");
    }
  }

  @Test
  void takenPort_keepsAllServersFromFencingZooKeeper() throws Exception {
    stoppedWith(3, 3, 3);
    try (ServerSocket taken = new ServerSocket(0)) {
      rewrite(3, text -> text + "quorate.admin.port=" + taken.getLocalPort());
      start(1, 2, 3);
      awaitOutput(3, "waits, because its admin port");
      awaitOutput(1, "waits for the servers [3]");
      assertUntouched(1, 2, 3);
    }
    assertThat(znodes()).contains("3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void emptyHostWithTheLowestId_fetchesTheData(boolean zooKeeperRuns) throws Exception {
    stoppedWith(1, 2, 3);
    Directories.delete(dataDir(1).resolve("version-2"));
    try (ServerSocket elections = zooKeeperRuns ? electionPort(2) : null) {
      start(2, 3);
      awaitOutput(3, elections == null ? "waits for the servers [1]" : "no link with standby 1");
      start(1);
      awaitOutput(1, elections == null ? "has the newest transaction" : "is ready to take over");
    }
    assertThat(connect(1, 30_000).getChildren("/", false)).contains("3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void emptyHostThatStartsFirst_endsNoOtherServer(boolean othersAreFenced) throws Exception {
    stoppedWith(1, 2, 3);
    for (int id : othersAreFenced ? List.of(2, 3) : List.<Integer>of()) {
      new ZooKeeperVolume(dataDir(id), null).directories().fence();
    }
    Directories.delete(dataDir(1).resolve("version-2"));
    start(1);
    awaitOutput(1, "server 1 of 3");
    start(2, 3);
    awaitOutput(2, "Only on that host");
    awaitOutput(3, "Only on that host");
    if (!othersAreFenced) {
      assertUntouched(2, 3);
    }

    stop(1);
    Directories.delete(dataDir(1).resolve("version-2"));
    Directories.delete(dataDir(1).resolve("quorate"));
    start(1);
    assertThat(znodes()).contains("3");
  }

  // --- beside their files ------------------------------------------------------------------------

  @ParameterizedTest
  @CsvSource({"3, 2, 1", "2, 3, 1", "1, 2, 3"})
  void newestHistory_winsWhereverItIs(int first, int second, int third) throws Exception {
    stoppedWith(first, second, third);

    start(3, 2, 1);

    assertThat(znodes()).contains("1", "2", "3");
  }

  /** The other servers have elected a leader without it, and clients have not seen its tail. */
  @Test
  void longerHistoryOfAnOlderEpoch_loses() throws Exception {
    stoppedWith(3, 2, 2);
    Files.writeString(dataDir(2).resolve("version-2/currentEpoch"), "2");

    start(1, 2, 3);

    assertThat(znodes()).contains("2").doesNotContain("3");
  }

  /** Bitnami's chart has one server by default, and ours three. */
  @Test
  void standaloneServer_becomesAnEnsemble() throws Exception {
    SourceServer.copy(histories.resolve("3"), dataDir(1));

    start(2, 3, 1);

    assertThat(znodes()).contains("3");
  }

  @Test
  void forgottenServer_isNamed_andNothingChangesWithoutIt() throws Exception {
    stoppedWith(2, 2, 3);

    start(1, 2);
    awaitOutput(1, "waits for the servers [3]");
    awaitOutput(2, "waits for the servers [3]");
    stop(1, 2);

    assertUntouched(1, 2, 3);
  }

  @Test
  void damagedData_isToleratedOnlyAtAMinority() throws Exception {
    stoppedWith(3, 3, 3);
    Path first = damageLog(dataDir(1));
    damageLog(dataDir(2));
    start(1, 2, 3);
    awaitOutput(1, first + " at offset 16");
    awaitOutput(1, "only the servers [3] have it");
    assertUntouched(1, 2, 3);

    stop(2);
    SourceServer.copy(histories.resolve("1"), dataDir(2));
    start(2);

    assertThat(znodes()).contains("3");
  }

  /** With such quorums, one server can have the only copy of an acknowledged write. */
  @ParameterizedTest
  @CsvSource({"oraclePath=oracle, false", "group.1=1:2:3, false", "group.1=1:2:3, true"})
  void damagedData_isNotToleratedWithOtherQuorums(String line, boolean isDynamic) throws Exception {
    stoppedWith(1, 1, 3);
    damageLog(dataDir(3));
    Path dynamic = Files.writeString(directory.resolve("dynamic"), line);
    for (int id = 1; id <= 3; id++) {
      rewrite(id, text -> text + (isDynamic ? "dynamicConfigFile=" + dynamic : line));
    }

    start(1, 2, 3);

    awaitOutput(1, "only the servers [1, 2] have it");
    assertUntouched(1, 2, 3);
  }

  @Test
  void founderThatMissedTheGroups_toleratesNoDamage() throws Exception {
    stoppedWith(1, 1, 3);
    damageLog(dataDir(3));
    rewrite(2, text -> text + "group.1=1:2:3");

    start(1, 2, 3);

    awaitOutput(1, "but server 2 has the voters [1, 2, 3] with groups or an oracle");
    assertUntouched(1, 2, 3);
  }

  @Test
  void voterThatJoinsDuringTheStandby_takesPart() throws Exception {
    stoppedWith(1, 1, 3);
    try (ServerSocket elections = electionPort(1)) {
      for (int id = 1; id <= 2; id++) {
        rewrite(id, text -> text.replace("server.3", "#server.3"));
        start(id);
        awaitOutput(id, "ZooKeeper runs at 127.0.0.1:" + elections.getLocalPort());
        rewrite(id, text -> text.replace("#server.3", "server.3"));
      }
    }
    awaitOutput(1, "waits for the servers [3]");
    start(3);

    assertThat(znodes()).contains("3");
  }

  @Test
  void wrongCertificateOrSetting_isFoundBeforeTheOutage() throws Exception {
    stoppedWith(1, 1, 1);
    CertificateAuthority authority = new CertificateAuthority("CN=servers");
    Path tls = authority.issue(directory.resolve("tls"), "CN=zk", "other.example");
    String settings =
        """
        sslQuorum=true
        ssl.quorum.keyStore.location=%s/tls-combined.pem
        ssl.quorum.trustStore.location=%1$s/ca.crt
        """
            .formatted(tls);
    rewrite(1, text -> text + settings);
    ServerSocket elections = electionPort(1);
    try (elections) {
      start(1);
      awaitOutput(1, "NOT READY: it needs a certificate for 127.0.0.1");
      rewrite(1, text -> text.replace("dataDir", "#dataDir"));
      awaitOutput(1, "NOT READY: " + zooCfg(1));
      rewrite(1, text -> text.replace("#dataDir", "dataDir"));
      authority.issue(tls, "CN=zk", "127.0.0.1");
      awaitOutput(1, "NOT READY: it has no link with standby 2");
    }
  }

  /** Server 1 was down while ZooKeeper added a voter. */
  @Test
  void outdatedListOfVoters_isNamed_andCanBeCorrected() throws Exception {
    stoppedWith(1, 2, 3);
    rewrite(1, text -> text.replace("server.3", "#server.3"));
    start(1, 2, 3);
    awaitOutput(1, "has the voters [1, 2], but server 2 has the voters [1, 2, 3]");
    assertUntouched(1, 2, 3);

    rewrite(1, text -> text.replace("#server.3", "server.3"));

    assertThat(znodes()).contains("3");
  }

  private static Path damageLog(Path dataDir) throws IOException {
    Path log = dataDir.resolve("version-2/log.1");
    byte[] bytes = Files.readAllBytes(log);
    bytes[40] ^= 1;
    return Files.write(log, bytes);
  }

  /** The files are those that a kill leaves after the first fences, and during the import. */
  @Test
  void interruptedTakeover_continues_andSoDoesAWipedServer() throws Exception {
    stoppedWith(1, 2, 3);
    for (int id = 1; id <= 2; id++) {
      Files.writeString(dataDir(id).resolve(FENCE), "Quorate has taken over.");
    }
    Files.createFile(Files.createDirectories(dataDir(1).resolve("quorate")).resolve("importing"));
    start(1, 2, 3);
    assertThat(znodes()).contains("3");
    clients.get(0).create("/new", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    awaitOutput(1, "server 1 of 3");
    awaitOutput(2, "server 2 of 3");

    stop(1);
    Directories.delete(dataDir(1).resolve("quorate"));
    start(1);

    assertThat(connect(1, 30_000).getChildren("/", false)).contains("3", "new");
  }

  /** Server 1 was handed back alone, so only Quorate's directories have the later writes. */
  @Test
  void dataThatWasImportedBefore_isNoCopy() throws Exception {
    stoppedWith(1, 1, 1);
    start(1, 2, 3);
    for (int id = 1; id <= 3; id++) {
      connect(id, 30_000).close();
    }
    stop(1, 2, 3);
    assertThat(run("hand-back", "--zoo-cfg", zooCfg(1)).exitCode()).isZero();
    for (int id = 1; id <= 3; id++) {
      Files.move(dataDir(id).resolve("quorate"), dataDir(id).resolve("away"));
    }

    start(1, 2, 3);

    awaitOutput(1, "only the servers [1] have it");
    awaitOutput(2, "has imported this data before");
  }

  @Test
  void hostWithoutData_isFencedToo() throws Exception {
    stoppedWith(3, 3, 3);
    Directories.delete(dataDir(3).resolve("version-2"));
    start(1, 2, 3);
    connect(2, 30_000);
    Files.move(dataDir(2).resolve("version-2"), dataDir(2).resolve("uninstalled"));

    for (int id = 2; id <= 3; id++) {
      File files = dataDir(id).toFile();
      Await.until("the fence", new File(files, FENCE)::exists);
      assertThatThrownBy(new ZKDatabase(new FileTxnSnapLog(files, files))::loadDataBase)
          .isInstanceOf(IOException.class);
    }
    stop(3);
    start(3);
    assertThat(znodes()).contains("3");
  }

  @Test
  void serverThatLosesItsDataDirSetting_beginsNoSecondHistory() throws Exception {
    stoppedWith(3, 3, 3);
    Path apart = directory.resolve("apart");
    String setting = "quorate.data.dir=" + apart;
    rewrite(3, text -> text + setting);
    start(1, 2, 3);
    assertThat(znodes()).contains("3");
    Path note = dataDir(3).resolve("quorate-data-dir");
    Files.delete(note);
    Await.until("the server to restore its note", note.toFile()::exists);
    stop(3);
    Directories.delete(dataDir(3).resolve("version-2"));

    rewrite(3, text -> text.replace(setting, ""));
    CommandRun refused = run("server", "--zoo-cfg", zooCfg(3), "--check-config");
    assertThat(refused.exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(refused.err()).contains("QUORATE_DATA_DIR=" + apart);

    Files.move(apart, dataDir(3).resolve("quorate"));
    Files.delete(note);
    start(3);
    assertThat(znodes()).contains("3");
  }

  @Test
  void hostThatCannotBeFenced_refusesToStart() throws Exception {
    Path log = Files.createDirectory(directory.resolve("log"));
    Files.createFile(log.resolve("version-2"));
    rewrite(3, text -> text + "dataLogDir=" + log);

    assertThat(run("server", "--zoo-cfg", zooCfg(3)).err())
        .contains("Make that directory writable");
  }

  @Test
  void importOfOneServer_isRefused_andIfForcedNoOtherServerJoinsIt() throws Exception {
    stoppedWith(1, 3, 3);
    Path target = dataDir(1).resolve("quorate");
    assertThat(run("import", "--zookeeper-data", dataDir(1), "--data-dir", target).err())
        .contains("another one may have newer writes");
    assertThat(run("import", "--zookeeper-data", dataDir(1), "--data-dir", target, "--accept-gaps"))
        .returns(0, CommandRun::exitCode);
    assertThat(run("server", "--zoo-cfg", zooCfg(1)).err()).contains("may have written");

    Files.move(dataDir(1).resolve("version-2"), dataDir(1).resolve("old"));
    start(1, 2);

    awaitOutput(2, "without comparing their data");
    assertUntouched(2, 3);
  }

  @Test
  void idsAndAddresses_areReadAsZooKeeperReadsThem() throws Exception {
    for (int id = 1; id <= 3; id++) {
      SourceServer.copy(WRITTEN, dataDir(id));
      Path file = zooCfg(id);
      Files.writeString(dataDir(id).resolve("myid"), List.of("001", "2", "1000").get(id - 1));
      Files.writeString(
          file,
          Files.readString(file)
              .replace("server.%d=127.0.0.1".formatted(id), "server.%d=0.0.0.0".formatted(id))
              .replace("server.2=127.0.0.1", "server.2=localhost")
              .replace("server.3", "server.1000")
              .concat("\nquorate.peer.secret=correct horse battery staple\n"));
      servers.put(id, CommandRun.begin("", "server", "--zoo-cfg", file.toString()));
    }

    ZooKeeper zk = connect(3, 30_000);
    assertThat(zk.getData("/a", false, null)).isEqualTo("kept".getBytes(UTF_8));
    assertThat(zk.exists("/e", false).getEphemeralOwner()).isNotZero();
    assertThat(servers.get(1).err()).contains("initLimit is not used");
    for (int id = 1; id <= 3; id++) {
      awaitOutput(id, " of 3 (");
    }
    assertThat(servers.values())
        .filteredOn(run -> run.out().contains("admin off"))
        .hasSizeBetween(2, 3);
  }

  /** Returns the zoo.cfg of a server, which the first call writes. */
  private Path zooCfg(int id) throws IOException {
    Path file = directory.resolve("zoo" + id + ".cfg");
    return Files.exists(file)
        ? file
        : ApachePeer.writeZooCfg(
            file,
            dataDir(id),
            id,
            3,
            ports,
            "admin.serverAddress=127.0.0.1\nquorate.options.copied=yes");
  }

  /** Changes a zoo.cfg in one step, as ZooKeeper does. */
  private void rewrite(int id, UnaryOperator<String> change) throws IOException {
    String text = change.apply(Files.readString(zooCfg(id)));
    Files.move(Files.writeString(directory.resolve("next.cfg"), text), zooCfg(id), ATOMIC_MOVE);
  }

  private ZooKeeper connect(int id, int timeoutMillis) throws IOException {
    ZooKeeper zk = new ZooKeeper("127.0.0.1:" + ports.get(id + 5), timeoutMillis, event -> {});
    clients.add(zk);
    sync(zk);
    return zk;
  }

  private static String ephemeralOf(ZooKeeper zk) {
    return "/" + zk.getSessionId();
  }

  private static void record(WatchedEvent event, BlockingQueue<String> events) {
    if (event.getType() != Watcher.Event.EventType.None) {
      events.add(event.getType().name());
    }
  }

  @Test
  void importThatIsRefused_leavesNothing() throws IOException {
    Path source = directory.resolve("source");
    SourceServer.copy(WRITTEN, source);
    Path to = directory.resolve("new");
    CommandRun looked = run("import", "--zookeeper-data", source, "--dry-run");
    assertThat(looked.exitCode()).isZero();
    assertThat(looked.out()).containsPattern("newest transaction 0x[0-9a-f]+\\n$");

    Path occupied = Files.createDirectories(directory.resolve("occupied"));
    Files.writeString(occupied.resolve("superblock"), "mine");
    CommandRun refused = run("import", "--zookeeper-data", source, "--data-dir", occupied);
    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.err()).contains("contains the data of a server: [superblock]");

    Path written = directory.resolve("written");
    CommandRun imported = run("import", "--zookeeper-data", source, "--data-dir", written);
    assertThat(imported.messages()).isEmpty();
    assertThat(imported.err())
        .containsSubsequence("Reading ", "snapshot.", "Reading ", "log.", "Writing ");
    assertThat(imported.out()).contains("kept 1 sessions with 1 ephemeral znodes");
    assertThat(run("check", written).exitCode()).isZero();

    Path log = damageLog(source);
    CommandRun damaged = run("import", "--zookeeper-data", source, "--data-dir", to);
    assertThat(damaged.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(damaged.err()).contains(log + " at offset 16: expected a record with checksum");
    assertThat(to).doesNotExist();

    Path noDirectory = Files.writeString(directory.resolve("file"), "");
    assertThat(run("import", "--zookeeper-data", WRITTEN, "--data-dir", noDirectory.resolve("x")))
        .extracting(CommandRun::exitCode)
        .isEqualTo(ExitCodes.UNAVAILABLE);

    assertThat(run("import", "--zookeeper-data", source).exitCode()).isEqualTo(ExitCodes.USAGE);
    assertThat(run("import", "--zookeeper-data", to, "--dry-run").exitCode())
        .isEqualTo(ExitCodes.UNAVAILABLE);
  }
}
