package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.List;

/** Checks that at the end every client knows exactly the live instances. */
final class InstanceChecker implements Checker {
  @Override
  public List<Violation> check(List<Entry> history) {
    List<Violation> found = new ArrayList<>();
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
          found.add(Violation.of("a client does not know the instances that live", live, seen));
        }
      }
      if (!told) {
        found.add(Violation.of("no client said which instances it knows", live));
      }
    }
    return found;
  }
}
