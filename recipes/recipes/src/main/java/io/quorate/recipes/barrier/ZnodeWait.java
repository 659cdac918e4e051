package io.quorate.recipes.barrier;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.OverloadedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Watch;
import io.quorate.client.ZnodeEvent;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a condition. Reads whether it holds. If not, it watches the znodes that can change the
 * answer, and reads again after each of their changes.
 *
 * <p>Everything runs on the I/O thread, except {@link #begin} and its first read.
 */
final class ZnodeWait {
  /** After a read that a server refused. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final QuorateClient client;
  private final String what;
  private final Duration timeout;
  private final Function<QuorateClient, CompletableFuture<List<String>>> condition;
  private final Executor executor;
  private final CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
  private List<String> watched = List.of();
  private List<Watch> watches = List.of();
  private @Nullable UnaryOperator<List<String>> amongSiblings;

  /**
   * @param what for the message of a timeout, such as "latch /a is not open"
   * @param timeout for the whole wait; with zero or less, it reads once
   * @param condition reads the paths to watch; none if the condition holds
   */
  ZnodeWait(
      QuorateClient client,
      String what,
      Duration timeout,
      Function<QuorateClient, CompletableFuture<List<String>>> condition) {
    this.client = client.spi().onIoThread();
    this.what = what;
    this.timeout = timeout;
    this.condition = condition;
    this.executor = this.client.spi().executor();
  }

  /**
   * Saves the read after the deletion of a watched znode, whose event usually lists the siblings.
   * Call it before {@link #begin}.
   *
   * @param obstacles gets their names, and returns the result of the condition
   */
  ZnodeWait judgingSiblings(UnaryOperator<List<String>> obstacles) {
    amongSiblings = obstacles;
    return this;
  }

  private boolean mayWait() {
    return !timeout.isZero() && !timeout.isNegative();
  }

  /**
   * Completes on the I/O thread when the condition holds, so the application must not get this
   * future. Cancelling it ends the wait. Call once.
   */
  CompletableFuture<@Nullable Void> begin(RecipeMeters meters) {
    long begunNanos = client.spi().nanoTime();
    Subscription waiting = meters.waiting();
    Duration effectiveTimeout = mayWait() ? timeout : client.requestTimeout();
    Subscription timer = client.spi().schedule(effectiveTimeout, this::onTimeout);
    // Also called when the client is closed. The next read fails then.
    Subscription sessionLost = client.onSessionLost(loss -> executor.execute(this::read));
    read();
    var unused =
        result.whenCompleteAsync(
            (done, failure) -> {
              meters.attempted(failure, client.spi().nanoTime() - begunNanos);
              waiting.close();
              timer.close();
              sessionLost.close();
              watches.forEach(Watch::close);
            },
            executor);
    return result;
  }

  private void read() {
    if (!result.isDone()) {
      Retry retry = Retries.withBackoff(client.spi(), PAUSE, PAUSE, ZnodeWait::isTemporary);
      Futures.then(
          Retries.run(
              retry,
              this::scheduleUnlessDone,
              () -> condition.apply(client.spi().withoutRequestTimeout())),
          executor,
          this::onRead,
          result::completeExceptionally);
    }
  }

  private void onRead(List<String> obstacles) {
    if (obstacles.isEmpty()) {
      result.complete(null);
    } else if (!result.isDone() && !obstacles.equals(watched)) {
      watched = obstacles;
      if (mayWait()) {
        watches.forEach(Watch::close);
        watches = watched.stream().map(this::watch).toList();
        // Finds what changed before the watch was there.
        read();
      } else {
        onTimeout();
      }
    }
  }

  private Watch watch(String path) {
    return client
        .watch(path, event -> executor.execute(() -> onEvent(event)))
        .onEnd(result::completeExceptionally);
  }

  private void onEvent(ZnodeEvent event) {
    List<String> siblings = event.type() == ZnodeEvent.Type.DELETED ? event.names() : null;
    if (siblings == null || amongSiblings == null) {
      read();
    } else {
      onRead(amongSiblings.apply(siblings));
    }
  }

  private static boolean isTemporary(Throwable failure) {
    return failure instanceof SessionLostException
        || failure instanceof UnavailableException
        || failure instanceof OverloadedException;
  }

  private void scheduleUnlessDone(Duration pause, Runnable task) {
    Runnable unlessDone =
        () -> {
          if (!result.isDone()) {
            task.run();
          }
        };
    var unused = client.spi().schedule(pause, unlessDone);
  }

  private void onTimeout() {
    String waited = mayWait() ? " after " + timeout.toMillis() + " ms" : "";
    result.completeExceptionally(
        watched.isEmpty()
            ? client.spi().unavailable(what + waited + ": ")
            : new WaitTimeoutException(
                what + waited + ": it waits for a change of " + watched.get(0)));
  }
}
