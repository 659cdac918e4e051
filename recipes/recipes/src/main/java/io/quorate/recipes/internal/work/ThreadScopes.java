package io.quorate.recipes.internal.work;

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
  /** Why a thread has a hold. Each use ends only its own entries. */
  public enum Use {
    /** The thread has called {@code Lock.lock}. */
    JDK_LOCK,
    /** The thread runs an annotated method. */
    METHOD,
    /** The thread's transaction has called an annotated method. */
    TRANSACTION
  }

  private record Entry(Use use, GrantScope hold) {}

  /**
   * The innermost entry is the last. A lost lock stays until its thread unlocks it. The keys are
   * weak, because a thread can end without unlocking.
   */
  private final Map<Thread, List<Entry>> holds = new WeakHashMap<>();

  private ThreadScopes() {}

  public static ThreadScopes of(QuorateClient client) {
    return client.spi().shared(ThreadScopes.class, ThreadScopes::new);
  }

  /** Returns all holds of the current thread. */
  public synchronized List<GrantScope> all() {
    return own().map(Entry::hold).toList();
  }

  /** Returns the holds that the current thread has for one use, the innermost last. */
  public synchronized List<GrantScope> get(Use use) {
    return own().filter(entry -> entry.use() == use).map(Entry::hold).toList();
  }

  private Stream<Entry> own() {
    return holds.getOrDefault(Thread.currentThread(), List.of()).stream();
  }

  /** Lets the nested calls of a thread share a hold. */
  public synchronized void enter(Thread thread, Use use, GrantScope hold) {
    holds.computeIfAbsent(thread, none -> new ArrayList<>()).add(new Entry(use, hold));
  }

  /** Undoes the last {@link #enter} with these arguments, if there is one. */
  public synchronized void exit(Thread thread, Use use, GrantScope hold) {
    List<Entry> entries = holds.getOrDefault(thread, List.of());
    int index = entries.lastIndexOf(new Entry(use, hold));
    if (index >= 0) {
      entries.remove(index);
    }
    if (entries.isEmpty()) {
      holds.remove(thread);
    }
  }

  public synchronized int size() {
    return holds.size();
  }
}
