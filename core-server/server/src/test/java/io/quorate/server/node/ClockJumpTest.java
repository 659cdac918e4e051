package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Goal: a wall clock that is ahead deletes no znode early, because locks rely on expiries. See ADR
 * 0049.
 */
class ClockJumpTest {
  private static final long HOUR = 3_600_000;
  private static final long LIFETIME = 20_000;
  private static final String PATH = "/x";

  private final TestEnsemble ensemble = TestEnsemble.serving(3);
  private final TestClient client = TestClient.open(ensemble, ensemble.leader(), 60_000);

  /** The ways to give a znode a due time. */
  enum Lifetime {
    CREATED_WITH_EXPIRY(create(CreateMode.PERSISTENT, 0, LIFETIME)),
    EPHEMERAL_WITH_EXPIRY(create(CreateMode.EPHEMERAL, 0, LIFETIME)),
    TIME_TO_LIVE(create(CreateMode.PERSISTENT_TTL, LIFETIME, 0)),
    EXPIRY_SET_LATER(
        new WriteOp.Multi(
            List.of(create(CreateMode.PERSISTENT, 0, 0), new WriteOp.SetExpiry(PATH, LIFETIME))));

    @SuppressWarnings("ImmutableEnumChecker") // nothing changes an operation
    final WriteOp op;

    Lifetime(WriteOp op) {
      this.op = op;
    }
  }

  private static WriteOp create(CreateMode mode, long ttl, long expireAfter) {
    return new WriteOp.Create(PATH, null, mode, Acl.OPEN, ttl, expireAfter);
  }

  private OpResult write(WriteOp op) {
    long xid = client.write(op);
    ensemble.settle();
    return client.result(xid);
  }

  private boolean exists() {
    TestClient reader = TestClient.open(ensemble, ensemble.leader());
    long xid = reader.read(new ReadOp.Children("/", "", 100));
    ensemble.settle();
    return ((OpResult.ChildNames) reader.result(xid)).names().contains(PATH.substring(1));
  }

  private long now() {
    return ensemble.clock(1).monotonicNanos() / 1_000_000;
  }

