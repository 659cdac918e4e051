package io.quorate.recipes.barrier;

import io.quorate.client.Consistency;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.lock.internal.AcquireRequest;
import io.quorate.recipes.lock.internal.Decision;
import io.quorate.recipes.lock.internal.LocalQueues;
import io.quorate.recipes.lock.internal.QueuePolicy;
import io.quorate.recipes.lock.internal.SequentialNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Stops all waiting clients while it is closed. {@link #set} closes it until a client calls {@link
 * #remove}. {@link #acquire} closes it while the grant lasts, so it opens when the process dies. It
 * is open when neither applies.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class DistributedBarrier {
  private static final String HELD = "held-";

  private final QuorateClient client;
  private final String path;
  private final String fixed;
  private final RecipeMeters meters;

  /**
   * Only for {@code Quorate.barrier}.
   *
   * @param client the client that sends the requests
   * @param path the path of the barrier
   * @hidden
   */
  public DistributedBarrier(QuorateClient client, String path) {
    this.client = Objects.requireNonNull(client, "client");
    this.path = RecipePaths.valid(path, "a barrier");
    this.fixed = ZnodePath.child(path, "set");
    this.meters = new RecipeMeters(client.spi().meters(), "barrier");
  }

  /** {@return the path of the barrier} */
  public String path() {
    return path;
  }

  /**
   * Closes the barrier until a client calls {@link #remove}. Has no effect if it is already set.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void set() throws InterruptedException {
    Waits.forAnswer(client, toString(), this::beginSet);
  }

  /** {@return a future that completes when {@link #set} would return} */
  public CompletableFuture<@Nullable Void> setAsync() {
    return Waits.forCaller(client, beginSet());
  }

  private CompletableFuture<@Nullable Void> beginSet() {
    byte[] who = client.clientName().getBytes(StandardCharsets.UTF_8);
    return new Attempts(client.spi().onIoThread(), toString())
        .repeatIdempotent(inTime -> Parents.create(inTime, fixed, who, CreateMode.PERSISTENT));
  }

  /**
   * Undoes {@link #set} of any client. Grants of {@link #acquire} keep the barrier closed.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void remove() throws InterruptedException {
    Waits.forAnswer(client, toString(), this::beginRemove);
  }

  /** {@return a future that completes when {@link #remove} would return} */
  public CompletableFuture<@Nullable Void> removeAsync() {
    return Waits.forCaller(client, beginRemove());
  }

  private CompletableFuture<@Nullable Void> beginRemove() {
    Attempts attempts = new Attempts(client.spi().onIoThread(), toString());
    // A repetition must not remove what another client has set in the meantime.
    return attempts
        .repeatIdempotent(inTime -> inTime.existsAsync(fixed, Consistency.LINEARIZABLE))
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return CompletableFuture.completedFuture(null);
              }
              Op sameZnode = Op.checkCzxid(fixed, found.get().czxid());
              return attempts.repeatIdempotent(
                  inTime ->
                      Futures.orIfGone(inTime.multiAsync(sameZnode, Op.delete(fixed)), null)
                          .thenApply(removed -> null));
            });
  }

  /**
   * Closes the barrier until the grant is released or lost. Several clients can close it at once.
   *
   * @return the grant; close it to let the barrier open
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Grant acquire() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::acquireAsync);
  }

  /**
   * {@return the result of {@link #acquire} as a future} If you end the future in any way, the
   * barrier opens.
   */
  public CompletableFuture<Grant> acquireAsync() {
    QueuePolicy atOnce = (listing, own) -> CompletableFuture.completedFuture(Decision.grant());
    AcquireRequest request = new AcquireRequest(toString(), path, HELD, atOnce, meters);
    return Waits.forCaller(client, LocalQueues.alone(client, request, Waits.ENDLESS), Grant::close);
  }

  /**
   * Waits until the barrier is open. If it opens only for an instant, the waiter may miss that.
   *
   * @param timeout the longest time to wait
   * @throws WaitTimeoutException if it did not open in time
   * @throws io.quorate.client.UnavailableException if no server has answered in that time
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
    AtomicBoolean hasRead = new AtomicBoolean();
    return new ZnodeWait(client, this + " is not open", timeout, it -> obstacle(it, hasRead))
        .judgingSiblings(this::obstacleAmong)
        .begin(meters);
  }

  /**
   * Returns a child that keeps the barrier closed.
   *
   * <p>The first read of a wait is linearizable. Otherwise a waiter could pass a barrier that was
   * closed before, because its server does not know that yet. Later reads never go back in time.
   */
  private CompletableFuture<List<String>> obstacle(QuorateClient untimed, AtomicBoolean hasRead) {
    Consistency consistency = hasRead.get() ? Consistency.SESSION : Consistency.LINEARIZABLE;
    return Futures.names(untimed.childrenAsync(path, consistency))
        .thenApply(
            names -> {
              hasRead.set(true);
              return obstacleAmong(names);
            });
  }

  /** Prefers the child of {@link #set}, which probably stays longest, and else the newest grant. */
  private List<String> obstacleAmong(List<String> names) {
    return names.contains(ZnodePath.name(fixed))
        ? List.of(fixed)
        : SequentialNames.inOrder(HELD, names).stream()
            .reduce((earlier, later) -> later)
            .map(holder -> List.of(ZnodePath.child(path, holder.name())))
            .orElse(List.of());
  }

  @Override
  public String toString() {
    return "barrier " + path;
  }
}
