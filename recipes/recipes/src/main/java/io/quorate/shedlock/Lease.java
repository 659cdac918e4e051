package io.quorate.shedlock;

import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.lock.internal.work.GrantScope;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock that expires after {@code lockAtMostFor}. A timer in this process is enough, because the
 * session ends the lock of a dead process.
 */
final class Lease extends HeldLock {
  private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

  // Guarded by this.
  private Deadline end;
  private Subscription timer = () -> {};

  Lease(QuorateClient client, GrantScope scope, Duration atMost) {
    super(client, scope);
    endAfter(atMost);
  }

  private synchronized void endAfter(Duration atMost) {
    timer.close();
    end = Deadline.after(atMost, client.spi()::nanoTime);
    timer = client.spi().forRecipes().spi().schedule(atMost, this::onTimer);
  }

  private synchronized void onTimer() {
    if (end.hasPassed()) {
      expire();
    } else if (scope.grant().isHeld()) {
      endAfter(end.remaining());
    }
  }

  private void expire() {
    if (scope.grant().isHeld()) {
      LOG.warn(
          "The lock {} has reached its lockAtMostFor and is released. To keep it until the work"
              + " ends, use a LockingTaskExecutor.",
          scope.grant().path());
    }
    var unused = scope.grant().releaseAsync();
  }

  @Override
  boolean renew(Duration atMost) {
    synchronized (this) {
      if (!end.hasPassed() && scope.grant().isHeld()) {
        endAfter(atMost);
        return true;
      }
    }
    release();
    return false;
  }

  @Override
  void release() {
    synchronized (this) {
      timer.close();
    }
    scope.grant().close();
  }
}
