package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.List;

/** Checks that no recipe fails in an undocumented way. */
final class UnexpectedErrorChecker implements HistoryChecker {
  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    List<HistoryViolation> found = new ArrayList<>();
    for (Entry entry : history) {
      if (entry.kind() == Kind.UNEXPECTED) {
        found.add(HistoryViolation.of("a failure that is not announced", entry));
      }
    }
    return found;
  }
}
