package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the request path on a single server, which runs the same code with a quorum of one. */
class SingleNodeTest {
  private TestEnsemble ensemble = TestEnsemble.serving(1);
  private TestServer server = ensemble.server(1);

  /**
   * @param settings as for {@link ServerConfig#with}
   */
  private void startWith(Object... settings) {
    ensemble = new TestEnsemble(1, settings);
    ensemble.awaitServing();
    server = ensemble.server(1);
  }

  private TestClient open() {
    return TestClient.open(ensemble, server);
  }

  // --- sessions ----------------------------------------------------------------------------------

  @Test
  void openedSession_hasTheZxidOfItsOpeningAsId() {
    ServerMessage.SessionOpened opened = open().opened();

    assertThat(opened.sessionId()).isEqualTo(opened.zxid()).isPositive();
    assertThat(opened.secret()).hasSize(16);
    assertThat(opened.timeoutMillis()).isEqualTo(10_000);
    assertThat(opened.serverId()).isEqualTo(1);
  }

  @ParameterizedTest(name = "wish {0} ms, granted {1} ms")
  @MethodSource("timeouts")
  void sessionTimeout_isKeptWithinItsBounds(long wish, long granted) {
    assertThat(TestClient.open(ensemble, server, wish).opened().timeoutMillis()).isEqualTo(granted);
  }

  static Stream<Arguments> timeouts() {
    return Stream.of(
        Arguments.of(0, 2_000), Arguments.of(2_000, 2_000), Arguments.of(60_001, 60_000));
  }

  @Test
  void requestBeforeTheOpening_isRefused() {
    TestClient client = new TestClient(ensemble, server);

    client.send(new ClientMessage.Ping(1, 0));

    client.assertRefused(ErrorCode.MALFORMED);
  }

  @Test
  void secondOpening_isRefused() {
    TestClient client = open();

    client.send(new ClientMessage.OpenSession(5_000, "again"));

    client.assertRefused(ErrorCode.MALFORMED);
  }

  @Test
  void attachWithAnotherSecret_isRefused() {
    TestClient client = open();
    TestClient thief = new TestClient(ensemble, server);

    thief.send(new ClientMessage.AttachSession(client.sessionId(), new byte[16], 0));

    thief.assertRefused(ErrorCode.SESSION_SECRET_MISMATCH);
    assertThat(client.isClosed()).isFalse();
  }

  @Test
  void attachOfASessionThatNeverWas_isRefusedAsExpired() {
    TestClient client = new TestClient(ensemble, server);

    client.send(new ClientMessage.AttachSession(99, new byte[16], 0));

    client.assertRefused(ErrorCode.SESSION_EXPIRED);
  }

  @Test
  void secondConnectionOfASession_endsTheFirst() {
    TestClient first = open();

    TestClient second = first.attachAt(server);

    first.assertRefused(ErrorCode.SESSION_MOVED);
    assertThat(second.isClosed()).isFalse();
  }

  @Test
  void attachBeyondWhatIsApplied_isRefused() {
    TestClient client = open();

    TestClient again = client.attaching(server, Long.MAX_VALUE);

    again.assertRefused(ErrorCode.SERVER_BEHIND);
    assertThat(client.isClosed()).isFalse();
  }

  @Test
  void closedSession_isAnsweredThenClosed_andItsEphemeralsVanish() {
    TestClient client = open();
    TestClient other = open();
    client.write(TestClient.createEphemeral("/e"));

    client.send(new ClientMessage.CloseSession(77));

    assertThat(client.result(77)).isEqualTo(new OpResult.Done());
    assertThat(client.isClosed()).isTrue();
    long xid = other.read(new ReadOp.Exists("/e"));
    ensemble.settle();
    assertThat(other.result(xid)).isEqualTo(new OpResult.Existence(null));
    assertThat(server.status().sessions()).isEqualTo(1);
  }

  @Test
  void openingWhoseClientIsGoneBeforeItIsLogged_leavesNoSession() {
    server.holdDisk(true);
    TestClient client = new TestClient(ensemble, server);
    client.send(TestClient.opening());
    client.drop();

    server.holdDisk(false);
    ensemble.run(100);

    assertThat(server.status().sessions()).isZero();
  }

  /** After a failover, a request can wait in the socket for longer than its client waits. */
  @Test
  void requestForASession_whoseClientHasLeft_costsNoEntry_andCutsOffNoConnection() {
    TestClient newer = open();
    long zxid = server.status().appliedZxid();

    abandon(TestClient.opening());
    abandon(new ClientMessage.AttachSession(newer.sessionId(), newer.opened().secret(), 0));

    assertThat(newer.isClosed()).isFalse();
    assertThat(server.status().appliedZxid()).isEqualTo(zxid);
    assertThat(server.status().connections()).isEqualTo(1);
  }

  @Test
  void abandonedAttaches_keepTheirSessionAlive_ifTheSecretIsRight() {
    TestClient trying = TestClient.open(ensemble, server, 3_000);
    trying.drop();
    for (int i = 0; i < 3; i++) {
      ensemble.run(2_000);
      abandon(new ClientMessage.AttachSession(trying.sessionId(), trying.opened().secret(), 0));
    }
    assertThat(server.status().sessions()).isEqualTo(1);

    ensemble.run(2_000);
    abandon(new ClientMessage.AttachSession(trying.sessionId(), new byte[16], 0));
    ensemble.run(2_000);
    assertThat(server.status().sessions()).isZero();
  }

