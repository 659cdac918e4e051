package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: many connections together cannot put much work in front of a cheap write, and expensive
 * writes still get their turn. Method: the test counts the log entries before a write.
 */
class CrowdTest {
  private static final int CROWD = 40;

  /** The number of writes like {@link #EXPENSIVE} that may be in flight. */
  private static final int ADMITTED = 1;

  private static final WriteOp EXPENSIVE = renewals(16, "/large");

  private final TestEnsemble ensemble = TestEnsemble.serving(3);
  private final TestServer server = ensemble.follower();
  private final TestClient bystander = TestClient.open(ensemble, server);
  private final List<TestClient> crowd =
      Stream.generate(() -> TestClient.open(ensemble, server)).limit(CROWD).toList();
  private long startZxid;

  private static WriteOp renewals(int count, String path) {
    return new WriteOp.Multi(Collections.nCopies(count, new WriteOp.SetExpiry(path, 0)));
  }

  private static WriteOp createLarge(String path, int bytes) {
    return new WriteOp.Create(path, new byte[bytes], CreateMode.PERSISTENT);
  }

  @BeforeEach
  void createZnodes() {
    bystander.write(createLarge("/large", 20_000));
    bystander.write(createLarge("/huge", 1 << 20));
    long xid = bystander.write(TestClient.create("/small", ""));
    ensemble.settle();
    startZxid = bystander.response(xid).zxid();
  }

  private void holdDisks(boolean hold) {
    IntStream.rangeClosed(1, 3).forEach(id -> ensemble.server(id).holdDisk(hold));
    ensemble.settle();
  }

  /** The crowd sends its writes while nothing can be committed. */
  private void attack(WriteOp op) {
    holdDisks(true);
    crowd.forEach(client -> client.write(op));
    ensemble.settle();
  }

  private long entriesBefore(WriteOp op) {
    long xid = bystander.write(op);
    ensemble.settle();
    holdDisks(false);
    assertThat(bystander.result(xid)).isNotInstanceOf(OpResult.Failure.class);
    return bystander.response(xid).zxid() - startZxid - 1;
  }

  private void assertCrowdIsServed() {
    assertThat(crowd)
        .allSatisfy(client -> assertThat(client.result(1)).isInstanceOf(OpResult.MultiDone.class));
  }

  @Test
  void smallMultiOnSmallZnodes_overtakesTheCrowd() {
    attack(EXPENSIVE);

    WriteOp small =
        new WriteOp.Multi(
            List.of(
                TestClient.createEphemeral("/lock"),
                new WriteOp.SetExpiry("/lock", 60_000),
                new WriteOp.Read(new ReadOp.Get("/small"))));

    assertThat(entriesBefore(small)).isEqualTo(ADMITTED);
    assertCrowdIsServed();
  }

  @Test
  void fewOperationsOnAHugeZnode_areExpensiveToo() {
    attack(renewals(2, "/huge"));

    assertThat(entriesBefore(TestClient.set("/small", ""))).isEqualTo(1);
    assertCrowdIsServed();
  }

  @Test
  void writesWithTheMostWork_areInFlightOneAtATime() {
    attack(renewals(16, "/huge"));
    crowd.subList(2, CROWD).forEach(TestClient::drop); // saves their time

    assertThat(entriesBefore(TestClient.set("/small", ""))).isEqualTo(1);
  }

  @Test
  void cheapMultisOfACrowd_areAllInFlightTogether() {
    attack(renewals(4, "/small"));

    assertThat(entriesBefore(TestClient.set("/small", ""))).isEqualTo(CROWD);
  }

  @Test
  void closingTheConnection_doesNotReleaseItsWork() {
    holdDisks(true);
    for (TestClient client : crowd) {
      client.write(EXPENSIVE);
      ensemble.settle();
      client.drop();
      ensemble.settle();
    }

    assertThat(server.status().connections()).isEqualTo(1);
    assertThat(entriesBefore(EXPENSIVE)).isEqualTo(ADMITTED);
  }

