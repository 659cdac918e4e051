package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.message.ClientMessage;
import org.junit.jupiter.api.Test;

/** Goal: a session expires one timeout after the leader has last heard its own client. */
class SessionExpiryTest {
  private static final long TIMEOUT = 5_000;
  private static final long MOST_OF_IT = TIMEOUT - 500;

  private final TestEnsemble ensemble = TestEnsemble.serving(3);
  private final TestClient client = TestClient.open(ensemble, ensemble.follower(), TIMEOUT);

  private void assertExpiresAfterOneTimeout() {
    ensemble.run(MOST_OF_IT);
    assertThat(ensemble.leader().status().sessions()).as("before the timeout").isOne();
    ensemble.run(1_000);
    assertThat(ensemble.leader().status().sessions()).as("after the timeout").isZero();
  }

  @Test
  void write_restartsTheTimeout() {
    ensemble.run(MOST_OF_IT);

    client.write(TestClient.create("/a", ""));

    assertExpiresAfterOneTimeout();
  }

  @Test
  void attach_restartsTheTimeout() {
    ensemble.run(MOST_OF_IT);

    client.attachAt(ensemble.leader());

    assertExpiresAfterOneTimeout();
  }

  /** Each client can read the id of a session from its ephemeral znodes. */
  @Test
  void attachWithAWrongSecret_doesNotKeepTheSession() {
    ensemble.run(MOST_OF_IT);

    new TestClient(ensemble, ensemble.follower())
        .send(new ClientMessage.AttachSession(client.sessionId(), new byte[16], 0));

    ensemble.run(1_000);
    assertThat(ensemble.leader().status().sessions()).isZero();
  }

  /** The old leader may have confirmed a ping just before its crash. */
  @Test
  void newLeader_givesAWholeTimeout() {
    ensemble.run(MOST_OF_IT);

    ensemble.leader().crash();
    ensemble.awaitServing();

    assertExpiresAfterOneTimeout();
  }
}
