package io.quorate.spring;

import java.util.List;
import java.util.Optional;

/** A bean whose problem appears in the health details and at {@code /actuator/quorate}. */
@FunctionalInterface
public interface ProblemSource {
  /** Returns a description of the present problem, or empty if all is well. Never waits. */
  Optional<String> problem();

  /** Returns the present problems of all sources. */
  static List<String> problems(List<ProblemSource> sources) {
    return sources.stream().flatMap(source -> source.problem().stream()).toList();
  }
}
