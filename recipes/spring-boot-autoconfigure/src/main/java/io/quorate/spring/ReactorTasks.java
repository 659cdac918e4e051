package io.quorate.spring;

import io.quorate.recipes.lock.internal.work.GrantScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * Keeps a grant until the code of a cancelled or failed pipeline has returned. Reactor confirms no
 * cancellation, and a blocking call inside the pipeline can ignore it.
 *
 * <p>A thread works for a pipeline while it subscribes to it or requests from it. A task of a
 * Reactor scheduler works for the same pipelines as the thread that has scheduled it. Thread-safe.
 */
final class ReactorTasks {
  /** How long the completion of a pipeline waits for its other threads. */
  private static final Duration TIME_TO_RETURN = Duration.ofMillis(200);

  private final String hook = "quorate-" + UUID.randomUUID();

  @SuppressWarnings("ThreadLocalUsage") // Each application has its own hook.
  private final ThreadLocal<List<Pipeline>> current = ThreadLocal.withInitial(List::of);

  ReactorTasks() {
    Schedulers.onScheduleHook(
        hook,
        task -> {
          List<Pipeline> pipelines = current.get();
          return pipelines.isEmpty() ? task : () -> workFor(pipelines, task);
        });
  }

  void close() {
    Schedulers.resetOnScheduleHook(hook);
  }

  /** Returns a publisher whose subscription counts as a call of the scope. */
  Flux<Object> track(Flux<Object> work, GrantScope scope) {
    return new Flux<>() {
      @Override
      public void subscribe(CoreSubscriber<? super Object> subscriber) {
        if (scope.join()) {
          Pipeline pipeline = new Pipeline(scope, subscriber);
          workFor(pipeline.nested, () -> work.subscribe(pipeline));
        } else {
          Operators.complete(subscriber); // It has already cancelled.
        }
      }
    };
  }

  private void workFor(List<Pipeline> pipelines, Runnable task) {
    List<Pipeline> entered = pipelines.stream().filter(Pipeline::enter).toList();
    List<Pipeline> before = current.get();
    current.set(entered);
    try {
      task.run();
    } finally {
      current.set(before);
      entered.forEach(Pipeline::exit);
    }
  }

  /** One subscription to the result of an annotated method. */
  private final class Pipeline implements CoreSubscriber<Object> {
    private final GrantScope scope;
    private final CoreSubscriber<? super Object> subscriber;
    private final List<Pipeline> enclosing;

    /** The enclosing pipelines and this one. */
    private final List<Pipeline> nested;

    private final CompletableFuture<Boolean> left = new CompletableFuture<>();

    // Guarded by this.
    private final List<Thread> working = new ArrayList<>();
    private boolean stopped;
    private boolean ended;

    Pipeline(GrantScope scope, CoreSubscriber<? super Object> subscriber) {
      this.scope = scope;
      this.subscriber = subscriber;
      this.enclosing =
          subscriber.currentContext().<List<Pipeline>>getOrEmpty(hook).orElse(List.of());
      this.nested = Stream.concat(enclosing.stream(), Stream.of(this)).toList();
    }

    @Override
    public Context currentContext() {
      return subscriber.currentContext().put(hook, nested);
    }

    @Override
    public void onSubscribe(Subscription upstream) {
      subscriber.onSubscribe(
          new Subscription() {
            @Override
            public void request(long count) {
              workFor(nested, () -> upstream.request(count));
            }

            @Override
            public void cancel() {
              workFor(nested, upstream::cancel);
              stop(thread -> false);
            }
          });
    }

    @Override
    public void onNext(Object value) {
      workFor(enclosing, () -> subscriber.onNext(value));
    }

    @Override
    public void onError(Throwable failure) {
      // After a timeout, for example, other threads can still work.
      stop(Thread.currentThread()::equals);
      workFor(enclosing, () -> subscriber.onError(failure));
    }

    @Override
    public void onComplete() {
      // A fallback completes while other threads still work. Usually they are only about to return,
      // and the subscriber should find the lock free.
      stop(Thread.currentThread()::equals);
      workFor(
          enclosing,
          () ->
              Mono.fromFuture(left, true)
                  .or(Mono.delay(TIME_TO_RETURN).thenReturn(false))
                  .subscribe(any -> workFor(enclosing, subscriber::onComplete)));
    }

    synchronized boolean enter() {
      return !ended && working.add(Thread.currentThread());
    }

    void exit() {
      synchronized (this) {
        working.remove(Thread.currentThread());
      }
      leaveIfIdle();
    }

    private void stop(Predicate<Thread> finished) {
      synchronized (this) {
        stopped = true;
        working.removeIf(finished);
      }
      leaveIfIdle();
    }

    private void leaveIfIdle() {
      synchronized (this) {
        if (ended || !stopped || !working.isEmpty()) {
          return;
        }
        ended = true;
      }
      scope.leave();
      left.complete(true);
    }
  }
}
