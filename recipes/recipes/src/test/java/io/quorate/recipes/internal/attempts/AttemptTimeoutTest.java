package io.quorate.recipes.internal.attempts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AttemptTimeoutTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<Runnable> timers = new ArrayList<>();
  private final AttemptTimeout timeout =
      new AttemptTimeout(
          Duration.ofNanos(10),
          nanos::get,
          (delay, action) -> {
            timers.add(action);
            return () -> timers.remove(action);
          });

  @Test
  void time_countsFromTheStart_andEndsTheGrantWithoutItsTimer() {
    Deadline session = Deadline.after(Duration.ofNanos(1_000), nanos::get);
    nanos.set(100);
    assertThat(timeout.bound(session).hasPassed()).isFalse();

    timeout.start(() -> {});
    nanos.set(109);
    assertThat(timeout.hasPassed()).isFalse();
    nanos.set(111);

    assertThat(timeout.bound(session).hasPassed()).isTrue();
  }

  @Test
  void endedAttempt_leavesNoTimer() {
    timeout.start(() -> {});
    timeout.stop();
    timeout.start(() -> {});

    assertThat(timers).isEmpty();
  }
}
