package io.quorate.shedlock;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.lock.internal.LockObservation;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.RunningWork;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import java.time.Duration;

/** The lock of a job that runs on the creating thread. It has no time limit. */
final class Job extends HeldLock {
  private final Thread thread = Thread.currentThread();
  private final Subscription interruptible;
  private final Subscription observation;

  /** Takes over one call of the scope, and leaves it if the client is closing. */
  Job(QuorateClient client, GrantScope scope) {
    super(client, scope);
    if (!RunningWork.of(client).addScope(scope)) {
      scope.leave();
      throw RunningWork.refusal("lock " + scope.grant().path());
    }
    ThreadScopes.of(client).enter(thread, ThreadScopes.Use.METHOD, scope);
    this.observation = LockObservation.scope(scope.grant());
    this.interruptible = scope.interruptible(ThreadScopes.of(client).all());
  }

  @Override
  boolean renew(Duration atMost) {
    return scope.grant().isHeld();
  }

  @Override
  void release() {
    boolean held = scope.grant().isHeld();
    interruptible.close();
    // A wrapper of the provider can unlock on another thread, whose observation must stay.
    if (thread.equals(Thread.currentThread())) {
      observation.close();
    }
    ThreadScopes.of(client).exit(thread, ThreadScopes.Use.METHOD, scope);
    scope.leaveAndWait();
    if (!held) {
      throw scope.lost();
    }
  }
}
