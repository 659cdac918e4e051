package io.quorate.recipes.sim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Checks that permits fit into a limit that changes. At some instant between a request and its
 * grant, the limit must have had room for it beside all permits that were certainly held.
 */
final class LimitChecker {
  /** The largest limit that a process uses. */
  static final int LIMIT_MAX = 4;

  /** A request that waits. */
  static final class Wish {
    private final int permits;
    private long mostRoom = Long.MIN_VALUE;

    private Wish(int permits) {
      this.permits = permits;
    }
  }

  /** A limit that may be stored. It is over when its call cannot write any more. */
  private record Change(int limit, BooleanSupplier isOver) {}

  private record Held(RecordedGrant grant, int permits) {}

  private final List<Change> possible = new ArrayList<>(List.of(new Change(LIMIT_MAX, () -> true)));
  private final List<Wish> wishes = new ArrayList<>();
  private final List<Held> held = new ArrayList<>();
  private final Set<Long> tokens = new HashSet<>();

  /** Records the start of a change. Run the result when the change has succeeded. */
  Runnable changing(RecipeMonitor monitor, int limit, BooleanSupplier isOver) {
    List<Change> replaced = possible.stream().filter(it -> it.isOver.getAsBoolean()).toList();
    possible.add(new Change(limit, isOver));
    return () -> {
      measureRoom();
      possible.removeAll(replaced);
      monitor.markIf(room() < 0 && !wishes.isEmpty(), Mark.LIMIT_BELOW_THE_HELD_PERMITS);
    };
  }

  Wish wish(int permits) {
    Wish wish = new Wish(permits);
    wishes.add(wish);
    return wish;
  }

  void failed(Wish wish) {
    wishes.remove(wish);
  }

  void granted(RecipeMonitor monitor, Wish wish, RecordedGrant grant) {
    measureRoom();
    wishes.remove(wish);
    if (wish.permits > wish.mostRoom) {
      monitor.report(
          "R31 PermitsFitTheLimit",
          grant.program(),
          "%d permits were granted with token %d, but at most %d were free during the wait"
              .formatted(wish.permits, grant.token(), wish.mostRoom));
    }
    if (!tokens.add(grant.token())) {
      monitor.report(
          "R31 PermitsShareNoToken", grant.program(), "two grants have the token " + grant.token());
    }
    held.add(new Held(grant, wish.permits));
  }

  /** Runs before each event that takes room away, so it sees each maximum. */
  private void measureRoom() {
    long room = room();
    wishes.forEach(wish -> wish.mostRoom = Math.max(wish.mostRoom, room));
  }

  private long room() {
    held.removeIf(it -> !it.grant.isPromised());
    return possible.stream().mapToLong(Change::limit).max().orElseThrow()
        - held.stream().mapToLong(Held::permits).sum();
  }
}
