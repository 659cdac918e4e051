package io.quorate.server.embedded;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The clients that an ensemble has created, and that it closes at its end. */
final class EnsembleClients {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  final List<QuorateClient> all = new CopyOnWriteArrayList<>();
  final Set<QuorateClient> frozen = ConcurrentHashMap.newKeySet();
  private final FakeClock clock;

  /** Null without TLS. */
  private final @Nullable EnsembleTls tls;

  EnsembleClients(FakeClock clock, @Nullable EnsembleTls tls) {
    this.clock = clock;
    this.tls = tls;
  }

  QuorateClientBuilder builder(String connect, String name) {
    QuorateClientBuilder builder =
        clock
            .clientBuilder(connect)
            .clientName(name)
            .sessionTimeout(EmbeddedEnsemble.SESSION_TIMEOUT)
            .requestTimeout(REQUEST_TIMEOUT);
    return tls == null ? builder : builder.tls(certificate("CN=client"));
  }

  Path certificate(String subject) {
    if (tls == null) {
      throw new IllegalStateException(
          "This ensemble has no certificates. Start it with tls(true).");
    }
    return tls.ofClient(subject);
  }

  QuorateClient open(QuorateClientBuilder builder) {
    QuorateClient client = builder.build();
    all.add(client);
    return client;
  }

  Subscription freeze(QuorateClient client) throws InterruptedException {
    Subscription freeze = ClientFreeze.freeze(client);
    frozen.add(client);
    return () -> {
      frozen.remove(client);
      freeze.close();
    };
  }

  /** Closes all clients at once, because each may wait for servers that do not answer. */
  void close() {
    List<Thread> closing = new ArrayList<>();
    for (QuorateClient client : all) {
      Thread thread = new Thread(client::close, "close " + client.clientName());
      thread.setDaemon(true);
      thread.start();
      closing.add(thread);
    }
    all.clear();
    try {
      for (Thread thread : closing) {
        thread.join(EmbeddedEnsemble.WAIT_TIMEOUT.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
