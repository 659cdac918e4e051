package io.quorate.samples.traffic;

import io.quorate.server.mutant.Mutant;
import java.util.List;

/** The properties or mutants that switch off Quorate's protection against one fault. */
record Weakness(
    List<String> instanceSettings, List<String> callerSettings, List<Mutant> callerMutants) {
  static final Weakness NONE = new Weakness(List.of(), List.of(), List.of());

  private static final String SOURCES =
      "recipes/recipes/src/main/java/io/quorate/recipes/discovery/";

  static Weakness against(Fault fault) {
    return switch (fault) {
      case CUT -> ofInstances("quorate.registration.keep-if-missing=0s");
      case KILL ->
          ofCaller(
              new Mutant(
                  "no-retry",
                  SOURCES + "Endpoints.java",
                  "chooseExcept(ids).map(OpenPick::new)",
                  "ids.isEmpty() ? chooseExcept(ids).map(OpenPick::new) : Optional.empty()"));
      case SICK -> ofInstances("quorate.registration.health-group=");
      case ROLLING_RESTART -> ofInstances("quorate.registration.drain-timeout=0s");
      case DRAIN ->
          ofCaller(
              new Mutant(
                  "confirm-with-open-calls",
                  SOURCES + "Endpoints.java",
                  "each.outstanding > 0",
                  "false"));
      case OUTAGE -> new Weakness(List.of(), List.of("quorate.local-copy="), List.of());
    };
  }

  private static Weakness ofInstances(String setting) {
    return new Weakness(List.of(setting), List.of(), List.of());
  }

  private static Weakness ofCaller(Mutant mutant) {
    return new Weakness(List.of(), List.of(), List.of(mutant));
  }

  boolean hasSameCallerAs(Weakness other) {
    return callerSettings.equals(other.callerSettings) && callerMutants.equals(other.callerMutants);
  }
}
