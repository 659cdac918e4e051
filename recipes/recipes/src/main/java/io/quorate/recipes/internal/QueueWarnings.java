package io.quorate.recipes.internal;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Contender;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the requests that a client finds in its queues and cannot exclude. Thread-safe. */
final class QueueWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(QueueWarnings.class);

  /** A warning appears again after this number of different ones. */
  private static final int REMEMBERED_MAX = 1000;

  /** The oldest first. */
  private final Set<String> logged = new LinkedHashSet<>();

  private QueueWarnings() {}

  /** Logs each warning about a queue that this client has not logged yet. */
  static void log(QuorateClient client, String directory, QueueView queue) {
    List<Contender> all = queue.contenders();
    if (all.stream().allMatch(each -> each.label().equals(queue.own().label()))) {
      return;
    }
    Set<String> others = new HashSet<>(queue.others());
    QueueWarnings warnings = client.spi().shared(QueueWarnings.class, QueueWarnings::new);
    Visibility.warnings(all.stream().map(each -> Visibility.of(each, others::contains)).toList())
        .values()
        .forEach(warning -> warnings.logOnce(directory + ": " + warning));
  }

  private synchronized void logOnce(String warning) {
    if (logged.add(warning)) {
      LOG.warn("Unsafe mix of clients at {}", warning);
    }
    if (logged.size() > REMEMBERED_MAX) {
      logged.remove(logged.iterator().next());
    }
  }
}
