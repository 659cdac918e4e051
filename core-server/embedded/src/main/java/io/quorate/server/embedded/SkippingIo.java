package io.quorate.server.embedded;

import io.quorate.client.Subscription;
import io.quorate.client.connection.ClientIo;
import io.quorate.client.connection.ConnectionSecurity;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** An I/O thread with timers that follow a {@link FakeClock}. */
final class SkippingIo extends ClientIo {
  private final FakeClock clock;
  private final Set<Timer> timers = ConcurrentHashMap.newKeySet();
  private final Subscription skips;

  SkippingIo(ConnectionSecurity security, FakeClock clock) {
    super("quorate-client", security);
    this.clock = clock;
    this.skips = clock.onSkip(() -> timers.forEach(Timer::runIfDue));
  }

  private final class Timer implements Runnable {
    private final long dueNanos;
    private final Runnable task;
    private final AtomicBoolean handedOver = new AtomicBoolean();
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile @Nullable Runnable cancelOwn;

    Timer(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
    }

    void runIfDue() {
      if (clock.nanoTime() - dueNanos >= 0 && handedOver.compareAndSet(false, true)) {
        try {
          execute(this);
        } catch (RejectedExecutionException e) {
          timers.remove(this); // the thread has ended
        }
      }
    }

    @Override
    public void run() {
      if (end()) {
        task.run();
      }
    }

    /** Ends the timer. Returns false if it has run or was cancelled before. */
    boolean end() {
      Runnable cancel = cancelOwn;
      if (cancel != null) {
        cancel.run();
      }
      timers.remove(this);
      return over.compareAndSet(false, true);
    }
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    Timer timer = new Timer(clock.nanoTime() + delayNanos, task);
    timers.add(timer);
    timer.cancelOwn = super.schedule(delayNanos, timer);
    // The clock may have skipped before the timer was in the set.
    timer.runIfDue();
    return timer::end;
  }

  @Override
  public void shutDown() {
    skips.close();
    super.shutDown();
  }
}
