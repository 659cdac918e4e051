package io.quorate.recipes.history;

import java.util.List;

/**
 * Something that must not be.
 *
 * @param problem what was promised and what was found
 * @param entries that show it
 */
public record Violation(String problem, List<Entry> entries) {
  public Violation {
    entries = List.copyOf(entries);
  }

  static Violation of(String problem, Entry... entries) {
    return new Violation(problem, List.of(entries));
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
