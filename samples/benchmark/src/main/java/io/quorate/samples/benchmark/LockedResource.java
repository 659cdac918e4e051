package io.quorate.samples.benchmark;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;

/** Checks that a lock has one holder at a time, and that each grant has a higher token. */
final class LockedResource {
  private final AtomicInteger inside = new AtomicInteger();

  // Only the lock under test protects these fields.
  private long grants;
  private long lastToken = Long.MIN_VALUE;

  void use(OptionalLong token) {
    use(token, () -> {});
  }

  /** Does the work of a lock holder. */
  void use(OptionalLong token, Runnable work) {
    if (inside.incrementAndGet() != 1) {
      throw new IllegalStateException("two threads hold one lock");
    }
    token.ifPresent(this::advance);
    work.run();
    grants++;
    inside.decrementAndGet();
  }

  private void advance(long token) {
    if (token <= lastToken) {
      inside.decrementAndGet(); // The next holder must not report a second, misleading fault.
      throw new IllegalStateException(
          "expected a token above %d, found %d".formatted(lastToken, token));
    }
    lastToken = token;
  }

  /** Returns the number of uses. Call it after all threads have ended. */
  long grants() {
    return grants;
  }
}
