package io.quorate.client.connection;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Keeps the JVM running with one thread, however many recipes need that. Thread-safe. */
final class JvmAnchor {
  private final CompletableFuture<?> over;

  // Guarded by this.
  private final Set<Object> holds = new HashSet<>();
  private CompletableFuture<Boolean> released = new CompletableFuture<>();

  /**
   * @param over ends all holds
   */
  JvmAnchor(CompletableFuture<?> over) {
    this.over = over;
  }

  /**
   * Returns the end of the hold, which may run several times.
   *
   * @param why the name of the thread, if this is the first hold
   */
  synchronized Runnable hold(String why) {
    if (holds.isEmpty()) {
      released = new CompletableFuture<>();
      Thread thread = new Thread(CompletableFuture.anyOf(released, over)::join, why);
      thread.setDaemon(false);
      thread.start();
    }
    Object hold = new Object();
    holds.add(hold);
    return () -> release(hold);
  }

  private synchronized void release(Object hold) {
    if (holds.remove(hold) && holds.isEmpty()) {
      released.complete(true);
    }
  }
}
