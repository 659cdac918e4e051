package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.divergence.DigestExchange;
import io.quorate.server.statemachine.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A diverged replica is detected, stops, rebuilds its state and rejoins. If that is impossible,
 * writes stop.
 */
class DivergenceTest {
  private static final int SNAPSHOT_ENTRIES = 20;
  private static final String POISON = "/poison";

  private final TestEnsemble ensemble =
      new TestEnsemble(3, "snapshot.every.commands", SNAPSHOT_ENTRIES);

  DivergenceTest() {
    ensemble.awaitServing();
  }

  /** Alters {@link #POISON} once after its creation, as bad memory or a bug would. */
  private static void alterOnce(TestServer victim, String data) {
    victim.afterCommand =
        command -> {
          if (isPoison(command)) {
            victim.afterCommand = other -> {};
            victim.alter(POISON, data);
          }
        };
  }

  /** Alters it on every replay too, as a deterministic bug would. */
  private static void alterAlways(TestServer victim, String data) {
    victim.afterCommand =
        command -> {
          if (isPoison(command)) {
            victim.alter(POISON, data);
          }
        };
  }

  private static boolean isPoison(Command command) {
    return command instanceof Command.Write write
        && write.op() instanceof WriteOp.Create create
        && create.path().equals(POISON);
  }

  private long digestOf(int id) {
    return ensemble.server(id).status().digest();
  }

  private void assertEqualStates() {
    ensemble.awaitServing();
    ensemble.run(500);
    long applied = ensemble.server(1).status().appliedZxid();
    for (int id = 2; id <= 3; id++) {
      assertThat(ensemble.server(id).status().appliedZxid()).isEqualTo(applied);
      assertThat(digestOf(id)).as("digest of server %s", id).isEqualTo(digestOf(1));
    }
  }

  private void write(TestClient client, int count) {
    for (int i = 0; i < count; i++) {
      client.write(TestClient.create("/n" + client.lastNumber, "x"));
    }
    ensemble.settle();
  }

  /**
   * Triggers the alteration, and returns the milliseconds until the server has rebuilt its state.
   */
  private long poison(TestClient client, TestServer victim) {
    alterOnce(victim, "bad");
    long write = client.write(TestClient.create(POISON, "good"));
    ensemble.settle();
    assertThat(client.result(write)).isInstanceOf(OpResult.Created.class);
    long millis = 0;
    while (victim.divergences.isEmpty() && millis < 5_000) {
      ensemble.run(10);
      millis += 10;
    }
    return millis;
  }

  private static void assertDetectedInTime(long millis) {
    System.out.println("divergence detected after " + millis + " ms");
    assertThat(millis).isLessThan(1_000);
  }

  @Test
  void followerThatDiverges_isFoundWithinASecond_rebuildsAndRejoins() {
    TestServer victim = ensemble.follower();
    TestClient client = TestClient.open(ensemble, ensemble.leader());
    write(client, 3 * SNAPSHOT_ENTRIES);
    ensemble.run(500);

    assertDetectedInTime(poison(client, victim));
    assertEqualStates();

    assertThat(victim.divergences).hasSize(1);
    TestClient reader = TestClient.open(ensemble, victim);
    long read = reader.read(new ReadOp.Get(POISON));
    ensemble.settle();
    assertThat(reader.text(read)).isEqualTo("good");
    for (int id = 1; id <= 3; id++) {
      assertThat(ensemble.server(id).status().more().alarmZxid()).isZero();
      assertThat(ensemble.server(id).divergences).hasSize(id == victim.id ? 1 : 0);
    }
  }

  @Test
  void leaderThatDiverges_laysDownLeadership_rebuildsAndRejoins() {
    TestServer victim = ensemble.leader();
    TestServer other = ensemble.follower();
    TestClient client = TestClient.open(ensemble, other);
    write(client, 30);
    ensemble.run(500);

    assertDetectedInTime(poison(client, victim));
    assertEqualStates();

    assertThat(victim.divergences).hasSize(1);
    TestClient reader = TestClient.open(ensemble, victim);
    long read = reader.read(new ReadOp.Get(POISON));
    ensemble.settle();
    assertThat(reader.text(read)).isEqualTo("good");
  }

