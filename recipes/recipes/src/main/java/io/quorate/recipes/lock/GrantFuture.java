package io.quorate.recipes.lock;

import static java.util.Objects.requireNonNull;

import io.quorate.recipes.internal.async.Futures;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The future of a grant, or one derived from it. It tells its {@link Demand} who waits for the
 * grant, and when the application receives it.
 *
 * <p>All methods delegate to a plain future. The inherited state serves only {@code anyOf}, {@code
 * allOf} and the methods of other futures, which read it without calling a method. So that state
 * gets a grant only when the grant counts as received. Thread-safe.
 */
final class GrantFuture<T> extends CompletableFuture<T> {
  private final CompletableFuture<T> stage;
  private final Demand demand;

  private GrantFuture(CompletableFuture<T> stage, boolean isRequest) {
    this.stage = stage;
    this.demand = new Demand(stage, isRequest, this::hasOtherDependents);
  }

  /**
   * Returns the future of a request.
   *
   * @param whenDone withdraws the request if it still waits
   */
  static <T> GrantFuture<T> ofRequest(Runnable whenDone) {
    GrantFuture<T> future = new GrantFuture<T>(new CompletableFuture<>(), true).follow();
    var unused = future.stage.whenComplete((value, failure) -> whenDone.run());
    return future;
  }

  /** Completes a request with the value of an offer, or withdraws an offer that comes too late. */
  void grant(T value, Offer offer) {
    demand.arrive(offer);
    if (!stage.complete(value)) {
      offer.withdraw();
    }
  }

  // ---- the inherited state ----------------------------------------------------------------------

  private boolean hasOtherDependents() {
    return super.getNumberOfDependents() > 0;
  }

  private GrantFuture<T> follow() {
    Futures.then(stage, Runnable::run, this::onValue, failure -> onFailure());
    return this;
  }

  private void onFailure() {
    demand.review();
    demand.detach();
    var unused = stage.whenComplete((value, failure) -> super.completeExceptionally(failure));
  }

  private void onValue(T value) {
    demand.review();
    demand.detach();
    Offer offer = demand.offer();
    if (offer == null) {
      super.complete(value);
      return;
    }
    Futures.then(
        offer.outcome, Runnable::run, same -> super.complete(value), super::completeExceptionally);
    // No method is called when another future begins or ceases to depend on this one.
    offer.whileOpen(
        () -> {
          if (hasOtherDependents()) {
            tryToReceive();
          } else {
            demand.review();
          }
        });
  }

  /** Counts the grant as received. Returns null, or the reason why that is too late. */
  @Nullable RuntimeException tryToReceive() {
    try {
      receive(null);
      return null;
    } catch (RuntimeException e) {
      return e;
    }
  }

  // ---- reading the result -----------------------------------------------------------------------

  private interface Wait<T, E extends Exception> {
    T get() throws InterruptedException, ExecutionException, E;
  }

