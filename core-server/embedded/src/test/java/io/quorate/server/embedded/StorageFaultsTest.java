package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.client.InsufficientSpaceException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.PeerStatus;
import io.quorate.server.storage.Disk;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Goal: a server with a damaged data directory, a failing disk or the wrong secret reports the
 * problem, behaves as documented, and does not harm the others.
 *
 * <p>Method: stops one of three servers, changes its files and restarts it. To see whether it can
 * vote, the test stops another server, so that a leader needs its vote.
 */
@Tag("slow")
class StorageFaultsTest extends ServerFixture {
  private static final int WRITES = 30;

  /** The offset of a segment's number of identifier slots. The entries begin after the slots. */
  private static final int SLOT_CAPACITY_OFFSET = 12;

  private static final int SLOTS_OFFSET = 8192;
  private static final int SLOT_BYTES = 32;
  private static final int ENTRIES_ALIGNMENT = 4096;
  private static final int SUPERBLOCK_SLOT_BYTES = 128 << 10;

  /** In the order of the servers' ids. */
  private final FaultyDisk[] disks = new FaultyDisk[VOTERS];

  @Override
  Disk disk(int id, Disk disk) {
    disks[id - 1] = new FaultyDisk(disk);
    return disks[id - 1];
  }

  /** Id of the server that starts with another secret than the others; 0 for none. */
  private int stranger;

  /** Id of the server that takes snapshots early; 0 for none. */
  private int snapshotter;

  @Override
  QuorateServer startServer(ServerConfig config, ServerOptions options) {
    ServerConfig own =
        config.serverId() == stranger
            ? config.with("peer.secret", "the secret of somebody else")
            : config;
    return super.startServer(
        config.serverId() == snapshotter
            ? own.with("snapshot.every.commands", WRITES * 2 / 3)
            : own,
        options);
  }

