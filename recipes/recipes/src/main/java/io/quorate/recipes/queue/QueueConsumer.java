package io.quorate.recipes.queue;

import io.quorate.client.ClientClosedException;
import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.Waits;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes items of a queue and passes them to a handler, until it is closed.
 *
 * <p>While the handler runs, its item is extended, up to {@link WorkQueue#maxHold}. If the handler
 * throws, the item is delivered again after a pause, and becomes a dead letter after the last
 * attempt.
 *
 * <p>The JVM keeps running after {@code main} has returned, until the consumer or the client is
 * closed.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class QueueConsumer implements AutoCloseable {
  private final QueueCore core;
  private final Dispatcher dispatcher;
  private final Executor executor;
  private final ItemHandler<Object> handler;
  private final AtomicInteger running = new AtomicInteger();
  private final Setup setup = new Setup();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile int concurrency = 1;

  // ---- confined to the serial executor
  private final Set<CompletableFuture<?>> waiting = new HashSet<>();
  private int busy;
  private int failures;
  private boolean closing;

  @SuppressWarnings("unchecked") // the dispatcher only has items that the handler understands
  QueueConsumer(QueueCore core, Dispatcher dispatcher, Executor executor, ItemHandler<?> handler) {
    this.core = core;
    this.dispatcher = dispatcher;
    this.executor = executor;
    this.handler = (ItemHandler<Object>) handler;
  }

  /**
   * Sets how many handlers can run at the same time.
   *
   * @param handlers 1 or more; 1 by default
   * @return this
   * @throws IllegalArgumentException if {@code handlers} is below 1
   */
  public QueueConsumer concurrency(int handlers) {
    setup.allow(this, "concurrency");
    QueueSettings.require(handlers >= 1, "1 handler or more", handlers);
    concurrency = handlers;
    return this;
  }

  /**
   * Begins to take items.
   *
   * @return this
   * @throws IllegalStateException if this consumer was started before
   */
  public QueueConsumer start() {
    setup.start(this);
    core.settings.setup.end();
    Subscription alive = core.client.spi().keepJvmAlive("quorate-consumes " + core.root);
    var unused = ended.whenComplete((done, never) -> alive.close());
    core.executor.execute(
        () -> {
          for (int i = 0; i < concurrency; i++) {
            next();
          }
        });
    return this;
  }

  /**
   * {@return the newest failure of the handler, the codec, the executor or a server} It is empty
   * again as soon as an item is acknowledged.
   */
  public Optional<QuorateException> problem() {
    return core.problem.get();
  }

  /**
   * Adds a listener for problems. The client logs them as well.
   *
   * @param listener gets the present {@link #problem} and each new one
   * @return this
   */
  public QueueConsumer onProblem(Consumer<? super QuorateException> listener) {
    core.problem.listen(listener);
    return this;
  }

  private void next() {
    if (closing) {
      return;
    }
    CompletableFuture<@Nullable Item<?>> taken = dispatcher.take(null);
    waiting.add(taken);
    Futures.then(
        taken,
        core.executor,
        item -> {
          waiting.remove(taken);
          begin(item);
        },
        failure -> {
          waiting.remove(taken);
          if (!(failure instanceof ClientClosedException)) {
            var unused = core.after(core.pause(failures++), this::next);
          }
        });
  }

  private void begin(Item<?> item) {
    if (closing) {
      var unused = item.releaseAsync();
      return;
    }
    busy++;
    item.keepUntil(Deadline.after(core.settings.maxHold, core::nanoTime));
    core.callbacks.execute(() -> start(item));
  }

  private void start(Item<?> item) {
    // An executor may run the task although it throws.
    AtomicBoolean begun = new AtomicBoolean();
    try {
      executor.execute(
          () -> {
            if (begun.compareAndSet(false, true)) {
              handle(item);
            }
          });
    } catch (RuntimeException | Error e) {
      if (begun.compareAndSet(false, true)) {
        core.applicationFailed("the executor of a consumer refuses work", e);
        var unused = item.releaseAsync();
        core.executor.execute(
            () -> {
              onSettled();
              var unusedPause = core.after(core.pause(failures++), this::next);
            });
      }
    }
  }

  @SuppressWarnings("unchecked") // as above
  private void handle(Item<?> item) {
    running.incrementAndGet();
    CompletableFuture<Void> settled;
    try {
      handler.handle((Item<Object>) item);
      settled = item.ackAsync();
    } catch (Throwable e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      core.applicationFailed(
          "the handler of item %s failed at attempt %d of %d"
              .formatted(item.id(), item.attempt(), core.settings.maxAttempts),
          e);
      settled = item.retryAsync(e.toString());
    } finally {
      running.decrementAndGet();
    }
    core.executor.execute(
        () -> {
          failures = 0;
          next();
        });
    Futures.then(
        settled,
        core.executor,
        done -> onSettled(),
        failure -> {
          // A lost item goes to another client, and is no problem of the queue.
          if (failure instanceof OperationException refusal
              && !(failure instanceof GrantLostException)) {
            core.problem.set(refusal);
          }
          onSettled();
        });
  }

  private void onSettled() {
    busy--;
    endIfIdle();
  }

  private void endIfIdle() {
    if (closing && busy == 0) {
      core.callbacks.execute(() -> ended.complete(null));
    }
  }

  /**
   * Takes no more items, and waits for running handlers, at most for the request timeout. A handler
   * that takes longer continues, and its item is acknowledged. Never throws.
   */
  @Override
  public void close() {
    CompletableFuture<Void> done = closeAsync();
    if (running.get() > 0) {
      Waits.quietly(core.client, done, core.client.requestTimeout());
    } else {
      Waits.forEnsemble(core.client, done);
    }
  }

  /**
   * Takes no more items. A handler can call this.
   *
   * @return a future that completes when no handler is running and all results are stored
   */
  public CompletableFuture<Void> closeAsync() {
    core.executor.execute(
        () -> {
          closing = true;
          List.copyOf(waiting).forEach(taken -> taken.cancel(false));
          endIfIdle();
        });
    return ended.copy();
  }

  @Override
  public String toString() {
    return "a consumer of queue " + core.root;
  }
}
