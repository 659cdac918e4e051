package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.Identity;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.Zxid;
import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.base.Progress;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.statemachine.StateMachine;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.ErrorTxn;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: an ensemble imports the data of a real ZooKeeper exactly, and reports damaged files.
 * Method: a ZooKeeper server writes every kind of transaction, with a restart and snapshots in
 * between. Each test uses a copy of its files that was taken while it was running.
 */
class ZooKeeperDataTest {
  private static final long NOW = 1_900_000_000_000L;
  private static final byte[] USER = "ann:secret".getBytes(UTF_8);
  private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

  @TempDir private static Path written;

  /** What ZooKeeper's client sees at the end. */
  private static TreeMap<String, Seen> expected;

  private static long firstSnapshot;
  private static long lastZxid;

  @TempDir private Path directory;

  private record Seen(String data, Stat stat, List<ACL> acl) {}

  @BeforeAll
  static void write() throws Exception {
    try (SourceServer server = new SourceServer(written);
        ZooKeeper zk = server.client()) {
      zk.addAuthInfo("digest", USER);
      writeFirst(zk);
    }
    try (SourceServer server = new SourceServer(written)) {
      firstSnapshot = server.lastZxid(); // before any session
      writeInSecondIncarnation(server);
    }
  }

  private static void writeInSecondIncarnation(SourceServer server) throws Exception {
    try (ZooKeeper zk = server.client();
        ZooKeeper owner = server.client()) {
      zk.addAuthInfo("digest", USER);
      owner.create("/seq/owned-", null, OPEN, CreateMode.EPHEMERAL_SEQUENTIAL);
      writeMore(server, zk);
      server.snapshot();
      zk.setData("/a", "after the snapshot".getBytes(UTF_8), -1);
      zk.create("/seq/n-", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL);
      zk.create("/a/last", "last".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
      expected = look(zk);
      lastZxid = server.lastZxid();
      SourceServer.copy(written, written.resolve("copy"));
    }
  }

  private static void writeFirst(ZooKeeper zk) throws Exception {
    zk.create("/a", "x".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
    zk.create("/a/null", null, OPEN, CreateMode.PERSISTENT);
    zk.create("/a/empty", new byte[0], OPEN, CreateMode.PERSISTENT);
    zk.create("/a/ünï", "ü".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
    zk.create("/secret", "s".getBytes(UTF_8), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    zk.create("/seq", null, OPEN, CreateMode.PERSISTENT);
    for (int i = 0; i < 5; i++) {
      zk.create("/seq/n-", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL);
    }
    zk.delete("/seq/n-0000000004", -1);
    zk.create("/container", null, OPEN, CreateMode.CONTAINER);
    zk.create("/container/child", null, OPEN, CreateMode.PERSISTENT);
    zk.create("/ttl", null, OPEN, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 1L << 39);
    zk.create("/again", "first incarnation".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
  }

  /** Writes transactions that a fuzzy snapshot may already contain when they are replayed. */
  private static void writeMore(SourceServer server, ZooKeeper zk) throws Exception {
    try (ZooKeeper guest = server.client()) {
      guest.create("/a/guest", null, OPEN, CreateMode.EPHEMERAL);
      guest.create("/seq/guest-", null, OPEN, CreateMode.EPHEMERAL_SEQUENTIAL);
    }
    zk.delete("/again", 0);
    zk.create("/again", "second incarnation".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
    zk.create("/again/child", null, OPEN, CreateMode.PERSISTENT);
    zk.setData("/a", "y".getBytes(UTF_8), 0);
    zk.setACL("/a/null", ZooDefs.Ids.READ_ACL_UNSAFE, 0);
    zk.multi(
        List.of(
            Op.check("/a", 1),
            Op.create("/m", null, OPEN, CreateMode.PERSISTENT),
            Op.create("/m/ttl", null, OPEN, CreateMode.PERSISTENT_WITH_TTL, 1L << 38),
            Op.create("/m/container", null, OPEN, CreateMode.CONTAINER),
            Op.setData("/m", "in a multi".getBytes(UTF_8), 0),
            Op.delete("/seq/n-0000000001", -1)));
    assertThatThrownBy(
            () ->
                zk.multi(
                    List.of(
                        Op.create("/never", null, OPEN, CreateMode.PERSISTENT),
                        Op.check("/a", 77))))
        .isInstanceOf(KeeperException.BadVersionException.class);
    String quota = "/zookeeper/quota/m";
    zk.create(quota, null, OPEN, CreateMode.PERSISTENT);
    byte[] limits = "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=3".getBytes(UTF_8);
    zk.create(quota + "/zookeeper_limits", limits, OPEN, CreateMode.PERSISTENT);
  }

  /** ZooKeeper's client does not repeat a request that an election interrupts. */
  private static TreeMap<String, Seen> look(ZooKeeper zk) throws Exception {
    while (true) {
      try {
        return lookOnce(zk);
      } catch (KeeperException.ConnectionLossException e) {
        continue; // until the session expires, which ends the test
      }
    }
  }

  private static TreeMap<String, Seen> lookOnce(ZooKeeper zk) throws Exception {
    TreeMap<String, Seen> seen = new TreeMap<>();
    for (String path : ZKUtil.listSubTreeBFS(zk, "/")) {
      Stat stat = new Stat();
      byte[] data = zk.getData(path, false, stat);
      seen.put(
          path,
          new Seen(data == null ? null : new String(data, UTF_8), stat, zk.getACL(path, null)));
    }
    seen.remove("/zookeeper/config"); // it lists the servers, which differ
    return seen;
  }

  private Path copy() throws IOException {
    Path copy = directory.resolve("zookeeper");
    SourceServer.copy(written.resolve("copy"), copy);
    return copy;
  }

  private static StateImport.Result read(Path data) throws IOException {
    return StateImport.of(ZooKeeperData.read(data, null, false, Progress.NONE), NOW);
  }

  private static long digest(Path data) throws IOException {
    return read(data).state().digest();
  }

  private static Path file(Path data, String name) {
    return data.resolve("version-2").resolve(name);
  }

  private static String hex(long zxid) {
    return Long.toHexString(zxid);
  }

  /** Returns the files with this prefix, oldest first. */
  private static List<Path> files(Path data, String prefix) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("version-2"))) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).startsWith(prefix))
          .sorted(
              (a, b) ->
                  Long.compare(
                      Long.parseLong(a.toString().replaceFirst(".*\\.", ""), 16),
                      Long.parseLong(b.toString().replaceFirst(".*\\.", ""), 16)))
          .toList();
    }
  }

