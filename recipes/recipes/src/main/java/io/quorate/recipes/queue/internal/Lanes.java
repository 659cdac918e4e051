package io.quorate.recipes.queue.internal;

import io.quorate.client.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from which lanes of the ready folder a consumer takes, and in which order. It knows the
 * first item of each lane from the last take. All times are those of the servers.
 */
final class Lanes {
  static final long NEVER = Long.MAX_VALUE;

  /** The lanes of all items but the suspects, the most urgent first. */
  static final List<String> IN_ORDER =
      IntStream.rangeClosed(0, Ticket.PRIORITY_MAX)
          .mapToObj(rank -> Ticket.PRIORITY_MAX - rank)
          .flatMap(
              priority ->
                  Stream.of(
                      Ticket.lane(Ticket.Kind.RETRY, priority),
                      Ticket.lane(Ticket.Kind.FRESH, priority)))
          .toList();

  /** While several lanes have work, one of so many takes begins with a less urgent one. */
  private static final int TURN_EVERY = 10;

  /** How long a consumer leaves an item that it has failed to the other consumers. */
  private static final long COURTESY_MILLIS = 1_000;

  /** The names of the items that have failed here, and that may still wait for their retry. */
  private final NavigableSet<String> ownRetries = new TreeSet<>();

  /** The lanes with a due item, in order. */
  private final List<String> due = new ArrayList<>();

  private boolean hasOthers;
  private boolean hasSuspect;
  private long nextDueMillis = NEVER;
  private int takesWithoutTurn;
  private String lastTurn = "";

  void onRetry(String name) {
    ownRetries.add(name);
  }

  /** Notes the first item of each lane after a take. */
  void onTake(List<String> heads, long timeMillis, boolean othersConsume) {
    hasOthers = othersConsume;
    hasSuspect = false;
    nextDueMillis = NEVER;
    due.clear();
    Map<String, String> byLane = new TreeMap<>();
    for (String head : heads) {
      if (head.startsWith(Ticket.SUSPECTS)) {
        hasSuspect = true;
      } else {
        byLane.put(head.substring(0, head.indexOf('@') + 1), head);
      }
    }
    forgetTaken(byLane);
    byLane.forEach(
        (lane, head) -> {
          boolean isOwn = hasOthers && ownRetries.contains(head);
          long at = Ticket.of(head).dueMillis() + (isOwn ? COURTESY_MILLIS : 0);
          nextDueMillis = Math.min(nextDueMillis, at);
          if (at <= timeMillis) {
            due.add(lane);
          }
        });
    takesWithoutTurn = due.size() > 1 ? takesWithoutTurn + 1 : 0;
  }

  private void forgetTaken(Map<String, String> heads) {
    if (!ownRetries.isEmpty()) {
      for (String lane : IN_ORDER) {
        ownRetries.subSet(lane, heads.getOrDefault(lane, lane + "~")).clear();
      }
    }
  }

  boolean hasDueItem() {
    return !due.isEmpty();
  }

  boolean hasSuspect() {
    return hasSuspect;
  }

  /** Returns when this consumer may take the first of the known items. */
  long nextDueMillis() {
    return nextDueMillis;
  }

  /** Returns ranges that take no suspect, but report the first one. */
  List<Move.Range> forUsualItems(long nowMillis) {
    List<Move.Range> ranges = new ArrayList<>();
    String turn = nextTurn();
    for (String lane : IN_ORDER) {
      Move.Range range = new Move.Range(lane, firstLeftToOthers(lane, nowMillis));
      ranges.add(lane.equals(turn) ? 0 : ranges.size(), range);
    }
    ranges.add(closed(Ticket.SUSPECTS));
    return ranges;
  }

  /** Returns ranges that take only suspects, but report the first item of each lane. */
  List<Move.Range> forSuspect() {
    return Stream.concat(
            IN_ORDER.stream().map(Lanes::closed), Stream.of(new Move.Range(Ticket.SUSPECTS, "")))
        .toList();
  }

  private static Move.Range closed(String lane) {
    return new Move.Range(lane, lane);
  }

  private @Nullable String nextTurn() {
    if (takesWithoutTurn < TURN_EVERY - 1) {
      return null;
    }
    takesWithoutTurn = -1; // the take of this turn does not count
    List<String> passedOver = due.subList(1, due.size());
    String previous = lastTurn;
    lastTurn =
        passedOver.stream()
            .filter(lane -> lane.compareTo(previous) > 0)
            .findFirst()
            .orElse(passedOver.get(0));
    return lastTurn;
  }

  /** Returns the name at which the takes of a lane stop; empty if they need not stop. */
  private String firstLeftToOthers(String lane, long nowMillis) {
    String own = hasOthers ? ownRetries.ceiling(lane) : null;
    while (own != null && own.startsWith(lane)) {
      if (Ticket.of(own).dueMillis() + COURTESY_MILLIS > nowMillis) {
        return own;
      }
      ownRetries.remove(own);
      own = ownRetries.ceiling(lane);
    }
    return "";
  }
}
