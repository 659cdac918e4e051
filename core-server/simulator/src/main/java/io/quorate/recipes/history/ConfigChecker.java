package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a configuration has a single sequence of values. No handle goes back, all handles see
 * the same value at the same version, and each update counts once. At the end, all handles have the
 * last value. Keys that are written together are seen together.
 */
final class ConfigChecker implements HistoryChecker {
  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    List<HistoryViolation> found = new ArrayList<>();
    Map<String, Entry> last = new HashMap<>();
    Map<String, Entry> known = new HashMap<>();
    for (Entry entry : history) {
      if (entry.kind() == Kind.APPLIED) {
        Entry before = last.put(entry.who() + " " + entry.subject(), entry);
        if (before != null && (before.value() >= entry.value() || before.token() > entry.token())) {
          found.add(HistoryViolation.of("a handle went back", before, entry));
        }
        Entry other = known.putIfAbsent(entry.subject() + " " + entry.value(), entry);
        if (other != null && !other.text().equals(entry.text())) {
          found.add(
              HistoryViolation.of(
                  "two values in the same place: an update was lost", other, entry));
        }
      } else if (entry.kind() == Kind.PICTURE) {
        int middle = entry.text().indexOf('=');
        String other = entry.text().substring(middle + 1);
        if (!entry.text().substring(0, Math.max(0, middle)).equals(other)) {
          found.add(HistoryViolation.of("keys written together were seen apart", entry));
        }
      }
    }
    for (Entry committed : history) {
      if (committed.kind() == Kind.COMMITTED) {
        atTheEnd(committed, history, found);
      }
    }
    return found;
  }

  private static void atTheEnd(Entry committed, List<Entry> history, List<HistoryViolation> found) {
    long updating = 0;
    long updated = 0;
    long refused = 0;
    for (Entry entry : history) {
      if (!entry.subject().equals(committed.subject())) {
        continue;
      }
      updating += entry.kind() == Kind.UPDATING ? 1 : 0;
      updated += entry.kind() == Kind.UPDATED ? 1 : 0;
      refused += entry.kind() == Kind.UPDATE_REFUSED ? 1 : 0;
      if (entry.kind() == Kind.SETTLED && entry.value() != committed.value()) {
        found.add(HistoryViolation.of("a handle does not have the last value", committed, entry));
      }
    }
    if (committed.value() < updated || committed.value() > updating - refused) {
      found.add(
          HistoryViolation.of(
              "%d updates were done and %d more may have been, but the value counts %d"
                  .formatted(updated, updating - refused - updated, committed.value()),
              committed));
    }
  }
}
