package io.quorate.recipes.history;

import java.util.List;

/** Finds the violations of one guarantee in a history. */
public interface HistoryChecker {
  /**
   * @param history in the order of {@link Entry#nanos}
   */
  List<HistoryViolation> check(List<Entry> history);

  /** Returns all checkers. */
  static List<HistoryChecker> all() {
    return List.of(
        new GrantChecker(),
        new FenceChecker(),
        new TermChecker(),
        new ConfigChecker(),
        new InstanceChecker(),
        new PartitionChecker(),
        new UnexpectedErrorChecker());
  }
}
