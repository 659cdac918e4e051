package io.quorate.server.blackbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** How often everything happened: a run in which something never did has shown nothing about it. */
final class Tally {
  /** Begins the name of what a short run need not have. */
  static final String LUCK = "perhaps: ";

  private final TreeMap<String, Long> counts = new TreeMap<>();

  void add(String what) {
    counts.merge(what, 1L, Long::sum);
  }

  /** Something has to happen. */
  void expect(List<String> names) {
    names.forEach(what -> counts.putIfAbsent(what, 0L));
  }

  /** What never happened. */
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
