package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.List;

/** Checks that no recipe fails in an undocumented way. */
final class SurpriseChecker implements Checker {
  @Override
  public List<Violation> check(List<Entry> history) {
    List<Violation> found = new ArrayList<>();
    for (Entry entry : history) {
      if (entry.kind() == Kind.UNEXPECTED) {
        found.add(Violation.of("a failure that is not announced", entry));
      }
    }
    return found;
  }
}
