package io.quorate.recipes.queue;

import io.quorate.client.Deadline;
import io.quorate.client.Drainable;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.queue.internal.ItemDelivery;
import io.quorate.recipes.queue.internal.NewItem;
import io.quorate.recipes.queue.internal.Poller;
import io.quorate.recipes.queue.internal.PutInterceptor;
import io.quorate.recipes.queue.internal.QueueCore;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.recipes.queue.internal.QueueRepairs;
import io.quorate.recipes.queue.internal.QueueSpi;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A work queue for several processes. Each item is delivered until a consumer acknowledges it, or
 * until it becomes a dead letter.
 *
 * <pre>{@code
 * WorkQueue<Mail> mails = quorate.queue("/queues/mail", Mail.class);
 * mails.put(mail);
 * mails.consumer(executor, item -> send(item.value())).concurrency(4).start();
 * }</pre>
 *
 * <p>Items of one priority are taken in the order in which they became due, but retries go first.
 * Methods that begin with {@code with} return a view that puts items differently. All views share
 * their options. Keep one handle for each queue, so that concurrent puts can share a write.
 *
 * <p>An option or a view throws {@link IllegalArgumentException} for a value out of range. All
 * clients of a queue should use the same options.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class WorkQueue<T> implements Drainable {
  /** The largest number of items that can be put together. */
  public static final int BATCH_MAX = 2000;

  private static final int DEAD_LETTERS_MAX = 1000;

  private final QueueSpi<T> view;
  private final QueueCore core;
  private final PutInterceptor.Holder interceptor;

  /**
   * Only for {@code Quorate.queue}.
   *
   * @param client the client that sends the requests
   * @param path the path of the queue
   * @param codec converts the values
   * @hidden
   */
  public WorkQueue(QuorateClient client, String path, Codec<T> codec) {
    core = new QueueCore(client, path, QueueFullException::new);
    Poller poller = new Poller(core, ItemFailedException::new);
    view =
        new QueueSpi<>(core, poller, Objects.requireNonNull(codec, "codec"), NewItem.USUAL, null);
    interceptor = PutInterceptor.Holder.of(client);
    interceptor.get().onHandle();
  }

  private WorkQueue(WorkQueue<T> viewed, NewItem options, @Nullable Grant guard) {
    core = viewed.core;
    view = new QueueSpi<>(core, viewed.view.poller(), viewed.view.codec(), options, guard);
    interceptor = viewed.interceptor;
  }

  // ---- options

  /**
   * Limits the failed attempts of an item.
   *
   * @param attempts an item becomes a dead letter after so many; at least 1, and 10 by default
   * @return this
   */
  public WorkQueue<T> maxAttempts(int attempts) {
    core.setAttempts("maxAttempts", core.attempts().withMaxAttempts(attempts));
    return this;
  }

  /**
   * Sets the pause before a failed item is delivered again. The pause doubles with each attempt,
   * and is shortened by a random part of up to a half.
   *
   * @param first the first pause, at least 2 ms; 1 s by default
   * @param longest the longest pause, at least {@code first}; 5 minutes by default
   * @return this
   */
  public WorkQueue<T> backoff(Duration first, Duration longest) {
    core.setAttempts("backoff", core.attempts().withBackoff(first, longest));
    return this;
  }

  /**
   * Limits the time of an attempt. After it, the attempt has failed, and the consumer interrupts
   * its handler. The item is delivered again even if that handler still runs.
   *
   * @param maxHold at least 1 ms. By default, there is no limit
   * @return this
   */
  public WorkQueue<T> maxHold(Duration maxHold) {
    core.setAttempts("maxHold", core.attempts().withTimeout(maxHold));
    return this;
  }

  /**
   * Limits the number of items that no consumer holds. Delayed items and dead letters count.
   *
   * @param items at least 1, and 10,000 by default
   * @return this
   */
  public WorkQueue<T> capacity(long items) {
    core.setLimits("capacity", core.limits().withItems(items));
    return this;
  }

  /**
   * Limits the data of the queue: all payloads, ids and keys, and the causes of failures.
   *
   * @param bytes at least 1, and 4 MiB by default
   * @return this
   */
  public WorkQueue<T> capacityBytes(long bytes) {
    core.setLimits("capacityBytes", core.limits().withBytes(bytes));
    return this;
  }

  /**
   * Sets how long {@linkplain #withId an id} prevents a duplicate after its item is acknowledged. A
   * queue remembers at most three times its capacity in ids, or 30,000 if that is more. Further
   * puts with an id find it full.
   *
   * @param time zero to a year, and 5 minutes by default. The consumer's value counts
   * @return this
   */
  public WorkQueue<T> rememberIds(Duration time) {
    core.setLimits("rememberIds", core.limits().withIdMemory(time));
    return this;
  }

  // ---- views

  private WorkQueue<T> with(NewItem options) {
    return new WorkQueue<>(this, options, view.guard());
  }

  /**
   * {@return a view that puts items with another priority} Every tenth take prefers a lower
   * priority, so that none starves.
   *
   * @param value 0 to 9, where higher ones go first; 4 by default
   */
  public WorkQueue<T> withPriority(int value) {
    return with(view.options().withPriority(value));
  }

  /**
   * {@return a view that puts delayed items}
   *
   * @param value how long the items stay hidden, as the servers measure it; at most 10 years
   */
  public WorkQueue<T> withDelay(Duration value) {
    return with(view.options().withDelay(value));
  }

  /**
   * {@return a view that puts items for a certain time}
   *
   * @param value the items stay hidden until the servers' clock shows this time
   */
  public WorkQueue<T> withTime(Instant value) {
    return with(view.options().withTime(value));
  }

  /**
   * {@return a view that puts an item with this id} The put does nothing if the queue has an item
   * with this id, or {@linkplain #rememberIds has just finished} one. So you can repeat it safely.
   *
   * @param value 1 to 256 characters
   */
  public WorkQueue<T> withId(String value) {
    return with(view.options().withId(Objects.requireNonNull(value, "id")));
  }

  /**
   * {@return a view that puts items with this key} Items of one key run one at a time, in the order
   * of their puts. So a delayed, failed or dead item keeps the later ones of its key waiting.
   *
   * @param value 1 to 256 characters, for example the number of an account
   */
  public WorkQueue<T> withKey(String value) {
    return with(view.options().withKey(Objects.requireNonNull(value, "key")));
  }

  /**
   * {@return a view whose puts fail with {@code GrantLostException} once a grant is over} The
   * servers decide that, so a deposed leader cannot put, even if it does not know yet.
   *
   * @param grant a lock, a leadership, a run or an item, from the same ensemble and namespace
   */
  public WorkQueue<T> withGuard(Grant grant) {
    return new WorkQueue<>(this, view.options(), Objects.requireNonNull(grant, "grant"));
  }

  // ---- put

  /**
   * Puts an item. When this returns, a majority of the servers has it on disk.
   *
   * @param value the item; at most 1,000,000 bytes when encoded
   * @return the id of the item
   * @throws QueueFullException if the queue has reached a limit
   * @throws io.quorate.client.OutcomeUnknownException if the item may have been put or not
   * @throws IllegalArgumentException if the item is too large
   * @throws io.quorate.recipes.CodecException if the value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public String put(T value) throws InterruptedException {
    return putAll(Collections.singletonList(value)).get(0);
  }

  /**
   * {@return the result of {@link #put} as a future} Puts keep the order of their calls.
   *
   * @param value the item; at most 1,000,000 bytes when encoded
   */
  public CompletableFuture<String> putAsync(T value) {
    return putAllAsync(Collections.singletonList(value)).thenApply(ids -> ids.get(0));
  }

  /**
   * Puts all items or none, in the order of the list.
   *
   * @param values up to {@link #BATCH_MAX} items, together less than 1 MiB. Up to 50 are fastest
   * @return the ids of the items
   * @throws QueueFullException if the queue has no room for all items
   * @throws io.quorate.client.OutcomeUnknownException if the items may have been put or not
   * @throws IllegalArgumentException if the items are too many or too large, or would share an id
   * @throws io.quorate.recipes.CodecException if a value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<String> putAll(List<? extends T> values) throws InterruptedException {
    return await("a put", () -> send(values));
  }

  /**
   * {@return the result of {@link #putAll} as a future}
   *
   * @param values up to {@link #BATCH_MAX} items, together less than 1 MiB
   */
  public CompletableFuture<List<String>> putAllAsync(List<? extends T> values) {
    CompletableFuture<List<String>> put = send(values);
    return put.isDone() ? put : Waits.forCaller(core.client(), put, ids -> {});
  }

  private CompletableFuture<List<String>> send(List<? extends T> values) {
    Numbers.inRange("The number of items in one put", values.size(), 0, BATCH_MAX);
    if (view.options().id() != null && values.size() > 1) {
      throw new IllegalArgumentException(
          "An id belongs to one item, but this put has " + values.size() + ". Put each by itself.");
    }
    List<NewItem> items = values.stream().map(view::item).toList();
    Grant guard = view.guard();
    List<Op> guards = guard == null ? List.of() : List.of(guard.guard());
    CompletableFuture<List<String>> diverted = interceptor.get().intercept(core, items, guards);
    return diverted != null ? diverted : core.put(items, guards);
  }

  // ---- take

  /**
   * {@return a new consumer of this queue} Call {@code start} to begin.
   *
   * @param executor runs the handler. It needs as many threads as the consumer's concurrency
   * @param handler processes each item
   */
  public QueueConsumer consumer(Executor executor, ItemHandler<? super T> handler) {
    return new QueueConsumer(core, view.codec(), executor, handler);
  }

  /**
   * Takes an item. While you hold one whose last consumer has died, you get no other for a minute.
   *
   * @param timeout how long to wait for an item; zero does not wait
   * @return null if no item came. Close the item after you have acknowledged it or given it up
   * @throws io.quorate.client.UnavailableException if no server answered
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public @Nullable Item<T> poll(Duration timeout) throws InterruptedException {
    return await("poll", () -> pollAsync(timeout));
  }

  /**
   * {@return the result of {@link #poll} as a future} If you cancel it, no item is taken.
   *
   * @param timeout how long to wait for an item; zero does not wait
   */
  public CompletableFuture<@Nullable Item<T>> pollAsync(Duration timeout) {
    CompletableFuture<@Nullable Item<T>> result = new CompletableFuture<>();
    ClientSpi spi = core.client().spi();
    pollInto(result, Deadline.after(timeout, spi::nanoTime), spi.newSerialExecutor("a poll"));
    return result;
  }

  private void pollInto(
      CompletableFuture<@Nullable Item<T>> result, Deadline deadline, Executor callbacks) {
    CompletableFuture<@Nullable ItemDelivery> taken = view.poller().poll(deadline.remaining());
    var unused = result.whenComplete((item, failure) -> taken.cancel(false));
    Futures.then(
        taken,
        callbacks,
        delivery -> {
          Item<T> item = delivery == null ? null : Item.decode(delivery, view.codec());
          if (delivery != null && item == null) {
            pollInto(result, deadline, callbacks);
          } else if (!result.complete(item) && delivery != null) {
            delivery.giveBack();
          }
        },
        result::completeExceptionally);
  }

  // ---- inspect and repair

  /**
   * Counts the items. Other clients can change the queue meanwhile.
   *
   * @return the numbers
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public QueueSizes sizes() throws InterruptedException {
    return await("sizes", () -> sizesAsync());
  }

  /** {@return the result of {@link #sizes} as a future} */
  public CompletableFuture<QueueSizes> sizesAsync() {
    return inspect((queue, now) -> queue.status(now, Integer.MAX_VALUE))
        .thenApply(
            it ->
                new QueueSizes(
                    it.ready() + it.behindKey(), it.inFlight(), it.delayed(), it.dead()));
  }

  /**
   * Finds the ready item that has waited longest, without taking it.
   *
   * @return empty if no item is ready
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<ReadyItem> oldest() throws InterruptedException {
    return await("oldest", () -> oldestAsync());
  }

  /** {@return the result of {@link #oldest} as a future} */
  public CompletableFuture<Optional<ReadyItem>> oldestAsync() {
    return inspect(QueueReader::oldest)
        .thenApply(
            found ->
                found.map(
                    it ->
                        new ReadyItem(
                            it.id(),
                            it.priority(),
                            it.attempts(),
                            it.sinceMillis(),
                            it.payload())));
  }

  /**
   * Reads the dead letters.
   *
   * @return at most 1,000
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<DeadLetter<T>> deadLetters() throws InterruptedException {
    return await("deadLetters", () -> deadLettersAsync());
  }

  /** {@return the result of {@link #deadLetters} as a future} */
  public CompletableFuture<List<DeadLetter<T>>> deadLettersAsync() {
    return inspect((queue, now) -> queue.deadLetters("", DEAD_LETTERS_MAX))
        .thenApply(entries -> entries.stream().map(this::deadLetter).toList());
  }

  /**
   * Puts a dead letter back to the end of its priority, and resets its attempts. It stays the first
   * item of its key.
   *
   * @param id the id of the dead letter
   * @throws io.quorate.client.NoNodeException if there is no such dead letter
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void requeue(String id) throws InterruptedException {
    await("requeue", () -> requeueAsync(id));
  }

  /**
   * {@return a future that completes when {@link #requeue} would return}
   *
   * @param id the id of the dead letter
   */
  public CompletableFuture<Void> requeueAsync(String id) {
    return repairs().requeue(id);
  }

  /**
   * Deletes a dead letter for good, and forgets its id. The next item of its key becomes ready.
   *
   * @param id the id of the dead letter
   * @throws io.quorate.client.NoNodeException if there is no such dead letter
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void deleteDeadLetter(String id) throws InterruptedException {
    await("deleteDeadLetter", () -> deleteDeadLetterAsync(id));
  }

  /**
   * {@return a future that completes when {@link #deleteDeadLetter} would return}
   *
   * @param id the id of the dead letter
   */
  public CompletableFuture<Void> deleteDeadLetterAsync(String id) {
    return repairs().deleteDeadLetter(id);
  }

  /**
   * Deletes all items that wait, also the delayed ones. Held items and dead letters stay.
   *
   * @return the number of deleted items
   * @throws io.quorate.client.NoNodeException if there is no such queue
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long purge() throws InterruptedException {
    return await("purge", () -> purgeAsync());
  }

  /** {@return the result of {@link #purge} as a future} */
  public CompletableFuture<Long> purgeAsync() {
    if (!view.options().equals(NewItem.USUAL)) {
      throw new IllegalStateException(
          "A purge deletes the items of all keys and priorities. Call it on the queue, not on a"
              + " view.");
    }
    return repairs().purge();
  }

  /**
   * Stops all consumers from taking items. Running handlers finish, and puts go on.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void pause() throws InterruptedException {
    await("pause", () -> pauseAsync());
  }

  /** {@return a future that completes when {@link #pause} would return} */
  public CompletableFuture<Void> pauseAsync() {
    return core.ensureExists().thenCompose(exists -> repairs().pause()).thenAccept(changed -> {});
  }

  /**
   * Ends a pause.
   *
   * @throws io.quorate.client.NoNodeException if there is no such queue
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void resume() throws InterruptedException {
    await("resume", () -> resumeAsync());
  }

  /** {@return a future that completes when {@link #resume} would return} */
  public CompletableFuture<Void> resumeAsync() {
    return repairs().resume().thenAccept(changed -> {});
  }

  private QueueRepairs repairs() {
    return new QueueRepairs(core.client(), core.root());
  }

  /** Asks a question that also gets the servers' time. */
  private <R> CompletableFuture<R> inspect(BiFunction<QueueReader, Long, R> question) {
    QuorateClient client = core.client();
    return client
        .syncAsync()
        .thenCompose(synced -> client.spi().timeAsync())
        .thenCompose(
            now ->
                RemoteTree.read(
                    client, tree -> question.apply(new QueueReader(tree, core.root()), now)));
  }

  private DeadLetter<T> deadLetter(QueueReader.Entry entry) {
    Optional<T> value;
    try {
      value = Optional.of(view.codec().decode(entry.payload()));
    } catch (RuntimeException | Error e) {
      value = Optional.empty();
    }
    return new DeadLetter<>(
        entry.id(),
        Optional.ofNullable(entry.key()),
        entry.cause(),
        entry.attempts(),
        entry.priority(),
        Instant.ofEpochMilli(entry.sinceMillis()),
        value,
        entry.payload());
  }

  private <R extends @Nullable Object> R await(String what, Supplier<CompletableFuture<R>> request)
      throws InterruptedException {
    return Waits.forAnswer(core.client(), what, request);
  }

  /**
   * {@return the parts of this view, for the libraries that build on it} Applications do not need
   * them.
   */
  @Override
  public QueueSpi<T> spi() {
    return view;
  }

  @Override
  public String toString() {
    return "WorkQueue(" + core.root() + ")";
  }
}
