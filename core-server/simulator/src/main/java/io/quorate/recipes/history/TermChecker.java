package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that each participant is elected and deposed alternately, and that each pair has the same
 * term.
 */
final class TermChecker implements HistoryChecker {
  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    List<HistoryViolation> found = new ArrayList<>();
    Map<String, Entry> last = new HashMap<>();
    for (Entry entry : history) {
      if (entry.kind() != Kind.ELECTED && entry.kind() != Kind.DEPOSED) {
        continue;
      }
      Entry before = last.put(entry.who() + " " + entry.subject(), entry);
      boolean led = before != null && before.kind() == Kind.ELECTED;
      if (entry.kind() == Kind.ELECTED && led) {
        found.add(HistoryViolation.of("elected twice without a deposition", before, entry));
      } else if (entry.kind() == Kind.ELECTED
          && before != null
          && before.token() >= entry.token()) {
        found.add(HistoryViolation.of("a later term has no greater token", before, entry));
      } else if (entry.kind() == Kind.DEPOSED && (!led || before.token() != entry.token())) {
        found.add(
            before == null
                ? HistoryViolation.of("deposed without an election", entry)
                : HistoryViolation.of("deposed from another term than the last", before, entry));
      }
    }
    return found;
  }
}
