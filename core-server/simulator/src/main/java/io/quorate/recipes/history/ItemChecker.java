package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that each item that was put is acknowledged exactly once or is a dead letter. An item
 * whose put has an unknown outcome is acknowledged at most once. An item that was not put is never
 * delivered.
 */
final class ItemChecker implements HistoryChecker {
  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    Map<String, List<Entry>> items = new LinkedHashMap<>();
    for (Entry entry : history) {
      switch (entry.kind()) {
        case PUTTING, PUT, PUT_REFUSED, TAKEN, ACKING, ACKED, ACK_REFUSED, DEAD, LEFT ->
            items.computeIfAbsent(entry.subject(), item -> new ArrayList<>()).add(entry);
        default -> {}
      }
    }
    List<HistoryViolation> found = new ArrayList<>();
    items.forEach((item, entries) -> check(item, entries, found));
    return found;
  }

  private static void check(String item, List<Entry> entries, List<HistoryViolation> found) {
    long acked = count(entries, Kind.ACKED);
    long left = count(entries, Kind.LEFT);
    long dead = count(entries, Kind.DEAD);
    // The outcome is unknown if the client died or lost its session before the answer.
    long unknown = count(entries, Kind.ACKING) - acked - count(entries, Kind.ACK_REFUSED);
    if (acked > 1) {
      found.add(
          new HistoryViolation("item " + item + " was acknowledged " + acked + " times", entries));
    }
    if (acked > 0 && dead + left > 0) {
      found.add(
          new HistoryViolation("item " + item + " was acknowledged and is still there", entries));
    }
    if (left > 0) {
      found.add(new HistoryViolation("item " + item + " was left behind", entries));
    }
    boolean wasPut = count(entries, Kind.PUT) > 0;
    if (wasPut && acked + unknown + dead + left == 0) {
      found.add(new HistoryViolation("item " + item + " is lost", entries));
    }
    boolean appeared = count(entries, Kind.TAKEN) + dead + left > 0;
    boolean mayBeThere = count(entries, Kind.PUTTING) > count(entries, Kind.PUT_REFUSED);
    if (appeared && !mayBeThere) {
      found.add(new HistoryViolation("item " + item + " appeared, but was not put", entries));
    }
    deliveries(item, entries, found);
  }

  private static long count(List<Entry> entries, Kind kind) {
    return entries.stream().filter(entry -> entry.kind() == kind).count();
  }

  /** Checks that no token is delivered twice and that no delivery follows the acknowledgement. */
  private static void deliveries(String item, List<Entry> entries, List<HistoryViolation> found) {
    Map<Long, Entry> byToken = new HashMap<>();
    for (Entry entry : entries) {
      if (entry.kind() == Kind.TAKEN) {
        Entry before = byToken.put(entry.token(), entry);
        if (before != null) {
          found.add(
              HistoryViolation.of("item " + item + " was delivered twice at once", before, entry));
        }
      }
    }
    for (Entry acked : entries) {
      for (Entry taken : byToken.values()) {
        if (acked.kind() == Kind.ACKED && taken.token() > acked.token()) {
          found.add(
              HistoryViolation.of(
                  "item " + item + " came again after it was acknowledged", acked, taken));
        }
      }
    }
  }
}
