package io.quorate.shedlock;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.internal.lock.LockObservation;
import io.quorate.recipes.internal.work.GrantScope;
import io.quorate.recipes.internal.work.RunningWork;
import io.quorate.recipes.internal.work.ThreadScopes;
import java.time.Duration;

/** The lock of a job that runs on the creating thread. It has no time limit. */
final class Job extends HeldLock {
  private final Thread thread = Thread.currentThread();
  private final Subscription interruptible;
  private final Subscription scope;

  /** Takes over one call of the hold, and leaves it if the client is closing. */
  Job(QuorateClient client, GrantScope hold) {
    super(client, hold);
    if (!RunningWork.of(client).addHold(hold)) {
      hold.leave();
      throw RunningWork.refusal("lock " + hold.grant().path());
    }
    ThreadScopes.of(client).enter(thread, ThreadScopes.Use.METHOD, hold);
    this.scope = LockObservation.scope(hold.grant());
    this.interruptible = hold.interruptible(ThreadScopes.of(client).all());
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
    ThreadScopes.of(client).exit(thread, ThreadScopes.Use.METHOD, hold);
    hold.leaveAndWait();
    if (!held) {
      throw hold.lost();
    }
  }
}
