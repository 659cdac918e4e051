package io.quorate.server.blackbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** Counts the events of a run. A run in which an event never happened proves nothing about it. */
final class Tally {
  /** The prefix of events that are optional in a short run. */
  static final String LUCK = "perhaps: ";

  private final TreeMap<String, Long> counts = new TreeMap<>();

  void add(String what) {
    counts.merge(what, 1L, Long::sum);
  }

  /** Declares events that must happen. */
  void expect(List<String> names) {
    names.forEach(what -> counts.putIfAbsent(what, 0L));
  }

  /** Returns the required events that never happened. */
  List<String> missing() {
    List<String> missing = new ArrayList<>();
    counts.forEach(
        (what, count) -> {
          if (count == 0) {
            missing.add("never happened, so nothing was shown about it: " + what);
          }
        });
    return missing;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    counts.forEach(
        (what, count) -> text.append(String.format(Locale.ROOT, "  %-44s %,10d%n", what, count)));
    return text.toString();
  }
}
