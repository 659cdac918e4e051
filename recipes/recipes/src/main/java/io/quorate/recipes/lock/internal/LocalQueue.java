package io.quorate.recipes.lock.internal;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one client that wait for one path, in the order of their arrival. This class ends
 * them after a timeout or a cancellation, and a subclass gets their grants. No step takes longer in
 * a longer queue.
 *
 * <p>Guarded by the monitor of the {@link LocalQueues}.
 *
 * @param <R> what a call asks for
 * @param <G> what it gets
 */
abstract class LocalQueue<R, G extends AbstractGrant> {
  /** How often a queue updates what tools see of it. */
  static final Duration TICK = Duration.ofSeconds(1);

  /** For reading who holds the lock after a timeout. */
  private static final Duration TIME_TO_EXPLAIN = Duration.ofSeconds(1);

  final LocalQueues queues;
  final QuorateClient client;
  final String path;
  final Set<Waiter<R, G>> waiters = new LinkedHashSet<>();

  /** The waiters that the next call of {@link #blockAll} concerns. */
  final Set<Waiter<R, G>> unblocked = new LinkedHashSet<>();

  /** The ticket of the newest waiter. */
  long lastTicket;

  /** The withdrawn requests that the servers have not answered yet. */
  int withdrawing;

  private final Consumer<LocalQueue<R, G>> whenUnused;
  private @Nullable Subscription tick;

  /** The time of the last grant, or else of the creation of this queue. */
  private long progressNanos;

  /** All timeouts during one read of the holder share that read. */
  private CompletableFuture<String> explanation = CompletableFuture.completedFuture("");

  LocalQueue(LocalQueues queues, String path, Consumer<LocalQueue<R, G>> whenUnused) {
    this.queues = queues;
    this.client = queues.client;
    this.path = path;
    this.whenUnused = whenUnused;
    this.progressNanos = client.spi().nanoTime();
  }

  /** Does whatever the state of the queue allows. */
  abstract void advance();

  /** Returns whether it has a request at the servers. */
  abstract boolean hasRequest();

  /** Returns whether tools would see less than the truth without {@link #onTick}. */
  abstract boolean needsTick();

  abstract void onTick();

  /** Describes the owner that a waiter has waited for in vain. */
  abstract CompletableFuture<String> explain(Waiter<R, G> waiter);

  /** Makes a change and draws its consequences. Call it without the monitor. */
  final void update(Runnable change) {
    queues.update(
        () -> {
          change.run();
          settle();
        });
  }

  /** Calls {@link #update} on the I/O thread when a future has completed. */
  final <T> void after(CompletableFuture<T> step, Consumer<T> onValue, Runnable onFailure) {
    Futures.then(
        step,
        client.spi().executor(),
        value -> update(() -> onValue.accept(value)),
        failure -> update(onFailure));
  }

  final void settle() {
    advance();
    if (!hasRequest() && withdrawing == 0) {
      whenUnused.accept(this);
      if (tick != null) {
        tick.close();
      }
    } else if (tick == null && needsTick()) {
      tick = client.spi().schedule(TICK, () -> update(this::endTick));
    }
  }

  private void endTick() {
    tick = null;
    onTick();
  }

  final void add(Waiter<R, G> waiter) {
    waiter.ticket = ++lastTicket;
    waiters.add(waiter);
    unblocked.add(waiter);
    settle();
    if (!waiters.contains(waiter)) {
      return;
    }
    waiter.counted = waiter.meters.waiting();
    if (!waiter.timeout.equals(Waits.ENDLESS)) {
      setTimer(waiter, waiter.isOverdue ? waiter.timeToAnswer(progressNanos) : waiter.timeout);
    }
    var unused =
        waiter.result.whenComplete(
            (grant, failure) -> {
              if (!waiter.hasLeft) {
                update(() -> fail(waiter, new CancellationException()));
              }
            });
  }

  /** Returns whether the waiter was still in the queue. */
  private boolean remove(Waiter<R, G> waiter) {
    waiter.hasLeft = true;
    unblocked.remove(waiter);
    return waiters.remove(waiter);
  }

  final void grant(Waiter<R, G> waiter, G grant) {
    progressNanos = client.spi().nanoTime();
    remove(waiter);
    queues.defer(
        () -> {
          grant.track();
          waiter.succeed(grant);
        });
  }

  final void fail(Waiter<R, G> waiter, Throwable failure) {
    if (remove(waiter)) {
      queues.defer(() -> waiter.fail(failure));
    }
  }

  /**
   * Withdraws a request, which counts until it is answered. Otherwise a wave of timeouts would send
   * a request for each call, as fast as the calls reach the front.
   */
  final void withdraw(Acquisition request) {
    withdrawing++;
    after(request.cancel(), answer -> withdrawing--, () -> withdrawing--);
  }

  // ---- timeouts ---------------------------------------------------------------------------------

  /** Notes that a waiter waits for another owner. From now on, its timeout counts. */
  final void block(Waiter<R, G> waiter) {
    unblocked.remove(waiter);
    waiter.wasBlocked = true;
    if (waiter.isOverdue) {
      timeOut(waiter);
    }
  }

  final void blockAll() {
    while (!unblocked.isEmpty()) {
      block(unblocked.iterator().next());
    }
  }

  private void setTimer(Waiter<R, G> waiter, Duration delay) {
    waiter.timer = client.spi().schedule(delay, () -> update(() -> onTimer(waiter)));
  }

  private void onTimer(Waiter<R, G> waiter) {
    waiter.isOverdue = true;
    Duration rest = waiter.timeToAnswer(progressNanos);
    if (waiter.wasBlocked) {
      timeOut(waiter);
    } else if (rest.compareTo(Duration.ZERO) <= 0) {
      fail(waiter, waiter.unanswered());
    } else if (!waiter.hasLeft) {
      setTimer(waiter, rest);
    }
  }

  private void timeOut(Waiter<R, G> waiter) {
    if (client.state() != ConnectionState.CONNECTED) {
      fail(waiter, waiter.unanswered());
    } else if (remove(waiter)) {
      CompletableFuture<String> reason = explain(waiter);
      queues.defer(
          () ->
              Futures.then(
                  reason,
                  Runnable::run,
                  text -> waiter.fail(waiter.timedOut(text)),
                  failure ->
                      waiter.fail(
                          failure instanceof UnavailableException
                              ? waiter.unanswered()
                              : waiter.timedOut("the holder is unknown: " + failure))));
    }
  }

  /** Reads the holder for {@link #explain}, before the request is withdrawn. */
  final CompletableFuture<String> readHolder(LockQueue.Group group, @Nullable Acquisition request) {
    if (explanation.isDone()) {
      explanation =
          new QueueInspector(client.withRequestTimeout(TIME_TO_EXPLAIN), path, group)
              .explain(request == null ? List.of() : request.entriesAhead());
    }
    return explanation;
  }
}
