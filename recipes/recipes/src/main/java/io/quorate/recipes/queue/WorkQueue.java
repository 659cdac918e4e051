package io.quorate.recipes.queue;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuotaExceededException;
import io.quorate.client.UnavailableException;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.RemoteTree;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.queue.internal.QueueZnodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A work queue for several processes. Each item is delivered at least once, until a consumer
 * acknowledges it.
 *
 * <p>Items of one priority are taken in the order in which they were put. Items that are delivered
 * again go first.
 *
 * <p>An option throws {@link IllegalArgumentException} for a value out of range. All clients of a
 * queue should use the same options.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class WorkQueue<T> {
  /** The largest number of items that can be put together. */
  public static final int BATCH_MAX = 2000;

  private static final int ITEM_BYTES_MAX = (1 << 20) - Envelope.HEADER_BYTES_MAX;
  private static final int DEAD_LETTERS_MAX = 1000;
  private static final int USUAL_PRIORITY = 4;

  private final QueueCore core;
  private final Codec<T> codec;
  private final Dispatcher dispatcher;
  private final int priority;
  private final Duration delay;

  /**
   * Use {@code Quorate.queue}.
   *
   * @param client the client that sends the requests
   * @param path the path of the queue
   * @param codec converts the values
   */
  public WorkQueue(QuorateClient client, String path, Codec<T> codec) {
    this.core = new QueueCore(client, RecipePaths.valid(path, "a queue"), new QueueSettings());
    this.codec = Objects.requireNonNull(codec, "codec");
    this.dispatcher = new Dispatcher(core, codec);
    this.priority = USUAL_PRIORITY;
    this.delay = Duration.ZERO;
  }

  private WorkQueue(WorkQueue<T> viewed, int priority, Duration delay) {
    this.core = viewed.core;
    this.codec = viewed.codec;
    this.dispatcher = viewed.dispatcher;
    this.priority = priority;
    this.delay = delay;
  }

  // ---- options

  /**
   * Sets how long an item belongs to its taker. The taker can extend it.
   *
   * @param visibility at least 100 ms, as the servers measure it; 30 s by default
   * @return this
   */
  public WorkQueue<T> visibility(Duration visibility) {
    QueueSettings.require(
        visibility.toMillis() >= 100, "a visibility of 100 ms or more", visibility);
    settings("visibility").visibility = visibility;
    return this;
  }

  /**
   * Limits how long a consumer extends an item. If the handler hangs, another consumer gets the
   * item after this time and the visibility.
   *
   * @param maxHold zero or more; 10 minutes by default
   * @return this
   */
  public WorkQueue<T> maxHold(Duration maxHold) {
    Numbers.notNegative("maxHold", maxHold);
    settings("maxHold").maxHold = maxHold;
    return this;
  }

  /**
   * Limits the failed attempts of an item.
   *
   * @param attempts an item becomes a dead letter after so many; at least 1, and 10 by default
   * @return this
   */
  public WorkQueue<T> maxAttempts(int attempts) {
    QueueSettings.require(attempts >= 1, "1 attempt or more", attempts);
    settings("maxAttempts").maxAttempts = attempts;
    return this;
  }

  /**
   * Limits the number of items that were never taken.
   *
   * @param items the limit, delayed items included; the default 0 means no limit
   * @return this
   */
  public WorkQueue<T> capacity(long items) {
    QueueSettings.require(items >= 0, "a capacity of 0 or more", items);
    settings("capacity").capacity = items;
    return this;
  }

  /**
   * Sets the pause before a failed item is delivered again. The pause doubles with each attempt.
   *
   * @param first the first pause, at least 2 ms; 1 s by default
   * @param longest the longest pause, at least {@code first}; 5 minutes by default
   * @return this
   */
  public WorkQueue<T> backoff(Duration first, Duration longest) {
    QueueSettings.require(first.toMillis() >= 2, "a backoff of 2 ms or more", first);
    QueueSettings.require(longest.compareTo(first) >= 0, "at least " + first, longest);
    QueueSettings settings = settings("backoff");
    settings.backoff = first;
    settings.maxBackoff = longest;
    return this;
  }

  private QueueSettings settings(String option) {
    core.settings.setup.allow(this, option);
    return core.settings;
  }

  // ---- put

  /**
   * {@return a view of this queue that puts items with another priority} This object keeps its
   * priority, and both share their options.
   *
   * @param value 0 to 9, where higher ones go first; 4 by default
   */
  public WorkQueue<T> withPriority(int value) {
    QueueSettings.require(
        value >= 0 && value <= Envelope.PRIORITY_MAX, "a priority of 0 to 9", value);
    return new WorkQueue<>(this, value, delay);
  }

  /**
   * {@return a view of this queue that puts delayed items} This object keeps its delay, and both
   * share their options.
   *
   * @param value how long the items stay hidden, as the servers measure it; zero by default
   */
  public WorkQueue<T> withDelay(Duration value) {
    Numbers.notNegative("the delay", value);
    return new WorkQueue<>(this, priority, value);
  }

  /**
   * Puts an item.
   *
   * @param value the item; less than 1 MiB when encoded
   * @return the id of the item
   * @throws QueueFullException if the queue has reached its capacity
   * @throws io.quorate.client.OutcomeUnknownException if the item may have been put or not
   * @throws IllegalArgumentException if the item is too large
   * @throws io.quorate.recipes.CodecException if a value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public String put(T value) throws InterruptedException {
    return core.await("put", () -> putAsync(value));
  }

  /**
   * {@return the result of {@link #put} as a future}
   *
   * @param value the item; less than 1 MiB when encoded
   */
  public CompletableFuture<String> putAsync(T value) {
    return putAllAsync(List.of(value)).thenApply(ids -> ids.get(0));
  }

  /**
   * Puts all items or none, in the order of the list. Delayed items may change their order.
   *
   * @param values 1 to {@link #BATCH_MAX} items, together less than 1 MiB
   * @return the ids of the items
   * @throws QueueFullException if the queue has no room for all items
   * @throws io.quorate.client.OutcomeUnknownException if the items may have been put or not
   * @throws IllegalArgumentException if the number or the size of the items is out of range
   * @throws io.quorate.recipes.CodecException if a value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<String> putAll(List<? extends T> values) throws InterruptedException {
    return core.await("putAll", () -> putAllAsync(values));
  }

  /**
   * {@return the result of {@link #putAll} as a future}
   *
   * @param values 1 to {@link #BATCH_MAX} items, together less than 1 MiB
   */
  public CompletableFuture<List<String>> putAllAsync(List<? extends T> values) {
    QueueSettings.require(
        !values.isEmpty() && values.size() <= BATCH_MAX,
        "1 to " + BATCH_MAX + " items",
        values.size());
    core.settings.setup.end();
    long capacity = core.settings.capacity;
    List<Envelope> items = new ArrayList<>();
    List<Op> rooms = new ArrayList<>();
    for (T value : values) {
      byte[] payload = codec.encode(value);
      QueueSettings.require(
          payload.length <= ITEM_BYTES_MAX,
          "an item of at most " + ITEM_BYTES_MAX + " bytes",
          payload.length);
      String id = core.newId();
      items.add(new Envelope(id, priority, capacity > 0, 0, "", payload));
      if (capacity > 0) {
        rooms.add(Op.create(core.path(QueueZnodes.ROOM, id), new byte[0]));
      }
    }
    if (capacity > 0) {
      rooms.add(Op.subtreeCount(core.path(QueueZnodes.ROOM), capacity));
    }
    CompletableFuture<List<String>> put = new CompletableFuture<>();
    core.executor.execute(
        () -> {
          CompletableFuture<?> sent =
              delay.isZero()
                  ? core.appenders
                      .get(priority)
                      .append(List.of(), items.stream().map(Envelope::encode).toList(), rooms)
                  : putDelayed(items, rooms);
          Futures.then(
              sent,
              core.callbacks,
              done -> put.complete(items.stream().map(Envelope::id).toList()),
              failure -> put.completeExceptionally(asPutFailure(failure)));
        });
    return put;
  }

  private CompletableFuture<?> putDelayed(List<Envelope> items, List<Op> rooms) {
    List<Op> ops = new ArrayList<>();
    for (Envelope item : items) {
      ops.addAll(core.toDelayed(item, delay));
    }
    ops.addAll(rooms);
    try {
      return core.multi(core.client, priority, ops);
    } catch (IllegalArgumentException e) {
      // The client refuses the size of the items.
      return CompletableFuture.failedFuture(e);
    }
  }

  private Throwable asPutFailure(Throwable failure) {
    return failure instanceof QuotaExceededException quota
            && quota.path().equals(core.path(QueueZnodes.ROOM))
        ? new QueueFullException(
            "queue %s is limited to %d items, and with the new ones it would have %d"
                .formatted(core.root, quota.limit(), quota.found()),
            failure)
        : failure;
  }

  // ---- take

  /**
   * Takes an item.
   *
   * @param timeout how long to wait for an item; zero does not wait
   * @return null if no item came. Close the item after you have acknowledged it or given it up
   * @throws UnavailableException if no server answered
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public @Nullable Item<T> poll(Duration timeout) throws InterruptedException {
    return core.await("poll", () -> pollAsync(timeout));
  }

  /**
   * {@return the result of {@link #poll} as a future} If you cancel it, no item is taken.
   *
   * @param timeout how long to wait for an item; zero does not wait
   */
  @SuppressWarnings("unchecked") // the dispatcher decodes with the codec of this queue
  public CompletableFuture<@Nullable Item<T>> pollAsync(Duration timeout) {
    core.settings.setup.end();
    CompletableFuture<@Nullable Item<?>> taken =
        dispatcher.take(Objects.requireNonNull(timeout, "timeout"));
    return Waits.forCaller(
        core.callers,
        (CompletableFuture<@Nullable Item<T>>) (CompletableFuture<?>) taken,
        item -> {
          if (item != null) {
            var unused = item.releaseAsync();
          }
        });
  }

  /**
   * {@return a new consumer of this queue} Call {@code start} to begin.
   *
   * @param executor runs the handler. It needs as many threads as the consumer's concurrency
   * @param handler processes each item
   */
  public QueueConsumer consumer(Executor executor, ItemHandler<? super T> handler) {
    return new QueueConsumer(core, dispatcher, executor, handler);
  }

  // ---- inspect and repair

  /**
   * {@return the numbers of items} Other clients can change the queue meanwhile.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public QueueSizes sizes() throws InterruptedException {
    return core.await("sizes", this::sizesAsync);
  }

  /** {@return the result of {@link #sizes} as a future} */
  public CompletableFuture<QueueSizes> sizesAsync() {
    return inspect(QueueZnodes::sizes);
  }

  private <R> CompletableFuture<R> inspect(Function<QueueZnodes, R> question) {
    return RemoteTree.read(core.callers, tree -> question.apply(new QueueZnodes(tree, core.root)));
  }

  /**
   * {@return the ready item that has waited longest, without taking it} For display only.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<ReadyItem> oldest() throws InterruptedException {
    return core.await("oldest", this::oldestAsync);
  }

  /** {@return the result of {@link #oldest} as a future} */
  public CompletableFuture<Optional<ReadyItem>> oldestAsync() {
    return inspect(queue -> queue.oldest().map(QueueZnodes.Entry::item));
  }

  /**
   * {@return the dead letters, at most 1,000}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<DeadLetter<T>> deadLetters() throws InterruptedException {
    return core.await("deadLetters", this::deadLettersAsync);
  }

  /** {@return the result of {@link #deadLetters} as a future} */
  public CompletableFuture<List<DeadLetter<T>>> deadLettersAsync() {
    return inspect(queue -> queue.deadLetters(DEAD_LETTERS_MAX).toList())
        .thenApply(entries -> entries.stream().map(this::deadLetter).toList());
  }

  private DeadLetter<T> deadLetter(QueueZnodes.Entry entry) {
    String id = ZnodePath.name(entry.path());
    ReadyItem item = entry.item();
    Optional<T> value;
    try {
      value = Optional.of(codec.decode(item.payload()));
    } catch (RuntimeException | Error e) {
      value = Optional.empty();
    }
    return new DeadLetter<>(
        id, entry.reason(), item.attempts(), item.priority(), value, item.payload());
  }

  /**
   * Puts a dead letter back to the end of its priority, and resets its attempts.
   *
   * @param id the id of the dead letter
   * @throws io.quorate.client.NoNodeException if there is no such dead letter
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void requeue(String id) throws InterruptedException {
    core.await("requeue", () -> requeueAsync(id));
  }

  /**
   * {@return a future that completes when {@link #requeue} would return}
   *
   * @param id the id of the dead letter
   */
  public CompletableFuture<Void> requeueAsync(String id) {
    String path = core.path(QueueZnodes.DEAD, id);
    return core.callers
        .getAsync(path)
        .thenComposeAsync(
            znode -> {
              Envelope item =
                  QueueZnodes.envelope(id, znode).named(id).attempt(0).because("").outOfRoom();
              return core.appenders
                  .get(item.priority())
                  .append(
                      List.of(Op.checkCzxid(path, znode.stat().czxid()), Op.delete(path)),
                      List.of(item.encode()),
                      List.of());
            },
            core.executor)
        .thenApplyAsync(done -> null, core.callbacks);
  }

  /**
   * Deletes a dead letter for good.
   *
   * @param id the id of the dead letter
   * @throws io.quorate.client.NoNodeException if there is no such dead letter
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void deleteDeadLetter(String id) throws InterruptedException {
    core.await("deleteDeadLetter", () -> deleteDeadLetterAsync(id));
  }

  /**
   * {@return a future that completes when {@link #deleteDeadLetter} would return}
   *
   * @param id the id of the dead letter
   */
  public CompletableFuture<Void> deleteDeadLetterAsync(String id) {
    return core.callers.deleteAsync(core.path(QueueZnodes.DEAD, id));
  }

  @Override
  public String toString() {
    return "WorkQueue(" + core.root + ")";
  }
}
