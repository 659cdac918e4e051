package io.quorate.recipes.lock.internal.work;

import io.quorate.client.GrantLostException;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.internal.AbstractGrant;
import io.quorate.recipes.lock.internal.MinimumHold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A grant and the calls that use it. The last call that leaves ends the scope. Thread-safe. */
public final class GrantScope {
  private final Grant grant;
  private final @Nullable Consumer<GrantScope> end;
  private final CompletableFuture<Boolean> revoked = new CompletableFuture<>();

  private final GrantScope root;

  // Guarded by this.
  private int calls = 1;
  private boolean stopping;
  private final List<Thread> running = new ArrayList<>();
  private final Set<Thread> interrupted = new HashSet<>();
  private Duration minimum = Duration.ZERO;

  /** The first branch runs, and the others wait. */
  private final List<Branch> branches = new ArrayList<>();

  private record Branch(GrantScope scope, CompletableFuture<@Nullable GrantScope> turn) {}

  /**
   * Creates a scope with one call.
   *
   * @param end runs after the last call; null to release the grant
   */
  public GrantScope(Grant grant, @Nullable Consumer<GrantScope> end) {
    this(grant, end, null);
  }

  private GrantScope(Grant grant, @Nullable Consumer<GrantScope> end, @Nullable GrantScope root) {
    this.root = root == null ? this : root;
    this.grant = grant;
    this.end = end;
  }

  /**
   * Returns a scope that releases its lock after the last call, and is revoked by a loss.
   *
   * @param minimum the minimum hold that the grant already has
   */
  public static GrantScope ofLock(Grant grant, Duration minimum) {
    GrantScope scope = new GrantScope(grant, null);
    scope.minimum = minimum;
    grant.onLost(loss -> scope.revoke());
    return scope;
  }

  /** Joins the scope of the innermost call with this path. Returns null if no call has it. */
  public static @Nullable GrantScope share(List<GrantScope> enclosing, String path) {
    for (int i = enclosing.size() - 1; i >= 0; i--) {
      GrantScope scope = enclosing.get(i);
      if (scope.grant.path().equals(path) && scope.join()) {
        return scope;
      }
    }
    return null;
  }

  /** Returns the scopes of a call that runs inside the enclosing ones. */
  public List<GrantScope> inside(List<GrantScope> enclosing) {
    return Stream.concat(enclosing.stream(), Stream.of(this)).toList();
  }

  public Grant grant() {
    return grant;
  }

  /** Returns the scope of the outermost call, whose revocation reaches all branches. */
  GrantScope root() {
    return root;
  }

  /**
   * Gives a nested call a scope of its own, after all earlier branches have ended. So nested calls
   * that start in parallel exclude each other. The call must have joined this scope, and leaves
   * only the branch. Ending the future early withdraws it.
   */
  public CompletableFuture<@Nullable GrantScope> branch() {
    GrantScope scope = new GrantScope(grant, this::endBranch, root);
    CompletableFuture<@Nullable GrantScope> turn = new CompletableFuture<>();
    synchronized (this) {
      branches.add(new Branch(scope, turn));
      if (stopping) {
        scope.revoke();
      }
      if (branches.size() == 1) {
        turn.complete(scope);
      }
    }
    var unused =
        turn.whenComplete(
            (given, failure) -> {
              if (given == null) {
                scope.leave();
              }
            });
    return turn;
  }

  private void endBranch(GrantScope ended) {
    Branch first;
    synchronized (this) {
      branches.removeIf(branch -> branch.scope().equals(ended));
      first = branches.isEmpty() ? null : branches.get(0);
    }
    if (first != null) {
      first.turn().complete(first.scope());
    }
    leave();
  }

  /** Adds a call, unless the scope has ended. */
  public synchronized boolean join() {
    if (calls > 0) {
      calls++;
    }
    return calls > 0;
  }

  /** Removes a call. Does not wait for the servers. */
  public void leave() {
    leave(false);
  }

  /** Removes a call. The last one waits like {@link Grant#close}. */
  public void leaveAndWait() {
    leave(true);
  }

  private void leave(boolean wait) {
    synchronized (this) {
      if (--calls > 0) {
        return;
      }
    }
    if (end != null) {
      end.accept(this);
    } else if (wait) {
      grant.close();
    } else {
      var unused = grant.releaseAsync();
    }
  }

  /** Raises the minimum hold of a lock for a nested call. Completes when the servers have it. */
  public CompletableFuture<?> keepAtLeast(Duration time) {
    synchronized (root) {
      if (time.compareTo(root.minimum) <= 0) {
        return CompletableFuture.completedFuture(true);
      }
    }
    // Only a stored minimum counts, because the servers can refuse it.
    return keepFromNow(time)
        .thenRun(
            () -> {
              synchronized (root) {
                root.minimum = Collections.max(List.of(root.minimum, time));
              }
            });
  }

  /** As {@link #keepAtLeast}, but the part of the minimum that has passed does not count. */
  public CompletableFuture<?> keepFromNow(Duration time) {
    return grant instanceof AbstractGrant lock
        ? MinimumHold.extend(lock, time)
        : CompletableFuture.failedFuture(
            new IllegalStateException(
                "The election "
                    + grant.path()
                    + " cannot have a minimum hold. Use another path for the lock."));
  }

  /** Asks all calls to stop. */
  public void revoke() {
    List<Branch> nested;
    synchronized (this) {
      stopping = true;
      running.forEach(Thread::interrupt);
      interrupted.addAll(running);
      nested = List.copyOf(branches);
    }
    nested.forEach(branch -> branch.scope().revoke());
    revoked.complete(true);
  }

  /** Completes when the calls must stop. */
  public CompletableFuture<Boolean> revoked() {
    return revoked.copy();
  }

  /**
   * Lets {@link #revoke} interrupt the calling thread, until it closes the result.
   *
   * @param enclosing the scopes of the enclosing calls, whose interrupts must outlast this call
   */
  public synchronized Subscription interruptible(List<GrantScope> enclosing) {
    Thread thread = Thread.currentThread();
    running.add(thread);
    if (stopping) {
      thread.interrupt();
      interrupted.add(thread);
    }
    return () -> {
      if (clearInterrupt(thread) && enclosing.stream().anyMatch(it -> it.hasInterrupted(thread))) {
        thread.interrupt();
      }
    };
  }

  /** The interrupt must not reach the caller's code, or the next task of a pool. */
  private synchronized boolean clearInterrupt(Thread thread) {
    running.remove(thread);
    return !running.contains(thread) && interrupted.remove(thread) && Thread.interrupted();
  }

  private synchronized boolean hasInterrupted(Thread thread) {
    return interrupted.contains(thread);
  }

  public void requireHeld() {
    if (!grant.isHeld()) {
      throw lost();
    }
  }

  public GrantLostException lost() {
    return new GrantLostException(
        "This process lost %s during the call. Another process may have it now."
            .formatted(grant.path()),
        grant.path(),
        0,
        grant.fencingToken(),
        0);
  }
}
