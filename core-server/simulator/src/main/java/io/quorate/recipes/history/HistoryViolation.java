package io.quorate.recipes.history;

import java.util.List;

/**
 * A violated guarantee.
 *
 * @param problem what was expected and what was found
 * @param entries the entries that show the violation
 */
public record HistoryViolation(String problem, List<Entry> entries) {
  public HistoryViolation {
    entries = List.copyOf(entries);
  }

  static HistoryViolation of(String problem, Entry... entries) {
    return new HistoryViolation(problem, List.of(entries));
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(problem);
    for (Entry entry : entries) {
      text.append("\n    ").append(entry);
    }
    return text.toString();
  }
}