  @Test
  void largeTransaction_waitsForOneRoundOfAnEndlessCrowd() {
    attack(EXPENSIVE);
    for (int i = 0; i < 4; i++) {
      crowd.forEach(client -> client.write(EXPENSIVE));
    }

    WriteOp large =
        new WriteOp.Multi(
            IntStream.range(0, 300).mapToObj(i -> createLarge("/n" + i, 3_000)).toList());

    assertThat(entriesBefore(large)).isLessThanOrEqualTo(2 * CROWD);
  }

  @Test
  void lessExpensiveWrite_overtakesTheWaitingCrowd() {
    attack(EXPENSIVE);

    assertThat(entriesBefore(new WriteOp.SetExpiry("/huge", 0))).isEqualTo(ADMITTED);
  }

  @ParameterizedTest
  @CsvSource({"200, 50", "15, 1000"})
  void writesWithManyOrLongIdentities_areExpensiveToo(int count, int chars) {
    List<Identity> identities =
        IntStream.range(0, count)
            .mapToObj(i -> new Identity(Identity.USER, i + "u".repeat(chars)))
            .toList();
    TestClient client = new TestClient(ensemble, server);
    client.verified = identities;
    client.send(TestClient.opening());
    ensemble.settle();
    holdDisks(true);
    for (int i = 0; i < 200; i++) {
      client.write(TestClient.set("/small", ""));
    }

    assertThat(entriesBefore(TestClient.set("/small", ""))).isLessThan(100);
  }

  @Test
  void slowWrites_leaveMostOfTheTimeToOthers() {
    server.afterCommand = command -> ensemble.pause(20);
    crowd.forEach(client -> client.write(EXPENSIVE));
    ensemble.run(1_600);

    // A quarter of the time allows 20 writes, and the credit a few more.
    assertThat(crowd.stream().filter(client -> client.isAnswered(1)).count()).isBetween(18L, 25L);
    long xid = bystander.write(TestClient.set("/small", ""));
    ensemble.settle();
    assertThat(bystander.isAnswered(xid)).isTrue();
    ensemble.run(1_600);
    assertCrowdIsServed();
  }

  @Test
  void slowWrites_getOnlyAShareOfTheTimeThatOtherWritesLeave() {
    TestClient elsewhere = TestClient.open(ensemble, ensemble.leader());
    server.afterCommand = command -> ensemble.pause(20);
    crowd.forEach(client -> client.write(EXPENSIVE));
    for (int i = 0; i < 20; i++) {
      IntStream.range(0, 3).forEach(n -> elsewhere.write(TestClient.set("/small", "")));
      ensemble.run(80);
    }

    // The other writes leave about 400 ms. A quarter allows 5 writes, and the credit a few more.
    assertThat(crowd.stream().filter(client -> client.isAnswered(1)).count()).isBetween(5L, 15L);
  }

  @Test
  void slowWrites_waitAtMostASecond_whileOtherWritesTakeAllTheTime() {
    TestClient elsewhere = TestClient.open(ensemble, ensemble.leader());
    server.afterCommand = command -> ensemble.pause(200);
    crowd.subList(0, 2).forEach(client -> client.write(EXPENSIVE));
    ensemble.settle();
    assertThat(crowd.get(1).isAnswered(1)).isFalse();

    for (int i = 0; i < 6; i++) {
      elsewhere.write(TestClient.set("/small", ""));
      ensemble.settle();
      ensemble.run(10);
    }

    assertThat(crowd.get(1).isAnswered(1)).isTrue();
  }

  @Test
  void ping_isAnsweredWhileAWriteWaits() {
    attack(EXPENSIVE);
    TestClient last = crowd.get(CROWD - 1);

    last.send(new ClientMessage.Ping(1, 0));

    assertThat(last.all(ServerMessage.Pong.class)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesThatAreLostWithTheLeader_doNotBlockLaterOnes(boolean crowdLeaves) {
    TestServer leader = ensemble.leader();
    ensemble.freeze(leader.id);
    crowd.forEach(client -> client.write(EXPENSIVE));
    long xid = bystander.write(EXPENSIVE);
    ensemble.settle();
    if (crowdLeaves) {
      crowd.forEach(TestClient::drop);
      ensemble.settle();
    }

    leader.crash();
    ensemble.run(3_000); // no session expires

    assertThat(bystander.result(xid)).isInstanceOf(OpResult.MultiDone.class);
    if (!crowdLeaves) {
      assertCrowdIsServed();
    }
  }
}
