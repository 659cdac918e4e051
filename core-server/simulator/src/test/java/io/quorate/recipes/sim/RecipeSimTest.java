package io.quorate.recipes.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.history.Kind;
import io.quorate.recipes.sim.RecipeSimMain.Totals;
import io.quorate.server.mutant.Mutant;
import io.quorate.server.sim.SimEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: the recipes keep their promises in the simulator, and a run is the same again. Method: a
 * few seeds that together reach what is rare; {@code samples/bin/dev recipe-sim} runs thousands.
 */
@Tag("slow")
class RecipeSimTest {
  private record Run(long seed, String preset, @Nullable String job) {
    /** The arguments that repeat this run in another JVM. */
    List<String> arguments() {
      List<String> arguments = new ArrayList<>(List.of(RecipeSimMain.class.getName()));
      arguments.addAll(List.of("--seed", Long.toString(seed), "--preset", preset));
      if (job != null) {
        arguments.addAll(List.of("--job", job));
      }
      return arguments;
    }
  }

  /**
   * This seed reaches all rare situations. If a code change breaks that, the following seeds are
   * tried.
   */
  private static final Run FIRST = new Run(21, "clock", null);

  private static final int NEXT_MAX = 20;

  @TempDir private Path work;

  @Tag("smoke")
  @Test
  void fixedSeeds_passAndReachWhatTheyAreFor_andTheFirstIsTheSameAgain()
      throws IOException, InterruptedException {
    Process elsewhere = Mutant.javaWithout(FIRST.arguments()).start();
    try (Totals totals = new Totals()) {
      SimEnvironment.Outcome first = run(totals, FIRST);
      run(totals, new Run(0, "crash", null));
      for (int next = 1; next <= NEXT_MAX && !missing(totals).isEmpty(); next++) {
        run(totals, new Run(FIRST.seed() + next, FIRST.preset(), null));
      }
      System.out.println(totals.text(0));

      assertThat(missing(totals)).as("what no seed reached").isEmpty();
      assertThat(run(totals, FIRST).traceHash()).isEqualTo(first.traceHash());
      assertThat(said(elsewhere))
          .contains(String.format(Locale.ROOT, "hash=%016x", first.traceHash()));
    }
  }

  private static List<String> missing(Totals totals) {
    List<String> missing = new ArrayList<>();
    for (Kind kind :
        List.of(
            Kind.GRANTED,
            Kind.LOST,
            Kind.STORE_REFUSED,
            Kind.GUARD_REFUSED,
            Kind.ELECTED,
            Kind.DEPOSED)) {
      if (totals.count(kind) == 0) {
        missing.add(kind.name());
      }
    }
    if (totals.lostWithSession() == 0) {
      missing.add("grants lost with their session");
    }
    return missing;
  }

  /** {@code samples/bin/dev recipe-sim --job partition --seeds 100} has a thousand and more. */
  @Test
  void g4_partitionerWhileMembersComeAndGo_noItemIsOwnedTwice_andAllAreInTheEnd() {
    try (Totals totals = new Totals()) {
      // With these presets, most runs lose items together with a session.
      for (long seed = 0; seed < 3; seed++) {
        run(totals, new Run(seed, "clock", RecipeWorkload.PARTITION));
        run(totals, new Run(seed, "session", RecipeWorkload.PARTITION));
      }
      System.out.println(totals.text(0));

      assertThat(totals.joinsAndLosses()).isGreaterThan(100);
      assertThat(totals.lostWithSession()).as("items lost with their session").isPositive();
      assertThat(totals.count(Kind.STORE_REFUSED)).as("late writes refused").isPositive();
    }
  }

  @Test
  void cachedLock_hasOneHolder_andOvertakesNoWaiter() {
    try (Totals totals = new Totals()) {
      for (long seed = 0; seed < 3; seed++) {
        run(totals, new Run(seed, "clock", RecipeWorkload.CACHED_LOCK));
        run(totals, new Run(seed, "session", RecipeWorkload.CACHED_LOCK));
      }
      System.out.println(totals.text(0));
      assertThat(totals.reached(Mark.FROM_THE_CACHE)).as("grants from the cache").isPositive();
      assertThat(totals.count(Kind.STORE_REFUSED)).as("late writes refused").isPositive();
    }
  }