  private void assertEndsAt(long millis) {
    ensemble.run(millis - now() - 20);
    assertThat(exists()).as("exists just before its end").isTrue();
    ensemble.run(1_000);
    assertThat(exists()).as("exists a second after its end").isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void jumpAtTheLeader_changesNoLifetime(Lifetime lifetime) {
    long end = now() + LIFETIME;
    write(lifetime.op);
    ensemble.run(1_000);

    ensemble.setWallClock(ensemble.leader().id, HOUR);

    assertEndsAt(end);
  }

  @ParameterizedTest
  @EnumSource
  void nextLeaderWhoseClockWasAlwaysAhead_changesNoLifetime(Lifetime lifetime) {
    TestServer first = ensemble.leader();
    for (int id = 1; id <= 3; id++) {
      if (id != first.id) {
        ensemble.setWallClock(id, HOUR);
        ensemble.server(id).crash();
        ensemble.server(id).restart();
        ensemble.awaitServing();
      }
    }
    assertThat(ensemble.leader()).isSameAs(first);
    long end = now() + LIFETIME;
    write(lifetime.op);
    ensemble.run(1_000);

    first.crash();
    ensemble.await("another leader", () -> ensemble.follower().serves());
    ensemble.awaitServing();

    assertEndsAt(end);
  }

  @ParameterizedTest
  @EnumSource
  void lifetimeThatBeginsAfterAJump_endsOnTime(Lifetime lifetime) {
    ensemble.setWallClocks(HOUR);
    long end = now() + LIFETIME;
    write(lifetime.op);

    assertEndsAt(end);
  }

  @Test
  void writesThatKeepTheExpiry_keepItsTimer() {
    long end = now() + LIFETIME;
    write(Lifetime.CREATED_WITH_EXPIRY.op);
    ensemble.run(5_000);
    ensemble.setWallClocks(HOUR);

    write(TestClient.set(PATH, "recalled"));
    write(new WriteOp.SetAcl(PATH, Acl.OPEN, WriteOp.ANY_VERSION));
    OpResult undone =
        write(
            new WriteOp.Multi(
                List.of(
                    new WriteOp.SetExpiry(PATH, 1),
                    new WriteOp.Delete(PATH, WriteOp.ANY_VERSION),
                    new WriteOp.Delete("/missing", WriteOp.ANY_VERSION))));

    assertThat(((OpResult.Failure) undone).code()).isEqualTo(ErrorCode.NO_NODE);
    assertEndsAt(end);
  }

  @Test
  void renewalThatTheLeaderHasNotAppliedYet_survivesASweepAfterAJump() {
    write(create(CreateMode.PERSISTENT, 0, 100));
    for (int id = 1; id <= 3; id++) {
      ensemble.server(id).holdDisk(true);
    }
    client.write(new WriteOp.SetExpiry(PATH, LIFETIME));
    ensemble.settle();
    ensemble.setWallClocks(HOUR);
    ensemble.run(1_000);

    for (int id = 1; id <= 3; id++) {
      ensemble.server(id).holdDisk(false);
    }
    ensemble.settle();

    assertEndsAt(now() + LIFETIME);
  }

  @Test
  void restartOfAllServers_countsTheDowntime_andLaterJumpsDoNot() {
    long end = now() + LIFETIME;
    write(Lifetime.CREATED_WITH_EXPIRY.op);
    for (int id = 1; id <= 3; id++) {
      ensemble.server(id).crash();
    }
    ensemble.pause(10_000);
    for (int id = 1; id <= 3; id++) {
      ensemble.server(id).restart();
    }
    ensemble.awaitServing();
    ensemble.run(100);

    ensemble.setWallClocks(HOUR);

    assertEndsAt(end);
  }

  /** The others restart, and one of them leads next. */
  @ParameterizedTest
  @CsvSource({"1000000, 0", "1, 0", "1000000, -31536000000", "1, -31536000000"})
  void restartAfterAJumpAtTheLeader_endsNoLifetimeEarly_andNoneMuchLater(
      int commandsPerSnapshot, long errorAtStartMillis) {
    ensemble.config = ensemble.config.with("snapshot.every.commands", commandsPerSnapshot);
    TestServer first = ensemble.leader();
    long end = now() + LIFETIME;
    write(Lifetime.CREATED_WITH_EXPIRY.op);
    ensemble.setWallClock(first.id, HOUR);
    write(TestClient.create("/after-the-jump", ""));
    for (int round = 0; round < 2; round++) { // the first restart takes the snapshots
      for (int id = 1; id <= 3; id++) {
        if (id != first.id) {
          ensemble.server(id).crash();
          ensemble.setWallClock(id, errorAtStartMillis);
          ensemble.server(id).restart();
          ensemble.setWallClock(id, -errorAtStartMillis);
          ensemble.awaitServing();
          write(TestClient.set("/after-the-jump", ""));
          ensemble.run(200);
        }
      }
    }
    long latest = now() + LIFETIME;

    first.crash();
    ensemble.run(end - now() - 20);

    assertThat(exists()).isTrue();
    ensemble.run(latest - now() + 1_000);
    assertThat(exists()).isFalse();
  }

  @Test
  void startWithAClockThatIsBehind_delaysARenewedZnodeByItsLifetime_notByItsAge() {
    TestEnsemble single = new TestEnsemble(1, "snapshot.every.commands", 1);
    single.awaitServing();
    TestClient owner = TestClient.open(single, single.leader(), 60_000);
    owner.write(create(CreateMode.PERSISTENT, 0, 0));
    single.run(30_000);
    owner.write(new WriteOp.SetExpiry(PATH, 2_000));
    single.run(1_000);

    single.server(1).crash();
    single.setWallClocks(-HOUR);
    single.server(1).restart();
    single.setWallClocks(HOUR);
    single.run(3_000);

    TestClient reader = TestClient.open(single, single.leader());
    long xid = reader.read(new ReadOp.Children("/", "", 100));
    single.settle();
    assertThat(((OpResult.ChildNames) reader.result(xid)).names()).containsExactly("zookeeper");
  }
}
