package io.quorate.recipes.lock;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.lock.ThreadHolds.Hold;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** A lock with the interface of the JDK: a thread owns it, and can lock it again. */
final class JdkLock implements Lock {
  private final DistributedLock lock;
  private final ThreadHolds holds;

  JdkLock(DistributedLock lock) {
    this.lock = lock;
    this.holds = ThreadHolds.of(lock.client);
  }

  @Override
  public void lock() {
    if (!lockAgain()) {
      own(Waits.uninterrupted(lock.client, lock.toString(), () -> lock.begin(Waits.ENDLESS)));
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
      return lockAgain()
          || own(
              Waits.uninterrupted(lock.client, lock.toString(), () -> lock.begin(Duration.ZERO)));
    } catch (WaitTimeoutException e) {
      return false;
    }
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    throwIfInterrupted();
    return lockAgain() || own(lock.tryAcquire(Duration.ofNanos(unit.toNanos(time))));
  }

  private static void throwIfInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private boolean own(@Nullable Grant grant) {
    if (grant != null) {
      holds.set(lock.path(), new Hold(grant, 1));
    }
    return grant != null;
  }

  /** Returns whether this thread has the lock already, and now once more. */
  private boolean lockAgain() {
    Hold hold = holds.get(lock.path());
    if (hold == null) {
      return false;
    }
    if (!hold.grant().isHeld()) {
      throw lost("was lost, and this thread has not unlocked it yet", hold.grant());
    }
    holds.set(lock.path(), new Hold(hold.grant(), hold.count() + 1));
    return true;
  }

  /**
   * Unlocks it once, also if this throws {@link GrantLostException}: another process may have had
   * the lock at the same time.
   */
  @Override
  public void unlock() {
    Hold hold = holds.get(lock.path());
    if (hold == null) {
      throw new IllegalMonitorStateException(
          "thread '%s' cannot unlock %s, because it has not locked it"
              .formatted(Thread.currentThread().getName(), lock));
    }
    boolean held = hold.grant().isHeld();
    holds.set(lock.path(), new Hold(hold.grant(), hold.count() - 1));
    if (hold.count() == 1) {
      hold.grant().close();
    }
    if (!held) {
      throw lost("was lost before it was unlocked", hold.grant());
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