  private <E extends Exception> T await(Wait<T, E> wait)
      throws InterruptedException, ExecutionException, E {
    demand.beginWait();
    try {
      T value = wait.get();
      RuntimeException refusal = tryToReceive();
      return refusal == null ? value : CompletableFuture.<T>failedFuture(refusal).get();
    } finally {
      demand.endWait();
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    return await(stage::get);
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return await(() -> stage.get(timeout, unit));
  }

  @Override
  public T join() {
    demand.beginWait();
    try {
      T value = stage.join();
      RuntimeException refusal = tryToReceive();
      return refusal == null ? value : CompletableFuture.<T>failedFuture(refusal).join();
    } finally {
      demand.endWait();
    }
  }

  @Override
  public T getNow(T valueIfAbsent) {
    return isDone() ? join() : valueIfAbsent;
  }

  /** Overrides the method of JDK 19. */
  @SuppressWarnings("MissingOverride") // JDK 17 does not have it
  public T resultNow() {
    if (!isDone()) {
      throw new IllegalStateException("The future has not completed.");
    }
    try {
      return join();
    } catch (CancellationException | CompletionException e) {
      throw new IllegalStateException("The future has failed.", e);
    }
  }

  @Override
  public boolean isDone() {
    return stage.isDone();
  }

  @Override
  public boolean isCancelled() {
    Offer offer = demand.offer();
    return offer == null ? stage.isCancelled() : offer.isWithdrawn();
  }

  @Override
  public boolean isCompletedExceptionally() {
    Offer offer = demand.offer();
    return offer == null ? stage.isCompletedExceptionally() : offer.isRefused();
  }

  @Override
  public String toString() {
    return stage.toString();
  }

  // ---- ending it --------------------------------------------------------------------------------

  /** Ends a completed future whose grant nobody has received. Returns whether that released it. */
  private boolean endLate(Runnable overwrite) {
    Offer offer = demand.offer();
    if (offer == null || offer.isRefused()) {
      return false;
    }
    demand.end();
    if (offer.isWithdrawn()) {
      overwrite.run();
    }
    return offer.isWithdrawn();
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return stage.cancel(mayInterrupt) || endLate(() -> {}) || isCancelled();
  }

  @Override
  public boolean complete(T value) {
    return stage.complete(value) || endLate(() -> obtrudeValue(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return stage.completeExceptionally(failure) || endLate(() -> obtrudeException(failure));
  }

  @Override
  public void obtrudeValue(T value) {
    stage.obtrudeValue(value);
    super.obtrudeValue(value);
    demand.end();
  }

  @Override
  public void obtrudeException(Throwable failure) {
    stage.obtrudeException(failure);
    super.obtrudeException(failure);
    demand.end();
  }

  @Override
  public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier) {
    return completeAsync(supplier, defaultExecutor());
  }

  @Override
  public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
    var unused = stage.completeAsync(supplier, executor);
    return this;
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    var unused = stage.orTimeout(timeout, unit);
    return this;
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    var unused = stage.completeOnTimeout(value, timeout, unit);
    return this;
  }

  // ---- giving the grant to a function -----------------------------------------------------------

  private static Stream<Demand> demandOf(@Nullable CompletionStage<?> any) {
    return any instanceof GrantFuture<?> own ? Stream.of(own.demand) : Stream.empty();
  }

  private static <U> CompletionStage<U> stageOf(CompletionStage<U> any) {
    return any instanceof GrantFuture<U> own ? own.stage : any;
  }

  private void receive(@Nullable CompletionStage<?> other) {
    Demand.receive(Stream.concat(Stream.of(demand), demandOf(other)));
  }

  private void receiveEither(CompletionStage<?> other, @Nullable Object value) {
    Demand.receive(
        Stream.concat(Stream.of(demand), demandOf(other))
            .filter(
                each ->
                    Stream.ofNullable(each.offer())
                        .anyMatch(it -> Demand.isSame(it.value, value))));
  }

  private <U> Function<T, U> applying(Function<? super T, ? extends U> fn) {
    requireNonNull(fn);
    return value -> {
      receive(null);
      return fn.apply(value);
    };
  }

  private Consumer<T> accepting(Consumer<? super T> fn) {
    return ((Consumer<T>) value -> receive(null)).andThen(fn);
  }

  /** The task gets no argument, but it relies on the grant. */
  private Runnable running(@Nullable CompletionStage<?> other, Runnable fn) {
    requireNonNull(fn);
    return () -> {
      receive(other);
      fn.run();
    };
  }

  private <U> BiFunction<T, Throwable, U> handling(
      BiFunction<? super T, Throwable, ? extends U> fn) {
    requireNonNull(fn);
    return (value, failure) -> {
      RuntimeException refusal = tryToReceive();
      return refusal == null ? fn.apply(value, failure) : fn.apply(null, refusal);
    };
  }

  private BiConsumer<T, Throwable> observing(BiConsumer<? super T, ? super Throwable> fn) {
    requireNonNull(fn);
    return (value, failure) -> {
      RuntimeException refusal = tryToReceive();
      if (refusal != null) {
        fn.accept(null, refusal);
        throw refusal;
      }
      fn.accept(value, failure);
    };
  }

  private <U, V> BiFunction<T, U, V> combining(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
    requireNonNull(fn);
    return (value, second) -> {
      receive(other);
      return fn.apply(value, second);
    };
  }

  private <U> BiConsumer<T, U> acceptingBoth(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn) {
    return ((BiConsumer<T, U>) (value, second) -> receive(other)).andThen(fn);
  }

  private <U> Function<T, U> applyingEither(CompletionStage<?> other, Function<? super T, U> fn) {
    requireNonNull(fn);
    return value -> {
      receiveEither(other, value);
      return fn.apply(value);
    };
  }

  private Consumer<T> acceptingEither(CompletionStage<?> other, Consumer<? super T> fn) {
    return ((Consumer<T>) value -> receiveEither(other, value)).andThen(fn);
  }

  // ---- deriving futures -------------------------------------------------------------------------

  private <U> GrantFuture<U> dependent(CompletableFuture<U> next) {
    GrantFuture<U> future = new GrantFuture<>(next, false);
    future.demand.dependOn(demand);
    return future;
  }

  private <U> CompletableFuture<U> derive(CompletableFuture<U> next) {
    return dependent(next).follow();
  }

  private <U> CompletableFuture<U> derive(CompletionStage<?> other, CompletableFuture<U> next) {
    GrantFuture<U> future = dependent(next);
    demandOf(other).forEach(future.demand::dependOn);
    return future.follow();
  }

  /** The function may return a further request, which the result then depends on as well. */
  private <A, U> CompletableFuture<U> compose(
      Function<A, ? extends CompletionStage<U>> fn,
      Function<Function<A, CompletionStage<U>>, CompletableFuture<U>> attach) {
    requireNonNull(fn);
    CompletableFuture<CompletionStage<U>> returned = new CompletableFuture<>();
    GrantFuture<U> future =
        dependent(
            attach.apply(
                argument -> {
                  CompletionStage<U> inner = fn.apply(argument);
                  returned.complete(inner);
                  return stageOf(inner);
                }));
    var unused = returned.thenAccept(inner -> demandOf(inner).forEach(future.demand::dependOn));
    return future.follow();
  }

  @Override
  public CompletableFuture<T> copy() {
    return derive(stage.copy());
  }

  @Override
  public CompletionStage<T> minimalCompletionStage() {
    return copy();
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> fn) {
    return derive(stage.thenApply(applying(fn)));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> fn) {
    return thenApplyAsync(fn, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(
      Function<? super T, ? extends U> fn, Executor executor) {
    return derive(stage.thenApplyAsync(applying(fn), executor));
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super T> fn) {
    return derive(stage.thenAccept(accepting(fn)));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> fn) {
    return thenAcceptAsync(fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> fn, Executor executor) {
    return derive(stage.thenAcceptAsync(accepting(fn), executor));
  }

  @Override
  public CompletableFuture<Void> thenRun(Runnable fn) {
    return derive(stage.thenRun(running(null, fn)));
  }

  @Override
  public CompletableFuture<Void> thenRunAsync(Runnable fn) {
    return thenRunAsync(fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> thenRunAsync(Runnable fn, Executor executor) {
    return derive(stage.thenRunAsync(running(null, fn), executor));
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> fn) {
    return derive(stage.handle(handling(fn)));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> fn) {
    return handleAsync(fn, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> fn, Executor executor) {
    return derive(stage.handleAsync(handling(fn), executor));
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> fn) {
    return derive(stage.whenComplete(observing(fn)));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> fn) {
    return whenCompleteAsync(fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> fn, Executor executor) {
    return derive(stage.whenCompleteAsync(observing(fn), executor));
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> fn) {
    return derive(stage.exceptionally(fn));
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> fn) {
    return exceptionallyAsync(fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(
      Function<Throwable, ? extends T> fn, Executor executor) {
    return derive(stage.exceptionallyAsync(fn, executor));
  }

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> fn) {
    return this.<T, U>compose(applying(fn), step -> stage.thenCompose(step));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> fn) {
    return thenComposeAsync(fn, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> fn, Executor executor) {
    return this.<T, U>compose(applying(fn), step -> stage.thenComposeAsync(step, executor));
  }

  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> fn) {
    return this.<Throwable, T>compose(fn, step -> stage.exceptionallyCompose(step));
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> fn) {
    return exceptionallyComposeAsync(fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> fn, Executor executor) {
    return this.<Throwable, T>compose(fn, step -> stage.exceptionallyComposeAsync(step, executor));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
    return derive(other, stage.thenCombine(stageOf(other), combining(other, fn)));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
    return thenCombineAsync(other, fn, defaultExecutor());
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other,
      BiFunction<? super T, ? super U, ? extends V> fn,
      Executor executor) {
    return derive(other, stage.thenCombineAsync(stageOf(other), combining(other, fn), executor));
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBoth(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn) {
    return derive(other, stage.thenAcceptBoth(stageOf(other), acceptingBoth(other, fn)));
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn) {
    return thenAcceptBothAsync(other, fn, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn, Executor executor) {
    return derive(
        other, stage.thenAcceptBothAsync(stageOf(other), acceptingBoth(other, fn), executor));
  }

  @Override
  public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable fn) {
    return derive(other, stage.runAfterBoth(stageOf(other), running(other, fn)));
  }

  @Override
  public CompletableFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable fn) {
    return runAfterBothAsync(other, fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> runAfterBothAsync(
      CompletionStage<?> other, Runnable fn, Executor executor) {
    return derive(other, stage.runAfterBothAsync(stageOf(other), running(other, fn), executor));
  }

  @Override
  public <U> CompletableFuture<U> applyToEither(
      CompletionStage<? extends T> other, Function<? super T, U> fn) {
    return derive(other, stage.applyToEither(stageOf(other), applyingEither(other, fn)));
  }

  @Override
  public <U> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> fn) {
    return applyToEitherAsync(other, fn, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> fn, Executor executor) {
    return derive(
        other, stage.applyToEitherAsync(stageOf(other), applyingEither(other, fn), executor));
  }

  @Override
  public CompletableFuture<Void> acceptEither(
      CompletionStage<? extends T> other, Consumer<? super T> fn) {
    return derive(other, stage.acceptEither(stageOf(other), acceptingEither(other, fn)));
  }

  @Override
  public CompletableFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> fn) {
    return acceptEitherAsync(other, fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> fn, Executor executor) {
    return derive(
        other, stage.acceptEitherAsync(stageOf(other), acceptingEither(other, fn), executor));
  }

  @Override
  public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable fn) {
    return derive(other, stage.runAfterEither(stageOf(other), running(other, fn)));
  }

  @Override
  public CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable fn) {
    return runAfterEitherAsync(other, fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> runAfterEitherAsync(
      CompletionStage<?> other, Runnable fn, Executor executor) {
    return derive(other, stage.runAfterEitherAsync(stageOf(other), running(other, fn), executor));
  }
}
