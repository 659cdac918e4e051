package io.quorate.recipes.sim;

import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.HistoryChecker;
import io.quorate.recipes.history.HistoryViolation;
import io.quorate.recipes.history.Kind;
import io.quorate.server.sim.SimEnvironment;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Observes all processes of a run at once. It records the history and the current grants, and
 * reports violations. All times are true simulated time.
 */
final class RecipeMonitor {
  /** Allows for callbacks that run late. */
  private static final long TOLD_WITHIN_NANOS = 200 * RandomStream.MILLI;

  private final SimEnvironment environment;
  private final List<Entry> history = new ArrayList<>();
  private final EnumMap<Kind, Integer> counts = new EnumMap<>(Kind.class);
  private final EnumMap<Mark, Integer> marks = new EnumMap<>(Mark.class);
  private final Map<String, List<RecordedGrant>> held = new HashMap<>();

  /** The last turn that was certainly held, for each exclusive resource. */
  private final Map<String, ObservedTurn> turns = new HashMap<>();

  /** The external store, which refuses a token once it has seen a higher one. */
  private final Map<String, Long> fences = new HashMap<>();

  private int lostWithSession;
  private @Nullable RuntimeException violation;

  RecipeMonitor(SimEnvironment environment) {
    this.environment = environment;
  }

  /**
   * Saves a violation and throws it later, because an executor would swallow an exception from a
   * callback.
   */
  void report(String rule, int program, String message) {
    if (violation == null) {
      violation = environment.violation(rule, program, message);
    }
  }

  void throwIfViolated() {
    if (violation != null) {
      throw violation;
    }
  }

  void note(
      int program, String who, Kind kind, String subject, long token, long value, String text) {
    history.add(new Entry(environment.nowNanos(), who, kind, subject, token, value, text));
    counts.merge(kind, 1, Integer::sum);
    environment.trace(program, token, kind + " " + subject + " " + value + " " + text);
  }

  long nowNanos() {
    return environment.nowNanos();
  }

  void lostWithItsSession() {
    lostWithSession++;
  }

  /** The number of grants whose holder was alive and learned that it lost them with its session. */
  int lostWithSession() {
    return lostWithSession;
  }

  int count(Kind kind) {
    return counts.getOrDefault(kind, 0);
  }

  /** Called when a client learns that it has a grant. */
  void granted(RecordedGrant one) {
    List<RecordedGrant> others = held.computeIfAbsent(one.subject(), subject -> new ArrayList<>());
    others.removeIf(RecordedGrant::isOver);
    for (RecordedGrant other : others) {
      if (other.isPromised()) {
        if (one.isExclusive() || other.isExclusive()) {
          report(
              "R31 OneHolder",
              one.program(),
              "%s was granted with token %d while program %d could count on it with %d"
                  .formatted(one.subject(), one.token(), other.program(), other.token()));
        }
        // The other grant is still valid at this instant. The checker adds up the shares.
        other.note(Kind.SAFE_UNTIL, environment.nowNanos() + 1);
      } else {
        requireTold(other);
      }
    }
    others.add(one);
    if (one.isExclusive()) {
      turns.compute(
          one.subject(),
          (subject, turn) -> turn == null ? new ObservedTurn(this, one) : turn.next(one));
    }
  }

  /** Whether a later exclusive grant has begun. */
  boolean hasSuccessor(RecordedGrant one) {
    ObservedTurn turn = turns.get(one.subject());
    return turn != null && turn.newest().token() > one.token();
  }

  void mark(Mark mark) {
    marks.merge(mark, 1, Integer::sum);
  }

  void markIf(boolean isReached, Mark mark) {
    if (isReached) {
      mark(mark);
    }
  }

  int reached(Mark mark) {
    return marks.getOrDefault(mark, 0);
  }

  private void requireTold(RecordedGrant late) {
    environment.after(
        TOLD_WITHIN_NANOS,
        () -> {
          if (!late.knowsItsEnd()) {
            throw environment.violation(
                "R31 LossIsTold",
                late.program(),
                "%s, token %d, went to another, and its holder was not told"
                    .formatted(late.subject(), late.token()));
          }
        });
  }

  /** Handles a write at the external store, and returns whether the store accepts it. */
  boolean store(RecordedGrant one) {
    long greatest = fences.getOrDefault(one.subject(), 0L);
    if (one.token() < greatest) {
      if (one.isPromised()) {
        report(
            "R31 TokensGrow",
            one.program(),
            "who holds %s with token %d is refused because of %d"
                .formatted(one.subject(), one.token(), greatest));
      }
      return false;
    }
    if (one.isExclusive()) {
      fences.put(one.subject(), one.token());
    }
    return true;
  }

  /** Runs the history checkers and reports their violations. */
  void monitor() {
    for (HistoryChecker checker : HistoryChecker.all()) {
      List<HistoryViolation> found = checker.check(history);
      if (!found.isEmpty()) {
        throw environment.violation(
            "R31 " + checker.getClass().getSimpleName(),
            0,
            found.size() + " found, the first: " + found.get(0));
      }
    }
  }

  @Override
  public String toString() {
    return counts.toString();
  }
}
