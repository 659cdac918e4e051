package io.quorate.samples.tour;

import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.samples.tour.app.Mistake;
import io.quorate.samples.tour.app.Pool;
import java.time.Duration;
import java.util.List;

/** Three releases: a typo reaches no process, a harmful value reaches one, and a good one all. */
final class RolloutAct {
  private static final Stages STAGES = Stages.parse("1,100%").observe(Duration.ofMillis(200));

  /** Generous for a busy machine. The wait ends when all processes have answered. */
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  private RolloutAct() {}

  static void play(Stage stage) throws InterruptedException {
    int all = stage.apps().all().size();
    Releases pool = stage.recipes().releases(Pool.PATH);
    pool.draft().put("", Json.of(Pool.class).encode(new Pool(10))).publish();
    stage.apps().tellAll("PLAY rollout");
    stage.hear("POOL", all);
    stage.until("the reports of all readers", () -> pool.readersAsync().join().size() == all);

    RolloutStatus typo = release(stage, pool, "a typo", "{\"size\": \"ten\"}");
    release(stage, pool, "valid, but harmful", "{\"size\": 1}");
    RolloutStatus good = release(stage, pool, "a good value", "{\"size\": 20}");
    if (typo.outcome() != RolloutStatus.Outcome.REFUSED || !good.succeeded()) {
      throw new TourFailure("expected the typo to be refused and the good value to be released");
    }
    stage.until("size 20 everywhere", () -> usersOf(stage, 20).size() == all);
    List<String> harmed = usersOf(stage, 1);
    stage.say("the harmful size reached %s; all now use 20", String.join(", ", harmed));
    stage.check(
        Mistake.HEALTH,
        harmed.size() == 1,
        "expected the harmful size in one process, found it in %s",
        harmed);
  }

  private static RolloutStatus release(Stage stage, Releases pool, String what, String value)
      throws InterruptedException {
    stage.say("%s: %s in the stages %s", what, value, STAGES.text());
    RolloutStatus result =
        pool.draft()
            .put("", Codec.TEXT.encode(value))
            .rollout()
            .stages(STAGES)
            .deadline(DEADLINE)
            .start()
            .await();
    result.lines().forEach(line -> stage.say("  %s", line));
    return result;
  }

  private static List<String> usersOf(Stage stage, int size) {
    return stage.transcript().heard("POOL").stream()
        .filter(line -> line.number(0) == size)
        .map(Transcript.Line::who)
        .distinct()
        .sorted()
        .toList();
  }
}