  private void abandon(ClientMessage first) {
    TestClient client = new TestClient(ensemble, server);
    client.post(first);
    client.drop();
    ensemble.settle();
  }

  @Test
  void openingThatItsClientTakesBack_leavesNoSession() {
    TestClient other = open();
    server.holdDisk(true);
    TestClient client = new TestClient(ensemble, server);
    client.send(TestClient.opening());
    client.send(new ClientMessage.CloseSession(1));
    assertThat(client.isClosed()).isTrue();
    assertThat(client.received).isEmpty();

    server.holdDisk(false);
    ensemble.run(100);

    assertThat(server.status().sessions()).isEqualTo(1);
    assertThat(other.isClosed()).isFalse();
  }

  @Test
  void silentSession_expiresAfterItsTimeoutAndNotBefore() {
    TestClient client = TestClient.open(ensemble, server, 3_000);
    client.write(TestClient.createEphemeral("/e"));
    ensemble.settle();

    ensemble.run(2_900);
    assertThat(client.isClosed()).isFalse();
    ensemble.run(200);

    client.assertRefused(ErrorCode.SESSION_EXPIRED);
    assertThat(server.status().sessions()).isZero();
  }

  @Test
  void pauseOfTheServer_expiresNobody() {
    TestClient client = TestClient.open(ensemble, server, 3_000);

    ensemble.pause(20_000);
    ensemble.run(1_000);
    assertThat(client.isClosed()).isFalse();

    ensemble.run(3_000);
    client.assertRefused(ErrorCode.SESSION_EXPIRED);
  }

  /** ZOOKEEPER-1366: setting the wall clock expired sessions, or kept them alive. */
  @ParameterizedTest
  @ValueSource(longs = {3_600_000, -3_600_000})
  void wallClockThatIsSet_changesNothingForSessions(long byMillis) {
    TestClient other = TestClient.open(ensemble, server, 60_000);
    TestClient client = TestClient.open(ensemble, server, 3_000);
    ensemble.run(1_000);

    ensemble.setWallClocks(byMillis);
    other.write(TestClient.create("/a", "")); // log time is that of the leader's wall clock
    ensemble.run(1_950);
    assertThat(client.isClosed()).isFalse();
    ensemble.run(100);

    client.assertRefused(ErrorCode.SESSION_EXPIRED);
    assertThat(other.isClosed()).isFalse();
  }

  @Test
  void sessionEndedByAnOperator_isToldSo() {
    TestClient client = open();

    server.node().expireSession(client.sessionId());
    ensemble.settle();

    client.assertRefused(ErrorCode.SESSION_EXPIRED);
  }

  @Test
  void pingingSession_lives() {
    TestClient client = TestClient.open(ensemble, server, 3_000);

    for (int ping = 1; ping <= 10; ping++) {
      ensemble.run(1_000);
      client.send(new ClientMessage.Ping(ping, 0));
    }

    assertThat(client.all(ServerMessage.Pong.class)).hasSize(10);
    assertThat(client.isClosed()).isFalse();
  }

  // --- writes and reads --------------------------------------------------------------------------

  @Test
  void pipelinedWrites_areAnsweredInOrderAndSeenByTheReadBehindThem() {
    TestClient client = open();
    List<Long> xids = new ArrayList<>();
    xids.add(client.write(TestClient.create("/a", "0")));
    for (int i = 1; i <= 5; i++) {
      xids.add(client.write(TestClient.set("/a", Integer.toString(i))));
      xids.add(client.read(new ReadOp.Get("/a")));
    }
    ensemble.settle();

    assertThat(client.all(ServerMessage.Response.class))
        .extracting(ServerMessage.Response::xid)
        .containsExactlyElementsOf(xids);
    for (int i = 1; i <= 5; i++) {
      assertThat(client.text(xids.get(2 * i))).isEqualTo(Integer.toString(i));
    }
  }

  @Test
  void writesOfOneTurn_shareOneSync() {
    TestClient client = open();
    int before = server.storage.syncs();

    for (int i = 0; i < 50; i++) {
      client.write(TestClient.create("/n" + i, ""));
    }
    ensemble.settle();

    assertThat(client.all(ServerMessage.Response.class)).hasSize(50);
    assertThat(server.storage.syncs() - before).isEqualTo(1);
  }

  @Test
  void writeThatIsNotDurable_isNotAnsweredNorSeen() {
    TestClient client = open();
    TestClient other = open();
    server.holdDisk(true);

    long write = client.write(TestClient.create("/a", "x"));
    long read = other.read(new ReadOp.Exists("/a"));
    ensemble.settle();

    assertThat(client.isAnswered(write)).isFalse();
    assertThat(other.result(read)).isEqualTo(new OpResult.Existence(null));
    server.holdDisk(false);
    ensemble.settle();
    assertThat(client.isAnswered(write)).isTrue();
  }

  @Test
  void writeSentAgain_hasItsFirstAnswer() {
    TestClient first = open();
    WriteOp op = new WriteOp.Create("/q-", null, CreateMode.PERSISTENT_SEQUENTIAL);
    long sent = first.write(op);
    ensemble.settle();

    TestClient second = first.attachAt(server);
    long again = second.writeAgain(1, op);
    ensemble.settle();

    assertThat(second.result(again)).isEqualTo(first.result(sent));
    assertThat(second.response(again).zxid()).isEqualTo(first.response(sent).zxid());
  }

