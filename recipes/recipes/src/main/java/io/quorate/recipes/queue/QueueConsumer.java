package io.quorate.recipes.queue;

import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Task;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.queue.internal.ItemDelivery;
import io.quorate.recipes.queue.internal.QueueCore;
import io.quorate.recipes.queue.internal.Taker;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Takes items of a queue and passes them to a handler, until it is closed.
 *
 * <p>If the handler throws, the item is delivered again after a pause, and becomes a dead letter
 * after the last attempt. If the consumer loses an item, it interrupts the handler.
 *
 * <p>A consumer takes only as many items as it has free handlers. If these need less than 10 ms, it
 * takes up to 112 more, and gives them back unless they begin within 250 ms.
 *
 * <p>The JVM keeps running after {@code main} has returned, until the consumer or the client is
 * closed.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class QueueConsumer implements AutoCloseable {
  private static final Duration PAUSE_AFTER_REJECTION = Duration.ofMillis(200);
  private static final int CONCURRENCY_MAX = 10_000;

  private final QueueCore core;
  private final Executor executor;
  private final Task<ItemDelivery, Exception> work;
  private final Taker taker;
  private final AtomicInteger running = new AtomicInteger();

  @SuppressWarnings("ThreadLocalUsage") // each consumer has its own handlers
  private final ThreadLocal<Boolean> isInHandler = new ThreadLocal<>();

  private final Setup setup = new Setup();
  private volatile int concurrency = 1;
  private volatile Subscription keptAlive = () -> {};

  <T> QueueConsumer(
      QueueCore core, Codec<T> codec, Executor executor, ItemHandler<? super T> handler) {
    this.core = core;
    this.executor = Objects.requireNonNull(executor, "executor");
    Objects.requireNonNull(handler, "handler");
    work = delivery -> decodeAndHandle(delivery, codec, handler);
    // An executor can block or run the task itself, which the I/O thread must not.
    Executor starts = core.client().spi().forRecipes().spi().newSerialExecutor(toString());
    taker =
        new Taker(
            core,
            deliveries -> starts.execute(() -> deliveries.forEach(this::submit)),
            ItemFailedException::new);
  }

  @SuppressWarnings("unchecked") // an item only hands out its value
  private static <T, S> void decodeAndHandle(
      ItemDelivery delivery, Codec<T> codec, ItemHandler<S> handler) throws Exception {
    Item<T> item = Item.decode(delivery, codec);
    if (item != null) {
      handler.handle((Item<S>) item);
    }
  }

  /**
   * Sets how many handlers can run at the same time.
   *
   * @param handlers 1 to 10,000; 1 by default
   * @return this
   * @throws IllegalArgumentException if {@code handlers} is out of range
   */
  public QueueConsumer concurrency(int handlers) {
    setup.allow(this, "concurrency");
    concurrency = Numbers.inRange("concurrency", handlers, 1, CONCURRENCY_MAX);
    return this;
  }

  /**
   * Begins to take items.
   *
   * @return this
   * @throws IllegalStateException if this consumer was started or closed before
   */
  public QueueConsumer start() {
    setup.start(this);
    keptAlive = core.client().spi().keepJvmAlive("quorate-consumes " + core.root());
    taker.startHandlers(concurrency);
    return this;
  }

  /**
   * {@return the newest failure of the handler, the codec, the executor or a server} It is empty
   * again as soon as an item is acknowledged.
   */
  public Optional<QuorateException> problem() {
    return taker.problem().get();
  }

  /**
   * Adds a listener for problems. The client logs them as well.
   *
   * @param listener gets the present {@link #problem} and each new one
   * @return this
   */
  public QueueConsumer onProblem(Consumer<? super QuorateException> listener) {
    taker.problem().listen(listener);
    return this;
  }

  private void submit(ItemDelivery delivery) {
    // An executor may run the task although it throws.
    AtomicBoolean begun = new AtomicBoolean();
    running.incrementAndGet();
    try {
      executor.execute(
          () -> {
            if (begun.compareAndSet(false, true)) {
              isInHandler.set(true);
              delivery.handle(work);
              isInHandler.remove();
              running.decrementAndGet();
            }
          });
    } catch (RuntimeException | Error e) {
      if (begun.compareAndSet(false, true)) {
        running.decrementAndGet();
        taker.report("The executor of " + this + " refuses work.", e);
        delivery.giveBack();
        taker.demandAfter(PAUSE_AFTER_REJECTION);
      }
    }
  }

  /**
   * Takes no more items, and waits for running handlers, at most for the request timeout. A handler
   * that takes longer continues, and its item is acknowledged. Items whose handler has not begun go
   * back. In a handler of this consumer, it does not wait. Never throws.
   */
  @Override
  public void close() {
    CompletableFuture<Void> done = end();
    if (isInHandler.get() != null) {
      return;
    }
    if (running.get() > 0) {
      Waits.quietly(core.client(), done, core.client().requestTimeout());
    } else {
      Waits.forEnsemble(core.client(), done);
    }
  }

  /**
   * Takes no more items. A handler can call this.
   *
   * @return a future that completes when no handler is running and all results are stored
   */
  public CompletableFuture<Void> closeAsync() {
    return Waits.forCaller(core.client(), end(), done -> {});
  }

  private CompletableFuture<Void> end() {
    setup.end();
    return taker
        .close()
        .thenCompose(closed -> core.cleanedUp().copy())
        .thenRun(() -> keptAlive.close());
  }

  @Override
  public String toString() {
    return "a consumer of " + core;
  }
}
