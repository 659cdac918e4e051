package io.quorate.recipes.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that concurrent grants never exceed the capacity, and that tokens grow.
 *
 * <p>A grant is counted from the moment its holder recorded it. It ends when the holder starts to
 * release it or at its safe deadline, whichever comes first. Grants that overlap by this measure
 * really overlapped, but the check can miss other overlaps.
 */
final class GrantChecker implements HistoryChecker {
  /** One grant. */
  private static final class Hold {
    private final Entry granted;
    private final GrantWeight share;
    private @Nullable Entry promise;
    private long endNanos = Long.MAX_VALUE;

    Hold(Entry granted) {
      this.granted = granted;
      this.share = GrantWeight.parse(granted.text());
    }

    void promised(Entry entry) {
      if (promise == null || promise.value() < entry.value()) {
        promise = entry;
      }
    }

    long certainEndNanos() {
      return promise == null ? granted.nanos() : Math.min(endNanos, promise.value());
    }

    /**
     * Returns the time before which all grants must have lower tokens. Shared grants can be
     * recorded in any order. An exclusive one that was safe also follows the grants during its
     * wait.
     */
    long followsNanos() {
      boolean wasAlone =
          share.weight() == share.capacity()
              && promise != null
              && promise.value() > granted.nanos();
      return wasAlone ? granted.nanos() : granted.value();
    }

    Entry proof() {
      return promise == null ? granted : promise;
    }
  }

  @Override
  public List<HistoryViolation> check(List<Entry> history) {
    List<HistoryViolation> found = new ArrayList<>();
    for (List<Hold> holds : holds(history).values()) {
      overlaps(holds, found);
      order(holds, found);
    }
    return found;
  }

  private static Map<String, List<Hold>> holds(List<Entry> history) {
    Map<String, Hold> open = new HashMap<>();
    Map<String, List<Hold>> all = new LinkedHashMap<>();
    for (Entry entry : history) {
      String key = entry.who() + " " + entry.subject() + " " + entry.token() + " " + entry.text();
      switch (entry.kind()) {
        case GRANTED -> {
          Hold hold = new Hold(entry);
          open.put(key, hold);
          all.computeIfAbsent(entry.subject(), subject -> new ArrayList<>()).add(hold);
        }
        case SAFE_UNTIL -> {
          Hold hold = open.get(key);
          if (hold != null) {
            hold.promised(entry);
          }
        }
        case RELEASING -> {
          Hold hold = open.get(key);
          if (hold != null) {
            hold.endNanos = Math.min(hold.endNanos, entry.nanos());
          }
        }
        default -> {}
      }
    }
    return all;
  }

  private static void overlaps(List<Hold> holds, List<HistoryViolation> found) {
    List<Hold> current = new ArrayList<>();
    for (Hold hold : holds) {
      current.removeIf(other -> other.certainEndNanos() <= hold.granted.nanos());
      current.add(hold);
      long weight = current.stream().mapToLong(each -> each.share.weight()).sum();
      if (weight > hold.share.capacity()) {
        List<Entry> entries = new ArrayList<>();
        current.forEach(each -> entries.add(each.proof()));
        entries.add(hold.granted);
        found.add(
            new HistoryViolation(
                "%s was granted at the same time with a weight of %d, at most %d can be"
                    .formatted(hold.granted.subject(), weight, hold.share.capacity()),
                entries));
        current.remove(hold);
      }
    }
  }

  /** Checks that each grant has a higher token than the grants that it certainly follows. */
  private static void order(List<Hold> holds, List<HistoryViolation> found) {
    List<Hold> byWish = new ArrayList<>(holds);
    byWish.sort(Comparator.comparingLong(Hold::followsNanos));
    int next = 0;
    Hold greatest = null;
    for (Hold hold : byWish) {
      while (next < holds.size() && holds.get(next).granted.nanos() < hold.followsNanos()) {
        Hold earlier = holds.get(next++);
        if (greatest == null || earlier.granted.token() > greatest.granted.token()) {
          greatest = earlier;
        }
      }
      if (greatest != null && hold.granted.token() <= greatest.granted.token()) {
        found.add(
            HistoryViolation.of(
                hold.granted.subject() + ": a later grant has no greater token",
                greatest.granted,
                hold.granted));
      }
    }
  }
}