  private static void flip(Path file, long offset) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(offset);
      int found = bytes.read();
      bytes.seek(offset);
      bytes.write(found ^ 4);
    }
  }

  // --- what is whole -----------------------------------------------------------------------------

  @Test
  void ensembleOfThree_goesOnWithWhatZooKeeperLeft() throws Exception {
    Path ensembleDirectory = directory.resolve("ensemble");
    StateImport.Result imported =
        StateImport.of(
            ZooKeeperData.read(copy(), null, false, Progress.NONE), System.currentTimeMillis());
    NewEnsemble.write(
        imported.state(), false, ensembleDirectory.resolve("server-1"), Progress.NONE);
    assertThat(imported.remarks())
        .anyMatch(line -> line.equals("kept 2 sessions with 1 ephemeral znodes"));
    try (EmbeddedEnsemble ensemble =
            EmbeddedEnsemble.builder().directory(ensembleDirectory).servers(3).start();
        ZooKeeper zk = new ZooKeeper(ensemble.connectString(3), 20_000, event -> {})) {
      zk.addAuthInfo("digest", USER);
      TreeMap<String, Seen> found = look(zk);

      assertThat(found.keySet()).isEqualTo(expected.keySet());
      found.forEach((path, seen) -> assertThat(seen).as(path).isEqualTo(expected.get(path)));
      assertThat(zk.create("/seq/n-", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL))
          .isEqualTo("/seq/n-0000000008");
      assertThat(zk.exists("/seq/n-0000000008", false).getCzxid()).isGreaterThan(lastZxid);
      zk.setData("/secret", null, 0);
      assertThatThrownBy(() -> zk.create("/m/more", null, OPEN, CreateMode.PERSISTENT))
          .isInstanceOf(KeeperException.QuotaExceededException.class);

      ensemble.killLeader();
      assertThat(ensemble.client("ours").exists("/seq/n-0000000008")).isPresent();
    }
  }

  /** The worst case of a fuzzy snapshot: it already contains all later transactions of the log. */
  @Test
  void snapshotThatIsAheadOfItsZxid_isPutRight() throws IOException {
    long wanted = digest(copy());
    Path ahead = directory.resolve("ahead");
    SourceServer.copy(written.resolve("copy"), ahead);
    List<Path> snapshots = files(ahead, "snapshot.");
    Files.move(
        snapshots.get(snapshots.size() - 1),
        file(ahead, "snapshot." + hex(firstSnapshot)),
        StandardCopyOption.REPLACE_EXISTING);

    StateImport.Result found = read(ahead);

    assertThat(found.state().appliedZxid()).isEqualTo(lastZxid + 1);
    assertThat(found.state().digest()).isEqualTo(wanted);
  }

  @Test
  void logAlone_isEnoughFromItsBeginning() throws IOException {
    Path copy = copy();
    long wanted = digest(copy);
    for (Path snapshot : files(copy, "snapshot.")) {
      Files.delete(snapshot);
    }
    assertThat(digest(copy)).isEqualTo(wanted);
  }

  @Test
  void compressedSnapshot_isRead_andSnappysRefused() throws IOException {
    Path copy = copy();
    long wanted = digest(copy);
    List<Path> snapshots = files(copy, "snapshot.");
    Path newest = snapshots.get(snapshots.size() - 1);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(newest + ".gz")))) {
      Files.copy(newest, out);
    }
    Files.delete(newest);
    assertThat(digest(copy)).isEqualTo(wanted);

    Files.move(Path.of(newest + ".gz"), Path.of(newest + ".snappy"));
    assertThatThrownBy(() -> read(copy))
        .isInstanceOf(ImportException.class)
        .hasMessageContaining(newest + ".snappy")
        .hasMessageContaining("by gzip, found Snappy");
  }

  /** ZooKeeper checks the lists of its clients, but takes every list that is in its files. */
  @Test
  void unusualAccessControlList_isKept() throws IOException {
    List<ACL> many = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      many.add(new ACL(31, new Id("digest", "user" + i + ":" + "x".repeat(28))));
    }
    List<List<ACL>> lists =
        List.of(
            List.of(new ACL(31, new Id("auth", ""))),
            List.of(new ACL(31, new Id("digest", "bob"))),
            List.of(new ACL(0, new Id("world", "anyone"))),
            List.of(new ACL(-1, new Id("ip", "10.0.0.0/x")), new ACL(1 << 20, new Id("", ""))),
            List.of(new ACL(31, new Id("sasl", "kafka"))),
            many);
    try (Log log = new Log(directory)) {
      for (int i = 0; i < lists.size(); i++) {
        CreateTxn create = new CreateTxn("/acl" + i, null, lists.get(i), false, i + 1);
        log.append(1, ZooDefs.OpCode.create, create, null);
      }
    }

    StateMachine state = read(directory).state();

    for (int i = 0; i < lists.size(); i++) {
      Requester superUser = new Requester(0, List.of(new Identity(Identity.SUPER, "")));
      OpResult.AclRead found =
          (OpResult.AclRead) state.read(new ReadOp.GetAcl("/acl" + i), superUser);
      assertThat(found.acl())
          .extracting(entry -> entry.permissions() + entry.identity().text())
          .isEqualTo(
              lists.get(i).stream()
                  .map(
                      entry ->
                          entry.getPerms()
                              + entry.getId().getScheme()
                              + ":"
                              + entry.getId().getId())
                  .toList());
    }
  }

  @Test
  void digest_isVerified_inTheLogAndInASnapshot() throws IOException {
    Path copy = copy();
    String verified = "verified the znodes with ZooKeeper's digest of ";
    assertThat(ZooKeeperData.read(copy, null, false, Progress.NONE).remarks())
        .contains(verified + Zxid.format(lastZxid));

    for (Path log : files(copy, "log.")) {
      Files.delete(log);
    }
    assertThat(ZooKeeperData.read(copy, copy, false, Progress.NONE).remarks())
        .contains(verified + Zxid.format(lastZxid - 3));
  }

  @Test
  void digest_ofAServerWithAnotherCharset_isVerified() throws IOException {
    DataTree ascii = new DataTree();
    long id = 1L << 56;
    TxnHeader header = new TxnHeader(id, 1, 1, NOW, ZooDefs.OpCode.create);
    ascii.processTxn(header, new CreateTxn("/?", null, OPEN, false, 1));
    try (Log log = new Log(directory)) {
      log.append(id, ZooDefs.OpCode.create, create("/ü", false, 1), ascii.getTreeDigest());
      log.append(id, ZooDefs.OpCode.error, new ErrorTxn(-101), null);
    }

    assertThat(ZooKeeperData.read(directory, null, false, Progress.NONE).remarks())
        .contains("verified the znodes with ZooKeeper's digest of 0x1");
  }

  /** The snapshot wrote the parent before the session ended, and its children afterwards. */
  @Test
  void endOfASession_updatesTheParent_ofAnEphemeralThatTheSnapshotLacks() throws Exception {
    long id = 1L << 56;
    DataTree tree = new DataTree();
    tree.createNode("/e", null, OPEN, id, 1, 1, NOW);
    tree.deleteNode("/e", 1);
    new FileSnap(directory.toFile())
        .serialize(tree, Map.of(id, 4000), directory.resolve("snapshot.0").toFile(), true);
    try (Log log = new Log(directory)) {
      log.append(id, ZooDefs.OpCode.error, new ErrorTxn(-101), null);
      log.append(id, ZooDefs.OpCode.closeSession, new CloseSessionTxn(List.of("/e")), null);
    }

    StateMachine state = read(directory).state();

    assertThat(state.read(new ReadOp.Exists("/")).stat()).extracting("pzxid").isEqualTo(2L);
    assertThat(state.sessions().all()).isEmpty();
  }

  @Test
  void sessions_areKept_unlessTheyAreClosedOrUnsupported() throws IOException {
    long kept = 1L << 56;
    long closed = 2L << 56;
    long unknown = 3L << 56;
    long negative = 200L << 56;
    try (Log log = new Log(directory)) {
      int created = 0;
      for (long id : List.of(kept, closed, unknown, negative)) {
        if (id != unknown) {
          log.append(id, ZooDefs.OpCode.createSession, new CreateSessionTxn(4321), null);
        }
        log.append(id, ZooDefs.OpCode.create, create("/" + hex(id), true, ++created), null);
      }
      log.append(closed, ZooDefs.OpCode.closeSession, null, null); // as before 3.6
    }

    StateImport.Result imported = read(directory);

    assertThat(imported.state().sessions().all())
        .extracting(session -> session.id() + " " + session.timeoutMillis())
        .containsExactly(kept + " 4321");
    assertThat(imported.state().ephemeralsAfter(kept, "", Integer.MAX_VALUE).paths())
        .containsExactly("/" + hex(kept));
    assertThat(imported.state().ephemeralCount()).isOne();
    assertThat(imported.remarks())
        .filteredOn(line -> line.startsWith("ended 1 sessions with 1 ephemeral znodes: "))
        .hasSize(2);
  }

  /** A server with the myid 0 creates ids that later zxids can reach. */
  @Test
  void sessionWithAFutureZxidAsItsId_isNotOpenedTwice() throws IOException {
    long id = Zxid.of(7, 1 << 16);
    try (Log log = new Log(directory)) {
      log.append(id, ZooDefs.OpCode.createSession, new CreateSessionTxn(4321), null);
    }
    StateMachine state = read(directory).state();
    Command open = new Command.OpenSession(1, 1, new byte[32], 9000, "new");

    assertThat(state.apply(id - 1, NOW, open).answer()).isInstanceOf(OpResult.Done.class);
    assertThat(state.apply(id, NOW, open).answer()).isInstanceOf(OpResult.Failure.class);
    assertThat(state.sessions().all()).extracting("timeoutMillis").containsExactly(9000L, 4321L);
  }

  /** Jazzer has found such files. Their checksums are right. */
  @ParameterizedTest
  @CsvSource({
    "a, 1000, expected a path below the root",
    "/, 1000, expected a path below the root",
    "/e/child, 1000, /e: expected an ephemeral znode without children",
    "/zookeeper/quota, 1000, is built in",
    "/a, 0, is invalid"
  })
  void impossibleTransactions_areRefusedWithAReason(String path, int timeoutMillis, String reason)
      throws IOException {
    long session = 1L << 56;
    try (Log log = new Log(directory)) {
      log.append(session, ZooDefs.OpCode.createSession, new CreateSessionTxn(timeoutMillis), null);
      log.append(session, ZooDefs.OpCode.create, create("/e", true, 1), null);
      log.append(session, ZooDefs.OpCode.create, create(path, true, 2), null);
    }

    assertThatThrownBy(() -> read(directory))
        .isInstanceOf(ImportException.class)
        .hasMessageContaining(reason);
  }

  private static CreateTxn create(String path, boolean ephemeral, int creationsOfParent) {
    return new CreateTxn(path, null, OPEN, ephemeral, creationsOfParent);
  }

  /** Writes transactions with the zxids 1, 2 and so on, with ZooKeeper's own code. */
  private static final class Log implements AutoCloseable {
    private final FileTxnLog log;
    private int count;

    Log(Path directory) {
      log = new FileTxnLog(directory.toFile());
    }

    void append(
        long session, int type, org.apache.jute.@Nullable Record body, @Nullable Long digest)
        throws IOException {
      count++;
      TxnHeader header = new TxnHeader(session, count, count, NOW, type);
      Request request = new Request(session, count, type, header, body, count);
      if (digest != null) {
        request.setTxnDigest(new TxnDigest(2, digest));
      }
      log.append(request);
    }

    @Override
    public void close() throws IOException {
      log.commit();
      log.close();
    }
  }

  // --- what is not -------------------------------------------------------------------------------

  @Test
  void damagedNewestSnapshot_isPassedOver_andSaidSo() throws IOException {
    Path copy = copy();
    long wanted = digest(copy);
    List<Path> snapshots = files(copy, "snapshot.");
    Path newest = snapshots.get(snapshots.size() - 1);
    flip(newest, Files.size(newest) / 2);

    ZooKeeperData data = ZooKeeperData.read(copy, null, false, Progress.NONE);

    assertThat(data.remarks().get(0))
        .startsWith("skipped a damaged snapshot: " + newest)
        .containsPattern("expected .*, found ");
    assertThat(StateImport.of(data, NOW).state().digest()).isEqualTo(wanted);
    for (Path snapshot : snapshots.subList(0, snapshots.size() - 1)) {
      flip(snapshot, Files.size(snapshot) - 5);
    }
    assertThatThrownBy(() -> read(copy)).hasMessageContaining("all snapshots are damaged");
  }

  /** Returns the offset after the last record of a log. */
  private static long end(Path log) throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  @Test
  void recordThatACrashCutShort_isTheEnd() throws IOException {
    Path copy = copy();
    List<Path> logs = files(copy, "log.");
    Path newest = logs.get(logs.size() - 1);
    try (RandomAccessFile bytes = new RandomAccessFile(newest.toFile(), "rw")) {
      bytes.setLength(end(newest) - 7);
    }

    ZooKeeperData data = ZooKeeperData.read(copy, null, false, Progress.NONE);

    assertThat(data.lastZxid()).isEqualTo(lastZxid - 1);
    assertThat(data.remarks()).anyMatch(line -> line.contains("ends within a record at offset"));
  }

  @Test
  void flippedBit_namesFileAndPlace() throws IOException {
    Path copy = copy();
    for (Path snapshot : files(copy, "snapshot.")) {
      if (!snapshot.endsWith("snapshot." + hex(firstSnapshot))) {
        Files.delete(snapshot);
      }
    }
    List<Path> logs = files(copy, "log.");
    Path log = logs.get(logs.size() - 1);
    long end = end(log);
    // Damage the checksum, the length and the body of a record that intact records follow.
    for (long offset = end / 2; offset < end / 2 + 60; offset++) {
      flip(log, offset);

      assertThatThrownBy(() -> read(copy))
          .as("offset %d", offset)
          .isInstanceOf(ImportException.class)
          .hasMessageContaining(log + " at offset ")
          .hasMessageMatching("(?s).*expected .*, found .*");
      flip(log, offset);
    }
  }

  @Test
  void missingTransactions_areNotPassedOver() throws IOException {
    Path copy = copy();
    for (Path snapshot : files(copy, "snapshot.")) {
      if (!snapshot.endsWith("snapshot.0")) {
        Files.delete(snapshot);
      }
    }
    List<Path> logs = new ArrayList<>(files(copy, "log."));
    Files.delete(logs.get(0));

    assertThatThrownBy(() -> read(copy))
        .isInstanceOf(ImportException.class)
        .hasMessageContaining(
            "expected the transaction after 0x0, found " + Zxid.format(firstSnapshot + 1));
    assertThat(ZooKeeperData.read(copy, null, true, Progress.NONE).lastZxid()).isEqualTo(lastZxid);
  }

  /** All checksums of the files are right, but the newer transactions belong to another tree. */
  @Test
  void znodesThatDifferFromTheDigest_areRefused() throws Exception {
    Path copy = copy();
    File newest = file(copy, "snapshot." + hex(lastZxid - 3)).toFile();
    FileSnap snapshots = new FileSnap(newest.getParentFile());
    DataTree tree = new DataTree();
    Map<Long, Integer> sessions = new HashMap<>();
    snapshots.deserialize(tree, sessions);
    tree.setData("/again", "diverged".getBytes(UTF_8), 0, 1, NOW);
    snapshots.serialize(tree, sessions, newest, true);

    assertThatThrownBy(() -> read(copy))
        .isInstanceOf(ImportException.class)
        .hasMessageMatching(".*expected znodes with ZooKeeper's digest 0x.*, found 0x.*");
    assertThat(ZooKeeperData.read(copy, null, true, Progress.NONE).remarks())
        .anyMatch(line -> line.contains("expected znodes with ZooKeeper's digest"));
  }

  @Test
  void snapshotThatIsAheadOfTheLog_isRefused() throws IOException {
    Path copy = copy();
    for (Path log : files(copy, "log.")) {
      Files.delete(log);
    }
    Files.move(
        file(copy, "snapshot." + hex(lastZxid - 3)), file(copy, "snapshot." + hex(lastZxid - 4)));

    assertThatThrownBy(() -> ZooKeeperData.read(copy, copy, false, Progress.NONE))
        .hasMessageContaining("expected a log up to " + Zxid.format(lastZxid - 3));
    assertThat(ZooKeeperData.read(copy, copy, true, Progress.NONE).lastZxid())
        .isEqualTo(lastZxid - 3);
  }

  @Test
  void electionsAfterTheLastWrite_raiseTheZxid() throws IOException {
    Path data = copy();
    Files.writeString(file(data, "acceptedEpoch"), "7");
    assertThat(read(data).state().appliedZxid()).isGreaterThan(Zxid.of(7, 0));
  }

  @Test
  void snapshotsWithoutALog_askForIt() throws IOException {
    Path copy = copy();
    Path logDirectory = Files.createDirectories(directory.resolve("log").resolve("version-2"));
    long wanted = digest(copy);
    for (Path log : files(copy, "log.")) {
      Files.move(log, logDirectory.resolve(log.getFileName()));
    }

    assertThatThrownBy(() -> read(copy)).hasMessageContaining("--zookeeper-log");
    ZooKeeperData data = ZooKeeperData.read(copy, directory.resolve("log"), false, Progress.NONE);
    assertThat(StateImport.of(data, NOW).state().digest()).isEqualTo(wanted);
  }

  // --- a running server --------------------------------------------------------------------------

  /** Leaves the files as they were before the second start, and returns the log that follows. */
  private Path rewind(Path copy) throws IOException {
    for (Path snapshot : files(copy, "snapshot.")) {
      if (!snapshot.endsWith("snapshot.0")) {
        Files.move(snapshot, directory.resolve(snapshot.getFileName()));
      }
    }
    Path log = file(copy, "log." + hex(firstSnapshot + 1));
    return Files.move(log, directory.resolve(log.getFileName()));
  }

  @Test
  void logThatGrowsInAnyPieces_isFollowed() throws IOException {
    Path copy = copy();
    long wanted = digest(copy);
    Path later = rewind(copy);
    ZooKeeperData data = ZooKeeperData.read(copy, null, false, Progress.NONE);
    byte[] whole = Files.readAllBytes(later);
    int end = (int) end(later);

    for (int length = 16; length < end + 7; length += 7) {
      byte[] written = Arrays.copyOf(Arrays.copyOf(whole, length), end + 100);
      Files.write(copy.resolve("version-2").resolve(later.getFileName()), written);
      assertThat(data.catchUp(false)).as("%d bytes", length).isTrue();
    }

    assertThat(data.lastZxid()).isEqualTo(lastZxid);
    assertThat(data.catchUp(true)).isTrue();
    assertThat(data.remarks()).anyMatch(line -> line.startsWith("verified"));
    assertThat(StateImport.of(data, NOW).state().digest()).isEqualTo(wanted);
  }

  @Test
  void logThatTheLeaderCuts_mustBeReadAgain() throws IOException {
    Path copy = copy();
    ZooKeeperData data = ZooKeeperData.read(copy, null, false, Progress.NONE);

    try (FileTxnLog log = new FileTxnLog(copy.resolve("version-2").toFile())) {
      assertThat(log.truncate(lastZxid - 1)).isTrue();
    }

    assertThat(data.catchUp(false)).isFalse();
  }

  @Test
  void snapshotFromTheLeader_mustBeRead() throws IOException {
    Path copy = copy();
    var unused = rewind(copy);
    ZooKeeperData data = ZooKeeperData.read(copy, null, false, Progress.NONE);
    String name = "snapshot." + hex(lastZxid - 3);

    Files.move(directory.resolve(name), file(copy, name));

    assertThat(data.catchUp(true)).isFalse();
  }

  @Test
  void emptyDirectory_isSaidToBeEmpty() {
    assertThatThrownBy(() -> read(directory))
        .isInstanceOf(ImportException.class)
        .hasMessageMatching(".*expected .*, found none.*");
  }
}
