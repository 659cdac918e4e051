package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.codec.PeerMessageCodec;
import io.quorate.server.replication.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Goal: followers commit by themselves while reads stay linearizable, and the servers store no
 * answers for ZooKeeper's clients.
 */
class ShortWritesTest {

  @Test
  void followersCommitByThemselves() {
    TestEnsemble ensemble = TestEnsemble.serving(5);
    TestClient client = TestClient.open(ensemble, ensemble.follower());

    client.write(TestClient.create("/a", ""));
    ensemble.settle();

    List<Message.CountedVoter> voters = List.of(new Message.CountedVoter(1, 1));
    for (Message ack :
        List.of(new Message.LeaderAck(1, 1, 2, voters), new Message.PeerAck(1, 1, 1))) {
      assertThat(ensemble.messageTypes).contains(PeerMessageCodec.encode(ack)[0]);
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

  @Test
  void answerForZooKeepersClient_isNotStored_butItsWriteHappensOnce() {
    TestEnsemble ensemble = new TestEnsemble(1, "snapshot.every.commands", 2);
    ensemble.awaitServing();
    TestServer server = ensemble.server(1);
    TestClient client = TestClient.open(ensemble, server);
    client.speaksZooKeeper = true;
    client.write(TestClient.create("/a", ""));
    client.write(TestClient.set("/a", "x"));
    ensemble.run(500);
    assertThat(server.status().replica().snapshotZxid()).isEqualTo(server.status().appliedZxid());
    server.crash();
    server.restart();
    ensemble.awaitServing();

    TestClient moved = client.attachAt(server);
    long again = moved.writeAgain(2, TestClient.set("/a", "x"));
    long read = moved.read(new ReadOp.Get("/a"));
    ensemble.settle();

    assertThat(moved.result(again)).isEqualTo(OpResult.Failure.of(ErrorCode.OUTCOME_UNKNOWN));
    assertThat(((OpResult.Data) moved.result(read)).stat().version()).isEqualTo(1);
  }
}
