package io.quorate.recipes.history;

import java.util.List;

/** Finds the violations of one guarantee in a history. */
public interface Checker {
  /**
   * @param history in the order of {@link Entry#nanos}
   */
  List<Violation> check(List<Entry> history);

  /** Returns all checkers. */
  static List<Checker> all() {
    return List.of(
        new GrantChecker(),
        new FenceChecker(),
        new TermChecker(),
        new ItemChecker(),
        new ConfigChecker(),
        new InstanceChecker(),
        new DivisionChecker(),
        new CountChecker(),
        new SurpriseChecker());
  }
}
