package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.replication.Input;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Goal: a server that runs out of disk space or memory refuses writes and says why. It keeps
 * serving other requests, and recovers by itself.
 *
 * <p>Method: nodes whose storage reports the free space that the test sets.
 */
class ResourceLimitsTest {
  private static final long RESERVE = 1_000_000;
  private static final long LOW = RESERVE - 1;
  private static final long SCARCE = RESERVE / 4 - 1;
  private static final long AMPLE = 10 * RESERVE;

  /** The memory budget. */
  private static final long BUDGET = 50_000;

  /** The shortest election timeout. A handover must take much less time. */
  private static final long ELECTION_MILLIS = 1_000;

  private static TestEnsemble ensemble(int size) {
    return started(new TestEnsemble(size, "storage.disk.reserve", RESERVE), size);
  }

  private static TestEnsemble ensemble(int size, String setting, long value) {
    return started(new TestEnsemble(size, "storage.disk.reserve", RESERVE, setting, value), size);
  }

  private static TestEnsemble started(TestEnsemble ensemble, int size) {
    for (int id = 1; id <= size; id++) {
      ensemble.server(id).storage.setUsableBytes(AMPLE);
    }
    ensemble.awaitServing();
    return ensemble;
  }

  /** Sets a server's free space, and runs until the ensemble knows it. */
  private static void usable(TestEnsemble ensemble, TestServer server, long bytes) {
    server.storage.setUsableBytes(bytes);
    ensemble.run(700); // a measurement, and the next heartbeat
  }

  private static OpResult write(TestEnsemble ensemble, TestClient client, WriteOp op) {
    long xid = client.write(op);
    ensemble.settle();
    return client.result(xid);
  }

  // --- disk: one server --------------------------------------------------------------------------

  @Test
  void singleServerLowOnDisk_refusesWhatGrowsUnderItsNumber_andGoesOnWithTheRest() {
    TestEnsemble ensemble = ensemble(1);
    TestClient client = TestClient.open(ensemble, ensemble.server(1));
    write(ensemble, client, TestClient.create("/a", "x"));

    usable(ensemble, ensemble.server(1), LOW);

    OpResult.Failure refusal = new OpResult.Failure(ErrorCode.INSUFFICIENT_SPACE, 0, RESERVE, LOW);
    assertThat(write(ensemble, client, TestClient.create("/b", ""))).isEqualTo(refusal);
    assertThat(write(ensemble, client, TestClient.set("/a", ""))).isEqualTo(refusal);
    assertThat(
            write(
                ensemble,
                client,
                new WriteOp.Multi(
                    List.of(new WriteOp.Delete("/a", -1), TestClient.create("/b", "")))))
        .as("the operation that grows is named")
        .isEqualTo(new OpResult.Failure(ErrorCode.INSUFFICIENT_SPACE, 1, RESERVE, LOW));
    long read = client.read(new ReadOp.Get("/a"), 0, true);
    client.send(new ClientMessage.Ping(7, 0));
    assertThat(client.text(read)).isEqualTo("x");
    assertThat(client.all(ServerMessage.Pong.class)).hasSize(1);
    assertThat(write(ensemble, client, new WriteOp.Delete("/a", -1)))
        .isInstanceOf(OpResult.Deleted.class);
    // A new client can still read and free space.
    TestClient other = TestClient.open(ensemble, ensemble.server(1));
    assertThat(write(ensemble, other, TestClient.create("/late", "x")))
        .isInstanceOf(OpResult.Failure.class);
  }

  @Test
  void whatWasLoggedSinceTheLastMeasurement_isNotThereAnyMore() {
    TestEnsemble ensemble = ensemble(1);
    TestClient client = TestClient.open(ensemble, ensemble.server(1));
    usable(ensemble, ensemble.server(1), RESERVE + 50_000);
    String data = "x".repeat(30_000);

    assertThat(write(ensemble, client, TestClient.create("/1", data)))
        .isInstanceOf(OpResult.Created.class);
    assertThat(write(ensemble, client, TestClient.create("/2", data)))
        .isInstanceOf(OpResult.Created.class);
    ensemble.run(20); // a tick, and far from the next measurement

    assertThat(write(ensemble, client, TestClient.create("/3", "")))
        .isInstanceOf(OpResult.Failure.class);
    // The next measurement corrects the estimate.
    usable(ensemble, ensemble.server(1), AMPLE);
    assertThat(write(ensemble, client, TestClient.create("/more", data)))
        .isInstanceOf(OpResult.Created.class);
  }

