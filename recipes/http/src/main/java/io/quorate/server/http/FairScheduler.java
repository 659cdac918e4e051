package io.quorate.server.http;

import io.netty.channel.EventLoop;
import io.quorate.client.Subscription;
import io.quorate.server.base.NodeClock;
import io.quorate.server.threads.FailureLogger;
import io.quorate.server.threads.Threads;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Shares the event loop among the senders of requests, so that a flood delays only its sender.
 *
 * <p>Each sender has a queue of tasks, and the queues take short turns (round robin). The loop
 * reads its sockets between them. Netty alone would run all tasks in their order, for up to a
 * second without reading the sockets.
 *
 * <p>A task cannot be interrupted, so work for many connections needs one task for each of them.
 * The queues have no limit of their own, because each connection runs one request at a time.
 */
final class FairScheduler {
  static final Duration TURN = Duration.ofMillis(1);
  static final int TASKS_PER_TURN = 32;

  private final EventLoop loop;
  private final NodeClock clock;
  private final FailureLogger failureLogger = new FailureLogger("the HTTP API");

  /** By sender. The first queue has the present turn, and only this one can be empty. */
  private final Map<Object, Queue<Runnable>> queues = new LinkedHashMap<>();

  /** The time of all turns since this class last let the loop read its sockets. */
  private long busyNanos;

  private boolean closed;

  FairScheduler(EventLoop loop, NodeClock clock) {
    this.loop = loop;
    this.clock = clock;
  }

  EventLoop loop() {
    return loop;
  }

  /**
   * Returns the queue of a sender. Thread-safe.
   *
   * @param sender usually a {@link User}; equal senders have the same queue
   */
  UserQueue of(Object sender) {
    return new UserQueue(sender);
  }

  /** Runs the tasks of one sender on the event loop, in their order. */
  final class UserQueue implements Executor {
    private final Object sender;

    private UserQueue(Object sender) {
      this.sender = sender;
    }

    /** Thread-safe. */
    @Override
    public void execute(Runnable task) {
      if (loop.inEventLoop()) {
        add(sender, task);
      } else {
        loop.execute(() -> add(sender, task));
      }
    }

    /** Returns a future that completes in a later task. */
    CompletableFuture<Void> next() {
      CompletableFuture<Void> turn = new CompletableFuture<>();
      execute(() -> turn.complete(null));
      return turn;
    }

    /** Like {@link #next}, but waits for the outcome of a future, and passes it on. */
    <T> CompletableFuture<T> nextAfter(CompletableFuture<T> future) {
      CompletableFuture<T> turn = new CompletableFuture<>();
      // This fails only after the shutdown, when nobody waits for the turn.
      var unused =
          future.whenComplete(
              (value, failure) ->
                  execute(
                      failure == null
                          ? () -> turn.complete(value)
                          : () -> turn.completeExceptionally(failure)));
      return turn;
    }

    /** Sets a timer. Its task is queued, so a timeout cannot overtake an answer that has come. */
    Subscription after(Duration delay, Runnable task) {
      return timer(task, due -> Threads.after(loop, delay, due));
    }

    Subscription every(Duration pause, Runnable task) {
      return timer(task, due -> Threads.every(loop, pause, due));
    }

    private Subscription timer(Runnable task, Function<Runnable, ScheduledFuture<?>> start) {
      AtomicBoolean cancelled = new AtomicBoolean();
      Runnable unlessCancelled =
          () -> {
            if (!cancelled.get()) {
              task.run();
            }
          };
      ScheduledFuture<?> timer = start.apply(() -> execute(unlessCancelled));
      return () -> {
        cancelled.set(true);
        timer.cancel(false);
      };
    }
  }

  private void add(Object sender, Runnable task) {
    if (closed) {
      loop.execute(task);
      return;
    }
    if (queues.isEmpty()) {
      loop.execute(this::takeTurn);
    }
    queues.computeIfAbsent(sender, any -> new ArrayDeque<>()).add(task);
  }

  private void takeTurn() {
    if (queues.isEmpty()) {
      return;
    }
    Object sender = queues.keySet().iterator().next();
    Queue<Runnable> tasks = queues.values().iterator().next();
    long startNanos = clock.monotonicNanos();
    long nanos = 0;
    for (int i = 0; i < TASKS_PER_TURN && nanos < TURN.toNanos() && !tasks.isEmpty(); i++) {
      failureLogger.run(tasks.remove());
      nanos = clock.monotonicNanos() - startNanos;
    }
    busyNanos += nanos;
    if (tasks.isEmpty() && busyNanos < TURN.toNanos()) {
      loop.execute(() -> endTurn(sender));
    } else {
      busyNanos = 0;
      var unused = Threads.after(loop, Duration.ZERO, () -> endTurn(sender));
    }
  }

  /** Puts the sender behind all others, including those that have arrived since its turn. */
  private void endTurn(Object sender) {
    Queue<Runnable> tasks = queues.remove(sender);
    if (tasks != null && !tasks.isEmpty()) {
      queues.put(sender, tasks);
    }
    takeTurn();
  }

  /** Passes all tasks to the loop from now on. Its shutdown runs them, but cancels timers. */
  void close() {
    closed = true;
    queues.values().forEach(tasks -> tasks.forEach(loop::execute));
    queues.clear();
  }
}
