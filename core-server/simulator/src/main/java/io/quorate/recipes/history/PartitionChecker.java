package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;

/**
 * Checks that each item has one owner at the end, and that the members' item counts differ by at
 * most one. {@link GrantChecker} checks that no item ever had two owners.
 */
final class PartitionChecker implements HistoryChecker {
  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    List<HistoryViolation> found = new ArrayList<>();
    for (Entry all : history) {
      if (all.kind() == Kind.TO_DIVIDE) {
        check(all, history, found);
      }
    }
    return found;
  }

  private static void check(Entry all, List<Entry> history, List<HistoryViolation> found) {
    Map<String, Entry> owners = new HashMap<>();
    IntSummaryStatistics counts = new IntSummaryStatistics();
    for (Entry owning : history) {
      if (owning.kind() == Kind.OWNING && owning.subject().equals(all.subject())) {
        List<String> items = names(owning);
        counts.accept(items.size());
        for (String item : items) {
          Entry other = owners.put(item, owning);
          if (other != null) {
            found.add(
                HistoryViolation.of("item " + item + " has two owners at the end", other, owning));
          }
        }
      }
    }
    for (String item : names(all)) {
      if (!owners.containsKey(item)) {
        found.add(HistoryViolation.of("item " + item + " has no owner at the end", all));
      }
    }
    if (counts.getCount() > 0 && counts.getMax() > counts.getMin() + 1) {
      found.add(
          HistoryViolation.of(
              "members own %d to %d items".formatted(counts.getMin(), counts.getMax()), all));
    }
  }

  private static List<String> names(Entry entry) {
    return entry.text().isEmpty() ? List.of() : Arrays.asList(entry.text().split(" "));
  }
}
