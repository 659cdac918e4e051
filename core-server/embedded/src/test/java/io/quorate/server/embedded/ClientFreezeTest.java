package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientFreezeTest {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);

  private static ConnectionState take(BlockingQueue<ConnectionState> states)
      throws InterruptedException {
    return states.poll(WAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void frozenClient_losesItsSessionBeforeItHearsAnythingElse() throws Exception {
    FakeClock clock = new FakeClock();
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
        QuorateClient frozen =
            clock.clientBuilder(ensemble.connectString()).requestTimeout(WAIT_TIMEOUT).build()) {
      frozen.create("/f", null);
      BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
      frozen.onStateChange(states::add);
      CompletableFuture<Void> sync;
      try (Subscription thaw = ClientFreeze.freeze(frozen)) {
        sync = frozen.syncAsync();
        clock.skip(frozen.sessionTimeout());
        assertThat(frozen.safeUntil().hasPassed()).isTrue();
        assertThat(states).isEmpty();
        assertThat(sync).isNotDone();
      }
      assertThat(take(states)).isEqualTo(ConnectionState.LOST);
      assertThat(take(states)).isEqualTo(ConnectionState.CONNECTED);
      frozen.join(sync);
    }
  }
}