  @Test
  void turns_keepTheirPromises_inEverySituation() {
    reach(RecipeWorkload.TURNS, EnumSet.range(Mark.PASSED_ON, Mark.CROWDED_SEMAPHORE));
  }

  @Test
  void permits_fitALimitThatChanges() {
    reach(
        RecipeWorkload.SEMAPHORE,
        EnumSet.of(Mark.LIMIT_BELOW_THE_HELD_PERMITS, Mark.PERMIT_PASSED_ON));
  }

  @Test
  void scheduledJobs_loseNoPeriod_andRepeatNoEffect() {
    reach(
        RecipeWorkload.SCHEDULE,
        EnumSet.range(Mark.COMMITTED_BY_AN_EARLIER_ATTEMPT, Mark.MANUAL_RUN));
  }

  @Test
  void queues_loseNoItem_repeatNoEffect_andKeepTheOrderOfAKey() {
    reach(RecipeWorkload.QUEUE, 40, EnumSet.range(Mark.WORK_OF_AN_ITEM_SKIPPED, Mark.ROW_SWEPT));
  }

  @Test
  void rollouts_keepTheirPromises_whenValuesHarmAndSessionsEnd() {
    reach(
        RecipeWorkload.ROLLOUT,
        EnumSet.of(Mark.HARMFUL_VALUE_WITHDRAWN, Mark.RETURNED_WITHOUT_CONTACT));
  }

  @Tag("long")
  @Test
  void rollouts_keepTheirPromises_inEverySituation() {
    reach(
        RecipeWorkload.ROLLOUT,
        EnumSet.range(Mark.RELEASED_IN_STAGES, Mark.DRIVER_KILLED_AFTER_STORING));
  }

  private static void reach(String job, Set<Mark> missing) {
    reach(job, 0, missing);
  }

  private static void reach(String job, long first, Set<Mark> missing) {
    try (Totals totals = new Totals()) {
      for (long seed = first; seed <= first + NEXT_MAX && !missing.isEmpty(); seed++) {
        run(totals, new Run(seed, "session", job));
        missing.removeIf(mark -> totals.reached(mark) > 0);
      }
      System.out.println(totals.text(0));

      assertThat(missing).as("what no seed reached").isEmpty();
    }
  }

  @Test
  void learnerWithASlowDisk_isPromoted_becauseTheLoadEndsWithTheFaults() {
    try (Totals totals = new Totals()) {
      run(totals, new Run(7, "slow-disk", null));
    }
  }

  private static SimEnvironment.Outcome run(Totals totals, Run run) {
    SimEnvironment.Outcome outcome = totals.run(run.seed(), run.preset(), run.job(), null);
    assertThat(outcome.rule()).as(outcome.text()).isNull();
    return outcome;
  }

  static Stream<SimMutant> mutants() {
    return SimMutant.ALL.stream();
  }

  @Tag("smoke")
  @Test
  void allMistakes_canStillBeMade() throws IOException {
    Mutant.compileAll(mutants().map(SimMutant::edit).toList(), work);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("mutants")
  void mistake_isFound(SimMutant mutant) throws IOException, InterruptedException {
    Path classes = mutant.edit().compile(work);
    Run run = new Run(mutant.seed(), mutant.preset(), mutant.job());
    String text = said(mutant.edit().java(classes, run.arguments()).start());
    for (int next = 1; next <= NEXT_MAX && !text.contains("FAIL seed="); next++) {
      run = new Run(mutant.seed() + next, mutant.preset(), mutant.job());
      text = said(mutant.edit().java(classes, run.arguments()).start());
    }

    assertThat(text).contains("FAIL seed=").contains("rule=");
    assertThat(said(Mutant.javaWithout(run.arguments()).start())).contains("PASS seed=");
  }

  private static String said(Process process) throws IOException, InterruptedException {
    try (InputStream stream = process.getInputStream()) {
      String output = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
      process.waitFor();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
