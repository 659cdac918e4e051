package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A planned stop: the leader hands over, accepted requests are answered, and clients move. */
class DepartureTest {
  private static final WriteOp SEQUENTIAL =
      new WriteOp.Create("/q-", null, CreateMode.PERSISTENT_SEQUENTIAL);

  /** {@code settle} lets no time pass, so no step may wait for a timeout. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void leader_hasASuccessorBeforeItsClientsMove_withoutATimeout(int servers) {
    TestEnsemble ensemble = TestEnsemble.serving(servers);
    for (int round = 0; round < servers; round++) {
      TestServer leaving = ensemble.leader();
      TestClient moving = TestClient.open(ensemble, leaving);
      TestClient staying = TestClient.open(ensemble, ensemble.follower());
      long accepted = moving.write(SEQUENTIAL);
      leaving.turn();

      leaving.node().depart();
      long duringHandover = moving.write(SEQUENTIAL);
      long forwarded = staying.write(SEQUENTIAL);
      ensemble.settle();

      assertThat(leaving.node().hasDeparted()).isTrue();
      assertThat(leaving.status().replica().leaderId())
          .isEqualTo(ensemble.leader().id)
          .isNotEqualTo(leaving.id);
      assertThat(moving.result(accepted)).isInstanceOf(OpResult.Created.class);
      assertThat(moving.result(duringHandover)).isInstanceOf(OpResult.Created.class);
      moving.assertRefused(ErrorCode.CLOSING);
      assertThat(staying.result(forwarded)).isInstanceOf(OpResult.Created.class);
      assertThat(staying.isClosed()).isFalse();
      leaving.crash();
      moving.attachAt(ensemble.leader());
      leaving.restart();
      ensemble.awaitServing();
      ensemble.run(100);
    }
  }

  @Test
  void follower_answersAcceptedWrites_andAppliesNoOthers() {
    TestEnsemble ensemble = TestEnsemble.serving(3);
    TestServer leaving = ensemble.follower();
    long epoch = leaving.status().replica().epoch();
    TestClient busy = TestClient.open(ensemble, leaving);
    TestClient idle = TestClient.open(ensemble, leaving);
    leaving.holdDisk(true);
    long accepted = busy.write(TestClient.create("/accepted", ""));
    ensemble.settle();

    leaving.node().depart();
    ensemble.settle();
    long late = busy.write(TestClient.create("/late", ""));
    ensemble.settle();

    idle.assertRefused(ErrorCode.CLOSING);
    assertThat(leaving.node().hasDeparted()).isFalse();
    leaving.holdDisk(false);
    ensemble.settle();
    assertThat(leaving.node().hasDeparted()).isTrue();
    assertThat(busy.result(accepted)).isInstanceOf(OpResult.Created.class);
    assertThat(busy.isAnswered(late)).isFalse();
    busy.assertRefused(ErrorCode.CLOSING);
    TestClient moved = busy.attachAt(ensemble.leader());
    long read = moved.read(new ReadOp.Get("/late"));
    ensemble.settle();
    assertThat(moved.failure(read)).isEqualTo(ErrorCode.NO_NODE);
    assertThat(ensemble.leader().status().replica().epoch()).isEqualTo(epoch);
  }

  @Test
  void leavingServer_isNotReady_andAcceptsNoSession() {
    TestEnsemble ensemble = TestEnsemble.serving(3);
    TestServer leaving = ensemble.follower();

    leaving.node().depart();
    TestClient client = new TestClient(ensemble, leaving);
    client.send(TestClient.opening());

    client.assertRefused(ErrorCode.NOT_SERVING);
    assertThat(client.refusal()).endsWith("is shutting down");
    assertThat(leaving.serves()).isFalse();
  }

  /** Covers a single server, and one of two servers. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void leaderWhoseStopEndsTheQuorum_answersAndDepartsWithoutAnElection(int servers) {
    TestEnsemble ensemble = TestEnsemble.serving(servers);
    TestServer leaving = ensemble.leader();
    long epoch = leaving.status().replica().epoch();
    TestClient client = TestClient.open(ensemble, leaving);
    long write = client.write(SEQUENTIAL);

    leaving.node().depart();
    ensemble.settle();

    assertThat(leaving.node().hasDeparted()).isTrue();
    assertThat(client.result(write)).isInstanceOf(OpResult.Created.class);
    assertThat(leaving.status().replica().epoch()).isEqualTo(epoch);
  }

  @Test
  void serverWithoutQuorum_doesNotWaitForAnswers() {
    TestEnsemble ensemble = TestEnsemble.serving(3);
    TestServer leaving = ensemble.follower();
    TestClient client = TestClient.open(ensemble, leaving);
    ensemble.isolate(leaving.id);
    client.write(SEQUENTIAL);

    leaving.node().depart();
    ensemble.settle();

    assertThat(leaving.node().hasDeparted()).isTrue();
  }

  @Test
  void leader_doesNotWaitForAHangingFollower() {
    TestEnsemble ensemble = TestEnsemble.serving(3);
    TestServer leaving = ensemble.leader();
    ensemble.freeze(ensemble.follower().id);

    leaving.node().depart();
    ensemble.settle();

    assertThat(leaving.node().hasDeparted()).isTrue();
    assertThat(ensemble.leader()).isNotSameAs(leaving);
  }

  @Test
  void leader_stopsWaitingWhenTheOthersStopToo() {
    TestEnsemble ensemble = TestEnsemble.serving(3);
    TestServer leaving = ensemble.leader();

    leaving.node().depart();
    for (int id = 1; id <= 3; id++) {
      if (id != leaving.id) {
        ensemble.server(id).crash();
      }
    }
    ensemble.settle();

    assertThat(leaving.node().hasDeparted()).isTrue();
  }
}
