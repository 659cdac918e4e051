package io.quorate.recipes.history;

import java.util.List;

/** Says what in a history can't be if one promise is kept. */
public interface Checker {
  /**
   * @param history in the order of {@link Entry#nanos}
   */
  List<Violation> check(List<Entry> history);

  /** All there are. */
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
