package io.quorate.shedlock;

import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.work.GrantScope;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** A lock that ShedLock has taken. Each extension replaces its handle. Thread-safe. */
abstract class HeldLock {
  final QuorateClient client;
  final GrantScope scope;

  HeldLock(QuorateClient client, GrantScope scope) {
    this.client = client;
    this.scope = scope;
  }

  /** Applies a new {@code lockAtMostFor}. Returns false if the lock is no longer held. */
  abstract boolean renew(Duration atMost);

  /** Gives the lock back, and waits for the servers. */
  abstract void release();

  /** Returns {@code lockAtLeastFor} in whole milliseconds, which the servers need. */
  static Duration minimum(LockConfiguration configuration) {
    return Duration.ofMillis(Math.max(0, configuration.getLockAtLeastFor().toMillis()));
  }

  /** Applies {@code lockAtLeastFor} to a lock that is already held. */
  static void keepAtLeast(QuorateClient client, GrantScope scope, LockConfiguration configuration) {
    Waits.uninterrupted(
        client, "lock " + scope.grant().path(), () -> scope.keepFromNow(minimum(configuration)));
  }

  final SimpleLock newHandle() {
    return new Handle();
  }

  /**
   * Stays valid after a failed extension, unlike ShedLock's {@code AbstractSimpleLock}. The job
   * must still unlock, to clean up its thread.
   */
  private final class Handle implements SimpleLock {
    private boolean valid = true;

    @Override
    public synchronized void unlock() {
      requireValid();
      valid = false;
      release();
    }

    @Override
    public synchronized Optional<SimpleLock> extend(Duration atMost, Duration atLeast) {
      requireValid();
      var times = new LockConfiguration(ClockProvider.now(), scope.grant().path(), atMost, atLeast);
      if (!renew(atMost)) {
        return Optional.empty();
      }
      try {
        keepAtLeast(client, scope, times);
      } catch (QuorateException e) {
        if (e instanceof GrantLostException || !scope.grant().isHeld()) {
          return Optional.empty();
        }
        throw e;
      }
      valid = false;
      return Optional.of(newHandle());
    }

    private void requireValid() {
      if (!valid) {
        throw new IllegalStateException(
            "This handle of %s was already unlocked or extended. After an extension, use the new handle."
                .formatted(scope.grant().path()));
      }
    }
  }
}
