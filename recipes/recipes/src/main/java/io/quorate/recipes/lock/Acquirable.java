package io.quorate.recipes.lock;

import io.micrometer.observation.ObservationRegistry;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Call;
import io.quorate.recipes.Grant;
import io.quorate.recipes.Task;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.lock.AbstractGrant;
import io.quorate.recipes.internal.lock.LockObservation;
import io.quorate.recipes.internal.work.RunningWork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Something that a process acquires and later releases: a lock, permits, or several locks.
 *
 * <p>Each call of an acquire method is a new request. Two requests compete even if they come from
 * the same thread. If you interrupt the thread, or end the future in any way (cancel, orTimeout),
 * the request is withdrawn and nothing stays locked.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <G> what the owner gets, and closes to release it
 */
public abstract class Acquirable<G extends AutoCloseable> {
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
    CompletableFuture<G> request = usedUntilReleased(begin(timeout));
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
    return grants(acquired).grants().stream().map(AbstractGrant.class::cast).toList();
  }

  /** Keeps the session open while the current thread has these grants. */
  private G usedByThisThread(G acquired) {
    return admit(acquired, RunningWork.of(client)::addThread);
  }

  /** Keeps the session open until the grants of a request are released, on any thread. */
  private CompletableFuture<G> usedUntilReleased(CompletableFuture<G> request) {
    RunningWork work = RunningWork.of(client);
    Thread requester = Thread.currentThread();
    CompletableFuture<G> result = new CompletableFuture<>();
    Futures.then(
        request.thenApply(it -> admit(it, grant -> work.addTask(grant, () -> {}, requester))),
        Runnable::run,
        acquired -> {
          if (!result.complete(acquired)) {
            giveBack(acquired);
          }
        },
        result::completeExceptionally);
    var unused = result.whenComplete((acquired, failure) -> request.cancel(false));
    return result;
  }

  private G admit(G acquired, Predicate<AbstractGrant> add) {
    for (AbstractGrant grant : kernelGrants(acquired)) {
      if (!add.test(grant)) {
        giveBack(acquired);
        throw RunningWork.refusal(this);
      }
    }
    return acquired;
  }

  /** {@return the result of {@link #acquire()} as a future} */
  public final CompletableFuture<G> acquireAsync() {
    return acquireAsync(Waits.ENDLESS);
  }

  /**
   * {@return the result of {@link #acquire(Duration)} as a future}
   *
   * <p>Only the end of this future withdraws the request, not the end of a future that you derive
   * from it. Use {@link #callAsync} for work that follows. {@code Quorate.close} waits until you
   * release the grant.
   *
   * @param timeout the longest time to wait; with zero or less, the request does not queue
   */
  public final CompletableFuture<G> acquireAsync(Duration timeout) {
    return Waits.forCaller(client, beginObserved(timeout), this::giveBack);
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
   * {@return the result of {@link #tryAcquire(Duration)} as a future}
   *
   * @param timeout the longest wait for the grant; with zero or less, the request does not queue
   */
  public final CompletableFuture<Optional<G>> tryAcquireAsync(Duration timeout) {
    CompletableFuture<G> request = acquireAsync(timeout);
    CompletableFuture<Optional<G>> result = new CompletableFuture<>();
    Futures.then(
        request,
        Runnable::run,
        acquired -> {
          if (!result.complete(Optional.of(acquired))) {
            giveBack(acquired);
          }
        },
        failure -> {
          if (!(failure instanceof WaitTimeoutException)) {
            result.completeExceptionally(failure);
          }
          result.complete(Optional.empty());
        });
    var unused = result.whenComplete((value, failure) -> request.cancel(false));
    return result;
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
      if (!grants(acquired).isHeld()) {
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
                  boolean held = grants(acquired).isHeld();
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

  private void giveBack(G acquired) {
    var unused = grants(acquired).releaseAsync();
  }

  private static GrantLostException lost(Object acquired) {
    return new GrantLostException(acquired + " was lost while the work ran", "", 0, 0, 0);
  }
}
