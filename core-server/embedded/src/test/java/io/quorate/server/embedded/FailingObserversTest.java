package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.noop.NoopCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.QuorateClient;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.faults.CapturedLog;
import io.quorate.server.status.NodeObserver;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/**
 * Goal: meters and other observers cannot stop a server. Method: every method of an observer
 * throws, and so does every counter, while three servers write, take snapshots and restart.
 */
class FailingObserversTest extends ServerFixture {
  private static final class BrokenCounters extends SimpleMeterRegistry {
    @Override
    protected Counter newCounter(Meter.Id id) {
      return new NoopCounter(id) {
        @Override
        public void increment(double amount) {
          throw new IllegalStateException("broken counter");
        }
      };
    }
  }

  @Override
  NodeObserver observer(int id) {
    return (NodeObserver)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {NodeObserver.class},
            (proxy, method, arguments) -> {
              throw new AssertionError("broken observer");
            });
  }

  @Override
  QuorateServer startServer(ServerConfig config, ServerOptions options) {
    return super.startServer(
        config,
        new ServerOptions(
            options.faults(),
            new BrokenCounters(),
            options.observer(),
            options.disk(),
            options.clock(),
            true));
  }

  @Test
  void servers_keepServingAndLogTheFailures() throws InterruptedException {
    try (CapturedLog log = new CapturedLog()) {
      start(0, "snapshot.every.commands", "100");
      QuorateClient client = client();
      for (int i = 0; i < 120; i++) {
        client.create("/n" + i, new byte[1]);
      }
      log.await("Wrote and verified a snapshot");
      int leader = ensemble.leader();
      ensemble.kill(leader);
      ensemble.restart(leader);
      client.create("/after", new byte[1]);

      assertThat(log.text()).contains("ERROR A task failed", "broken observer", "broken counter");
    }
  }
}
