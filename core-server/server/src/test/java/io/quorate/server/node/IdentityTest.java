package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.ExampleMessages;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Checks what a node allows each identity to do, with a clock that the test controls. */
class IdentityTest {
  private TestEnsemble ensemble;

  private void start(Object... settings) {
    ensemble = new TestEnsemble(1, settings);
    ensemble.awaitServing();
  }

  /** Connects from another machine; an empty name stands for no identity. */
  private TestClient connect(String user, ClientMessage first) {
    TestClient client = new TestClient(ensemble, ensemble.leader(), "10.0.0.7");
    client.verified = user.isEmpty() ? List.of() : List.of(new Identity(Identity.USER, user));
    client.send(first);
    return client;
  }

  private TestClient open(String user) {
    return connect(user, TestClient.opening());
  }

  private boolean takesLock(TestClient client) {
    long write = client.write(TestClient.createEphemeral("/lock"));
    ensemble.settle();
    return client.result(write) instanceof OpResult.Created;
  }

  private static int answers(TestClient client) {
    return client.all(ServerMessage.Response.class).size();
  }

  private static void read(TestClient client, String path, int times) {
    for (int i = 0; i < times; i++) {
      client.read(new ReadOp.Get(path));
    }
  }

  @Test
  void status_needsTheRoleViewer_unlessTheServerIsInsecure() {
    ClientMessage query = new ClientMessage.StatusQuery(1, OptionalInt.empty());
    start("auth.viewers", "user:ann");
    connect("", query).assertRefused(ErrorCode.NO_AUTH);
    connect("bob", query).assertRefused(ErrorCode.NO_AUTH);
    connect("ann", query).only(ServerMessage.Status.class);

    start("insecure", "yes");
    connect("", query).only(ServerMessage.Status.class);
  }

  /** The scheme digest lets a client in before it has an identity, like a ZooKeeper client. */
  @Test
  void clientWithoutIdentity_canOnlyLogIn() {
    start("auth.required", "on", "auth.required.schemes", "digest", "auth.open.root", "on");
    ExampleMessages.ofClients()
        .filter(
            message ->
                !(message instanceof ClientMessage.Auth
                    || message instanceof ClientMessage.RemoveWatch))
        .forEach(
            message -> {
              TestClient client = open("");
              ensemble.run(5_100);
              client.send(message);
              assertThat(client.isClosed()).as("%s", message).isTrue();
              assertThat(answers(client)).isZero();
            });

    TestClient late = open("");
    late.send(new ClientMessage.Ping(1, 0));
    late.send(new ClientMessage.Peek(late.nextXid(), "/a")); // it can overtake the login
    late.send(new ClientMessage.Auth(late.nextXid(), "digest", TestClient.bytes("ann:secret")));
    long write = late.write(TestClient.create("/a", ""));
    ensemble.settle();
    assertThat(late.result(write)).isInstanceOf(OpResult.Created.class);
  }

  /** The client believes in its locks for a whole timeout after this answer. */
  @Test
  void answerBeforeTheLogin_restartsTheTimeoutOfTheSession() {
    start("auth.required", "on", "auth.open.root", "on");
    TestClient holder = open("ann");
    assertThat(takesLock(holder)).isTrue();
    holder.drop();
    ensemble.run(9_500);
    TestClient again = new TestClient(ensemble, ensemble.leader(), "10.0.0.7");
    again.speaksZooKeeper = true;

    again.send(new ClientMessage.AttachSession(holder.sessionId(), holder.opened().secret(), 0));
    again.only(ServerMessage.SessionAttached.class);
    ensemble.run(9_000);

    assertThat(takesLock(open("bob"))).isFalse();
  }

  @Test
  void lostSession_isEndedOnlyWithItsSecret() {
    start("auth.open.root", "on");
    TestClient lost = open("ann");
    assertThat(takesLock(lost)).isTrue();
    lost.drop();
    TestClient next = open("ann");

    next.send(new ClientMessage.EndLostSession(lost.sessionId(), next.opened().secret()));
    assertThat(takesLock(next)).isFalse();

    next.send(new ClientMessage.EndLostSession(lost.sessionId(), lost.opened().secret()));
    assertThat(takesLock(next)).isTrue();
  }

