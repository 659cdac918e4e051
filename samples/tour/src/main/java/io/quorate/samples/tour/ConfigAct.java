package io.quorate.samples.tour;

import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.samples.tour.Transcript.Line;
import io.quorate.samples.tour.app.Limits;
import io.quorate.samples.tour.app.Mistake;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** One value for all: somebody spoils it by hand, and everybody stays with the last good one. */
final class ConfigAct {
  private static final String CORRUPT = "{\"max\": many}";

  private ConfigAct() {}

  static void play(Stage stage) throws InterruptedException {
    int all = stage.apps().all().size();
    try (Config<Limits> operator = Limits.open(stage.recipes())) {
      operator.onProblem(problem -> {}); // what it writes itself below; the application tells
      operator.set(new Limits(10));
      stage.apps().tellAll("PLAY config");
      awaitAll(stage, 10, all);
      long writtenNanos = System.nanoTime();
      operator.set(new Limits(50));
      Line last = awaitAll(stage, 50, all);
      Releases releases = stage.recipes().releases(Limits.PATH);
      long good = releases.newest();
      stage.say(
          "max is 10, then 50: A, B and C apply it within %d ms",
          (last.nanos() - writtenNanos) / 1_000_000);

      stage.client().set(Limits.PATH, CORRUPT.getBytes(StandardCharsets.UTF_8));
      Line problem = stage.hear("PROBLEM", all);
      stage.say("somebody writes %s: %s, told to all of them", CORRUPT, problem.word(0));

      operator.set(new Limits(60));
      awaitAll(stage, 60, all);
      Release rollback = releases.rollbackTo(good).publish().orElseThrow();
      awaitAll(stage, 50, 2 * all);
      stage.say("max is 60, then release %d rolls back to release %d", rollback.number(), good);
    }
    Set<String> applied = new TreeSet<>();
    stage.transcript().heard("APPLIED").forEach(line -> applied.add(line.word(0)));
    stage.say("max is 50: applied were %s, and nothing else", String.join(", ", applied));
    stage.check(
        Mistake.FALLBACK,
        applied.equals(Set.of("10", "50", "60")),
        "expected only 10, 50 and 60 to be applied, found %s",
        applied);
  }

  /** Waits until a value was applied so many times, and returns the last report. */
  private static Line awaitAll(Stage stage, int max, int times) throws InterruptedException {
    return stage.await(
        "max " + max + " everywhere",
        () -> {
          List<Line> applied =
              stage.transcript().heard("APPLIED").stream()
                  .filter(line -> line.number(0) == max)
                  .toList();
          return applied.size() < times ? null : applied.get(applied.size() - 1);
        });
  }
}
