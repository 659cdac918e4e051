package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.List;

/** Checks that at the end every client knows exactly the live instances. */
final class InstanceChecker implements HistoryChecker {
  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    List<HistoryViolation> found = new ArrayList<>();
    for (Entry live : history) {
      if (live.kind() != Kind.LIVE) {
        continue;
      }
      boolean told = false;
      for (Entry seen : history) {
        told |= seen.kind() == Kind.FOUND;
        if (seen.kind() == Kind.FOUND
            && seen.subject().equals(live.subject())
            && !seen.text().equals(live.text())) {
          found.add(
              HistoryViolation.of("a client does not know the instances that live", live, seen));
        }
      }
      if (!told) {
        found.add(HistoryViolation.of("no client said which instances it knows", live));
      }
    }
    return found;
  }
}
