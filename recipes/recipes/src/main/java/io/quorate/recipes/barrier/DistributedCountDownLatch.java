package io.quorate.recipes.barrier;

import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuotaExceededException;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Attempts;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Parents;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Opens for all waiters after a given number of counts, and stays open. A count can have a name.
 * Each name counts once, so a restarted worker does not count twice.
 *
 * <p>All clients of a path must use the same number. Use a new path for each run.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class DistributedCountDownLatch {
  /** The largest number of counts. */
  public static final int COUNT_MAX = 100_000;

  /** What the znode stores when the latch is open. */
  private static final int OPEN = 0;

  private final QuorateClient client;
  private final String path;
  private final String counted;
  private final int count;
  private final RecipeMeters meters;

  /**
   * Use {@code Quorate.countDownLatch}.
   *
   * @param client the client that sends the requests
   * @param path the path of the latch
   * @param count the number of counts that open the latch
   */
  public DistributedCountDownLatch(QuorateClient client, String path, int count) {
    this.client = Objects.requireNonNull(client, "client");
    this.path = RecipePaths.valid(path, "a latch");
    this.counted = ZnodePath.child(path, "counted");
    this.count = Numbers.inRange("the count of a latch", count, 1, COUNT_MAX);
    this.meters = new RecipeMeters(client.spi().meters(), "latch");
  }

  /** {@return the path of the latch} */
  public String path() {
    return path;
  }

  /**
   * Counts once.
   *
   * @return the number of missing counts; 0 if the latch is open
   * @throws CountMismatchException if other clients use another number
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public int countDown() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::countDownAsync);
  }

  /**
   * Counts once for a name.
   *
   * @param who any name that a znode can have
   * @return the number of missing counts; 0 if the latch is open
   * @throws IllegalArgumentException if the name is invalid
   * @throws CountMismatchException if other clients use another number
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public int countDown(String who) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> countDownAsync(who));
  }

  /** {@return the result of {@link #countDown()} as a future} */
  public CompletableFuture<Integer> countDownAsync() {
    // With a unique name, a repetition after a lost session does not count twice.
    return countDownAsync("anonymous-%016x".formatted(client.spi().nextLong()));
  }

  /**
   * {@return the result of {@link #countDown(String)} as a future}
   *
   * @param who any name that a znode can have
   */
  public CompletableFuture<Integer> countDownAsync(String who) {
    String mark = ZnodePath.child(counted, RecipePaths.validName(who, "name of a count"));
    return new Attempts(client, toString()).repeatIdempotent(inTime -> count(inTime, mark));
  }

  private CompletableFuture<Integer> count(QuorateClient inTime, String mark) {
    return state(inTime)
        .thenCompose(
            znode ->
                znode.isEmpty()
                    ? create(inTime).thenCompose(created -> count(inTime, mark))
                    : isOpen(znode.get())
                        ? CompletableFuture.completedFuture(0)
                        : count(inTime, mark, znode.get().stat().version()));
  }

  /** Returns the znode of the latch; empty before the first count. */
  private CompletableFuture<Optional<Znode>> state(QuorateClient untimed) {
    return Futures.orIfGone(Parents.value(untimed, path).thenApply(Optional::of), Optional.empty());
  }

  /** The znodes are persistent, because a latch stays open after its clients have left. */
  private CompletableFuture<@Nullable Void> create(QuorateClient inTime) {
    return Parents.create(inTime, List.of(path), Numbers.bytes(count), CreateMode.PERSISTENT)
        .thenCompose(
            created -> Parents.create(inTime, List.of(counted), null, CreateMode.PERSISTENT));
  }

  /**
   * Counts, unless this is the last count. The last one opens the latch in the same transaction.
   */
  private CompletableFuture<Integer> count(QuorateClient inTime, String mark, int version) {
    return inTime
        .multiAsync(
            Op.check(path, version), Op.create(mark, null), Op.subtreeCount(counted, count - 1))
        .thenApply(done -> count - (int) done.count(2))
        .exceptionallyCompose(
            failure -> {
              Throwable cause = Futures.unwrap(failure);
              if (cause instanceof QuotaExceededException refusal && refusal.opIndex() == 2) {
                return inTime
                    .multiAsync(Op.set(path, Numbers.bytes(OPEN), version), Op.create(mark, null))
                    .thenApply(done -> 0);
              }
              if (cause instanceof NodeExistsException) {
                return inTime
                    .subtreeCountAsync(counted)
                    .thenApply(marks -> count - marks.intValue());
              }
              return CompletableFuture.failedFuture(cause);
            });
  }

  private boolean isOpen(Znode znode) {
    List<Integer> stored = Numbers.parse(znode.data());
    if (!stored.equals(List.of(OPEN)) && !stored.equals(List.of(count))) {
      throw Numbers.mismatch("the count of " + this, count, stored);
    }
    return stored.get(0) == OPEN;
  }

  /**
   * {@return the names that have counted, in name order; for display only}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<String> counted() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::countedAsync);
  }

  /** {@return the result of {@link #counted} as a future} */
  public CompletableFuture<List<String>> countedAsync() {
    return Futures.names(client.childrenAsync(counted));
  }

  /**
   * Waits until the latch is open.
   *
   * @param timeout the longest time to wait
   * @throws WaitTimeoutException if it did not open in time
   * @throws CountMismatchException if other clients use another number
   * @throws IllegalStateException on a callback thread of the client
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void await(Duration timeout) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> awaitAsync(timeout));
  }

  /**
   * {@return a future that completes when {@link #await} would return} If you cancel it, the wait
   * ends.
   *
   * @param timeout the longest time to wait
   */
  public CompletableFuture<@Nullable Void> awaitAsync(Duration timeout) {
    return new ZnodeWait(
            client,
            this + " is not open",
            timeout,
            untimed ->
                state(untimed)
                    .thenApply(
                        znode ->
                            znode.isPresent() && isOpen(znode.get())
                                ? Optional.empty()
                                : Optional.of(path)))
        .begin(meters);
  }

  @Override
  public String toString() {
    return "latch " + path;
  }
}
