package io.quorate.server.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for a condition that another thread makes true. */
public final class Await {
  private static final long SECONDS_MAX = 60;

  private Await() {}

  /** Waits until the condition holds. Fails with the description after a generous timeout. */
  public static void until(Supplier<String> description, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("not within " + SECONDS_MAX + " seconds: " + description.get());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  /** Waits until the condition holds, with a fixed description. */
  public static void until(String description, BooleanSupplier condition) {
    until(() -> description, condition);
  }
}
