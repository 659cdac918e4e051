package io.quorate.recipes.lock;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import io.quorate.recipes.lock.internal.work.ThreadScopes.Use;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** A lock with the interface of the JDK: a thread owns it, and can lock it again. */
final class JdkLock implements Lock {
  private final DistributedLock lock;
  private final ThreadScopes scopes;

  JdkLock(DistributedLock lock) {
    this.lock = lock;
    this.scopes = ThreadScopes.of(lock.client);
  }

  @Override
  public void lock() {
    if (!lockAgain()) {
      own(lock.acquireUninterruptibly(Waits.ENDLESS));
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    throwIfInterrupted();
    if (!lockAgain()) {
      own(lock.acquire());
    }
  }

  @Override
  public boolean tryLock() {
    try {
      return lockAgain() || own(lock.acquireUninterruptibly(Duration.ZERO));
    } catch (WaitTimeoutException e) {
      return false;
    }
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    throwIfInterrupted();
    return lockAgain() || own(lock.tryAcquire(Duration.ofNanos(unit.toNanos(time))).orElse(null));
  }

  private static void throwIfInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private boolean own(@Nullable Grant grant) {
    if (grant != null) {
      scopes.enter(Thread.currentThread(), Use.JDK_LOCK, GrantScope.ofLock(grant, lock.minHold));
    }
    return grant != null;
  }

  /** Returns whether this thread has the lock already, and now once more. */
  private boolean lockAgain() {
    GrantScope scope = GrantScope.share(scopes.all(), lock.path());
    if (scope == null) {
      return false;
    }
    if (!scope.grant().isHeld()) {
      scope.leave();
      throw lost("was lost, and this thread has not unlocked it yet", scope.grant());
    }
    if (!lock.minHold.isZero()) {
      try {
        Waits.uninterrupted(
            lock.client,
            lock.toString(),
            () -> scope.keepAtLeast(lock.minHold).thenApply(kept -> true));
      } catch (RuntimeException e) {
        scope.leave();
        throw e;
      }
    }
    scopes.enter(Thread.currentThread(), Use.JDK_LOCK, scope);
    return true;
  }

  /**
   * Unlocks it once, also if this throws {@link GrantLostException}: another process may have had
   * the lock at the same time.
   */
  @Override
  public void unlock() {
    GrantScope scope =
        scopes.get(Use.JDK_LOCK).stream()
            .filter(each -> each.grant().path().equals(lock.path()))
            .findAny()
            .orElse(null);
    if (scope == null) {
      throw new IllegalMonitorStateException(
          "thread '%s' cannot unlock %s, because it has not locked it"
              .formatted(Thread.currentThread().getName(), lock));
    }
    boolean held = scope.grant().isHeld();
    scopes.exit(Thread.currentThread(), Use.JDK_LOCK, scope);
    scope.leaveAndWait();
    if (!held) {
      throw lost("was lost before it was unlocked", scope.grant());
    }
  }

  private GrantLostException lost(String how, Grant grant) {
    return new GrantLostException(lock + " " + how, lock.path(), 0, grant.fencingToken(), 0);
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "a distributed lock has no conditions, because processes cannot signal each other");
  }
}
