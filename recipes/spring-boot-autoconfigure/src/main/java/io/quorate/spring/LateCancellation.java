package io.quorate.spring;

import java.time.Duration;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Lets work that has begun finish although its subscriber cancels. A future, a coroutine or a
 * remote call can continue after a cancellation, and would then not report its end.
 *
 * <p>A single value runs to its end. A stream can be endless, so it is cancelled after its next
 * element. Thread-safe.
 */
final class LateCancellation implements CoreSubscriber<Object>, Subscription {
  private static final Duration WARN_AFTER = Duration.ofSeconds(30);

  private final CoreSubscriber<? super Object> subscriber;
  private final boolean isStream;
  private final Runnable warn;
  private final Disposable.Swap warning = Disposables.swap();
  private volatile Subscription work = Operators.emptySubscription();
  private volatile boolean cancelled;
  private volatile boolean emitting;

  private LateCancellation(
      CoreSubscriber<? super Object> subscriber, boolean isStream, Runnable warn) {
    this.subscriber = subscriber;
    this.isStream = isStream;
    this.warn = warn;
  }

  /**
   * @param warn runs if cancelled work takes long
   */
  static Flux<Object> of(Flux<Object> source, boolean isStream, Runnable warn) {
    return new Flux<>() {
      @Override
      public void subscribe(CoreSubscriber<? super Object> actual) {
        source.subscribe(new LateCancellation(actual, isStream, warn));
      }
    };
  }

  @Override
  public Context currentContext() {
    return subscriber.currentContext();
  }

  @Override
  public void onSubscribe(Subscription upstream) {
    work = upstream;
    subscriber.onSubscribe(this);
  }

  @Override
  public void request(long count) {
    work.request(count);
  }

  @Override
  public void cancel() {
    cancelled = true;
    warning.update(Mono.delay(WARN_AFTER).subscribe(tick -> warn.run()));
    if (!emitting) {
      work.request(1); // Operators such as concatMap begin their work before it is requested.
    }
  }

  @Override
  public void onNext(Object value) {
    emitting = true;
    if (cancelled) {
      Operators.onDiscard(value, currentContext());
    } else {
      subscriber.onNext(value);
    }
    emitting = false;
    if (cancelled && isStream) {
      warning.dispose();
      work.cancel();
    }
  }

  @Override
  public void onError(Throwable failure) {
    warning.dispose();
    if (cancelled) {
      Operators.onErrorDropped(failure, currentContext());
    } else {
      subscriber.onError(failure);
    }
  }

  @Override
  public void onComplete() {
    warning.dispose();
    if (!cancelled) {
      subscriber.onComplete();
    }
  }
}