  @Test
  void spaceThatIsBackByLittle_isNotEnough_andByAQuarterIs() {
    TestEnsemble ensemble = ensemble(1);
    TestClient client = TestClient.open(ensemble, ensemble.server(1));
    usable(ensemble, ensemble.server(1), LOW);

    usable(ensemble, ensemble.server(1), RESERVE + 1);
    assertThat(write(ensemble, client, TestClient.create("/a", "")))
        .isInstanceOf(OpResult.Failure.class);

    usable(ensemble, ensemble.server(1), RESERVE * 5 / 4);
    assertThat(write(ensemble, client, TestClient.create("/a", "")))
        .isInstanceOf(OpResult.Created.class);
  }

  @Test
  void scarceDisk_logsNothing_refusesWritesAtOnce_andAnswersReads() {
    TestEnsemble ensemble = ensemble(1);
    TestServer server = ensemble.server(1);
    TestClient client = TestClient.open(ensemble, server);
    write(ensemble, client, TestClient.create("/a", "x"));
    usable(ensemble, server, SCARCE);
    long before = server.status().replica().durableZxid();

    for (int i = 0; i < 3; i++) {
      assertThat(write(ensemble, client, new WriteOp.Delete("/a", -1)))
          .isEqualTo(new OpResult.Failure(ErrorCode.INSUFFICIENT_SPACE, 0, RESERVE, SCARCE));
    }
    long read = client.read(new ReadOp.Get("/a"), 0, true);
    ensemble.run(15_000); // longer than the session's timeout, without a ping

    assertThat(client.text(read)).isEqualTo("x");
    assertThat(server.status().replica().durableZxid()).isEqualTo(before);
    assertThat(server.node().isSessionOpen(client.sessionId())).isTrue();
    client.send(new ClientMessage.Ping(7, 0));
    assertThat(client.all(ServerMessage.Pong.class)).hasSize(1);

    usable(ensemble, server, AMPLE);
    assertThat(write(ensemble, client, TestClient.set("/a", "y")))
        .isInstanceOf(OpResult.Changed.class);
  }

  @Test
  void scarceDisk_newClientsRead_untilThereIsRoomAgain() {
    TestEnsemble ensemble = ensemble(1);
    TestServer server = ensemble.server(1);
    write(ensemble, TestClient.open(ensemble, server), TestClient.create("/a", "x"));
    usable(ensemble, server, SCARCE);

    TestClient late = TestClient.open(ensemble, server);
    OpResult refused = write(ensemble, late, TestClient.create("/b", ""));
    long read = late.read(new ReadOp.Get("/a"), 0, true);
    ensemble.settle();

    assertThat(refused)
        .isEqualTo(new OpResult.Failure(ErrorCode.INSUFFICIENT_SPACE, 0, RESERVE, SCARCE));
    assertThat(late.text(read)).isEqualTo("x");
    late.send(new ClientMessage.Ping(7, 0));
    assertThat(late.all(ServerMessage.Pong.class)).hasSize(1);

    usable(ensemble, server, AMPLE);
    late.assertRefused(ErrorCode.NOT_SERVING);
    late.attaching(server, 0).assertRefused(ErrorCode.SESSION_EXPIRED);
    TestClient again = TestClient.open(ensemble, server);
    assertThat(write(ensemble, again, TestClient.create("/b", "")))
        .isInstanceOf(OpResult.Created.class);
  }

  /** The session would stay read-only forever, because nothing would end it. */
  @Test
  void scarceDiskThatHasRoomBeforeTheSessionIsOpen_givesNoSessionThatOnlyReads() {
    TestEnsemble ensemble = ensemble(3);
    TestServer leader = ensemble.leader();
    TestClient late = new TestClient(ensemble, leader);
    usable(ensemble, ensemble.follower(), SCARCE);

    leader.node().storageDone(List.of(new Input.SpaceMeasured(0)));
    leader.tick();
    late.post(TestClient.opening());
    leader.turn(); // asks the others whether it still leads
    leader.node().storageDone(List.of(new Input.SpaceMeasured(AMPLE)));
    leader.tick();
    ensemble.settle();

    late.assertRefused(ErrorCode.NOT_SERVING);
  }

