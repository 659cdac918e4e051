package io.quorate.spring;

import java.util.concurrent.atomic.AtomicLong;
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
 * element, or at once if none is requested. Thread-safe.
 */
final class LateCancellation implements CoreSubscriber<Object>, Subscription {
  private final CoreSubscriber<? super Object> subscriber;
  private final boolean isStream;
  private final AtomicLong requested = new AtomicLong();
  private volatile Subscription work = Operators.emptySubscription();
  private volatile boolean cancelled;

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
    requested.accumulateAndGet(count, Operators::addCap);
    work.request(count);
  }

  @Override
  public void cancel() {
    cancelled = true;
    if (!isStream) {
      work.request(1);
    } else if (requested.get() == 0) {
      work.cancel();
    }
  }

  @Override
  public void onNext(Object value) {
    requested.decrementAndGet();
    if (cancelled) {
      Operators.onDiscard(value, currentContext());
    } else {
      subscriber.onNext(value);
    }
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
