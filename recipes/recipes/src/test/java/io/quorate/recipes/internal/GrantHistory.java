package io.quorate.recipes.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records the grants of one exclusive resource, and checks that they never overlap and that their
 * tokens grow. Thread-safe.
 *
 * <p>A holder records the start after the grant. It records the end before it releases, or when it
 * learns of the loss. The recorded interval therefore lies within the real grant, and any recorded
 * overlap is real.
 */
public final class GrantHistory {
  /** One grant as its holder saw it; nanoseconds of {@link System#nanoTime}. */
  private static final class Entry {
    private final String holder;
    private final long token;
    private final long fromNanos;
    private long toNanos;
    private boolean ended;

    Entry(String holder, long token, long fromNanos) {
      this.holder = holder;
      this.token = token;
      this.fromNanos = fromNanos;
    }

    @Override
    public String toString() {
      return holder + " with token " + token;
    }
  }

  /** How a grant is ended. */
  @FunctionalInterface
  public interface End {
    /** Ends the grant now. Further calls do nothing. */
    void now();
  }

  private final List<Entry> entries = new ArrayList<>();

  /** Records that a grant has just begun. */
  public synchronized End granted(String holder, long token) {
    Entry entry = new Entry(holder, token, System.nanoTime());
    entries.add(entry);
    return () -> end(entry);
  }

  private synchronized void end(Entry entry) {
    if (!entry.ended) {
      entry.ended = true;
      entry.toNanos = System.nanoTime();
    }
  }

  /** Leaves a grant out, because it may have ended before its holder noted it. */
  public synchronized void forget(long token) {
    entries.removeIf(entry -> entry.token == token);
  }

  public synchronized int size() {
    return entries.size();
  }

  /** Describes the violations, if any. A grant without an end counts as still held. */
  public synchronized List<String> problems() {
    List<String> problems = new ArrayList<>();
    List<Entry> byTime = new ArrayList<>(entries);
    byTime.sort(Comparator.comparingLong(entry -> entry.fromNanos));
    Set<Long> tokens = new TreeSet<>();
    for (int i = 0; i < byTime.size(); i++) {
      Entry entry = byTime.get(i);
      if (!tokens.add(entry.token)) {
        problems.add("two grants have the token of " + entry);
      }
      if (i > 0) {
        Entry before = byTime.get(i - 1);
        if (before.token >= entry.token) {
          problems.add(entry + " came after " + before + ", but its token is not greater");
        }
        if (!before.ended || before.toNanos - entry.fromNanos > 0) {
          problems.add(entry + " was granted while " + before + " held it");
        }
      }
    }
    return problems;
  }
}
