package io.quorate.recipes.barrier;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.lock.internal.AcquireRequest;
import io.quorate.recipes.lock.internal.LocalQueues;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Lets a fixed number of members begin together and end together. A round begins when all members
 * have entered, and ends when all have left.
 *
 * <p>It can be used repeatedly. Further members wait for the next round. A member that gives up
 * before the round begins does not count. A dead one counts until its session expires.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class DistributedDoubleBarrier {
  /** The largest size. */
  public static final int SIZE_MAX = 1_000;

  private final QuorateClient client;
  private final String path;
  private final int size;
  private final RecipeMeters meters;

  /**
   * Only for {@code Quorate.doubleBarrier}.
   *
   * @param client the client that sends the requests
   * @param path the path of the barrier
   * @param size the number of members in a round
   * @hidden
   */
  public DistributedDoubleBarrier(QuorateClient client, String path, int size) {
    this.client = Objects.requireNonNull(client, "client");
    this.path = RecipePaths.valid(path, "a double barrier");
    this.size = Numbers.inRange("the size of a double barrier", size, 1, SIZE_MAX);
    this.meters = new RecipeMeters(client.spi().meters(), "double-barrier");
  }

  /** {@return the path of the barrier} */
  public String path() {
    return path;
  }

  /**
   * Enters, and waits until all members have entered. Each call counts as one member.
   *
   * @param timeout the longest time to wait
   * @return the round, which this member must leave or close
   * @throws WaitTimeoutException if members were missing. This one has left again
   * @throws CountMismatchException if other clients use another size
   * @throws IllegalStateException on a callback thread of the client
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public BarrierRound enter(Duration timeout) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> enterAsync(timeout));
  }

  /**
   * {@return the result of {@link #enter} as a future} If you end the future in any way, this
   * member leaves again.
   *
   * @param timeout the longest time to wait
   */
  public CompletableFuture<BarrierRound> enterAsync(Duration timeout) {
    QuorateClient untimed = client.spi().onIoThread().spi().withoutRequestTimeout();
    RoundPolicy rounds = new RoundPolicy(path, size, untimed::multiAsync, untimed::existsAsync);
    AcquireRequest request =
        new AcquireRequest(
                toString(), path, RoundPolicy.prefixOf(client.spi().nextLong()), rounds, meters)
            .directoryData(Numbers.bytes(size))
            .inTemporaryDirectory();
    Function<ZnodeGrant, BarrierRound> view = it -> new BarrierRound(client, path, it, meters);
    CompletableFuture<BarrierRound> entered =
        Waits.converted(LocalQueues.alone(client, request, timeout), view);
    // The usual message names a holder, which a barrier does not have.
    UnaryOperator<Throwable> explain =
        failure ->
            failure instanceof WaitTimeoutException
                ? new WaitTimeoutException(
                    "%s: %d of %d members entered within %d ms"
                        .formatted(this, rounds.present(), size, timeout.toMillis()))
                : failure;
    return Waits.forCaller(client, entered, BarrierRound::close, explain);
  }

  @Override
  public String toString() {
    return "double barrier " + path;
  }
}
