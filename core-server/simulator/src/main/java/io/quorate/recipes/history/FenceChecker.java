package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks that fenced writes take effect in the order of their tokens. Writes to the external store
 * are compared if one ended before the other began. Guarded writes are compared by zxid.
 */
final class FenceChecker implements HistoryChecker {
  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    List<HistoryViolation> found = new ArrayList<>();
    for (List<Entry> writes : bySubject(history, entry -> entry.kind() == Kind.GUARDED)) {
      writes.sort(Comparator.comparingLong(Entry::value));
      guarded(writes, found);
    }
    for (List<Entry> writes : bySubject(history, FenceChecker::wasLetIn)) {
      stored(writes, found);
    }
    return found;
  }

  private static boolean wasLetIn(Entry entry) {
    return entry.kind() == Kind.STORED || entry.kind() == Kind.COMPARED;
  }

  private static List<List<Entry>> bySubject(List<Entry> history, Predicate<Entry> wanted) {
    Map<String, List<Entry>> found = new LinkedHashMap<>();
    for (Entry entry : history) {
      if (wanted.test(entry)) {
        found.computeIfAbsent(entry.subject(), subject -> new ArrayList<>()).add(entry);
      }
    }
    return new ArrayList<>(found.values());
  }

  private static void guarded(List<Entry> writes, List<HistoryViolation> found) {
    Entry greatest = writes.get(0);
    for (Entry write : writes) {
      if (write.token() < greatest.token()) {
        found.add(
            HistoryViolation.of(
                write.subject() + ": a guard let an older token through", greatest, write));
      } else {
        greatest = write;
      }
    }
  }

  private static void stored(List<Entry> writes, List<HistoryViolation> found) {
    List<Entry> bySending = new ArrayList<>(writes);
    bySending.sort(Comparator.comparingLong(Entry::value));
    int next = 0;
    Entry greatest = null;
    for (Entry write : bySending) {
      while (next < writes.size() && writes.get(next).nanos() < write.value()) {
        Entry earlier = writes.get(next++);
        if (earlier.kind() == Kind.STORED
            && (greatest == null || earlier.token() > greatest.token())) {
          greatest = earlier;
        }
      }
      if (greatest != null && write.token() < greatest.token()) {
        found.add(
            HistoryViolation.of(
                write.subject() + ": the store took an older token after a newer one",
                greatest,
                write));
      }
    }
  }
}
