package io.quorate.recipes.lock.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.QuorateClient;
import io.quorate.client.internal.ClientSpi;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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

  /**
   * Logs each warning about a queue that this client has not logged yet. An unknown name causes
   * none, because it may be a nested lock.
   *
   * @param confirmed an entry that counts even if its name is unknown, or null
   */
  static void log(
      QuorateClient client, String directory, LockQueue queue, @Nullable QueueEntry confirmed) {
    if (queue.warnings().isEmpty()) {
      return;
    }
    Set<QueueEntry> doubtful =
        queue.requests().stream()
            .filter(each -> each.type() == RequestType.UNKNOWN && !each.equals(confirmed))
            .collect(Collectors.toSet());
    for (String warning : queue.without(doubtful).warnings()) {
      client
          .spi()
          .shared(QueueWarnings.class, () -> new QueueWarnings(client.spi()))
          .logOnce(directory + ": " + warning);
    }
  }

  private void logOnce(String warning) {
    if (logged.asMap().putIfAbsent(warning, true) == null) {
      LOG.warn("Unsafe mix of clients at {}", warning);
    }
  }
}
