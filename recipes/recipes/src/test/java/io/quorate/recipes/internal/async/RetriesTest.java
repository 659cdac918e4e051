package io.quorate.recipes.internal.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.internal.FakeClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Goal: retries use only the given scheduler and random numbers, and always report their end. */
class RetriesTest {
  private final RuntimeException temporary = new IllegalStateException("temporary");
  private final List<Long> pauses = new ArrayList<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final ClientSpi leastJitter = FakeClient.spi((proxy, method, arguments) -> 0L);
  private final Retry backoff =
      Retries.withBackoff(
          leastJitter, Duration.ofMillis(1), Duration.ofMillis(8), temporary::equals);
  private int failures;

  private CompletableFuture<String> run(Retry retry, Supplier<CompletableFuture<String>> attempt) {
    return Retries.run(
        retry,
        (pause, task) -> {
          pauses.add(pause.toMillis());
          timers.add(task);
        },
        attempt);
  }

  private CompletableFuture<String> failFiveTimes() {
    if (failures == 5) {
      return CompletableFuture.completedFuture("done");
    }
    failures++;
    return CompletableFuture.failedFuture(temporary);
  }

  private void fireTimers() {
    while (!timers.isEmpty()) {
      timers.remove().run();
    }
  }

  @Test
  void backoff_growsToItsLimit_andIsNeverZero() {
    CompletableFuture<String> result = run(backoff, this::failFiveTimes);
    fireTimers();

    assertThat(result).isCompletedWithValue("done");
    assertThat(pauses).containsExactly(1L, 1L, 2L, 4L, 4L);
  }

  @Test
  void immediateRetry_needsNoTimer_andEndsWithTheLastFailure() {
    CompletableFuture<String> result =
        run(Retries.immediate(3, temporary::equals), this::failFiveTimes);

    assertThatThrownBy(() -> result.getNow("")).hasCause(temporary);
    assertThat(failures).isEqualTo(3);
  }

  @Test
  void cancellation_preventsTheNextAttempt() {
    run(backoff, this::failFiveTimes).cancel(false);
    fireTimers();

    assertThat(failures).isEqualTo(1);
  }

  @Test
  void laterAttemptThatThrows_failsTheResult() {
    CompletableFuture<String> result =
        run(
            backoff,
            () -> {
              if (failures > 0) {
                throw new ArithmeticException();
              }
              return failFiveTimes();
            });
    fireTimers();

    assertThatThrownBy(() -> result.getNow("")).hasCauseInstanceOf(ArithmeticException.class);
  }
}
