package io.quorate.recipes.internal.async;

import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.internal.ClientSpi;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs Resilience4j's {@link Retry} with the timers and random numbers of a client, so that retries
 * are deterministic in the simulator.
 *
 * <p>This class uses {@link Retry#asyncContext}, because {@link Retry#executeCompletionStage} needs
 * a scheduler of the JDK. That method also ignores cancellation, and never completes if a later
 * attempt throws.
 */
public final class Retries {
  private Retries() {}

  /** Returns a retry without a pause. The first attempt counts towards {@code attemptsMax}. */
  public static Retry immediate(int attemptsMax, Predicate<Throwable> retryOn) {
    return Retry.of(
        "immediate",
        RetryConfig.custom()
            .maxAttempts(attemptsMax)
            .intervalBiFunction((failures, outcome) -> 0L)
            .retryOnException(retryOn)
            .build());
  }

  /** Returns a retry with the pauses of {@link Backoff}, and without a limit of attempts. */
  public static Retry withBackoff(
      ClientSpi spi, Duration first, Duration longest, Predicate<Throwable> retryOn) {
    return withBackoff(spi, () -> first, longest, retryOn);
  }

  /** As above, but asks for the first interval after each failure. */
  public static Retry withBackoff(
      ClientSpi spi, Supplier<Duration> first, Duration longest, Predicate<Throwable> retryOn) {
    return Retry.of(
        "backoff",
        RetryConfig.custom()
            .maxAttempts(Integer.MAX_VALUE)
            .intervalBiFunction(
                (failures, outcome) ->
                    Math.max(
                        1,
                        Backoff.after(failures - 1, first.get(), longest, spi::nextLong)
                            .toMillis()))
            .retryOnException(retryOn)
            .build());
  }

  /**
   * Returns a scheduler that ends each pause as soon as the client has no session. The timers of a
   * closed client never fire, so use this scheduler if a caller waits for the result. Without a
   * session, an attempt must wait for one or end the retries.
   */
  public static BiConsumer<Duration, Runnable> whileInSession(QuorateClient client) {
    return (pause, task) -> {
      CompletableFuture<?> over = new CompletableFuture<>();
      Subscription lost = client.onSessionLost(loss -> over.complete(null));
      Subscription timer = client.spi().schedule(pause, () -> over.complete(null));
      if (client.sessionId() == 0) {
        over.complete(null);
      }
      var unused = over.thenRun(lost::close).thenRun(timer::close).thenRun(task);
    };
  }

  /**
   * Calls {@code attempt} until it succeeds or {@code retry} gives up.
   *
   * @param scheduler runs a task after a pause. It is not called for a pause of zero
   * @return the outcome of the last attempt. Cancelling it prevents further attempts
   */
  public static <T extends @Nullable Object> CompletableFuture<T> run(
      Retry retry,
      BiConsumer<Duration, Runnable> scheduler,
      Supplier<CompletableFuture<T>> attempt) {
    CompletableFuture<T> result = new CompletableFuture<>();
    new Call<>(retry.asyncContext(), scheduler, attempt, result).run();
    return result;
  }

  private record Call<T extends @Nullable Object>(
      Retry.AsyncContext<T> context,
      BiConsumer<Duration, Runnable> scheduler,
      Supplier<CompletableFuture<T>> attempt,
      CompletableFuture<T> result)
      implements Runnable {
    @Override
    public void run() {
      if (!result.isDone()) {
        // The composition turns an exception of the supplier into a failed attempt.
        Futures.then(
            CompletableFuture.completedFuture(attempt).thenCompose(Supplier::get),
            Runnable::run,
            result::complete,
            this::onFailure);
      }
    }

    private void onFailure(Throwable failure) {
      long pauseMillis = context.onError(failure);
      if (pauseMillis < 0) {
        result.completeExceptionally(failure);
      } else if (pauseMillis == 0) {
        run();
      } else {
        scheduler.accept(Duration.ofMillis(pauseMillis), this);
      }
    }
  }
}
