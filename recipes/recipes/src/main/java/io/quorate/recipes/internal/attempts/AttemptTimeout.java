package io.quorate.recipes.internal.attempts;

import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time limit of one attempt of a job or an item. Once it has passed, the attempt's grant is no
 * longer safe, even if the timer is late. Thread-safe.
 */
public final class AttemptTimeout {
  private final LongSupplier clock;
  private final BiFunction<Duration, Runnable, Subscription> timers;
  private final @Nullable Duration atMost;
  private volatile @Nullable Deadline end;

  // ---- guarded by this
  private Subscription timer = () -> {};
  private boolean isStopped;

  public AttemptTimeout(QuorateClient client, AttemptPolicy policy) {
    this(policy.timeout(), client.spi()::nanoTime, client.spi()::schedule);
  }

  /**
   * @param atMost null for no limit
   * @param clock in nanoseconds
   */
  public AttemptTimeout(
      @Nullable Duration atMost,
      LongSupplier clock,
      BiFunction<Duration, Runnable, Subscription> timers) {
    this.atMost = atMost;
    this.clock = clock;
    this.timers = timers;
  }

  /**
   * Starts the time when the application gets the work, so that the wait for a thread is free.
   *
   * @param onExpiry must not block
   */
  public void start(Runnable onExpiry) {
    if (atMost == null) {
      return;
    }
    synchronized (this) {
      if (!isStopped) {
        end = Deadline.after(atMost, clock);
        timer = timers.apply(atMost, onExpiry);
      }
    }
  }

  /** Cancels the timer, because the attempt has ended. */
  public void stop() {
    if (atMost == null) {
      return;
    }
    synchronized (this) {
      isStopped = true;
      timer.close();
    }
  }

  /** Returns null without a limit, and before the start. */
  public @Nullable Deadline end() {
    return end;
  }

  public boolean hasPassed() {
    Deadline limit = end;
    return limit != null && limit.hasPassed();
  }

  /** Returns the earlier of a grant's safe time and this limit. */
  public Deadline bound(Deadline safeUntil) {
    Deadline limit = end;
    return limit != null && limit.isBefore(safeUntil) ? limit : safeUntil;
  }
}
