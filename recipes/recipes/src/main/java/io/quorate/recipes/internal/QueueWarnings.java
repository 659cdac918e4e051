package io.quorate.recipes.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.ClientSpi;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Contender;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the requests that a client finds in its queues and cannot exclude. Thread-safe. */
final class QueueWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(QueueWarnings.class);

  /** A warning can appear again after this number of different ones. */
  private static final int REMEMBERED_MAX = 1000;

  private final Cache<String, Boolean> logged;

  private QueueWarnings(ClientSpi spi) {
    logged =
        Caffeine.newBuilder()
            .maximumSize(REMEMBERED_MAX)
            .executor(spi.executor())
            .ticker(spi::nanoTime)
            .build();
  }

  /** Logs each warning about a queue that this client has not logged yet. */
  static void log(QuorateClient client, String directory, QueueView queue) {
    List<Contender> all = queue.contenders();
    if (all.stream().allMatch(each -> each.label().equals(queue.own().label()))) {
      return;
    }
    Set<String> others = new HashSet<>(queue.others());
    QueueWarnings warnings =
        client.spi().shared(QueueWarnings.class, () -> new QueueWarnings(client.spi()));
    Visibility.warnings(all.stream().map(each -> Visibility.of(each, others::contains)).toList())
        .values()
        .forEach(warning -> warnings.logOnce(directory + ": " + warning));
  }

  private void logOnce(String warning) {
    if (logged.asMap().putIfAbsent(warning, true) == null) {
      LOG.warn("Unsafe mix of clients at {}", warning);
    }
  }
}
