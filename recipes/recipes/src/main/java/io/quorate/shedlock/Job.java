package io.quorate.shedlock;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.internal.lock.Hold;
import io.quorate.recipes.internal.lock.LockObservation;
import io.quorate.recipes.internal.lock.RunningWork;
import io.quorate.recipes.internal.lock.ThreadHolds;
import java.time.Duration;

/** The lock of a job that runs on the creating thread. It has no time limit. */
final class Job extends HeldLock {
  private final Thread thread = Thread.currentThread();
  private final Subscription interruptible;
  private final Subscription scope;

  /** Takes over one call of the hold, and leaves it if the client is closing. */
  Job(QuorateClient client, Hold hold) {
    super(client, hold);
    if (!RunningWork.of(client).addHold(hold)) {
      hold.leave();
      throw RunningWork.refusal("lock " + hold.grant().path());
    }
    ThreadHolds.of(client).enter(thread, ThreadHolds.Use.METHOD, hold);
    this.scope = LockObservation.scope(hold.grant());
    this.interruptible = hold.interruptible(ThreadHolds.of(client).all());
  }

  @Override
  boolean renew(Duration atMost) {
    return hold.grant().isHeld();
  }

  @Override
  void release() {
    boolean held = hold.grant().isHeld();
    interruptible.close();
    // A wrapper of the provider can unlock on another thread, whose scope must stay.
    if (thread.equals(Thread.currentThread())) {
      scope.close();
    }
    ThreadHolds.of(client).exit(thread, ThreadHolds.Use.METHOD, hold);
    hold.leaveAndWait();
    if (!held) {
      throw hold.lost();
    }
  }
}
