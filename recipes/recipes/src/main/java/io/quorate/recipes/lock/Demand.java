package io.quorate.recipes.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether anybody still wants a grant through one {@link GrantFuture}. The demands of derived
 * futures form a graph, whose roots are the requests.
 *
 * <p>Only a request is ever cancelled. The stages between it and an ended future still run, because
 * one of them may release a grant that the application has received.
 *
 * <p>Thread-safe. Each change is followed by a {@link #review}, so the last of two concurrent
 * changes sees both.
 */
final class Demand {
  private final CompletableFuture<?> stage;
  private final boolean isRequest;
  private final BooleanSupplier hasOtherDependents;
  private final List<Demand> sources = new CopyOnWriteArrayList<>();
  private final List<Demand> dependents = new CopyOnWriteArrayList<>();
  private final AtomicInteger waiters = new AtomicInteger();
  private volatile boolean isEnded;

  /** Null except in a request whose grant has arrived. */
  private volatile @Nullable Offer arrived;

  /**
   * @param hasOtherDependents whether futures outside this graph depend on the stage
   */
  Demand(CompletableFuture<?> stage, boolean isRequest, BooleanSupplier hasOtherDependents) {
    this.stage = stage;
    this.isRequest = isRequest;
    this.hasOtherDependents = hasOtherDependents;
  }

  /** Records the grant of a request. Call it before the stage completes. */
  void arrive(Offer offer) {
    arrived = offer;
  }

  void dependOn(Demand source) {
    sources.add(source);
    source.dependents.add(this);
    if (stage.isDone()) {
      source.review();
    }
  }

  void beginWait() {
    waiters.incrementAndGet();
  }

  void endWait() {
    waiters.decrementAndGet();
    review();
  }

  /** Records that the application will not read the result, although the stage has one. */
  void end() {
    isEnded = true;
    review();
  }

  /** Returns the offer whose value is the result of the stage; null if there is none. */
  @Nullable Offer offer() {
    Object value = stage.isDone() ? stage.handle((result, failure) -> result).join() : null;
    if (value == null) {
      return null;
    }
    Offer own = arrived;
    if (own != null) {
      return isSame(own.value, value) ? own : null;
    }
    for (Demand source : sources) {
      Offer passedOn = source.offer();
      if (passedOn != null && isSame(passedOn.value, value)) {
        return passedOn;
      }
    }
    return null;
  }

  @SuppressWarnings("ReferenceEquality") // only this very object is the grant
  static boolean isSame(@Nullable Object one, @Nullable Object other) {
    return one == other;
  }

  /** Gives the application the grants of all these stages, or throws and gives it none. */
  static void receive(Stream<Demand> demands) {
    List<Demand> all = demands.toList();
    List<Offer> taken = new ArrayList<>();
    try {
      for (Demand demand : all) {
        Offer offer = demand.offer();
        if (offer != null) {
          offer.take();
          taken.add(offer);
        }
      }
    } catch (RuntimeException e) {
      taken.forEach(Offer::putBack);
      all.forEach(Demand::review);
      throw e;
    }
    taken.forEach(Offer::confirm);
  }

  /** Withdraws each request behind this stage that nobody wants any more. */
  void review() {
    if (isRequest && !isWanted()) {
      stage.cancel(false);
      Offer offer = arrived;
      if (offer != null) {
        offer.withdraw();
      }
    }
    for (Demand source : sources) {
      if (source.canDeliver()) {
        source.review();
      }
    }
  }

  /** Lets the earlier stages be collected, once this completed stage cannot deliver a grant. */
  void detach() {
    if (!canDeliver()) {
      sources.forEach(source -> source.forget(this));
      sources.clear();
    }
  }

  private void forget(Demand dependent) {
    isEnded = true; // an empty list would otherwise look like a stage that is new
    dependents.remove(dependent);
  }

  private boolean canDeliver() {
    return !stage.isDone() || offer() != null;
  }

  private boolean isWanted() {
    if (waiters.get() > 0 || hasOtherDependents.getAsBoolean()) {
      return true;
    }
    // The application can still read a stage that it has neither continued nor ended.
    return (dependents.isEmpty() && !isEnded)
        || dependents.stream().anyMatch(each -> each.canDeliver() && each.isWanted());
  }
}
