package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.request.ClientConnection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients of a failed server all attach their sessions at the others. */
class ReturningClientsTest {
  private static final ClientMessage PROBE = new ClientMessage.Ping(ClientMessage.Ping.PROBE, 0);

  private TestEnsemble ensemble = TestEnsemble.serving(3);

  private void startWith(Object... settings) {
    ensemble = new TestEnsemble(3, settings);
    ensemble.awaitServing();
  }

  private TestClient post(TestServer server, ClientMessage message) {
    TestClient client = new TestClient(ensemble, server);
    client.post(message);
    return client;
  }

  private ClientMessage attachOfNewSession() {
    TestClient client = TestClient.open(ensemble, ensemble.leader());
    client.drop();
    ensemble.run(300);
    return new ClientMessage.AttachSession(client.sessionId(), client.opened().secret(), 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void abandonedAttach_leavesTheSessionToTheNewerConnection(boolean isLoggedFirst) {
    ClientMessage attach = attachOfNewSession();
    TestClient abandoned = post(ensemble.follower(), attach);
    ensemble.follower().turn();
    abandoned.drop();
    TestClient newer = post(ensemble.leader(), attach);
    if (!isLoggedFirst) {
      ensemble.leader().turn(); // before it reads the proposal of the follower
    }

    ensemble.run(300);

    newer.only(ServerMessage.SessionAttached.class);
    assertThat(newer.isClosed()).isFalse();
  }

  @Test
  void attach_goesBeforeNewSessions() {
    ClientMessage attach = attachOfNewSession();
    List<TestClient> newcomers =
        Stream.generate(() -> post(ensemble.leader(), TestClient.opening())).limit(20).toList();
    TestClient returning = post(ensemble.leader(), attach);

    ensemble.settle();

    long zxid = returning.only(ServerMessage.SessionAttached.class).zxid();
    assertThat(newcomers).allSatisfy(each -> assertThat(each.sessionId()).isGreaterThan(zxid));
  }

  @Test
  void probe_isAnsweredWhileTheAttachWaitsForTheLeader() {
    ClientMessage attach = attachOfNewSession();
    TestServer follower = ensemble.follower();
    ensemble.freeze(ensemble.leader().id);
    TestClient client = post(follower, attach);
    ensemble.settle();

    client.send(PROBE);

    client.only(ServerMessage.Pong.class);
    assertThat(client.all(ServerMessage.SessionAttached.class)).isEmpty();
    assertThat(client.isClosed()).isFalse();
  }

  @Test
  void probeRightBehindAnOpening_doesNotDisturbIt() {
    TestClient client = post(ensemble.follower(), TestClient.opening());

    client.send(PROBE);

    client.only(ServerMessage.Pong.class);
    client.only(ServerMessage.SessionOpened.class);
  }

  @Test
  void probeAlone_keepsNoConnectionOpen() {
    TestClient client = post(ensemble.follower(), PROBE);

    ensemble.settle();

    client.assertRefused(ErrorCode.MALFORMED);
  }

  @Test
  void fullEnsemble_admitsAnAdmin() {
    startWith("client.connections.max", 1, "auth.admins", "user:root");
    for (int id = 1; id <= 3; id++) {
      TestClient.open(ensemble, ensemble.server(id));
    }
    ensemble.run(300);
    TestClient admin = new TestClient(ensemble, ensemble.follower());
    admin.verified = List.of(new Identity("user", "root"));

    admin.send(TestClient.opening());

    admin.only(ServerMessage.SessionOpened.class);
  }

  @Test
  void fullEnsemble_makesNoExceptionForSkipAcl() {
    startWith("client.connections.max", 1);
    for (int id = 1; id <= 3; id++) {
      TestClient.open(ensemble, ensemble.server(id));
    }
    ensemble.run(300);
    TestClient client = new TestClient(ensemble, ensemble.follower());
    client.verified = List.of(ClientConnection.SKIP_ACL);

    client.send(TestClient.opening());

    client.assertRefused(ErrorCode.OVERLOADED);
  }

  @Test
  void watchesOfSeveralClients_areResumedInOneTurn() {
    TestServer server = ensemble.leader();
    List<TestClient> clients =
        Stream.generate(() -> TestClient.open(ensemble, server)).limit(5).toList();
    long since = server.status().appliedZxid();
    List<ClientMessage.Registration> watches =
        List.of(new ClientMessage.Registration(1, "/", WatchKind.PERSISTENT));
    clients.forEach(client -> client.post(new ClientMessage.ResumeWatches(1, since, watches)));

    server.turn();

    assertThat(clients).allMatch(client -> client.isAnswered(1));
  }

  @Test
  void fullEnsemble_opensNoSession_butAttachesThem() {
    startWith("client.connections.max", 1);
    List<ClientMessage> attaches = Stream.generate(this::attachOfNewSession).limit(3).toList();

    TestClient newcomer = post(ensemble.follower(), TestClient.opening());
    TestClient returning = post(ensemble.follower(), attaches.get(0));
    ensemble.settle();

    newcomer.assertRefused(ErrorCode.OVERLOADED);
    returning.only(ServerMessage.SessionAttached.class);
  }

  @Test
  void serverWithLongTurns_keepsItsClientsDuringAnElection() {
    startWith("session.timeout.min", "4s");
    TestServer leader = ensemble.leader();
    TestServer follower = ensemble.follower();
    TestClient client = TestClient.open(ensemble, follower);
    ensemble.freeze(6 - leader.id - follower.id);
    leader.crash();

    for (int turn = 0; turn < 20; turn++) {
      ensemble.pause(90);
      ensemble.run(10);
    }

    assertThat(client.isClosed()).isFalse();
    ensemble.await("the end of its patience", client::isClosed);
  }
}
