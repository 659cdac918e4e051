package io.quorate.recipes.lock;

import io.micrometer.observation.ObservationRegistry;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Call;
import io.quorate.recipes.Grant;
import io.quorate.recipes.Task;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.AbstractGrant;
import io.quorate.recipes.lock.internal.LockObservation;
import io.quorate.recipes.lock.internal.work.RunningWork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Something that a process acquires and later releases: a lock, permits, or several locks.
 *
 * <p>Each call of an acquire method is a new request. Two requests compete even if they come from
 * the same thread. If you interrupt the thread, or end the future or one derived from it (cancel,
 * orTimeout), the request is withdrawn and nothing stays locked.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <G> what the owner gets, and closes to release it
 */
public abstract class Acquirable<G extends AutoCloseable> {
  /** How soon {@code anyOf} or {@code allOf} gets a grant that has arrived before their call. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

  final QuorateClient client;
  private final String type;
  private final List<String> paths;

  /** The type and the paths appear in traces. */
  Acquirable(QuorateClient client, String type, List<String> paths) {
    this.client = client;
    this.type = type;
    this.paths = paths;
  }

  /**
   * Waits until this is acquired, without a time limit.
   *
   * @return the grant; close it to release it
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final G acquire() throws InterruptedException {
    return acquire(Waits.ENDLESS);
  }

  /**
   * Waits until this is acquired.
   *
   * <p>The timeout limits the wait for other owners. However short it is, the call waits for the
   * first answer of the servers, up to the request timeout of the client.
   *
   * @param timeout the longest time to wait; with zero or less, the request does not queue
   * @return the grant; close it to release it
   * @throws WaitTimeoutException if it was not acquired in time; the message names the holder
   * @throws IllegalStateException on a callback thread of the client
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public G acquire(Duration timeout) throws InterruptedException {
    return await(timeout, () -> Waits.forAnswer(client, toString(), () -> begin(timeout)));
  }

  /** As {@link #acquire(Duration)}. An interrupt does not end the wait, and stays set. */
  final G acquireUninterruptibly(Duration timeout) {
    return await(timeout, () -> Waits.uninterrupted(client, toString(), () -> begin(timeout)));
  }

  private interface Wait<T, E extends Exception> {
    T get() throws E;
  }

  private <E extends Exception> G await(Duration timeout, Wait<G, E> wait) throws E {
    LockObservation observation = observe(timeout);
    if (observation == null) {
      return usedByThisThread(wait.get());
    }
    try {
      G acquired = usedByThisThread(wait.get());
      observation.granted(kernelGrants(acquired));
      return acquired;
    } catch (Exception e) {
      observation.failed(e);
      throw e;
    }
  }

  /** As {@link #begin}, for a caller that does not wait on its thread. */
  private CompletableFuture<G> beginObserved(Duration timeout) {
    CompletableFuture<G> request = begin(timeout);
    LockObservation observation = observe(timeout);
    if (observation == null) {
      return request;
    }
    CompletableFuture<G> result = new CompletableFuture<>();
    Futures.then(
        request,
        client.spi().newSerialExecutor("an observation handler"),
        acquired -> {
          observation.grantedInCallback(kernelGrants(acquired));
          if (!result.complete(acquired)) {
            giveBack(acquired);
          }
        },
        failure -> {
          observation.failed(failure);
          result.completeExceptionally(failure);
        });
    var unused = result.whenComplete((acquired, failure) -> request.cancel(false));
    return result;
  }

  private @Nullable LockObservation observe(Duration timeout) {
    ObservationRegistry registry = client.spi().observations();
    return registry.isNoop() ? null : new LockObservation(registry, type, paths, timeout);
  }

  /** Makes the work of this thread a child of the hold, until it closes the result. */
  private Subscription scope(G acquired) {
    return client.spi().observations().isNoop()
        ? () -> {}
        : LockObservation.scope(kernelGrants(acquired).get(0));
  }

  private List<AbstractGrant> kernelGrants(G acquired) {
    if (acquired instanceof AbstractGrant only) {
      return List.of(only);
    }
    return grants(acquired).grants().stream()
        .map(grant -> grant instanceof WriteGrant write ? write.grant : (AbstractGrant) grant)
        .toList();
  }

  /** Keeps the session open while the current thread has these grants. */
  private G usedByThisThread(G acquired) {
    if (!kernelGrants(acquired).stream().allMatch(RunningWork.of(client)::addThread)) {
      giveBack(acquired);
      throw RunningWork.refusal(this);
    }
    return acquired;
  }