  @Test
  void writeNumberBeyondTheNext_endsTheConnection() {
    TestClient client = open();

    client.writeAgain(2, TestClient.create("/a", ""));
    ensemble.settle();

    client.assertRefused(ErrorCode.WRITE_GAP);
    assertThat(client.refusal()).contains("expected write number 1, found 2");
    TestClient again = client.attachAt(server);
    long xid = again.writeAgain(1, TestClient.create("/a", ""));
    ensemble.settle();
    assertThat(again.result(xid)).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void gapBetweenWritesOfAConnection_endsItBeforeTheLog() {
    TestClient client = open();
    client.write(TestClient.create("/a", ""));

    client.writeAgain(3, TestClient.create("/b", ""));
    ensemble.settle();

    client.assertRefused(ErrorCode.WRITE_GAP);
  }

  @Test
  void writeAboveTheEntryLimit_isRefusedUnderItsNumber() {
    TestClient client = open();

    long large = client.write(TestClient.create("/large", "x".repeat(CommandCodec.BYTES_MAX)));
    long next = client.write(TestClient.create("/small", "x"));
    ensemble.settle();

    assertThat(client.failure(large)).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
    assertThat(client.result(next)).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void requestsBeyondTheLimitOfAConnection_endIt() {
    startWith("client.pending.requests.max", 3);
    TestClient client = open();

    for (int i = 0; i < 4; i++) {
      client.write(TestClient.create("/n" + i, ""));
    }
    ensemble.settle();

    client.assertRefused(ErrorCode.OVERLOADED);
  }

  @Test
  void unconfirmedWritesBeyondTheLimit_endTheConnection() {
    startWith("client.writes.in.flight.max", 2);
    TestClient client = open();
    assertThat(client.opened().maxInFlight()).isEqualTo(2);

    for (int i = 0; i < 3; i++) {
      client.write(TestClient.create("/n" + i, ""));
    }
    ensemble.settle();

    client.assertRefused(ErrorCode.TOO_MANY_IN_FLIGHT);
  }

  @Test
  void pendingBytesBeyondTheLimit_refuseFurtherWritesUnderTheirNumber() {
    startWith("client.pending.bytes.max", 500);
    TestClient client = open();

    long first = client.write(TestClient.create("/a", "x".repeat(1_000)));
    long second = client.write(TestClient.create("/b", "x"));
    ensemble.settle();
    long third = client.write(TestClient.create("/c", "x"));
    ensemble.settle();

    assertThat(client.result(first)).isInstanceOf(OpResult.Created.class);
    assertThat(client.failure(second)).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(client.result(third)).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void expensiveWritesInFlight_letTheWriteOfAnotherClientPass() {
    startWith("client.writes.in.flight.max", 1_024);
    TestClient greedy = open();
    TestClient other = open();
    List<Acl> large = new ArrayList<>(Acl.OPEN);
    large.add(new Acl(Acl.READ, new Identity(Identity.USER, "u".repeat(60_000))));
    greedy.write(new WriteOp.Create("/a", null, CreateMode.PERSISTENT, large, 0, 0));
    ensemble.settle();

    ensemble.server(1).holdDisk(true);
    long last = 0;
    for (int i = 0; i < 400; i++) {
      last = greedy.write(TestClient.set("/a", "x"));
    }
    ensemble.settle();
    long small = other.write(TestClient.create("/b", "x"));
    ensemble.settle();
    ensemble.server(1).holdDisk(false);
    ensemble.settle();

    assertThat(greedy.result(last)).isInstanceOf(OpResult.Changed.class);
    assertThat(greedy.response(last).zxid() - other.response(small).zxid()).isGreaterThan(200);
  }

  @Test
  void readsBehindAWrite_areRefusedInOrderBeyondThePendingBytes() {
    startWith("client.pending.bytes.max", 5_000);
    TestClient client = open();
    String path = "/" + "p".repeat(1_000);

    List<Long> xids = new ArrayList<>();
    xids.add(client.write(TestClient.create("/a", "x")));
    for (int i = 0; i < 20; i++) {
      xids.add(client.read(new ReadOp.Exists(path)));
    }
    ensemble.settle();
    long later = client.read(new ReadOp.Exists(path));
    ensemble.settle();

    assertThat(client.all(ServerMessage.Response.class))
        .extracting(ServerMessage.Response::xid)
        .startsWith(xids.toArray(Long[]::new));
    assertThat(client.result(xids.get(4))).isInstanceOf(OpResult.Existence.class);
    assertThat(client.failure(xids.get(7))).isEqualTo(ErrorCode.SHARE_EXCEEDED);
    assertThat(client.failure(xids.get(20))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(client.result(later)).isInstanceOf(OpResult.Existence.class);
  }

  @Test
  void resumeBehindAWrite_endsTheConnectionBeyondThePendingBytes() {
    startWith("client.pending.bytes.max", 500);
    TestClient client = open();
    TestClient other = open();

    client.write(TestClient.create("/a", "x".repeat(1_000)));
    client.post(new ClientMessage.ResumeWatches(client.nextXid(), 1, List.of()));
    ensemble.settle();
    long write = other.write(TestClient.create("/b", "x"));
    ensemble.settle();

    client.assertRefused(ErrorCode.OVERLOADED);
    assertThat(other.result(write)).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void sync_isAnsweredInOrder() {
    TestClient client = open();
    long write = client.write(TestClient.create("/a", ""));
    long sync = client.nextXid();
    client.post(new ClientMessage.Sync(sync));
    long read = client.read(new ReadOp.Get("/a"), 0, true);
    ensemble.settle();

    assertThat(client.all(ServerMessage.Response.class))
        .extracting(ServerMessage.Response::xid)
        .containsExactly(write, sync, read);
    assertThat(client.result(sync)).isEqualTo(new OpResult.Done());
  }

  @Test
  void statusQuery_isAnsweredWithoutASession() {
    TestClient client = new TestClient(ensemble, server);

    client.send(new ClientMessage.StatusQuery(5, OptionalInt.empty()));

    ServerMessage.Status answer = client.only(ServerMessage.Status.class);
    ServerStatus status = answer.status();
    assertThat(answer.xid()).isEqualTo(5);
    assertThat(status.role()).isEqualTo("leader");
    assertThat(status.serving()).isTrue();
    assertThat(status.appliedZxid()).isEqualTo(status.durableZxid());
  }

  // --- watches -----------------------------------------------------------------------------------

  @Test
  void event_precedesTheReplyThatShowsItsChange() {
    TestClient watcher = open();
    TestClient writer = open();
    writer.write(TestClient.create("/a", "0"));
    ensemble.settle();
    watcher.read(new ReadOp.Get("/a"), 5, false);
    ensemble.settle();

    writer.write(TestClient.set("/a", "1"));
    long own = watcher.write(TestClient.set("/b", "fails"));
    ensemble.settle();

    List<ServerMessage> after = watcher.received.subList(2, watcher.received.size());
    assertThat(after).hasSize(2);
    assertThat(after.get(0)).isInstanceOf(ServerMessage.Events.class);
    assertThat(((ServerMessage.Events) after.get(0)).fired())
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("znode")
        .containsExactly(new ServerMessage.Fired(5, WatchEvent.Type.NODE_DATA_CHANGED, "/a"));
    assertThat(((ServerMessage.Response) after.get(1)).xid()).isEqualTo(own);
  }

  @Test
  void ownChange_firesBeforeItsReply() {
    TestClient client = open();
    client.read(new ReadOp.Exists("/a"), 8, false);
    long write = client.write(TestClient.create("/a", ""));
    ensemble.settle();

    int events = client.received.indexOf(client.only(ServerMessage.Events.class));
    int reply = client.received.indexOf(client.response(write));
    assertThat(events).isLessThan(reply);
  }

  @Test
  void oneMulti_firesAsOneFrame() {
    TestClient client = open();
    client.read(new ReadOp.Exists("/a"), 1, false);
    client.read(new ReadOp.Exists("/b"), 2, false);
    client.write(
        new WriteOp.Multi(List.of(TestClient.create("/a", ""), TestClient.create("/b", ""))));
    ensemble.settle();

    assertThat(client.only(ServerMessage.Events.class).fired()).hasSize(2);
  }

  @Test
  void persistentWatch_firesUntilItIsRemoved() {
    TestClient client = open();
    client.send(new ClientMessage.AddWatch(client.nextXid(), 3, "/a", WatchKind.PERSISTENT));
    client.write(TestClient.create("/a", ""));
    client.write(TestClient.set("/a", "1"));
    ensemble.settle();
    client.send(new ClientMessage.RemoveWatch(client.nextXid(), 3));
    client.write(TestClient.set("/a", "2"));
    ensemble.settle();

    assertThat(client.all(ServerMessage.Events.class)).hasSize(2);
    assertThat(server.status().watches()).isZero();
  }

  @Test
  void watchOfAMissingZnodeByGet_isNotLeft() {
    TestClient client = open();

    client.read(new ReadOp.Get("/missing"), 4, false);
    ensemble.settle();

    assertThat(server.status().watches()).isZero();
  }

  @Test
  void goneConnection_leavesNoWatch() {
    TestClient client = open();
    client.send(new ClientMessage.AddWatch(client.nextXid(), 3, "/a", WatchKind.PERSISTENT));
    assertThat(server.status().watches()).isEqualTo(1);

    client.drop();
    ensemble.settle();

    assertThat(server.status().watches()).isZero();
    assertThat(server.status().connections()).isZero();
  }

  /** Without a history of changes, a server compares the client's state with the current state. */
  private void forgetHistoryUnless(boolean reachesBack) {
    if (!reachesBack) {
      ensemble.config = ensemble.config.with("watch.history.changes.max", 0);
      server.crash();
      server.restart();
      ensemble.settle();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void resumedWatches_fireForWhatWasMissed(boolean historyReachesBack) {
    forgetHistoryUnless(historyReachesBack);
    TestClient client = open();
    TestClient writer = open();
    for (String name : List.of("/same", "/changed", "/deleted", "/recreated", "/parent")) {
      writer.write(TestClient.create(name, ""));
    }
    ensemble.settle();
    long since = server.status().appliedZxid();
    client.drop();
    writer.write(TestClient.set("/changed", "x"));
    writer.write(new WriteOp.Delete("/deleted", WriteOp.ANY_VERSION));
    writer.write(new WriteOp.Delete("/recreated", WriteOp.ANY_VERSION));
    writer.write(TestClient.create("/recreated", ""));
    writer.write(TestClient.create("/parent/child", ""));
    writer.write(TestClient.create("/new", ""));
    ensemble.settle();

    TestClient again = client.attachAt(server);
    again.send(
        new ClientMessage.ResumeWatches(
            again.nextXid(),
            since,
            List.of(
                new ClientMessage.Registration(1, "/same", WatchKind.DATA),
                new ClientMessage.Registration(2, "/changed", WatchKind.DATA),
                new ClientMessage.Registration(3, "/deleted", WatchKind.DATA),
                new ClientMessage.Registration(4, "/recreated", WatchKind.DATA),
                new ClientMessage.Registration(9, "/recreated", WatchKind.CHILDREN),
                new ClientMessage.Registration(5, "/parent", WatchKind.CHILDREN),
                new ClientMessage.Registration(6, "/parent", WatchKind.DATA),
                new ClientMessage.Registration(7, "/new", WatchKind.EXIST),
                new ClientMessage.Registration(8, "/never", WatchKind.EXIST))));

    List<ServerMessage.Events> events = again.all(ServerMessage.Events.class);
    assertThat(events).hasSize(historyReachesBack ? 5 : 1); // one frame per zxid, or a single frame
    assertThat(events.stream().flatMap(each -> each.fired().stream()))
        .containsExactly(
            new ServerMessage.Fired(2, WatchEvent.Type.NODE_DATA_CHANGED, "/changed"),
            new ServerMessage.Fired(3, WatchEvent.Type.NODE_DELETED, "/deleted"),
            new ServerMessage.Fired(4, WatchEvent.Type.NODE_DELETED, "/recreated"),
            new ServerMessage.Fired(9, WatchEvent.Type.NODE_DELETED, "/recreated"),
            new ServerMessage.Fired(5, WatchEvent.Type.NODE_CHILDREN_CHANGED, "/parent"),
            new ServerMessage.Fired(7, WatchEvent.Type.NODE_CREATED, "/new"));
    assertThat(server.status().watches()).isEqualTo(3);
    assertThat(again.received.get(again.received.size() - 1))
        .extracting(last -> ((ServerMessage.Response) last).result())
        .isEqualTo(new OpResult.WatchesResumed(!historyReachesBack));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void resumedWatches_doNotFireForWhatTheirClientKnows(boolean historyReachesBack) {
    forgetHistoryUnless(historyReachesBack);
    TestClient client = open();
    TestClient writer = open();
    writer.write(
        new WriteOp.Multi(
            List.of(
                TestClient.create("/known", ""),
                TestClient.create("/known/child", ""),
                TestClient.set("/known", "x"))));
    ensemble.settle();
    long since = server.status().appliedZxid(); // all of /known has exactly this zxid
    client.drop();
    writer.write(TestClient.create("/other", ""));
    ensemble.settle();

    TestClient again = client.attachAt(server);
    again.send(
        new ClientMessage.ResumeWatches(
            again.nextXid(),
            since,
            List.of(
                new ClientMessage.Registration(1, "/known", WatchKind.DATA),
                new ClientMessage.Registration(2, "/known", WatchKind.CHILDREN),
                new ClientMessage.Registration(3, "/absent", WatchKind.EXIST),
                new ClientMessage.Registration(4, "/known", WatchKind.PERSISTENT))));
    ensemble.settle();

    assertThat(again.all(ServerMessage.Events.class)).isEmpty();
    assertThat(lastResult(again)).isEqualTo(new OpResult.WatchesResumed(!historyReachesBack));
    assertThat(server.status().watches()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void resumedWatches_hearNothingOfZnodesThatTheirClientMayNotRead(boolean historyReachesBack) {
    forgetHistoryUnless(historyReachesBack);
    TestClient client = open();
    TestClient owner = open();
    owner.send(
        new ClientMessage.Auth(
            owner.nextXid(), "digest", "ann:secret".getBytes(StandardCharsets.UTF_8)));
    owner.write(
        new WriteOp.Create(
            "/secret", TestClient.bytes(""), CreateMode.PERSISTENT, Acl.CREATOR_ALL, 0, 0));
    ensemble.settle();
    long since = server.status().appliedZxid();
    client.drop();
    owner.write(TestClient.set("/secret", "x"));
    owner.write(
        new WriteOp.Create(
            "/secret/child", TestClient.bytes(""), CreateMode.PERSISTENT, Acl.CREATOR_ALL, 0, 0));
    owner.write(
        new WriteOp.Create(
            "/new", TestClient.bytes(""), CreateMode.PERSISTENT, Acl.CREATOR_ALL, 0, 0));
    ensemble.settle();

    TestClient again = client.attachAt(server);
    again.send(
        new ClientMessage.ResumeWatches(
            again.nextXid(),
            since,
            List.of(
                new ClientMessage.Registration(1, "/secret", WatchKind.DATA),
                new ClientMessage.Registration(2, "/secret", WatchKind.CHILDREN),
                new ClientMessage.Registration(3, "/new", WatchKind.EXIST))));
    ensemble.settle();

    assertThat(again.all(ServerMessage.Events.class)).isEmpty();
    assertThat(lastResult(again)).isEqualTo(new OpResult.WatchesResumed(!historyReachesBack));
    assertThat(server.status().watches()).as("none is used up").isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "/a/", "//a", "/a/../b", "/\u0000"})
  void resumptionOfAPathThatIsNone_isRefusedAndLeavesNothing(String path) {
    TestClient client = open();
    client.send(
        resume(
            client,
            List.of(
                new ClientMessage.Registration(1, "/fine", WatchKind.EXIST),
                new ClientMessage.Registration(2, path, WatchKind.EXIST))));
    ensemble.settle();
    assertThat(lastResult(client)).isEqualTo(OpResult.Failure.of(ErrorCode.BAD_ARGUMENTS));
    assertThat(server.status().watches()).isZero();
    assertThat(client.isClosed()).isFalse();
  }

  @Test
  void resumedLastingWatches_hearOfEveryChangeByEntry() {
    TestClient client = open();
    TestClient writer = open();
    writer.write(TestClient.create("/a", ""));
    ensemble.settle();
    final long since = server.status().appliedZxid();
    client.drop();
    writer.write(
        new WriteOp.Multi(List.of(TestClient.create("/a/b", ""), TestClient.set("/a/b", "1"))));
    writer.write(TestClient.set("/a", "1"));
    writer.write(new WriteOp.Delete("/a/b", WriteOp.ANY_VERSION));
    ensemble.settle();

    TestClient again = client.attachAt(server);
    again.send(
        new ClientMessage.ResumeWatches(
            again.nextXid(),
            since,
            List.of(
                new ClientMessage.Registration(1, "/", WatchKind.PERSISTENT_RECURSIVE),
                new ClientMessage.Registration(2, "/a", WatchKind.PERSISTENT))));
    writer.write(TestClient.set("/a", "2"));
    ensemble.settle();

    List<List<ServerMessage.Fired>> heard =
        again.all(ServerMessage.Events.class).stream().map(ServerMessage.Events::fired).toList();
    ServerMessage.Fired childrenOfA =
        new ServerMessage.Fired(2, WatchEvent.Type.NODE_CHILDREN_CHANGED, "/a");
    List<ServerMessage.Fired> dataOfA =
        List.of(
            new ServerMessage.Fired(2, WatchEvent.Type.NODE_DATA_CHANGED, "/a"),
            new ServerMessage.Fired(1, WatchEvent.Type.NODE_DATA_CHANGED, "/a"));
    assertThat(heard).hasSize(4);
    assertThat(heard.get(3))
        .allSatisfy(live -> assertThat(live.znode().data()).asString().isEqualTo("2"))
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("znode")
        .isEqualTo(dataOfA);
    assertThat(heard.subList(0, 3))
        .containsExactly(
            List.of(
                new ServerMessage.Fired(1, WatchEvent.Type.NODE_CREATED, "/a/b"),
                childrenOfA,
                new ServerMessage.Fired(1, WatchEvent.Type.NODE_DATA_CHANGED, "/a/b")),
            dataOfA,
            List.of(new ServerMessage.Fired(1, WatchEvent.Type.NODE_DELETED, "/a/b"), childrenOfA));
    again.drop();
    ensemble.settle();
    assertThat(server.status().watches()).isZero();
  }

  @Test
  void consoleThatAsksDuringALongCommand_readsTheStateAfterIt() {
    startWith("watch.slice.work", 10, "watch.turn.slices", 1);
    TestClient owner = open();
    List<WriteOp> creates = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      creates.add(TestClient.createEphemeral("/e" + i));
    }
    long without = server.status().znodes();
    owner.write(new WriteOp.Multi(creates));
    ensemble.settle();

    owner.post(new ClientMessage.CloseSession(owner.nextXid()));
    Node node = server.node();
    List<Long> seen = new ArrayList<>();
    while (server.status().znodes() > without) {
      server.turn();
      node.betweenCommands(() -> seen.add(node.view().state().znodeCount()));
    }
    ensemble.settle();

    assertThat(seen).hasSizeGreaterThan(5).isSubsetOf(without + 100, without);
  }

  /**
   * The deletion of the ephemeral znodes takes several turns, but no client sees a partial result.
   */
  @Test
  void sessionWithManyEphemerals_endsInManyTurns_andAtOneZxid() {
    startWith("watch.slice.work", 10, "watch.turn.slices", 1);
    TestClient owner = open();
    TestClient reader = open();
    owner.write(TestClient.create("/p", ""));
    for (int batch = 0; batch < 3; batch++) {
      List<WriteOp> creates = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        creates.add(TestClient.createEphemeral("/p/" + batch + "-" + i));
      }
      owner.write(new WriteOp.Multi(creates));
    }
    ensemble.settle();
    long digest = server.status().digest();
    long zxid = server.status().appliedZxid();

    owner.post(new ClientMessage.CloseSession(owner.nextXid()));
    List<Long> reads = new ArrayList<>();
    int turns = 0;
    while (server.status().appliedZxid() == zxid) {
      assertThat(server.status().digest()).isEqualTo(digest);
      reads.add(reader.read(new ReadOp.Exists("/p")));
      server.turn();
      turns++;
    }
    ensemble.settle();

    assertThat(turns).isGreaterThan(100);
    assertThat(server.status().znodes()).isLessThan(10);
    assertThat(reads)
        .extracting(xid -> ((OpResult.Existence) reader.result(xid)).stat().numChildren())
        .containsOnly(0, 1_500);
  }

  /** One client uses all memory that it can get, with watches. */
  private static OpResult.Failure fillWithWatches(TestClient client) {
    String name = "x".repeat(4_000);
    for (int id = 1; id < 10_000; id++) {
      client.send(
          new ClientMessage.Read(client.nextXid(), new ReadOp.Exists("/" + id + name), id, false));
      if (lastResult(client) instanceof OpResult.Failure refusal) {
        return refusal;
      }
    }
    throw new AssertionError("no watch is refused");
  }

  @Test
  void watchesThatFillTheMemory_areRefused_andOtherClientsGoOn() {
    long budget = 1_000_000;
    startWith("limits.memory.budget", budget);
    TestClient greedy = open();
    TestClient other = open();

    OpResult.Failure refusal = fillWithWatches(greedy);

    assertThat(refusal.code()).isEqualTo(ErrorCode.SHARE_EXCEEDED);
    assertThat(refusal.expected()).as("half of an eighth").isEqualTo(budget / 16);
    assertThat(refusal.found()).isBetween(budget * 5 / 8, budget * 7 / 8);
    greedy.send(new ClientMessage.AddWatch(greedy.nextXid(), 20_000, "/a", WatchKind.PERSISTENT));
    assertThat(((OpResult.Failure) lastResult(greedy)).code()).isEqualTo(ErrorCode.SHARE_EXCEEDED);
    greedy.send(
        resume(
            greedy, List.of(new ClientMessage.Registration(20_001, "/a", WatchKind.PERSISTENT))));
    assertThat(((OpResult.Failure) lastResult(greedy)).code()).isEqualTo(ErrorCode.SHARE_EXCEEDED);
    long lock = other.write(TestClient.create("/lock", ""));
    ensemble.settle();
    assertThat(other.result(lock)).isInstanceOf(OpResult.Created.class);
    other.send(new ClientMessage.AddWatch(other.nextXid(), 1, "/a", WatchKind.PERSISTENT));
    assertThat(lastResult(other)).isInstanceOf(OpResult.Done.class);
  }

  private ClientMessage resume(TestClient client, List<ClientMessage.Registration> watches) {
    return new ClientMessage.ResumeWatches(
        client.nextXid(), server.status().appliedZxid(), watches);
  }

  private static OpResult lastResult(TestClient client) {
    List<ServerMessage.Response> all = client.all(ServerMessage.Response.class);
    return all.get(all.size() - 1).result();
  }

  @Test
  void changeWithManyWatchers_reachesEachBeforeAnyLaterAnswer() {
    TestClient writer = open();
    writer.write(TestClient.create("/a", ""));
    ensemble.settle();
    List<TestClient> watchers = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      TestClient watcher = open();
      watcher.read(new ReadOp.Get("/a"), 1, false);
      watchers.add(watcher);
    }
    ensemble.settle();
    writer.write(TestClient.set("/a", "new"));
    writer.write(TestClient.set("/a", "newer"));
    for (TestClient watcher : watchers) {
      watcher.read(new ReadOp.Get("/a"), 2, false);
    }
    ensemble.settle();
    for (TestClient watcher : watchers) {
      long last = watcher.read(new ReadOp.Get("/a"), 0, false);
      ensemble.settle();
      assertThat(watcher.text(last)).isEqualTo("newer");
      List<Integer> texts = new ArrayList<>();
      int events = 0;
      for (ServerMessage message : watcher.received) {
        if (message instanceof ServerMessage.Events) {
          events++;
        } else if (message instanceof ServerMessage.Response response
            && response.result() instanceof OpResult.Data data) {
          byte[] bytes = data.data();
          texts.add(bytes == null ? 0 : bytes.length);
          if (bytes != null && bytes.length > 0) {
            assertThat(events).as("events before an answer that shows a change").isPositive();
          }
        }
      }
      assertThat(texts).hasSize(3);
      assertThat(events).isBetween(1, 2);
    }
    assertThat(server.status().watches()).isLessThanOrEqualTo(200);
  }

  /**
   * etcd 15220: a progress notification overtook the events of a watch, and a reconnect then lost
   * them.
   */
  @Test
  void pong_followsTheEventsUpToItsZxid() {
    startWith("watch.slice.work", 5, "watch.turn.slices", 1); // many turns for one entry
    TestClient writer = open();
    writer.write(TestClient.create("/a", ""));
    ensemble.settle();
    List<TestClient> watchers = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      TestClient watcher = open();
      watcher.send(new ClientMessage.AddWatch(watcher.nextXid(), 1, "/a", WatchKind.PERSISTENT));
      watchers.add(watcher);
    }
    for (int ping = 1; ping <= 3; ping++) {
      writer.write(TestClient.set("/a", Integer.toString(ping)));
      for (TestClient watcher : watchers) {
        watcher.post(new ClientMessage.Ping(ping, 0));
      }
    }
    ensemble.settle();
    int covering = 0;
    for (TestClient watcher : watchers) {
      watcher.send(new ClientMessage.Ping(4, 0));
      long told = 0;
      for (ServerMessage message : watcher.received) {
        if (message instanceof ServerMessage.Pong pong) {
          told = pong.zxid();
        } else if (message instanceof ServerMessage.Events events) {
          assertThat(events.zxid()).as("after a pong that covers it").isGreaterThan(told);
          covering++;
        }
      }
      assertThat(watcher.all(ServerMessage.Pong.class)).hasSize(4);
      assertThat(told).isEqualTo(server.status().appliedZxid());
    }
    assertThat(covering).isEqualTo(600);
  }

  /** 300 watches each match 4,000 changes of one entry, which exceeds the client's buffer. */
  @Test
  void clientThatWouldHearTooMuchOfOneEntry_isClosed_andTheOthersHearIt() {
    TestClient writer = open();
    TestClient few = open();
    few.send(new ClientMessage.AddWatch(few.nextXid(), 1, "/", WatchKind.PERSISTENT_RECURSIVE));
    TestClient many = open();
    for (long id = 1; id <= 2_100; id++) {
      many.send(
          new ClientMessage.AddWatch(many.nextXid(), id, "/", WatchKind.PERSISTENT_RECURSIVE));
    }
    ensemble.settle();
    List<WriteOp> creates = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      creates.add(TestClient.create("/" + i, ""));
    }
    final long before = server.status().appliedZxid();
    long write = writer.write(new WriteOp.Multi(creates));
    ensemble.settle();
    assertThat(writer.isAnswered(write)).isTrue();
    assertThat(writer.result(write)).isInstanceOf(OpResult.MultiDone.class);
    assertThat(few.only(ServerMessage.Events.class).fired()).hasSize(500);
    many.assertRefused(ErrorCode.OVERLOADED);
    assertThat(many.all(ServerMessage.Events.class)).isEmpty();
    assertThat(server.status().watches()).isEqualTo(1);

    // When the client returns with fewer watches, it gets the entry's events from the history.
    TestClient again = many.attachAt(server);
    again.send(
        new ClientMessage.ResumeWatches(
            again.nextXid(),
            before,
            List.of(
                new ClientMessage.Registration(1, "/", WatchKind.PERSISTENT_RECURSIVE),
                new ClientMessage.Registration(2, "/1", WatchKind.EXIST))));
    ensemble.settle();
    assertThat(lastResult(again)).isEqualTo(new OpResult.WatchesResumed(false));
    assertThat(again.only(ServerMessage.Events.class).fired()).hasSize(501);
  }

  @Test
  void resumptionOfWatchesThatAnEntryFiredTooOften_saysResync() {
    TestClient writer = open();
    final TestClient many = open();
    ensemble.settle();
    final long before = server.status().appliedZxid();
    List<WriteOp> creates = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      creates.add(TestClient.create("/" + i, ""));
    }
    writer.write(new WriteOp.Multi(creates));
    ensemble.settle();
    List<ClientMessage.Registration> watches = new ArrayList<>();
    for (long id = 1; id <= 40; id++) {
      watches.add(new ClientMessage.Registration(id, "/", WatchKind.PERSISTENT_RECURSIVE));
    }
    many.send(new ClientMessage.ResumeWatches(many.nextXid(), before, watches));
    ensemble.settle();
    assertThat(lastResult(many)).isEqualTo(new OpResult.WatchesResumed(true));
    assertThat(many.all(ServerMessage.Events.class)).isEmpty();
    assertThat(server.status().watches()).isEqualTo(40);
  }

  // --- snapshots and restarts --------------------------------------------------------------------

  @Test
  void restartedServer_hasEverySessionAndZnodeThatWasAcknowledged() {
    TestClient client = open();
    long write = client.write(TestClient.create("/a", "kept"));
    ensemble.settle();
    assertThat(client.isAnswered(write)).isTrue();
    long digest = server.status().digest();
    long applied = server.status().appliedZxid();

    server.crash();
    server.restart();
    ensemble.awaitServing();

    TestClient again = client.attachAt(server);
    long read = again.read(new ReadOp.Get("/a"));
    ensemble.settle();
    assertThat(again.text(read)).isEqualTo("kept");
    assertThat(server.status().appliedZxid()).isGreaterThan(applied);
    assertThat(digest).isNotZero();
  }

  @Test
  void restartFromASnapshot_hasTheSameStateAndGoesOn() {
    startWith("snapshot.every.commands", 20);
    TestClient client = open();
    client.write(TestClient.create("/a", ""));
    for (int i = 1; i <= 60; i++) {
      client.write(TestClient.set("/a", Integer.toString(i)));
      ensemble.settle();
    }
    ensemble.run(500); // until the digest round confirms the state
    assertThat(server.storage.recover().snapshot()).isNotNull();

    server.crash();
    server.restart();
    ensemble.awaitServing();

    TestClient again = client.attachAt(server);
    long read = again.read(new ReadOp.Get("/a"));
    long resent = again.writeAgain(61, TestClient.set("/a", "60"));
    ensemble.settle();
    assertThat(again.text(read)).isEqualTo("60");
    assertThat(((OpResult.Changed) again.result(resent)).stat().version()).isEqualTo(60);
  }

  /**
   * ZOOKEEPER-3145, 3249: entries from before a snapshot were applied to it again, which corrupted
   * the counters of a parent.
   */
  @Test
  void restartFromASnapshotWithLogBeforeIt_leavesTheStatsAsTheyWere() {
    startWith("snapshot.every.commands", 20);
    server.storage.keepAllSnapshots();
    TestClient owner = open();
    TestClient client = open();
    client.write(TestClient.create("/p", ""));
    for (int i = 0; i < 15; i++) {
      owner.write(TestClient.createEphemeral("/p/e" + i));
      client.write(new WriteOp.Delete("/p/e" + i, WriteOp.ANY_VERSION));
    }
    owner.write(TestClient.createEphemeral("/p/last"));
    ensemble.run(500); // until the digest round confirms the state
    owner.send(new ClientMessage.CloseSession(owner.nextXid()));
    long before = client.read(new ReadOp.Exists("/p"));
    ensemble.settle();
    final long digest = server.status().digest();
    Recovered recovered = server.storage.recover();
    SnapshotMeta snapshot = Objects.requireNonNull(recovered.snapshot());
    assertThat(recovered.log().baseZxid()).isLessThan(snapshot.zxid());
    assertThat(recovered.log().lastZxid()).isGreaterThan(snapshot.zxid());

    server.crash();
    server.restart();
    ensemble.awaitServing();

    assertThat(server.status().digest()).isEqualTo(digest);
    TestClient again = client.attachAt(server);
    long after = again.read(new ReadOp.Exists("/p"));
    ensemble.settle();
    assertThat(again.result(after)).isEqualTo(client.result(before));
  }
}
