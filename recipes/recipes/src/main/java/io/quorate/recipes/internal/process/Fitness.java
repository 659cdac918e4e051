package io.quorate.recipes.internal.process;

import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * The recent results of a process's health check, which decide whether it gets jobs and partitions.
 *
 * <p>The level rises by one after each 3 s of passed checks, and falls likewise. The first failure
 * ends the top level at once. Work leaves a process that is two levels below another one. Processes
 * notice the same event within a second, so their levels then differ by at most one. So nothing
 * moves when a shared database fails or returns, unless the checks hang in only some processes.
 *
 * @param level from 0 to 3
 * @param passes whether the last check has passed
 */
public record Fitness(int level, boolean passes) {
  static final Fitness FIT = new Fitness(3, true);
  static final Fitness NEW = new Fitness(2, true);
  public static final Fitness SICK = new Fitness(0, false);

  /**
   * Returns the state after a check.
   *
   * @param hasLasted whether this state is about 3 s old
   */
  Fitness after(boolean passed, boolean hasLasted) {
    if (passed != passes) {
      return new Fitness(Math.min(level, NEW.level), passed);
    }
    int step = !hasLasted ? 0 : passed ? 1 : -1;
    return new Fitness(Math.max(SICK.level, Math.min(level + step, FIT.level)), passed);
  }

  /** Returns the text that this process shows to the others. */
  public String text() {
    return Integer.toString(level);
  }

  /**
   * Returns the processes that get work. One with another text than {@link #text} counts as sick.
   */
  public static <T> List<T> able(List<T> processes, Function<T, String> text) {
    ToIntFunction<T> level = it -> Math.max(0, List.of("0", "1", "2", "3").indexOf(text.apply(it)));
    int best = processes.stream().mapToInt(level).max().orElse(0);
    return processes.stream().filter(it -> best - level.applyAsInt(it) < 2).toList();
  }
}