  /** Sends a request whose result completes on a callback thread. */
  private <T> CompletableFuture<T> request(
      Duration timeout, Function<G, T> wrap, BiConsumer<CompletableFuture<T>, Throwable> fail) {
    Thread requester = Thread.currentThread();
    CompletableFuture<G> request = beginObserved(timeout);
    GrantFuture<T> result = GrantFuture.ofRequest(() -> request.cancel(false));
    Futures.then(
        request,
        client.spi().newSerialExecutor("a future of a recipe"),
        acquired -> offer(acquired, wrap.apply(acquired), requester, result),
        failure -> fail.accept(result, failure));
    return result;
  }

  private <T> void offer(G acquired, T value, Thread requester, GrantFuture<T> result) {
    Offer offer =
        new Offer(
            value,
            () -> useUntilReleased(acquired, requester),
            () -> giveBack(acquired),
            task -> client.spi().schedule(CHECK_INTERVAL, task));
    result.grant(value, offer);
    if (!offer.outcome.isDone()) {
      // A lost grant needs no release, and a closed client runs no further checks.
      List<AbstractGrant> grants = kernelGrants(acquired);
      for (Grant grant : grants) {
        grant.onLost(
            loss -> {
              if (grants.stream().noneMatch(Grant::isHeld)) {
                result.tryToReceive();
              }
            });
      }
    }
  }

  /** Keeps the session open until these grants are released, on any thread. */
  private void useUntilReleased(G acquired, Thread requester) {
    for (AbstractGrant grant : kernelGrants(acquired)) {
      if (!RunningWork.of(client).addTask(grant, () -> {}, requester)) {
        throw RunningWork.refusal(this);
      }
    }
  }

  /** {@return the result of {@link #acquire()} as a future} */
  public final CompletableFuture<G> acquireAsync() {
    return acquireAsync(Waits.ENDLESS);
  }

  /**
   * {@return the result of {@link #acquire(Duration)} as a future}
   *
   * <p>You must release the grant once your code has received it, through {@code get}, {@code join}
   * or a function of a derived future. {@code Quorate.close} waits for that release. {@link
   * #callAsync} releases it for you.
   *
   * <p>Until then, ending this future or all futures derived from it withdraws the request, and
   * releases a grant that has arrived. {@code Quorate.close} also releases such a grant.
   *
   * <p>A future from {@code allOf}, {@code anyOf} or a method of an unrelated future receives the
   * grant even if you have ended it. On JDK 19 and later, use {@code isDone} instead of {@code
   * state}, which reports success only after you have received the grant.
   *
   * @param timeout the longest time to wait; with zero or less, the request does not queue
   */
  public final CompletableFuture<G> acquireAsync(Duration timeout) {
    return request(timeout, acquired -> acquired, CompletableFuture::completeExceptionally);
  }

  /**
   * Sends a request. The future can complete on the I/O thread, so no code of the application may
   * depend on it. Ending it in any way withdraws the request.
   */
  abstract CompletableFuture<G> begin(Duration timeout);

  /**
   * Acquires this if it is free. If another client caches the lock, this gives that client up to
   * half a second to release it.
   *
   * @return the grant, which you must close; empty if another owner has it
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Optional<G> tryAcquire() throws InterruptedException {
    return tryAcquire(Duration.ZERO);
  }

  /**
   * Waits like {@link #acquire(Duration)}, but does not treat a timeout as a failure. {@link
   * #tryRun} also releases the grant for you.
   *
   * @param timeout the longest wait for the grant; with zero or less, the request does not queue
   * @return the grant, which you must close; empty if another owner still has it after the timeout
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Optional<G> tryAcquire(Duration timeout) throws InterruptedException {
    try {
      return Optional.of(acquire(timeout));
    } catch (WaitTimeoutException e) {
      return Optional.empty();
    }
  }

  /** {@return the result of {@link #tryAcquire()} as a future} */
  public final CompletableFuture<Optional<G>> tryAcquireAsync() {
    return tryAcquireAsync(Duration.ZERO);
  }

  /**
   * {@return the result of {@link #tryAcquire(Duration)} as a future} It follows the rules of
   * {@link #acquireAsync(Duration)}.
   *
   * @param timeout the longest wait for the grant; with zero or less, the request does not queue
   */
  public final CompletableFuture<Optional<G>> tryAcquireAsync(Duration timeout) {
    return request(
        timeout,
        Optional::of,
        (result, failure) -> {
          if (failure instanceof WaitTimeoutException) {
            result.complete(Optional.empty());
          } else {
            result.completeExceptionally(failure);
          }
        });
  }

