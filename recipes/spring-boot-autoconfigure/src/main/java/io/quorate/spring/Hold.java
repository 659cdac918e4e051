package io.quorate.spring;

import io.quorate.client.GrantLostException;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A grant and the calls that use it. The last call that leaves ends the hold. Thread-safe. */
final class Hold {
  private final Grant grant;
  private final Consumer<Hold> end;
  private final CompletableFuture<Boolean> revoked = new CompletableFuture<>();

  // Guarded by this.
  private int calls = 1;
  private boolean stopping;
  private final List<Thread> running = new ArrayList<>();
  private final Set<Thread> interrupted = new HashSet<>();
  private Duration minimum = Duration.ZERO;

  /** Creates a hold with one call. */
  Hold(Grant grant, Consumer<Hold> end) {
    this.grant = grant;
    this.end = end;
  }

  /** Joins the hold of an enclosing call with this path. Returns null if no call has it. */
  static @Nullable Hold share(List<Hold> enclosing, String path) {
    for (Hold hold : enclosing) {
      if (hold.grant.path().equals(path) && hold.join()) {
        return hold;
      }
    }
    return null;
  }

  /** Returns the holds of a call that runs inside the enclosing ones. */
  List<Hold> inside(List<Hold> enclosing) {
    return Stream.concat(enclosing.stream(), Stream.of(this)).toList();
  }

  Grant grant() {
    return grant;
  }

  /** Adds a call, unless the hold has ended. */
  synchronized boolean join() {
    if (calls > 0) {
      calls++;
    }
    return calls > 0;
  }

  void leave() {
    synchronized (this) {
      if (--calls > 0) {
        return;
      }
    }
    end.accept(this);
  }

  /** Returns how long the grant must be kept from its acquisition. */
  synchronized Duration minimum() {
    return minimum;
  }

  synchronized void keepAtLeast(Duration time) {
    minimum = time.compareTo(minimum) > 0 ? time : minimum;
  }

  /** Asks all calls to stop. */
  void revoke() {
    synchronized (this) {
      stopping = true;
      running.forEach(Thread::interrupt);
      interrupted.addAll(running);
    }
    revoked.complete(true);
  }

  /** Completes when the calls must stop. */
  CompletableFuture<Boolean> revoked() {
    return revoked.copy();
  }

  /** Lets {@link #revoke} interrupt the calling thread, until it closes the result. */
  synchronized Subscription interruptible() {
    Thread thread = Thread.currentThread();
    running.add(thread);
    if (stopping) {
      thread.interrupt();
      interrupted.add(thread);
    }
    return () -> {
      synchronized (this) {
        running.remove(thread);
        // The interrupt must not reach the caller's code, or the next task of a pool.
        if (!running.contains(thread) && interrupted.remove(thread)) {
          Thread.interrupted();
        }
      }
    };
  }

  void requireHeld() {
    if (!grant.isHeld()) {
      throw lost();
    }
  }

  GrantLostException lost() {
    return new GrantLostException(
        "This process lost %s during the call. Another process may have it now."
            .formatted(grant.path()),
        grant.path(),
        0,
        grant.fencingToken(),
        0);
  }
}
