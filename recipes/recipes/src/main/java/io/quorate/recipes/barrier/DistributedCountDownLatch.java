package io.quorate.recipes.barrier;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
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

  private final QuorateClient client;
  private final String path;
  private final LatchZnodes znodes;
  private final RecipeMeters meters;

  /**
   * Only for {@code Quorate.countDownLatch}.
   *
   * @param client the client that sends the requests
   * @param path the path of the latch
   * @param count the number of counts that open the latch
   * @hidden
   */
  public DistributedCountDownLatch(QuorateClient client, String path, int count) {
    this.client = Objects.requireNonNull(client, "client");
    this.path = RecipePaths.valid(path, "a latch");
    this.znodes =
        new LatchZnodes(path, Numbers.inRange("the count of a latch", count, 1, COUNT_MAX));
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
    RecipePaths.validName(who, "name of a count");
    return new Attempts(client, toString()).repeatIdempotent(inTime -> znodes.count(inTime, who));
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
    return znodes.counted(client);
  }

  /**
   * Waits until the latch is open.
   *
   * @param timeout the longest time to wait
   * @throws WaitTimeoutException if it did not open in time
   * @throws io.quorate.client.UnavailableException if no server has answered in that time
   * @throws CountMismatchException if other clients use another number
   * @throws IllegalStateException on a callback thread of the client
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void await(Duration timeout) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> beginWait(timeout));
  }

  /**
   * {@return a future that completes when {@link #await} would return} If you cancel it, the wait
   * ends.
   *
   * @param timeout the longest time to wait
   */
  public CompletableFuture<@Nullable Void> awaitAsync(Duration timeout) {
    return Waits.forCaller(client, beginWait(timeout));
  }

  private CompletableFuture<@Nullable Void> beginWait(Duration timeout) {
    return new ZnodeWait(client, this + " is not open", timeout, znodes::obstacles).begin(meters);
  }

  @Override
  public String toString() {
    return "latch " + path;
  }
}
