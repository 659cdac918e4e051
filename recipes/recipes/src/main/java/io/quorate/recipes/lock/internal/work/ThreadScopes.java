package io.quorate.recipes.lock.internal.work;

import io.quorate.client.QuorateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/**
 * Records which thread holds which lock. All reentrant ways to take a lock share this table, so a
 * thread can nest them in any order. It has entries only for locks that are in use. Thread-safe.
 */
public final class ThreadScopes {
  /** Why a thread has a scope. Each use ends only its own entries. */
  public enum Use {
    /** The thread has called {@code Lock.lock}. */
    JDK_LOCK,
    /** The thread runs an annotated method. */
    METHOD,
    /** The thread's transaction has called an annotated method. */
    TRANSACTION
  }

  private record Entry(Use use, GrantScope scope) {}

  /**
   * The innermost entry is the last. A lost lock stays until its thread unlocks it. The keys are
   * weak, because a thread can end without unlocking.
   */
  private final Map<Thread, List<Entry>> scopes = new WeakHashMap<>();

  private ThreadScopes() {}

  public static ThreadScopes of(QuorateClient client) {
    return client.spi().shared(ThreadScopes.class, ThreadScopes::new);
  }

  /** Returns all scopes of the current thread. */
  public synchronized List<GrantScope> all() {
    return own().map(Entry::scope).toList();
  }

  /** Returns the scopes that the current thread has for one use, the innermost last. */
  public synchronized List<GrantScope> get(Use use) {
    return own().filter(entry -> entry.use() == use).map(Entry::scope).toList();
  }

  private Stream<Entry> own() {
    return scopes.getOrDefault(Thread.currentThread(), List.of()).stream();
  }

  /** Lets the nested calls of a thread share a scope. */
  public synchronized void enter(Thread thread, Use use, GrantScope scope) {
    scopes.computeIfAbsent(thread, none -> new ArrayList<>()).add(new Entry(use, scope));
  }

  /** Undoes the last {@link #enter} with these arguments, if there is one. */
  public synchronized void exit(Thread thread, Use use, GrantScope scope) {
    List<Entry> entries = scopes.getOrDefault(thread, List.of());
    int index = entries.lastIndexOf(new Entry(use, scope));
    if (index >= 0) {
      entries.remove(index);
    }
    if (entries.isEmpty()) {
      scopes.remove(thread);
    }
  }

  public synchronized int size() {
    return scopes.size();
  }
}
