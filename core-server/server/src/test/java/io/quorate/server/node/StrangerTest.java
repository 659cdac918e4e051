package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.message.ClientMessage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a client without a session's secret cannot affect that session, not even keep it alive. The
 * session id is public, because each ephemeral znode shows it. Method: a stranger attaches
 * repeatedly, through the leader or a follower.
 */
class StrangerTest {
  private static final long TIMEOUT_MILLIS = 4_000;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void attachesWithoutTheSecret_keepNoDeadSessionAlive(boolean throughLeader) {
    TestEnsemble ensemble = TestEnsemble.serving(3);
    TestServer server = throughLeader ? ensemble.leader() : ensemble.follower();
    TestClient owner = TestClient.open(ensemble, ensemble.follower(), TIMEOUT_MILLIS);
    long session = owner.sessionId();
    ensemble.run(100);

    long waited = 0;
    while (ensemble.leader().node().isSessionOpen(session)) {
      TestClient stranger = new TestClient(ensemble, server);
      stranger.send(new ClientMessage.AttachSession(session, new byte[16], 0));
      ensemble.run(500);
      waited += 500;
      assertThat(waited).as("ms of silence").isLessThanOrEqualTo(2 * TIMEOUT_MILLIS);
      if (ensemble.leader().node().isSessionOpen(session)) {
        stranger.assertRefused(ErrorCode.SESSION_SECRET_MISMATCH);
      }
    }
    assertThat(waited)
        .as("and it was not ended early")
        .isGreaterThanOrEqualTo(TIMEOUT_MILLIS - 600);
  }
}
