package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.ErrorCode;
import io.quorate.data.OpResult;
import io.quorate.data.ReadOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.codec.PeerMessageCodec;
import io.quorate.server.replication.Message;
import io.quorate.server.statemachine.StateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: version 3 saves a round trip and the answers for ZooKeeper's clients. Reads stay
 * linearizable, and older servers get nothing that they do not know.
 */
class ShortWritesTest {
  private static TestEnsemble withOldest(int version, int servers, Object... settings) {
    TestEnsemble ensemble = new TestEnsemble(servers, settings);
    TestServer oldest = ensemble.server(servers);
    oldest.crash();
    oldest.stateMachineVersionMax = version;
    oldest.restart();
    ensemble.awaitServing();
    return ensemble;
  }

  @ParameterizedTest
  @ValueSource(ints = {StateMachine.SECOND_VERSION, StateMachine.THIRD_VERSION})
  void followersCommitByThemselves_onlyIfAllServersCan(int version) {
    TestEnsemble ensemble = withOldest(version, 5);
    TestClient client = TestClient.open(ensemble, ensemble.follower());

    client.write(TestClient.create("/a", ""));
    ensemble.settle();

    List<Message.CountedVoter> voters = List.of(new Message.CountedVoter(1, 1));
    for (Message ack :
        List.of(new Message.LeaderAck(1, 1, 2, voters), new Message.PeerAck(1, 1, 1))) {
      assertThat(ensemble.messageTypes.contains(PeerMessageCodec.encode(ack)[0]))
          .isEqualTo(version >= StateMachine.THIRD_VERSION);
    }
  }

  @Test
  void disksOfAllFollowersHang_pingsOvertakeTheReadsThatWait() {
    TestEnsemble ensemble = TestEnsemble.serving(3);
    TestServer leader = ensemble.leader();
    TestClient writer = TestClient.open(ensemble, leader);
    TestClient reader = TestClient.open(ensemble, leader);
    for (int id = 1; id <= 3; id++) {
      ensemble.server(id).holdDisk(id != leader.id);
    }
    writer.write(TestClient.create("/a", "x"));
    ensemble.settle();

    long read = reader.read(new ReadOp.Get("/a"), 0, true);
    writer.send(new ClientMessage.Ping(7, 0));

    assertThat(writer.received).hasAtLeastOneElementOfType(ServerMessage.Pong.class);
    assertThat(reader.isAnswered(read)).isFalse();
    ensemble.follower().holdDisk(false);
    ensemble.settle();
    assertThat(reader.text(read)).isEqualTo("x");
  }

  @ParameterizedTest
  @ValueSource(ints = {StateMachine.SECOND_VERSION, StateMachine.THIRD_VERSION})
  void answerForZooKeepersClient_isNotStored_butItsWriteHappensOnce(int version) {
    TestEnsemble ensemble = withOldest(version, 1, "snapshot.every.commands", 2);
    TestServer server = ensemble.server(1);
    TestClient client = TestClient.open(ensemble, server);
    client.speaksZooKeeper = true;
    client.write(TestClient.create("/a", ""));
    long set = client.write(TestClient.set("/a", "x"));
    ensemble.run(500);
    assertThat(server.status().replica().snapshotZxid()).isEqualTo(server.status().appliedZxid());
    server.crash();
    server.restart();
    ensemble.awaitServing();

    TestClient moved = client.attachAt(server);
    long again = moved.writeAgain(2, TestClient.set("/a", "x"));
    long read = moved.read(new ReadOp.Get("/a"));
    ensemble.settle();

    assertThat(moved.result(again))
        .isEqualTo(
            version >= StateMachine.THIRD_VERSION
                ? OpResult.Failure.of(ErrorCode.OUTCOME_UNKNOWN)
                : client.result(set));
    assertThat(((OpResult.Data) moved.result(read)).stat().version()).isEqualTo(1);
  }
}