  /** A resent write may already have been applied, so a refusal would be wrong. */
  @Test
  void scarceDisk_writeSentAgain_isNotRefused() {
    TestEnsemble ensemble = ensemble(1);
    TestServer server = ensemble.server(1);
    TestClient client = TestClient.open(ensemble, server);
    write(ensemble, client, TestClient.create("/a", "x"));
    client.drop();
    TestClient again = client.attachAt(server);
    usable(ensemble, server, SCARCE);

    long repeated = again.writeAgain(1, TestClient.create("/a", "x"));
    long fresh = again.write(TestClient.create("/b", "x"));
    ensemble.settle();

    assertThat(again.failure(repeated)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(again.failure(fresh)).isEqualTo(ErrorCode.INSUFFICIENT_SPACE);
    client.attaching(server, 0).assertRefused(ErrorCode.INSUFFICIENT_SPACE);

    usable(ensemble, server, AMPLE);
    assertThat(write(ensemble, again, TestClient.create("/b", "x")))
        .isInstanceOf(OpResult.Created.class);
  }

  // --- disk: several servers ---------------------------------------------------------------------

  @Test
  void leaderLowOnDisk_handsOver_withAShortGapForWrites() {
    TestEnsemble ensemble = ensemble(3);
    TestServer old = ensemble.leader();
    TestClient client = TestClient.open(ensemble, ensemble.follower());
    ensemble.run(5_000); // it has led for a while
    old.storage.setUsableBytes(LOW);
    long gap = 0;
    boolean handedOver = false;
    for (int tick = 0; tick < 300; tick++) {
      long xid = client.write(TestClient.create("/n" + tick, ""));
      long waited = 0;
      ensemble.run(10);
      while (!client.isAnswered(xid)) {
        ensemble.run(10);
        waited += 10;
        assertThat(waited).isLessThan(ELECTION_MILLIS);
      }
      assertThat(client.result(xid)).isInstanceOf(OpResult.Created.class);
      gap = Math.max(gap, waited);
      handedOver |= !old.leads();
    }

    assertThat(handedOver).isTrue();
    assertThat(ensemble.leader()).isNotEqualTo(old);
    assertThat(gap).as("longest wait of a write, ms").isLessThan(ELECTION_MILLIS / 4);
  }

  @Test
  void majorityLowOnDisk_refusesClientsOfEveryServer() {
    TestEnsemble ensemble = ensemble(3);
    TestClient first = TestClient.open(ensemble, ensemble.server(1));
    TestClient third = TestClient.open(ensemble, ensemble.server(3));
    ensemble.server(1).storage.setUsableBytes(LOW);
    ensemble.server(2).storage.setUsableBytes(LOW - 5);
    ensemble.await(
        "a leader with room, serving",
        () -> ensemble.server(3).leads() && ensemble.server(1).serves());
    ensemble.run(100);
    assertThat(ensemble.leader().id).as("the one with room leads").isEqualTo(3);
    for (TestClient client : List.of(first, third)) {
      assertThat(write(ensemble, client, TestClient.create("/a", "")))
          .isEqualTo(new OpResult.Failure(ErrorCode.INSUFFICIENT_SPACE, 0, RESERVE, LOW));
    }

    usable(ensemble, ensemble.server(2), AMPLE);

    for (TestClient client : List.of(first, third)) {
      assertThat(write(ensemble, client, TestClient.create("/" + client.id(), "")))
          .isInstanceOf(OpResult.Created.class);
    }
  }

  @Test
  void oneServerLowOnDisk_doesNotStand_unlessNobodyElseCan() {
    TestEnsemble ensemble = ensemble(3);
    int leader = ensemble.leader().id;
    TestServer low = ensemble.follower();
    TestServer other = ensemble.server(1 + 2 + 3 - leader - low.id);
    usable(ensemble, low, LOW);

    ensemble.server(leader).crash();
    ensemble.run(100);
    ensemble.awaitServing();
    assertThat(ensemble.leader()).isEqualTo(other);

    ensemble.server(leader).restart();
    ensemble.awaitServing();
    other.crash();
    ensemble.run(100);
    usable(ensemble, ensemble.server(leader), LOW);
    ensemble.awaitServing();
    assertThat(ensemble.leader().id).isIn(leader, low.id);
  }

  /**
   * As on real disks, the log threads wait for space and report that. The followers notice later
   * than the leader.
   */
  @Test
  void writeUnderWayWhenAllDisksFill_holdsUpNeitherReadsNorTheLeader() {
    TestEnsemble ensemble = ensemble(3);
    ensemble.run(5_000); // it has led for a while
    TestServer leader = ensemble.leader();
    TestClient client = TestClient.open(ensemble, ensemble.follower());
    write(ensemble, client, TestClient.create("/a", "x"));
    List<TestServer> all = List.of(ensemble.server(1), ensemble.server(2), ensemble.server(3));
    all.forEach(server -> server.holdDisk(true));
    long write = client.write(TestClient.set("/a", "y"));
    long read = client.read(new ReadOp.Get("/a"));
    ensemble.run(50);
    assertThat(client.isAnswered(read)).isFalse();

    leader.node().storageDone(List.of(new Input.SpaceMeasured(0)));
    ensemble.run(500);
    all.forEach(server -> server.node().storageDone(List.of(new Input.SpaceMeasured(0))));
    for (int i = 0; i < 60; i++) {
      ensemble.run(1_000);
      client.send(new ClientMessage.Ping(i, 0));
    }

    assertThat(client.failure(write)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(client.text(read)).isEqualTo("x");
    assertThat(client.all(ServerMessage.Pong.class)).hasSize(60);
    assertThat(leader.leads()).isTrue();
    TestClient late = TestClient.open(ensemble, ensemble.follower());
    long linearizable = late.read(new ReadOp.Get("/a"), 0, true);
    ensemble.settle();
    assertThat(late.text(linearizable)).isEqualTo("x");

    all.forEach(server -> server.holdDisk(false));
    ensemble.run(2_000);
    assertThat(client.text(readNow(ensemble, client, "/a"))).isEqualTo("y");
    assertThat(write(ensemble, client, TestClient.set("/a", "z")))
        .isInstanceOf(OpResult.Changed.class);
  }

  private static long readNow(TestEnsemble ensemble, TestClient client, String path) {
    long read = client.read(new ReadOp.Get(path));
    ensemble.settle();
    return read;
  }

  // --- disk: snapshots ---------------------------------------------------------------------------

  @Test
  void snapshotWithoutRoom_waitsUntilThereIs() {
    TestEnsemble ensemble = ensemble(1, "snapshot.every.commands", 10);
    TestServer server = ensemble.server(1);
    TestClient client = TestClient.open(ensemble, server);
    usable(ensemble, server, SCARCE + 100);
    for (int i = 0; i < 20; i++) {
      client.write(new WriteOp.Delete("/none", -1));
    }
    ensemble.run(1_000);
    assertThat(server.status().replica().snapshotZxid()).isZero();

    usable(ensemble, server, AMPLE);

    assertThat(server.status().replica().snapshotZxid()).isPositive();
  }

  // --- memory ------------------------------------------------------------------------------------

  /** Creates znodes until one is refused; returns the refusal. */
  private static OpResult.Failure fill(TestEnsemble ensemble, TestClient client, String prefix) {
    for (int i = 0; i < 100; i++) {
      OpResult result = write(ensemble, client, TestClient.create(prefix + i, "x".repeat(1_000)));
      if (result instanceof OpResult.Failure refusal) {
        return refusal;
      }
    }
    throw new AssertionError("no create is refused");
  }

  @Test
  void clientThatFillsTheMemory_isRefused_andTheOthersGoOn() {
    TestEnsemble ensemble = ensemble(1, "limits.memory.budget", BUDGET);
    TestServer server = ensemble.server(1);
    TestClient greedy = TestClient.open(ensemble, server);
    TestClient other = TestClient.open(ensemble, server);

    OpResult.Failure refusal = fill(ensemble, greedy, "/greedy");

    assertThat(refusal.code()).isEqualTo(ErrorCode.SHARE_EXCEEDED);
    assertThat(refusal.expected()).as("half of an eighth").isEqualTo(BUDGET / 16);
    assertThat(refusal.found()).isBetween(BUDGET * 5 / 8, BUDGET * 7 / 8);
    assertThat(write(ensemble, other, TestClient.create("/lock", "x")))
        .isInstanceOf(OpResult.Created.class);
    assertThat(write(ensemble, greedy, TestClient.set("/greedy0", "x".repeat(1_001))))
        .isInstanceOf(OpResult.Failure.class);
    assertThat(write(ensemble, greedy, TestClient.set("/greedy0", "x".repeat(1_000))))
        .isInstanceOf(OpResult.Changed.class);
    OpResult both =
        write(
            ensemble,
            greedy,
            new WriteOp.Multi(
                List.of(
                    new WriteOp.Delete("/greedy0", -1),
                    TestClient.set("/greedy1", ""),
                    TestClient.create("/more", ""))));
    assertThat(((OpResult.Failure) both).opIndex()).as("the operation that grows").isEqualTo(2);
  }

  /** Creates znodes with one client after another until all are refused. Returns the refusal. */
  private static OpResult.Failure fillAsMany(TestEnsemble ensemble) {
    for (int client = 0; client < 50; client++) {
      TestClient writer = TestClient.open(ensemble, ensemble.server(1));
      OpResult.Failure refusal = fill(ensemble, writer, "/" + client + "-");
      if (refusal.code() != ErrorCode.SHARE_EXCEEDED) {
        return refusal;
      }
    }
    throw new AssertionError("each client may create znodes");
  }

  @Test
  void memoryBudget_refusesWhatGrows_untilSomethingIsDeleted() {
    TestEnsemble ensemble = ensemble(1, "limits.memory.budget", BUDGET);
    TestServer server = ensemble.server(1);

    OpResult.Failure refusal = fillAsMany(ensemble);

    assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(refusal.expected()).isEqualTo(BUDGET * 7 / 8);
    assertThat(refusal.found()).isBetween(refusal.expected() + 1, refusal.expected() + 2_000);
    TestClient late = TestClient.open(ensemble, server);
    assertThat(write(ensemble, late, TestClient.create("/late", "x")))
        .isInstanceOf(OpResult.Failure.class);
    for (int deleted = 0; deleted < 3; deleted++) {
      assertThat(write(ensemble, late, new WriteOp.Delete("/0-" + deleted, -1)))
          .isInstanceOf(OpResult.Deleted.class);
    }
    assertThat(write(ensemble, late, TestClient.create("/late", "x")))
        .isInstanceOf(OpResult.Created.class);
  }

  @Test
  void historyOfAValue_doesNotGrowUntilSessionsAreRefused() {
    TestEnsemble ensemble = ensemble(1, "limits.memory.budget", BUDGET);
    TestClient client = TestClient.open(ensemble, ensemble.server(1));
    WriteOp release = new WriteOp.KeepHistory("/a", 0, -1, -1);
    String value = "x".repeat(2_000);
    write(ensemble, client, new WriteOp.Multi(List.of(release, TestClient.create("/a", value))));

    for (int i = 0; i < 100; i++) {
      write(ensemble, client, TestClient.set("/a", value));
    }

    TestClient other = TestClient.open(ensemble, ensemble.server(1));
    assertThat(write(ensemble, other, new WriteOp.Delete("/a", -1)))
        .isInstanceOf(OpResult.Deleted.class);
  }

  @Test
  void stateThatFillsItsMemory_leavesRoomForWatches() {
    TestEnsemble ensemble = ensemble(1, "limits.memory.budget", BUDGET);
    TestServer server = ensemble.server(1);
    TestClient before = TestClient.open(ensemble, server);
    TestClient writer = TestClient.open(ensemble, server);
    fill(ensemble, writer, "/writer");
    assertThat(fillAsMany(ensemble).code()).isEqualTo(ErrorCode.OVERLOADED);

    before.drop();
    TestClient after = before.attachAt(server);
    long resumed = after.nextXid();
    after.send(
        new ClientMessage.ResumeWatches(
            resumed,
            server.status().appliedZxid(),
            List.of(new ClientMessage.Registration(1, "/lock", WatchKind.PERSISTENT))));
    TestClient late = TestClient.open(ensemble, server);

    assertThat(after.result(resumed)).isInstanceOf(OpResult.WatchesResumed.class);
    for (TestClient client : List.of(late, writer)) {
      long added = client.nextXid();
      client.send(new ClientMessage.AddWatch(added, 1, "/lock", WatchKind.PERSISTENT));
      assertThat(client.result(added)).isInstanceOf(OpResult.Done.class);
    }
  }

  @Test
  void sessionsThatAreOpenedWithoutEnd_areRefusedBeyondTheBudget() {
    TestEnsemble ensemble = ensemble(1, "limits.memory.budget", BUDGET);
    TestServer server = ensemble.server(1);
    int opened = 0;
    while (true) {
      TestClient client = new TestClient(ensemble, server);
      client.send(new ClientMessage.OpenSession(60_000, "x".repeat(256)));
      if (client.isClosed()) {
        client.assertRefused(ErrorCode.OVERLOADED);
        break;
      }
      opened++;
      assertThat(opened).isLessThan(100);
    }

    // 512 bytes, and two for each character of a name.
    assertThat(opened).isBetween(40, 56);
  }
}
