package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that no two clients get the same sum or id. The final sum must include all confirmed
 * increments, and may include those with an unknown outcome.
 */
final class CountChecker implements HistoryChecker {
  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    List<HistoryViolation> found = new ArrayList<>();
    Map<String, Entry> given = new HashMap<>();
    long done = 0;
    long open = 0;
    for (Entry entry : history) {
      switch (entry.kind()) {
        case COUNTING -> open++;
        case COUNT_REFUSED -> open--;
        case COUNTED, ID_TAKEN -> {
          if (entry.kind() == Kind.COUNTED) {
            open--;
            done++;
          }
          Entry before = given.put(entry.subject() + " " + entry.value(), entry);
          if (before != null) {
            found.add(
                HistoryViolation.of(
                    "%s gave %d twice".formatted(entry.subject(), entry.value()), before, entry));
          }
        }
        case TOTAL -> {
          if (entry.value() < done || entry.value() > done + open) {
            found.add(
                HistoryViolation.of(
                    "%s is %d, expected %d to %d"
                        .formatted(entry.subject(), entry.value(), done, done + open),
                    entry));
          }
        }
        default -> {}
      }
    }
    return found;
  }
}
