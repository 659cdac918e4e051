package io.quorate.spring;

import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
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
  private final CoreSubscriber<? super Object> subscriber;
  private final boolean isStream;
  private volatile Subscription work = Operators.emptySubscription();
  private volatile boolean cancelled;
  private volatile boolean emitting;

  private LateCancellation(CoreSubscriber<? super Object> subscriber, boolean isStream) {
    this.subscriber = subscriber;
    this.isStream = isStream;
  }

  static Flux<Object> of(Flux<Object> source, boolean isStream) {
    return new Flux<>() {
      @Override
      public void subscribe(CoreSubscriber<? super Object> actual) {
        source.subscribe(new LateCancellation(actual, isStream));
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
      work.cancel();
    }
  }

  @Override
  public void onError(Throwable failure) {
    if (cancelled) {
      Operators.onErrorDropped(failure, currentContext());
    } else {
      subscriber.onError(failure);
    }
  }

  @Override
  public void onComplete() {
    if (!cancelled) {
      subscriber.onComplete();
    }
  }
}
