package io.quorate.recipes.queue;

import io.quorate.recipes.internal.Setup;
import java.time.Duration;

/** The options of a queue, see {@link WorkQueue}. They do not change after its first use. */
final class QueueSettings {
  final Setup setup = new Setup();
  volatile Duration visibility = Duration.ofSeconds(30);
  volatile Duration maxHold = Duration.ofMinutes(10);
  volatile int maxAttempts = 10;
  volatile long capacity;
  volatile Duration backoff = Duration.ofSeconds(1);
  volatile Duration maxBackoff = Duration.ofMinutes(5);

  static void require(boolean condition, String expected, Object found) {
    if (!condition) {
      throw new IllegalArgumentException("expected " + expected + ", found " + found);
    }
  }
}