  /** Alters a server that writes its next snapshot before the next digest round. */
  private TestServer poisonBeforeSnapshot(TestClient client, TestServer victim) {
    write(client, SNAPSHOT_ENTRIES + 5);
    ensemble.run(500);
    write(client, SNAPSHOT_ENTRIES / 2);
    ensemble.run(500);
    assertThat(victim.storage.newestSnapshot()).isNotZero();
    alterOnce(victim, "bad");
    client.write(TestClient.create(POISON, "good"));
    write(client, SNAPSHOT_ENTRIES);
    return victim;
  }

  @Test
  void stateThatWasNotFoundToAgree_isInNoSnapshot() {
    TestServer victim = ensemble.follower();
    TestClient client = TestClient.open(ensemble, ensemble.leader());
    poisonBeforeSnapshot(client, victim);
    long right = victim.storage.newestSnapshot();
    ensemble.await("the divergence is found", () -> !victim.divergences.isEmpty());

    assertThat(victim.storage.newestSnapshot()).isEqualTo(right);
    assertThat(victim.divergences.get(0).trustedZxid()).isGreaterThanOrEqualTo(right);
    assertEqualStates();
    assertThat(victim.divergences).as("one rebuild was enough").hasSize(1);
  }

  @Test
  void serverThatDivergedAndCrashed_isRebuiltFromTheSnapshotItBeganWith() {
    TestServer victim = ensemble.follower();
    TestClient client = TestClient.open(ensemble, ensemble.leader());
    poisonBeforeSnapshot(client, victim);
    victim.crash();
    alterOnce(victim, "bad");
    victim.restart();

    ensemble.await("the divergence is found", () -> !victim.divergences.isEmpty());
    assertEqualStates();
    assertThat(victim.divergences).hasSize(1);
  }

  @Test
  void stateAlteredBehindTheStateMachine_isFoundBeforeItIsInASnapshot() {
    TestServer victim = ensemble.follower();
    TestClient client = TestClient.open(ensemble, ensemble.leader());
    AtomicReference<byte[]> inMemory = new AtomicReference<>(new byte[1]);
    victim.afterCommand =
        command -> {
          if (command instanceof Command.OpenSession open) {
            inMemory.set(open.secretHash());
          }
        };
    TestClient.open(ensemble, ensemble.leader());
    ensemble.run(500);
    inMemory.get()[0] ^= 1; // the incremental digest does not notice this
    write(client, SNAPSHOT_ENTRIES);
    ensemble.await("the divergence is found", () -> !victim.divergences.isEmpty());
    assertThat(victim.storage.newestSnapshot()).isZero();
    assertEqualStates();
  }

  @Test
  void threeDifferentStates_stopWritesWithAnAlarmAndNotReads() {
    TestClient client = TestClient.open(ensemble, ensemble.leader());
    List<TestClient> readers = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      readers.add(TestClient.open(ensemble, ensemble.server(id)));
    }
    write(client, 5);
    ensemble.run(500);
    int number = 0;
    for (int id = 1; id <= 3; id++) {
      if (!ensemble.server(id).leads()) {
        alterOnce(ensemble.server(id), "bad" + ++number);
      }
    }
    client.write(TestClient.create(POISON, "good"));
    ensemble.settle();
    long zxid = ensemble.leader().status().appliedZxid();
    ensemble.run(1_000);

