package io.quorate.spring;

import java.util.List;
import java.util.Set;
import org.reactivestreams.Publisher;
import reactor.core.Scannable;

/** Reads a pipeline by Reactor's private names for its steps. */
final class ReactorSteps {
  /** The steps that only wait or observe. An unknown name errs on the safe side. */
  private static final Set<String> IDLE =
      Set.of(
          "source(MonoNever)",
          "source(FluxNever)",
          "source(MonoDelay)",
          "source(FluxInterval)",
          "map",
          "peek",
          "peekTerminal",
          "doFinally");

  private ReactorSteps() {}

  /** Returns whether a pipeline has no step that can start work outside Reactor. */
  static boolean onlyWait(Publisher<?> work) {
    List<String> steps = Scannable.from(work).steps().toList();
    // Reactor leaves out a source that it cannot inspect.
    return IDLE.containsAll(steps) && steps.stream().anyMatch(it -> it.startsWith("source("));
  }
}
