package io.quorate.recipes.lock;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.lock.internal.AcquireRequest;
import io.quorate.recipes.lock.internal.LimitNotices;
import io.quorate.recipes.lock.internal.LocalQueues;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.PermitPolicy;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.lock.internal.StoredLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Limits how many permits the processes that share a path can hold at once.
 *
 * <p>A request gets one permit, or with {@link #withPermits} several at once. Requests are served
 * in order: smaller ones do not overtake a large one. Several owners hold permits at the same time,
 * so a store must not record their tokens.
 *
 * <p>If the permits of a client are used only briefly, its calls share their requests, and pass a
 * permit on for up to 20 ms. The order then holds among the calls of each client, and the clients
 * take turns.
 *
 * <p>The first request stores the limit, and afterwards only {@link #setLimit} changes it. All
 * objects follow the stored limit, whichever limit they were created with. A request for more
 * permits than that throws {@link CountMismatchException}. The znode stays until you delete it.
 *
 * <p>{@link Acquirable} has the rules for threads and failures.
 */
public final class DistributedSemaphore extends Acquirable<Grant> {
  /** Most permits that a semaphore can have. */
  public static final int LIMIT_MAX = 1_000_000;

  private final String path;
  private final int limit;
  private final Setup setup = new Setup();
  private volatile Duration maxHold = Duration.ZERO;
  private final RecipeMeters meters;

  /** The last change of the limit. The next one waits for it, so that the newest value wins. */
  private final AtomicReference<CompletableFuture<?>> lastChange =
      new AtomicReference<>(CompletableFuture.completedFuture(null));

  /**
   * Only for {@code Quorate.semaphore}.
   *
   * @param client the client that sends the requests
   * @param path the path of the semaphore
   * @param limit the number of permits, if the path stores no limit yet
   * @hidden
   */
  public DistributedSemaphore(QuorateClient client, String path, int limit) {
    super(client, "semaphore", List.of(RequestNames.validPath(path, "a semaphore")));
    this.path = path;
    this.limit = Numbers.inRange("the limit of a semaphore", limit, 1, LIMIT_MAX);
    this.meters = new RecipeMeters(client.spi().meters(), "semaphore");
  }

  /**
   * {@return a view whose requests get several permits at once, or none} Requests through this
   * object still get one permit.
   *
   * @param count the permits of each request, 1 to {@link #LIMIT_MAX}
   * @throws IllegalArgumentException if {@code count} is out of range
   */
  public Acquirable<Grant> withPermits(int count) {
    Numbers.inRange("the number of permits", count, 1, LIMIT_MAX);
    return new Acquirable<>(client, "semaphore", List.of(path)) {
      @Override
      CompletableFuture<Grant> begin(Duration timeout) {
        return request(count, timeout);
      }

      @Override
      public String toString() {
        return DistributedSemaphore.this.toString();
      }
    };
  }

  /**
   * Limits how long an owner can hold its permits, as in {@link DistributedLock#maxHold}.
   *
   * @param longest from 1 ms to 365 days, or zero for no limit
   * @return this
   * @throws IllegalArgumentException if the time is out of range
   */
  public DistributedSemaphore maxHold(Duration longest) {
    setup.allow(this, "maxHold");
    maxHold = DistributedLock.limited("maxHold", longest);
    return this;
  }

  /** {@return the path of the semaphore} */
  public String path() {
    return path;
  }

  @Override
  CompletableFuture<Grant> begin(Duration timeout) {
    return request(1, timeout);
  }

  private CompletableFuture<Grant> request(int permits, Duration timeout) {
    setup.end();
    LimitNotices notices = LimitNotices.of(client);
    PermitPolicy policy =
        new PermitPolicy(path, permits, stored -> notices.compare(path, limit, stored));
    AcquireRequest request =
        new AcquireRequest(
                permits + " of " + this, path, RequestNames.permits(permits), policy, meters)
            .directoryData(StoredLimit.of(limit).bytes())
            .maxHold(maxHold);
    return Waits.converted(LocalQueues.forPermits(client, request, timeout), grant -> grant);
  }

  /**
   * Changes the stored limit for all processes. A larger limit wakes the waiters. After a smaller
   * limit, holders keep their permits, and new requests wait until the held permits fit. A waiting
   * request for more than the new limit fails, and others may move behind newer requests once.
   *
   * @param another the new limit, 1 to {@link #LIMIT_MAX}
   * @throws IllegalArgumentException if the limit is out of range
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void setLimit(int another) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> setLimitAsync(another));
  }

  /**
   * {@return a future that completes when {@link #setLimit} would return} The calls of one object
   * take effect in their order.
   *
   * @param another the new limit, 1 to {@link #LIMIT_MAX}
   */
  public CompletableFuture<Void> setLimitAsync(int another) {
    Numbers.inRange("the limit of a semaphore", another, 1, LIMIT_MAX);
    Attempts attempts = new Attempts(client, toString());
    CompletableFuture<Void> changed = new CompletableFuture<>();
    Futures.then(
        lastChange
            .getAndSet(changed)
            .handle((done, failure) -> true)
            .thenCompose(ready -> store(another, attempts)),
        Runnable::run,
        done -> changed.complete(null),
        changed::completeExceptionally);
    return changed.copy();
  }

  private CompletableFuture<?> store(int another, Attempts attempts) {
    return attempts.repeat(
        inTime ->
            // Otherwise the ensemble could delete the znode with the new limit.
            Parents.keepAsync(inTime, path)
                .thenCompose(kept -> inTime.getAsync(path))
                .thenCompose(
                    znode -> {
                      boolean unwritten = Parents.isUnwritten(znode.stat());
                      StoredLimit before = unwritten ? StoredLimit.of(limit) : stored(znode);
                      byte[] data = before.changedTo(another).bytes();
                      return inTime.setAsync(path, data, znode.stat().version());
                    }));
  }

  private StoredLimit stored(Znode znode) {
    StoredLimit stored = StoredLimit.parse(znode.data());
    if (stored == null) {
      throw StoredLimit.unreadable(path, limit, znode.data());
    }
    return stored;
  }

  /**
   * {@return the stored limit, or the limit of this object if none is stored yet}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public int limit() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::limitAsync);
  }

  /** {@return the result of {@link #limit} as a future} */
  public CompletableFuture<Integer> limitAsync() {
    return Futures.orIfGone(
        Parents.value(client, path).thenApply(znode -> stored(znode).limit()), limit);
  }

  /**
   * {@return how many permits are neither held nor requested, for display only}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public int available() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::availableAsync);
  }

  /** {@return the result of {@link #available} as a future} */
  public CompletableFuture<Integer> availableAsync() {
    CompletableFuture<Integer> available =
        Futures.names(client.childrenAsync(path))
            .thenApply(LockQueue::of)
            .thenCombine(
                Parents.value(client, path),
                (queue, znode) -> (int) Math.max(0, stored(znode).limit() - queue.permits()));
    return Futures.orIfGone(available, limit);
  }

  /**
   * Asks all holders of permits to release them; see {@link Grant#onRecall}. After the limit became
   * smaller, this may ask some waiters as well.
   *
   * @return the clients that were asked, in the order of the queue
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<LockHolder> recall() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::recallAsync);
  }

  /** {@return the result of {@link #recall} as a future} */
  public CompletableFuture<List<LockHolder>> recallAsync() {
    return new QueueInspector(client, path, LockQueue.Group.PERMITS).recall();
  }

  @Override
  public String toString() {
    return "semaphore " + path;
  }
}
