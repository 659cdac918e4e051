package io.quorate.recipes.torture;

import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Counts the events that a run is meant to exercise. A run in which an event never happened proves
 * nothing about it. Immutable.
 */
record Counts(Map<String, Long> all) {
  static Counts of(List<Entry> everything) {
    // The events of the rivals must not make up for events that the Java clients lack.
    List<Entry> history = new ArrayList<>(everything);
    for (RivalKind rival : RivalKind.values()) {
      history.removeIf(rival::recorded);
    }
    Map<String, Long> all = new LinkedHashMap<>();
    all.put("grants", count(history, is(Kind.GRANTED)));
    for (String what : List.of("locks", "leaders", "shards")) {
      all.put("  of " + what, count(history, is(Kind.GRANTED).and(about("/" + what))));
    }
    all.put("  passed on within a turn", count(history, is(Kind.PASSED_ON)));
    // Safe times on another clock would hide every second holder.
    all.put(
        "safe times in the future",
        count(history, is(Kind.SAFE_UNTIL).and(entry -> entry.value() > entry.nanos())));
    all.put("requests given up", count(history, is(Kind.GIVEN_UP)));
    all.put("expiries (sessions lost)", count(history, is(Kind.SESSION_LOST)));
    all.put("losses of grants", count(history, is(Kind.LOST)));
    Predicate<Entry> refused = is(Kind.STORE_REFUSED).or(is(Kind.GUARD_REFUSED));
    all.put("stale writes tried", count(history, refused.or(entry -> isLate(entry))));
    all.put("  refused by the store", count(history, is(Kind.STORE_REFUSED)));
    all.put("  refused by a guard", count(history, is(Kind.GUARD_REFUSED)));
    all.put("writes with a guard done", count(history, is(Kind.GUARDED)));
    all.put("config updates", count(history, is(Kind.UPDATED)));
    all.put("config values seen", count(history, is(Kind.APPLIED).or(is(Kind.PICTURE))));
    for (RivalKind rival : RivalKind.values()) {
      List<Entry> own = everything.stream().filter(rival::recorded).toList();
      for (String root : rival.roots) {
        all.put(rival + ": grants of " + root, count(own, is(Kind.GRANTED).and(about("/" + root))));
      }
      all.put(rival + ": losses of grants", count(own, is(Kind.LOST)));
    }
    Map<FaultKind, Long> faults = new TreeMap<>();
    for (FaultKind kind : FaultKind.values()) {
      faults.put(kind, count(history, is(Kind.FAULT).and(about(kind.name()))));
    }
    faults.forEach(
        (kind, count) ->
            all.put("fault: " + kind.name().toLowerCase(Locale.ROOT).replace('_', ' '), count));
    return new Counts(all);
  }

  private static Predicate<Entry> is(Kind kind) {
    return entry -> entry.kind() == kind;
  }

  private static Predicate<Entry> about(String subject) {
    return entry -> entry.subject().equals(subject) || entry.subject().startsWith(subject + "/");
  }

  private static boolean isLate(Entry entry) {
    return entry.text().equals(Entry.LATE)
        && (entry.kind() == Kind.STORED || entry.kind() == Kind.GUARDED);
  }

  private static long count(List<Entry> history, Predicate<Entry> which) {
    return history.stream().filter(which).count();
  }

  /** Returns the required events that never happened. */
  List<String> missing() {
    List<String> missing = new ArrayList<>();
    all.forEach(
        (what, count) -> {
          if (count == 0) {
            missing.add(what.strip());
          }
        });
    return missing;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    all.forEach(
        (what, count) -> text.append(String.format(Locale.ROOT, "  %-34s %,10d%n", what, count)));
    return text.toString();
  }
}