  /** Peeks are never held back, so their debt could grow without end and block all other calls. */
  @Test
  void peeks_doNotCountForTheRate() {
    start("limits.identity.requests", "10");
    TestClient client = open("ann");
    for (int i = 0; i < 100; i++) {
      client.send(new ClientMessage.Peek(client.nextXid(), "/lock"));
    }

    long read = client.read(new ReadOp.Get("/"));
    ensemble.settle();

    assertThat(client.isAnswered(read)).isTrue();
  }

  @Test
  void sessions_areLimitedForEachIdentity() {
    start("limits.identity.sessions", "1; user:batch 2");
    TestClient first = open("ann");
    open("ann").assertRefused(ErrorCode.OVERLOADED);
    open("batch").opened();
    open("batch").opened();
    open("batch").assertRefused(ErrorCode.OVERLOADED);
    open("").opened();
    open("").assertRefused(ErrorCode.OVERLOADED);

    TestClient moved =
        connect(
            "ann", new ClientMessage.AttachSession(first.sessionId(), first.opened().secret(), 0));
    moved.only(ServerMessage.SessionAttached.class);
    moved.send(new ClientMessage.CloseSession(1));
    open("ann").opened();
  }

  @Test
  void sessionWithoutAConnection_countsUntilItExpires() {
    start("limits.identity.sessions", "1");
    open("ann").drop();
    open("ann").assertRefused(ErrorCode.OVERLOADED);

    ensemble.run(12_000);

    open("ann").opened();
  }

  @Test
  void requests_waitForTheRateOfTheirIdentity_andConnectionsTakeTurns() {
    start("limits.identity.requests", "100; user:vip off");
    TestClient one = open("ann");
    TestClient two = open("ann");
    TestClient vip = open("vip");
    read(one, "/", 1_000);
    read(two, "/", 1_000);
    read(vip, "/", 1_000);

    ensemble.run(3_000);
    one.send(new ClientMessage.Ping(1, 0));

    assertThat(answers(vip)).isEqualTo(1_000);
    assertThat(answers(one) + answers(two))
        .as("a full bucket and three seconds")
        .isBetween(390, 410);
    assertThat(answers(one)).isBetween(180, 220);
    one.only(ServerMessage.Pong.class);
  }

  @Test
  void bytesOfReplies_countForTheRate() {
    start("limits.identity.bytes", "100KiB; user:writer off");
    open("writer").write(TestClient.create("/large", "x".repeat(50 << 10)));
    TestClient reader = open("ann");
    read(reader, "/large", 100);

    ensemble.run(4_000);

    assertThat(answers(reader)).isBetween(9, 11);
  }

  @Test
  void closingTheConnection_dropsTheWaitingRequests() {
    start("limits.identity.requests", "1");
    TestClient client = open("ann");
    for (int i = 0; i < 100; i++) {
      client.write(TestClient.create("/n" + i, ""));
    }
    long znodes = ensemble.leader().status().znodes();
    ensemble.settle();

    client.drop();
    ensemble.run(100);

    assertThat(ensemble.leader().status().connections()).isZero();
    assertThat(ensemble.leader().status().znodes()).isLessThan(znodes + 2);
  }

  /** "Aa" and "BB" have the same hash code, and so have all texts that consist of nine of them. */
  @Test
  void guessesWithEqualHashCodes_countSeparately_andRepeatedOnesDoNot() {
    start();
    TestClient repeating = open("");
    TestClient guessing = open("");
    ensemble.settle();
    for (int i = 0; i < 300; i++) {
      repeating.send(new ClientMessage.Auth(repeating.nextXid(), "digest", TestClient.bytes("a")));
    }
    assertThat(repeating.isClosed()).isFalse();

    for (int i = 512; i < 1024 && !guessing.isClosed(); i++) {
      String password = Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB");
      guessing.send(
          new ClientMessage.Auth(guessing.nextXid(), "digest", TestClient.bytes("a:" + password)));
    }
    guessing.assertRefused(ErrorCode.OVERLOADED);
  }
}
