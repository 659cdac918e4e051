package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.status.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Goal: a server that has a leader but is still replaying committed entries reports this and serves
 * no clients.
 *
 * <p>Method: a log without a snapshot, whose entries are slow to apply.
 */
class ReplayTest {
  private static final int WRITES = 600;

  /**
   * The time to apply one entry. The whole replay takes longer than the shortest session timeout.
   */
  private static final long APPLY_MILLIS = 6;

  private static void write(TestEnsemble ensemble, TestClient client) {
    for (int i = 0; i < WRITES; i++) {
      client.write(TestClient.create("/" + i, "x"));
    }
    ensemble.settle();
  }

  private static void applySlowly(TestEnsemble ensemble, TestServer server) {
    server.afterCommand = command -> ensemble.pause(APPLY_MILLIS);
  }

  /** Runs a single server until it serves, and returns the statuses that it reported before. */
  private static List<NodeStatus> pictures(TestEnsemble ensemble, TestServer server) {
    List<NodeStatus> pictures = new ArrayList<>();
    for (int turn = 0; turn < 10_000 && !server.serves(); turn++) {
      ensemble.pause(10);
      server.tick();
      server.turn();
      pictures.add(server.status());
    }
    return pictures;
  }

  @Test
  void longLog_staysOnDisk_whileTheSnapshotLoads() {
    TestEnsemble ensemble = new TestEnsemble(1, "snapshot.every.commands", "500");
    ensemble.awaitServing();
    TestServer server = ensemble.server(1);
    TestClient client = TestClient.open(ensemble, server);
    write(ensemble, client);
    ensemble.await("a snapshot", () -> server.status().replica().snapshotZxid() > 0);
    for (int i = 0; i < 40; i++) {
      client.write(TestClient.set("/0", "x".repeat(1_000_000)));
      ensemble.settle();
    }
    long digest = server.status().digest();
    server.crash();
    server.snapshotsHeld = true;
    server.logReads = 0;
    server.start();

    ensemble.run(3_000);
    assertThat(server.logReads).as("reads of at most one large entry").isBetween(1L, 20L);

    server.snapshotsHeld = false;
    ensemble.awaitServing();
    assertThat(server.status().digest()).isEqualTo(digest);
  }

  @Test
  void restartedServer_servesOnceItHasReplayedItsLog_andTellsHowFarItIs() {
    TestEnsemble ensemble = TestEnsemble.serving(1);
    TestServer server = ensemble.server(1);
    write(ensemble, TestClient.open(ensemble, server));
    long committed = server.status().replica().committedZxid();
    server.crash();
    applySlowly(ensemble, server);
    server.start();

    List<NodeStatus> pictures = pictures(ensemble, server);

    assertThat(pictures)
        .filteredOn(picture -> picture.appliedZxid() < committed)
        .isNotEmpty()
        .noneMatch(NodeStatus::serving);
    assertThat(pictures)
        .extracting(picture -> picture.more().reason())
        .anyMatch(reason -> reason.matches("replays its log: [1-9]\\d* entries are left"));
    assertThat(pictures.get(pictures.size() - 1).serving()).isTrue();
  }

  @Test
  void clientThatComesDuringAReplay_isRefusedWithTheReason_andServedAfterIt() {
    TestEnsemble ensemble = TestEnsemble.serving(1);
    TestServer server = ensemble.server(1);
    TestClient before = TestClient.open(ensemble, server, 2_000);
    before.write(TestClient.createEphemeral("/mine"));
    write(ensemble, before);
    server.crash();
    applySlowly(ensemble, server);
    server.start();
    while (!server.status().more().reason().startsWith("replays")) {
      ensemble.pause(10);
      server.tick();
      server.turn();
    }

    TestClient early = new TestClient(ensemble, server);
    early.post(TestClient.opening());
    server.turn();
    assertThat(early.only(ServerMessage.Refused.class).code()).isEqualTo(ErrorCode.NOT_SERVING);
    assertThat(early.only(ServerMessage.Refused.class).reason()).contains("replays its log: ");

    // The replay outlasts the session timeout, but the client could not reach the server in that
    // time.
    pictures(ensemble, server);
    ensemble.run(1_000);
    TestClient after = before.attachAt(server);
    long read = after.read(new ReadOp.Exists("/mine"));
    ensemble.settle();
    assertThat(after.result(read).toString()).contains("czxid");
  }

  @Test
  void followerThatComesBack_servesOnceItHasWhatTheLeaderHadCommitted() {
    TestEnsemble ensemble = TestEnsemble.serving(3);
    TestServer behind = ensemble.follower();
    behind.crash();
    write(ensemble, TestClient.open(ensemble, ensemble.leader()));
    long committed = ensemble.leader().status().replica().committedZxid();
    List<NodeStatus> pictures = new ArrayList<>();
    behind.afterCommand =
        command -> {
          ensemble.pause(1);
          pictures.add(behind.status());
        };

    behind.restart();
    ensemble.await("the follower serves", behind::serves);

    assertThat(pictures).hasSizeGreaterThan(WRITES).noneMatch(NodeStatus::serving);
    assertThat(behind.status().appliedZxid()).isGreaterThanOrEqualTo(committed);
  }
}
