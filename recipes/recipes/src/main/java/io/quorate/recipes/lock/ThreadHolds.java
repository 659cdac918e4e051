package io.quorate.recipes.lock;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.lock.ZnodeGrant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which thread holds which lock. All lock objects of a client share it, so two objects for
 * one path behave like one. It has entries only for locks that are in use. Thread-safe.
 */
final class ThreadHolds {
  /** A lock that a thread has locked {@code count} times through {@link JdkLock}. */
  record Hold(Grant grant, int count) {}

  /** The read lock or the write lock of a path, as one thread holds it. */
  record Side(Thread thread, String path, boolean write) {}

  /**
   * By thread and path. A lost lock stays until its thread unlocks it. The keys are weak, because a
   * thread can end without unlocking.
   */
  private final Map<Thread, Map<String, Hold>> holds = new WeakHashMap<>();

  private final Map<Side, Set<Grant>> sides = new HashMap<>();

  private ThreadHolds() {}

  static ThreadHolds of(QuorateClient client) {
    return client.spi().shared(ThreadHolds.class, ThreadHolds::new);
  }

  /** Returns the hold of the current thread, or null if it has not locked the path. */
  synchronized @Nullable Hold get(String path) {
    return holds.getOrDefault(Thread.currentThread(), Map.of()).get(path);
  }

  /** Replaces the hold of the current thread. A count of 0 removes it. */
  synchronized void set(String path, Hold hold) {
    Map<String, Hold> own = holds.computeIfAbsent(Thread.currentThread(), none -> new HashMap<>());
    if (hold.count() > 0) {
      own.put(path, hold);
    } else {
      own.remove(path);
    }
    if (own.isEmpty()) {
      holds.remove(Thread.currentThread());
    }
  }

  /** Records a grant of a read-write lock until it is released or lost. */
  void add(Side side, ZnodeGrant grant) {
    synchronized (this) {
      sides.computeIfAbsent(side, none -> new HashSet<>()).add(grant);
    }
    grant.closeAtEnd(() -> remove(side, grant));
  }

  private synchronized void remove(Side side, Grant grant) {
    Set<Grant> grants = sides.get(side);
    if (grants != null && grants.remove(grant) && grants.isEmpty()) {
      sides.remove(side);
    }
  }

  boolean isHeld(Side side) {
    List<Grant> grants;
    synchronized (this) {
      grants = List.copyOf(sides.getOrDefault(side, Set.of()));
    }
    return grants.stream().anyMatch(Grant::isHeld);
  }

  synchronized int size() {
    return holds.size() + sides.size();
  }
}