  /**
   * Acquires this, calls {@code work} and releases it.
   *
   * @param <T> the type of the result
   * @param <E> the checked exception of the work
   * @param timeout the longest wait for the grant; with zero or less, the request does not queue
   * @param work runs on the calling thread
   * @return the result of the work
   * @throws E if the work throws it
   * @throws GrantLostException if it was lost before the work returned. Another process may have
   *     had it at the same time
   * @throws WaitTimeoutException if it was not acquired in time. The work has not run
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final <T, E extends Exception> T call(
      Duration timeout, Call<? super G, ? extends T, E> work) throws E, InterruptedException {
    return callAndRelease(acquire(timeout), work);
  }

  private <T, E extends Exception> T callAndRelease(
      G acquired, Call<? super G, ? extends T, E> work) throws E, InterruptedException {
    try (Subscription scope = scope(acquired)) {
      T result = work.call(acquired);
      if (!wasKept(acquired)) {
        throw lost(acquired);
      }
      return result;
    } finally {
      if (acquired instanceof Grant grant) {
        grant.close(); // the answer wakes this thread directly
      } else {
        Waits.forEnsemble(client, grants(acquired).releaseAsync());
      }
    }
  }

  /**
   * Acquires this, runs work without a result and releases it.
   *
   * @param <E> the checked exception of the work
   * @param timeout the longest wait for the grant; with zero or less, the request does not queue
   * @param work runs on the calling thread
   * @throws E if the work throws it
   * @throws WaitTimeoutException if it was not acquired in time. The work has not run
   * @throws GrantLostException if it was lost before the work returned
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final <E extends Exception> void run(Duration timeout, Task<? super G, E> work)
      throws E, InterruptedException {
    runAndRelease(acquire(timeout), work);
  }

  /**
   * Runs work like {@link #run}, but skips it if another owner has this for the whole timeout.
   *
   * @param <E> the checked exception of the work
   * @param timeout the longest wait for the grant; with zero or less, the request does not queue
   * @param work runs on the calling thread
   * @return true if the work has run, false if it was skipped
   * @throws E if the work throws it
   * @throws GrantLostException if it was lost before the work returned
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final <E extends Exception> boolean tryRun(Duration timeout, Task<? super G, E> work)
      throws E, InterruptedException {
    Optional<G> acquired = tryAcquire(timeout);
    if (acquired.isPresent()) {
      runAndRelease(acquired.get(), work);
    }
    return acquired.isPresent();
  }

  private <E extends Exception> void runAndRelease(G acquired, Task<? super G, E> work)
      throws E, InterruptedException {
    callAndRelease(
        acquired,
        it -> {
          work.run(it);
          return true;
        });
  }

  /**
   * Acquires this, starts asynchronous work, and releases it when the future of the work completes.
   *
   * <p>If you end the result before the work begins, the request is withdrawn. Work that has begun
   * continues, and keeps what was acquired until it ends.
   *
   * @param <T> the type of the result
   * @param timeout the longest wait for the grant; with zero or less, the request does not queue
   * @param work starts the work on a callback thread, so it must not block
   * @return a future of the work's result, which fails as {@link #call} does
   */
  public final <T> CompletableFuture<T> callAsync(
      Duration timeout, Function<? super G, ? extends CompletionStage<T>> work) {
    CompletableFuture<G> request = acquireAsync(timeout);
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused = result.whenComplete((value, failure) -> request.cancel(false));
    Futures.then(
        request,
        Runnable::run,
        acquired -> {
          if (result.isDone()) {
            giveBack(acquired);
          } else {
            start(work, acquired, result);
          }
        },
        result::completeExceptionally);
    return result;
  }

  private <T> void start(
      Function<? super G, ? extends CompletionStage<T>> work,
      G acquired,
      CompletableFuture<T> result) {
    CompletableFuture<T> done =
        CompletableFuture.completedFuture(acquired)
            .<T>thenCompose(
                it -> {
                  try (Subscription scope = scope(it)) {
                    return work.apply(it);
                  }
                })
            .whenComplete(
                (value, failure) -> {
                  boolean held = wasKept(acquired);
                  var unused = grants(acquired).releaseAsync();
                  if (failure == null && !held) {
                    throw lost(acquired);
                  }
                });
    Futures.then(done, Runnable::run, result::complete, result::completeExceptionally);
  }

  /** Returns the grants that an owner has: one, or one for each lock. */
  MultiGrant grants(G acquired) {
    return new MultiGrant(List.of((Grant) acquired));
  }

  /** Returns whether the work that has just ended was protected throughout. */
  boolean wasKept(G acquired) {
    return grants(acquired).isHeld();
  }

  private void giveBack(G acquired) {
    var unused = grants(acquired).releaseAsync();
  }

  private static GrantLostException lost(Object acquired) {
    return new GrantLostException(acquired + " was lost while the work ran", "", 0, 0, 0);
  }
}