    for (int id = 1; id <= 3; id++) {
      assertThat(ensemble.server(id).status().more().alarmZxid()).isEqualTo(zxid);
      assertThat(ensemble.server(id).divergences).isEmpty();
    }
    long write = client.write(TestClient.create("/late", "x"));
    ensemble.run(2_000);
    assertThat(client.isAnswered(write)).isFalse();
    // New clients are refused instead of waiting forever.
    for (int id = 1; id <= 3; id++) {
      TestClient opening = new TestClient(ensemble, ensemble.server(id));
      opening.send(TestClient.opening());
      assertHeld(opening);
      assertHeld(readers.get(id - 1).attaching(ensemble.server(id % 3 + 1), 0));
    }
    // Reads continue for clients that are not waiting for their own write.
    for (TestClient reader : readers) {
      long read = reader.read(new ReadOp.Get("/n1"));
      ensemble.run(100);
      assertThat(reader.text(read)).isEqualTo("x");
    }
  }

  private static void assertHeld(TestClient client) {
    client.assertRefused(ErrorCode.NOT_SERVING);
    assertThat(client.only(ServerMessage.Refused.class).reason())
        .contains("accepts no writes: ")
        .contains("the states of the servers differ at ");
  }

  private TestServer third(TestServer one, TestServer other) {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(ensemble::server)
        .filter(server -> server != one && server != other)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void openingUnderWayWhenTheAlarmBegins_isRefusedWithIt() {
    TestServer away = ensemble.follower();
    away.crash();
    TestServer leader = ensemble.leader();
    TestServer other = third(away, leader);
    TestClient client = TestClient.open(ensemble, leader);
    write(client, 5);
    ensemble.run(500);
    alterOnce(other, "bad");
    client.write(TestClient.create(POISON, "good"));
    ensemble.settle();

    List<TestClient> late = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      TestClient opening = new TestClient(ensemble, other);
      opening.send(TestClient.opening());
      late.add(opening);
      ensemble.run(10);
    }

    assertThat(leader.status().more().alarmZxid()).isNotZero();
    for (TestClient opening : late) {
      assertThat(opening.received).as("each is told something").hasSize(1);
    }
    assertHeld(late.get(late.size() - 1));
  }

  @Test
  void serverThatDiffersAgainAfterItsRebuild_raisesTheAlarm() {
    TestServer victim = ensemble.follower();
    TestClient client = TestClient.open(ensemble, ensemble.leader());
    write(client, 5);
    ensemble.run(500);
    alterAlways(victim, "bad");
    client.write(TestClient.create(POISON, "good"));
    ensemble.run(2_000);

    assertThat(victim.divergences).hasSize(1);
    assertThat(victim.serves()).as("it shows its state to nobody").isFalse();
    for (int id = 1; id <= 3; id++) {
      assertThat(ensemble.server(id).status().more().alarmZxid()).as("alarm at %s", id).isNotZero();
    }
    long write = client.write(TestClient.create("/late", "x"));
    long read = client.read(new ReadOp.Get("/n1"));
    ensemble.run(1_000);
    assertThat(client.isAnswered(write)).isFalse();
    assertThat(client.isAnswered(read)).as("it stands behind the write").isFalse();

    victim.crash();
    ensemble.run(2_000);

    assertThat(ensemble.leader().status().more().alarmZxid()).isZero();
    assertThat(client.result(write)).isInstanceOf(OpResult.Created.class);
    assertThat(client.isAnswered(read)).isTrue();
  }

  @Test
  void twoThatDiffer_waitForTheThird_whichDecides() {
    TestServer away = ensemble.follower();
    away.crash();
    TestServer leader = ensemble.leader();
    TestServer victim = third(away, leader);
    TestClient client = TestClient.open(ensemble, leader);
    write(client, 5);
    ensemble.run(500);
    alterOnce(victim, "bad");
    client.write(TestClient.create(POISON, "good"));
    ensemble.run(DigestExchange.ANSWER_TIMEOUT_NANOS / 1_000_000 + 500);
    assertThat(leader.status().more().alarmZxid()).isNotZero();
    assertThat(victim.divergences).isEmpty();
    long write = client.write(TestClient.create("/late", "x"));

    away.restart();
    ensemble.await("the divergence is found", () -> !victim.divergences.isEmpty());
    ensemble.await("the alarm ends", () -> ensemble.leader().status().more().alarmZxid() == 0);
    ensemble.run(1_000);

    assertEqualStates();
    assertThat(client.result(write)).isInstanceOf(OpResult.Created.class);
  }
}