  // --- what the log of the process says ----------------------------------------------------------

  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.quorate.server");
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
            lines.add(event.getFormattedMessage());
          }
        }
      };

  @BeforeEach
  void captureLog() {
    appender.setContext(logger.getLoggerContext());
    appender.start();
    logger.addAppender(appender);
    logger.setAdditive(false); // the tests provoke these errors on purpose
    start(0);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(appender);
    logger.setAdditive(true);
  }

  /** Waits until the leader has synchronized all other running servers, and counts their votes. */
  private void awaitVotes() {
    ensemble.awaitServing();
    long others = ensemble.ids().stream().filter(ensemble::isRunning).count() - 1;
    ensemble.await(
        "the votes of all running servers",
        () ->
            status(ensemble.leader()).more().peers().stream()
                    .filter(peer -> peer.sync() == PeerStatus.Sync.STREAM && peer.counts())
                    .count()
                == others);
  }

  /** Waits for a fault of a server, and returns it. */
  private String awaitFault(int id) {
    ensemble.await("a fault of server " + id, () -> !faults.isEmpty());
    String fault = faults.remove(0);
    assertThat(fault).startsWith("server " + id + ":");
    return fault;
  }

  private void awaitLogged(int server, String... parts) {
    Await.until(
        () -> "a line of server " + server + " with " + List.of(parts) + "; found " + lines,
        () ->
            lines.stream()
                .anyMatch(
                    line ->
                        line.contains("; server=" + server)
                            && Stream.of(parts).allMatch(line::contains)));
  }

  // --- a victim ----------------------------------------------------------------------------------

  /** Writes through the other servers, and then kills a follower that has all the writes. */
  private int killedFollower() throws InterruptedException {
    int victim = follower();
    QuorateClient client = clientBeside(victim);
    client.create("/a", null);
    for (int i = 0; i < WRITES; i++) {
      client.set("/a", new byte[100]);
    }
    ensemble.awaitEqualStates();
    ensemble.kill(victim);
    return victim;
  }

  private QuorateClient clientBeside(int victim) {
    return clientOf(victim == 1 ? 2 : 1);
  }

  private void assertOthersGoOn(int victim) throws InterruptedException {
    clientBeside(victim).set("/a", new byte[1]);
  }

  /**
   * Checks that the victim catches up and can vote: with another server down, there is still a
   * leader.
   */
  private void assertWholeAgain(int victim) throws InterruptedException {
    ensemble.awaitEqualStates();
    int leader = ensemble.leader();
    int stopped = leader == victim ? follower() : leader;
    ensemble.stop(stopped);
    ensemble.awaitServing();
    client().set("/a", new byte[2]);
    ensemble.restart(stopped);
    ensemble.awaitEqualStates();
  }

  /**
   * Checks that the victim cannot vote: the other two form a quorum, but one of them with the
   * victim does not.
   */
  private void assertHasNoVote(int victim) {
    ensemble.clients().close();
    int stopped = third(victim, ensemble.leader());
    ensemble.stop(stopped);
    assertNobodyLeads();
    ensemble.restart(stopped);
    assertThat(ensemble.leader()).isNotEqualTo(victim);
  }

  // --- its files ---------------------------------------------------------------------------------

  private Path onlySegment(int server) throws IOException {
    try (Stream<Path> files = Files.walk(dataDir(server))) {
      List<Path> segments = files.filter(path -> path.toString().endsWith(".seg")).toList();
      assertThat(segments).hasSize(1);
      return segments.get(0);
    }
  }

  private static int entriesOffset(byte[] segment) {
    int end = SLOTS_OFFSET + ByteBuffer.wrap(segment).getInt(SLOT_CAPACITY_OFFSET) * SLOT_BYTES;
    return (end + ENTRIES_ALIGNMENT - 1) / ENTRIES_ALIGNMENT * ENTRIES_ALIGNMENT;
  }

  /** Returns the offset after the last entry. The reserved space behind it is blank. */
  private static int entriesEnd(byte[] segment) {
    int end = segment.length;
    while (segment[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private static void flipBit(Path file, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[offset] ^= 0x10;
    Files.write(file, bytes);
  }

  private void flipSuperblockSlot(int server, int slot) throws IOException {
    flipBit(dataDir(server).resolve("superblock"), slot * SUPERBLOCK_SLOT_BYTES + 20);
  }

  private static void deleteAll(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  // --- the log -----------------------------------------------------------------------------------

  @Test
  void bitFlippedInTheMiddleOfTheLog_isNamedAndRepairedByTheOthers()
      throws IOException, InterruptedException {
    int victim = killedFollower();
    Path segment = onlySegment(victim);
    byte[] bytes = Files.readAllBytes(segment);
    int middle = (entriesOffset(bytes) + entriesEnd(bytes)) / 2;
    flipBit(segment, middle);

    ensemble.restart(victim);

    assertWholeAgain(victim);
    awaitLogged(victim, "1 damaged log entries", String.valueOf(segment.getFileName()));
    assertThat(Arrays.copyOf(Files.readAllBytes(segment), entriesEnd(bytes)))
        .as("the file is as it was")
        .isEqualTo(Arrays.copyOf(bytes, entriesEnd(bytes)));
  }

  @Test
  void entryThatOnlyTheSnapshotOfALaggingServerHas_isRepairedWithoutALeader()
      throws IOException, InterruptedException {
    int keeper = killedFollower();
    byte[] bytes = Files.readAllBytes(onlySegment(keeper));
    int middle = (entriesOffset(bytes) + entriesEnd(bytes)) / 2;
    List<Path> segments = List.of(onlySegment(1), onlySegment(2), onlySegment(3));
    snapshotter = keeper;
    ensemble.restart(keeper);
    ensemble.await("a snapshot", () -> status(keeper).replica().snapshotZxid() != 0);
    ensemble.kill(keeper);
    clientBeside(keeper).create("/newest", null);
    ensemble.clients().close();
    ensemble.ids().stream().filter(ensemble::isRunning).toList().forEach(ensemble::kill);
    for (Path segment : segments) {
      flipBit(segment, middle);
    }

    ensemble.ids().forEach(ensemble::restart);

    ensemble.awaitServing();
    ensemble.awaitEqualStates();
    assertThat(client().getAsync("/newest")).succeedsWithin(EmbeddedEnsemble.WAIT_TIMEOUT);
  }

  @Tag("smoke")
  @Test
  void tornTail_isCutAndTheServerStarts() throws IOException, InterruptedException {
    int victim = killedFollower();
    Path segment = onlySegment(victim);
    byte[] bytes = Files.readAllBytes(segment);
    int end = entriesEnd(bytes);
    int entry = entriesOffset(bytes);
    // Simulate a torn entry by appending the first bytes of the first entry.
    byte[] torn = Arrays.copyOf(bytes, Math.max(bytes.length, end + 30));
    System.arraycopy(bytes, entry, torn, end, 30);
    Files.write(segment, torn);

    ensemble.restart(victim);

    assertWholeAgain(victim);
    awaitLogged(victim, String.valueOf(segment.getFileName()), "torn tail, cut");
  }

  @Test
  void emptiedLog_comesBackFromTheOthers() throws IOException, InterruptedException {
    int victim = killedFollower();
    Path segment = onlySegment(victim);
    Files.write(segment, new byte[0]);

    ensemble.restart(victim);
    awaitVotes();

    assertWholeAgain(victim);
    awaitLogged(victim, String.valueOf(segment.getFileName()), "counts as wiped");
  }

  // --- an old copy -------------------------------------------------------------------------------

  /** A write that only the victim and the leader acknowledged survives the return of the copy. */
  @Test
  void oldCopyOfTheDirectory_hasNoVoteBeforeItIsSynchronized()
      throws IOException, InterruptedException {
    int victim = killedFollower();
    Path copy = dataDir(victim).resolveSibling("copy");
    copyAll(dataDir(victim), copy);
    ensemble.restart(victim);
    awaitVotes();
    ensemble.awaitEqualStates();
    int leader = ensemble.leader();
    int behind = third(victim, leader);
    ensemble.kill(behind);
    clientOf(leader).set("/a", new byte[5]);
    ensemble.clients().close();
    ensemble.kill(leader);
    ensemble.kill(victim);
    deleteAll(dataDir(victim));
    copyAll(copy, dataDir(victim));

    ensemble.restart(behind);
    ensemble.restart(victim);
    awaitLogged(victim, "this data directory lacks entries that server " + victim);
    assertNobodyLeads();

    ensemble.restart(leader);
    awaitVotes();
    ensemble.awaitEqualStates();
    assertThat(clientOf(victim).get("/a").stat().version()).isEqualTo(WRITES + 1);
    assertWholeAgain(victim);
  }

  private static void copyAll(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  // --- the superblock ----------------------------------------------------------------------------

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void oneDamagedSuperblockSlot_costsNothing(int slot) throws IOException, InterruptedException {
    int victim = killedFollower();
    flipSuperblockSlot(victim, slot);

    ensemble.restart(victim);

    assertWholeAgain(victim);
    awaitLogged(victim, "superblock slot " + slot + " is damaged");
    assertThat(lines).noneMatch(line -> line.contains("counts as wiped"));
  }

  @Test
  void bothSuperblockSlotsDamaged_joinsAnewAndConverges() throws IOException, InterruptedException {
    int victim = killedFollower();
    flipSuperblockSlot(victim, 0);
    flipSuperblockSlot(victim, 1);

    ensemble.restart(victim);
    awaitVotes();

    assertWholeAgain(victim);
    awaitLogged(victim, "counts as wiped");
    // The old files are moved aside for the operator, not deleted.
    try (Stream<Path> files = Files.list(dataDir(victim))) {
      assertThat(files.map(path -> String.valueOf(path.getFileName())))
          .anyMatch(name -> name.startsWith("history-") && name.contains("orphaned"));
    }
  }

  @Test
  void wipedServer_hasNoVoteBeforeAQuorumKnowsIt() throws IOException, InterruptedException {
    int victim = killedFollower();
    int leader = ensemble.leader();
    int other = third(victim, leader);
    ensemble.clients().close();
    ensemble.kill(leader);
    deleteAll(dataDir(victim));

    // It has forgotten what it acknowledged, so its vote could elect a leader that lacks data.
    ensemble.restart(victim);
    assertNobodyLeads();
    ensemble.restart(leader);
    awaitVotes();
    ensemble.awaitEqualStates();
    assertThat(clientOf(other).get("/a").stat().version()).isEqualTo(WRITES);
    assertWholeAgain(victim);
  }

  // --- the disk ----------------------------------------------------------------------------------

  @Test
  void failingFsync_stopsTheServerForGoodAndNobodyElse() throws InterruptedException {
    int victim = killedFollower();
    ensemble.restart(victim);
    ensemble.awaitEqualStates();
    FaultyDisk disk = disks[victim - 1];
    disk.failSyncs();

    clientBeside(victim).set("/a", new byte[3]);

    assertThat(awaitFault(victim)).contains(FaultyDisk.SYNC_FAILURE);
    assertThat(disk.failures()).as("a failed sync is not tried again").isOne();
    assertOthersGoOn(victim);
    ensemble.kill(victim);
    ensemble.restart(victim);
    assertWholeAgain(victim);
  }

  @Test
  void fullDiskOfOneServer_stopsNobody_andTheServerGoesOnOnceThereIsRoom()
      throws InterruptedException {
    client().create("/a", null);
    int victim = ensemble.leader();
    disks[victim - 1].failWrites(true);

    QuorateClient beside = clientBeside(victim);
    try {
      beside.set("/a", new byte[3]);
    } catch (OutcomeUnknownException e) {
      // The request went to the leader that could not write it.
    }

    assertThat(leaderAfter(victim)).isNotEqualTo(victim);
    beside.set("/a", new byte[4]);
    disks[victim - 1].failWrites(false);
    assertWholeAgain(victim);
  }

  @Tag("smoke")
  @Test
  void fullDisksOfAllServers_letReadsGoOn_andWritesOnceThereIsRoom() throws InterruptedException {
    QuorateClient client = client();
    client.create("/a", new byte[3]);
    for (FaultyDisk disk : disks) {
      disk.failWrites(true);
    }

    CompletableFuture<?> underWay = client.setAsync("/a", new byte[4]);
    ensemble.await(
        "refusals", () -> status(ensemble.leader()).more().shortage().startsWith("refuses"));

    assertThat(client.get("/a").data()).hasSizeBetween(3, 4);
    // A slow machine may find the disks full before the write is in the log.
    assertThatThrownBy(underWay::join)
        .cause()
        .isInstanceOfAny(OutcomeUnknownException.class, InsufficientSpaceException.class);
    try (QuorateClient late = client()) {
      assertThat(late.get("/a").data()).hasSizeBetween(3, 4);
      assertThatThrownBy(() -> late.set("/a", new byte[5]))
          .isInstanceOf(InsufficientSpaceException.class);
    }
    for (FaultyDisk disk : disks) {
      disk.failWrites(false);
    }
    ensemble.await(
        "writes again",
        () -> {
          try {
            client.set("/a", new byte[6]);
            return true;
          } catch (InsufficientSpaceException e) {
            return false;
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
        });
    ensemble.awaitEqualStates();
  }

  // --- the secret --------------------------------------------------------------------------------

  @Test
  void wrongSecret_isRefusedAndHasNoVote() throws InterruptedException {
    int victim = killedFollower();
    lines.clear();

    stranger = victim;
    ensemble.restart(victim);

    Await.until(
        () -> "a refusal; found " + lines,
        () ->
            lines.stream()
                .anyMatch(
                    l -> l.contains("no link with server " + victim) && l.contains("SECRET")));
    assertOthersGoOn(victim);
    assertHasNoVote(victim);
    assertThat(status(victim).serving()).isFalse();

    stranger = 0;
    ensemble.restart(victim);
    assertWholeAgain(victim);
  }
}
