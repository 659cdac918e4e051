package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.request.ServerView;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: without a quorum, a server serves reads to clients that allow read-only mode. It never
 * shows data that may be uncommitted, and it lets clients return to the quorum when that is back.
 * Method: one of several nodes is cut off.
 */
class ReadOnlyModeNodeTest {
  private final TestEnsemble ensemble = TestEnsemble.serving(3);
  private final TestServer left = ensemble.follower();

  /** This client has a normal session and has created /a. */
  private TestClient before;

  @BeforeEach
  void cutOff() {
    before = TestClient.open(ensemble, left);
    before.write(TestClient.create("/a", "x"));
    ensemble.settle();
    ensemble.isolate(left.id);
  }

  private TestClient reader(ClientMessage opening) {
    TestClient client = new TestClient(ensemble, left);
    client.takesReadOnly = true;
    client.send(opening);
    return client;
  }

  private void awaitReadOnly() {
    ensemble.await(
        "the read-only mode", () -> left.node().view().service() == ServerView.Service.READ_ONLY);
  }

  private TestClient openReader() {
    awaitReadOnly();
    TestClient reader = reader(TestClient.opening());
    assertThat(reader.only(ServerMessage.SessionOpened.class).maxInFlight()).isZero();
    return reader;
  }

  @Test
  void electionInWhichClientsAreKept_makesNoReaders() {
    assertThat(before.isClosed()).isFalse();
    reader(TestClient.opening()).assertRefused(ErrorCode.NOT_SERVING);

    awaitReadOnly();
    before.assertRefused(ErrorCode.NOT_SERVING);
  }

  @Test
  void whoDidNotAsk_isRefused() {
    awaitReadOnly();
    TestClient client = new TestClient(ensemble, left);
    client.send(TestClient.opening());
    client.assertRefused(ErrorCode.NOT_SERVING);
  }

  @Test
  void reader_readsAndIsHeard_andNothingElse() {
    TestClient reader = openReader();
    long get = reader.read(new ReadOp.Get("/a"), 1, false);
    reader.send(new ClientMessage.Ping(7, 0));
    assertThat(reader.text(get)).isEqualTo("x");
    assertThat(reader.only(ServerMessage.Pong.class).pingId()).isEqualTo(7);

    reader.write(TestClient.set("/a", "y"));
    ensemble.settle();
    reader.assertRefused(ErrorCode.MALFORMED);
  }

  @Test
  void linearizableRead_isRefused() {
    TestClient reader = openReader();
    reader.read(new ReadOp.Get("/a"), 0, true);
    ensemble.settle();
    reader.assertRefused(ErrorCode.MALFORMED);
  }

  @Test
  void silentReader_isGoneAfterItsTimeout() {
    TestClient silent = openReader();
    TestClient alive = openReader();
    for (int second = 0; second < 11; second++) {
      alive.send(new ClientMessage.Ping(second, 0));
      ensemble.run(1_000);
    }
    silent.assertRefused(ErrorCode.SESSION_EXPIRED);
    assertThat(alive.isClosed()).isFalse();
  }

  @Test
  void sessionOfTheEnsemble_isReadFor_ifItsSecretIsKnown() {
    awaitReadOnly();
    ServerMessage.SessionOpened session = before.opened();
    reader(new ClientMessage.AttachSession(session.sessionId(), new byte[16], 0))
        .assertRefused(ErrorCode.NOT_SERVING);

    TestClient reader =
        reader(new ClientMessage.AttachSession(session.sessionId(), session.secret(), 0));
    assertThat(reader.only(ServerMessage.SessionAttached.class).maxInFlight()).isZero();
    TestClient again =
        reader(new ClientMessage.AttachSession(session.sessionId(), session.secret(), 0));
    reader.assertRefused(ErrorCode.SESSION_MOVED);

    long xid = again.nextXid();
    again.send(new ClientMessage.CloseSession(xid));
    assertThat(again.result(xid)).isEqualTo(new OpResult.Done());
    assertThat(again.isClosed()).isTrue();
    assertThat(ensemble.leader().node().isSessionOpen(session.sessionId())).isTrue();
  }

  @Test
  void quorumThatReturns_endsTheReaders() {
    TestClient reader = openReader();
    ensemble.heal();
    ensemble.awaitServing();
    ensemble.settle();
    reader.assertRefused(ErrorCode.NOT_SERVING);
    assertThat(left.node().view().service()).isEqualTo(ServerView.Service.ALL);
    reader(TestClient.opening()).only(ServerMessage.SessionOpened.class);
  }

  /** It does not know which entries on its disk are committed. */
  @Test
  void serverThatStartsWithoutAQuorum_showsNothing() {
    left.crash();
    left.restart();
    ensemble.run(5_000);
    assertThat(left.node().view().service()).isEqualTo(ServerView.Service.NONE);
    reader(TestClient.opening()).assertRefused(ErrorCode.NOT_SERVING);
  }
}
