package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: writes continue if the leader's messages are lost in one direction while the links stay up.
 *
 * <p>Method: a client of another real server writes continuously. ElectionBoundTest checks the
 * duration of the gap in simulated time.
 */
@Tag("slow")
class OneWayCutTest extends ServerFixture {
  private static final Duration BOUND = ELECTION_TIMEOUT.multipliedBy(3);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leaderCutInOneDirection_writesGoOn(boolean outgoing) throws InterruptedException {
    start(0);
    int former = ensemble.leader();
    QuorateClient client = clientOf(follower());
    client.create("/a", null);
    client.set("/a", null);

    for (int other : ensemble.followers()) {
      int sender = outgoing ? former : other;
      ensemble.server(sender).running().peers().mute(outgoing ? other : former, true);
    }
    long start = System.nanoTime();
    client.set("/a", null);
    long millis = (System.nanoTime() - start) / 1_000_000;

    System.out.printf(
        "[one-way cut] leader's messages %s lost: a write took %d ms, bound %d ms%n",
        outgoing ? "out" : "in", millis, BOUND.toMillis());
    assertThat(leaderAfter(former)).isNotEqualTo(former);
    ensemble.heal();
    ensemble.awaitEqualStates();
    assertThat(client.get("/a").stat().version()).isEqualTo(2);
  }
}
