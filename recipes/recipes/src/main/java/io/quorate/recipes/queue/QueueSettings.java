package io.quorate.recipes.queue;

import java.time.Duration;

/** The options of a queue, see {@link WorkQueue}. They do not change once a queue has them. */
final class QueueSettings {
  Duration visibility = Duration.ofSeconds(30);
  Duration maxHold = Duration.ofMinutes(10);
  int maxAttempts = 10;
  long capacity;
  Duration backoff = Duration.ofSeconds(1);
  Duration maxBackoff = Duration.ofMinutes(5);

  QueueSettings copy() {
    QueueSettings copy = new QueueSettings();
    copy.visibility = visibility;
    copy.maxHold = maxHold;
    copy.maxAttempts = maxAttempts;
    copy.capacity = capacity;
    copy.backoff = backoff;
    copy.maxBackoff = maxBackoff;
    return copy;
  }

  static void require(boolean condition, String expected, Object found) {
    if (!condition) {
      throw new IllegalArgumentException("expected " + expected + ", found " + found);
    }
  }
}
