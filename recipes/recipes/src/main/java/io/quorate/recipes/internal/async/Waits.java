package io.quorate.recipes.internal.async;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Blocking waits for grants, answers and listeners. */
public final class Waits {
  /** A timeout that never passes. */
  public static final Duration ENDLESS = Duration.ofSeconds(Long.MAX_VALUE);

  /** How often a close checks whether the servers are still in reach. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  private Waits() {}

  /**
   * Sends a request and waits for the answer. An interrupt withdraws the request. If the answer
   * came first, the caller gets it and stays interrupted, so that no grant is left without an
   * owner.
   *
   * @param what this waits for, for the message on a callback thread
   * @throws IllegalStateException on a callback thread, before anything is sent
   */
  public static <T> T forAnswer(
      QuorateClient client, String what, Supplier<CompletableFuture<T>> request)
      throws InterruptedException {
    CompletableFuture<T> answer = send(client, what, request);
    try {
      return client.join(answer);
    } catch (InterruptedException e) {
      if (answer.cancel(false) || answer.isCompletedExceptionally()) {
        throw e;
      }
      Thread.currentThread().interrupt();
      return answer.join();
    }
  }

  /** As {@link #forAnswer}. An interrupt does not end the wait, and stays set. */
  public static <T> T uninterrupted(
      QuorateClient client, String what, Supplier<CompletableFuture<T>> request) {
    CompletableFuture<T> answer = send(client, what, request);
    var unused = answer.handle((value, failure) -> true).join();
    try {
      return client.join(answer);
    } catch (InterruptedException e) {
      throw new IllegalStateException("nothing to wait for: " + answer, e);
    }
  }

  private static <T> CompletableFuture<T> send(
      QuorateClient client, String what, Supplier<CompletableFuture<T>> request) {
    if (client.spi().onCallbackThread()) {
      throw new IllegalStateException(
          "A callback thread cannot wait for "
              + what
              + ", because the answer needs this thread. Use the method with the suffix Async.");
    }
    return request.get();
  }

  /**
   * Gives a caller its own future of a request, which completes on a callback thread. A caller that
   * ends it in any way (cancel, orTimeout, completeOnTimeout) cancels the request.
   *
   * @param release gets a result that comes too late
   */
  public static <T extends @Nullable Object> CompletableFuture<T> forCaller(
      QuorateClient client, CompletableFuture<? extends T> request, Consumer<? super T> release) {
    return forCaller(client, request, release, failure -> failure);
  }

  /** As above, with another exception for the failure of the request. */
  public static <T extends @Nullable Object> CompletableFuture<T> forCaller(
      QuorateClient client,
      CompletableFuture<? extends T> request,
      Consumer<? super T> release,
      UnaryOperator<Throwable> explain) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Futures.then(
        request,
        client.spi().newSerialExecutor("a future of a recipe"),
        value -> {
          if (!result.complete(value)) {
            release.accept(value);
          }
        },
        failure -> result.completeExceptionally(explain.apply(failure)));
    // Without effect on a request that is answered.
    var unused = result.whenComplete((value, failure) -> request.cancel(false));
    return result;
  }

  /** As above, for a request without a result. */
  public static CompletableFuture<@Nullable Void> forCaller(
      QuorateClient client, CompletableFuture<@Nullable Void> request) {
    return forCaller(client, request, late -> {});
  }

  /**
   * Converts the grant of a request on the thread that completes it. Ending the result cancels the
   * request, and releases a grant that comes too late.
   */
  public static <G extends Grant, T> CompletableFuture<T> converted(
      CompletableFuture<? extends G> request, Function<? super G, ? extends T> conversion) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Futures.then(
        request,
        Runnable::run,
        grant -> {
          if (!result.complete(conversion.apply(grant))) {
            var unused = grant.releaseAsync();
          }
        },
        result::completeExceptionally);
    var unused = result.whenComplete((value, failure) -> request.cancel(false));
    return result;
  }

  /**
   * Waits in a {@code close} until the ensemble confirms an operation, at most the request timeout.
   * Does not wait for servers that are out of reach: the operation continues in the background
   * until it succeeds or the session ends. Returns at once on a callback thread. Never throws; an
   * interrupt ends the wait and stays set.
   */
  public static void forEnsemble(QuorateClient client, CompletableFuture<?> begun) {
    Duration left = client.requestTimeout();
    while (left.compareTo(Duration.ZERO) > 0
        && !client.spi().isOutOfReach()
        && !quietly(client, begun, left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL)) {
      left = left.minus(CHECK_INTERVAL);
    }
  }

  /**
   * Waits for a listener, at most the given time. Returns at once on a callback thread. An
   * interrupt ends the wait and stays set.
   *
   * @return false only if the time has passed
   */
  public static boolean quietly(QuorateClient client, CompletableFuture<?> begun, Duration atMost) {
    try {
      return client.spi().onCallbackThread() || settles(begun, atMost);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /**
   * Waits until a recipe that works in the background is ready.
   *
   * @param what is waited for, such as "/a to be written"
   * @param ready completes then; is cancelled after the timeout
   * @param reason explains the timeout in the message; called only if servers answer
   * @throws WaitTimeoutException if servers answer, but it was not ready in time
   * @throws UnavailableException if no server answers
   * @throws IllegalStateException on a callback thread, before anything is sent
   */
  public static <T> T untilReady(
      QuorateClient client,
      String what,
      Duration timeout,
      Supplier<CompletableFuture<T>> ready,
      Supplier<String> reason)
      throws InterruptedException {
    CompletableFuture<T> future = send(client, what, ready);
    try {
      if (settles(future, timeout)) {
        return client.join(future);
      }
    } finally {
      future.cancel(false); // no harm to one that is done
    }
    throw timedOut(client, what, timeout, reason);
  }

  /** Returns the exception of {@link #untilReady} for a timeout. */
  public static QuorateException timedOut(
      QuorateClient client, String what, Duration timeout, Supplier<String> reason) {
    String waited = "waited %d ms for %s; ".formatted(timeout.toMillis(), what);
    if (client.state() != ConnectionState.CONNECTED) {
      return client.spi().unavailable(waited);
    }
    return new WaitTimeoutException(waited + reason.get());
  }

  /** Returns whether the future completed in time, with a value or not. */
  private static boolean settles(CompletableFuture<?> future, Duration timeout)
      throws InterruptedException {
    try {
      // Converts a duration that no clock can count to the longest one.
      future.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException | CancellationException e) {
      return true;
    }
    return true;
  }
}
