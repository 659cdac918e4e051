package io.quorate.spring.internal;

import java.util.List;
import java.util.Optional;

/** A bean whose problem appears in the health details. */
@FunctionalInterface
public interface ProblemSource {
  /** {@return a description of the present problem, or empty if all is well} Never waits. */
  Optional<String> problem();

  /**
   * {@return the present problems of all sources}
   *
   * @param sources the beans to ask
   */
  static List<String> problems(List<ProblemSource> sources) {
    return sources.stream().flatMap(source -> source.problem().stream()).toList();
  }
}
