package io.quorate.client;

import io.quorate.client.internal.ClientSpi;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

/** Tells when the last work under a lost session has ended. Thread-safe. */
final class SessionUsers {
  private final LongConsumer onUnused;

  // Guarded by this.
  private final Map<Long, Integer> counts = new HashMap<>();

  /** The ids of the sessions of a client rise, so all sessions up to this one are lost. */
  private long lostUpTo;

  SessionUsers(LongConsumer onUnused) {
    this.onUnused = onUnused;
  }

  /** Marks a session as lost, and adds a user, so that further ones can still be added. */
  synchronized Subscription lost(long sessionId) {
    lostUpTo = Math.max(lostUpTo, sessionId);
    return add(sessionId);
  }

  /** See {@link ClientSpi#keepSession}. */
  synchronized Subscription add(long sessionId) {
    counts.merge(sessionId, 1, Integer::sum);
    AtomicBoolean closed = new AtomicBoolean();
    return () -> {
      if (closed.compareAndSet(false, true) && remove(sessionId)) {
        onUnused.accept(sessionId);
      }
    };
  }

  /** Returns whether this was the last user of a lost session. */
  private synchronized boolean remove(long sessionId) {
    return counts.computeIfPresent(sessionId, (id, count) -> count == 1 ? null : count - 1) == null
        && sessionId <= lostUpTo;
  }
}
