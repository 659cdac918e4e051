package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ConnectionState;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.CreateMode;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: advancing the clock in a test has the same effect on servers and clients as real time. */
@QuorateEnsemble(servers = 3)
@Tag("slow")
class AdvanceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final EmbeddedEnsemble ensemble;

  AdvanceTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  private QuorateClient client(String name) {
    return ensemble.client(ensemble.clientBuilder(name).sessionTimeout(TIMEOUT));
  }

  @Test
  void whoStandsStill_losesItsSession_andOnlyThat() throws InterruptedException {
    QuorateClient frozen = client("frozen");
    QuorateClient alive = client("alive");
    frozen.create("/of-frozen", null, CreateMode.EPHEMERAL);
    alive.create("/of-alive", null, CreateMode.EPHEMERAL);
    long session = alive.sessionId();

    try (Subscription freeze = ensemble.freeze(frozen)) {
      ensemble.advance(TIMEOUT.dividedBy(2));
      assertThat(alive.exists("/of-frozen")).as("in the middle").isPresent();

      ensemble.advance(TIMEOUT.dividedBy(2).plusSeconds(1));
      assertThat(alive.exists("/of-frozen")).as("at the end").isEmpty();
    }

    assertThat(alive.exists("/of-alive")).isPresent();
    assertThat(alive.sessionId()).isEqualTo(session);
    assertThat(alive.state()).isEqualTo(ConnectionState.CONNECTED);
  }

  @Test
  void manyMinutes_endWhatHasATime_notBefore_andNobodysSession(QuorateClient client)
      throws InterruptedException {
    client.create("/for-20-minutes", null, CreateOptions.timeToLive(Duration.ofMinutes(20)));
    long session = client.sessionId();

    ensemble.advance(Duration.ofMinutes(19));
    assertThat(client.exists("/for-20-minutes")).isPresent();

    ensemble.advance(Duration.ofMinutes(1));
    assertThat(client.exists("/for-20-minutes")).isEmpty();
    assertThat(client.sessionId()).isEqualTo(session);
  }

  @Test
  void timeOfTheServers_advancesWithoutAWrite(QuorateClient client) throws Exception {
    long before = client.spi().timeAsync().get();

    ensemble.advance(Duration.ofMinutes(2));

    assertThat(client.spi().timeAsync().get() - before).isGreaterThanOrEqualTo(120_000);
  }

  @Test
  void timersAndTheClock_goAlong(QuorateClient client) throws InterruptedException {
    CountDownLatch rang = new CountDownLatch(1);
    Instant before = ensemble.clock().instant();
    var unused = client.spi().schedule(Duration.ofMinutes(10), rang::countDown);

    ensemble.advance(Duration.ofMinutes(9));
    assertThat(rang.getCount()).isEqualTo(1);

    ensemble.advance(Duration.ofMinutes(1));
    assertThat(rang.await(20, TimeUnit.SECONDS)).isTrue();
    assertThat(Duration.between(before, ensemble.clock().instant()))
        .isGreaterThanOrEqualTo(Duration.ofMinutes(10));
  }

  @Test
  void time_doesNotGoBack() {
    assertThatThrownBy(() -> ensemble.clock().skip(Duration.ofMillis(-1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("PT-0.001S");
  }
}
