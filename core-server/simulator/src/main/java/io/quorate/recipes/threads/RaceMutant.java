package io.quorate.recipes.threads;

import io.quorate.server.mutant.Mutant;
import java.util.List;

/**
 * A deliberate bug that shows only in some schedules.
 *
 * @param race the name of the method that must fail
 */
public record RaceMutant(String race, Mutant mutant) {
  private static final String CLIENT = "core-client/client/src/main/java/io/quorate/client/";
  private static final String RECIPES = "recipes/recipes/src/main/java/io/quorate/recipes/";

  public static final List<RaceMutant> ALL =
      List.of(
          new RaceMutant(
              "handOverAgainstCancellation",
              new Mutant(
                  "late-grant-is-kept",
                  RECIPES + "lock/internal/Waiter.java",
                  "if (!result.complete(grant)) {",
                  "if (!result.complete(grant) && false) {")),
          new RaceMutant(
              "guardAgainstRelease",
              new Mutant(
                      "guard-before-end",
                      RECIPES + "lock/internal/TurnGrant.java",
                      "turn.endWith(this);",
                      "Op early = super.guard(); turn.endWith(this);")
                  .and("return super.guard();", "return early;")),
          new RaceMutant(
              "callsAgainstClose",
              new Mutant(
                  "call-after-last-task",
                  CLIENT + "connection/SessionDriver.java",
                  "return !io.isEnding();",
                  "return true;")));
}
