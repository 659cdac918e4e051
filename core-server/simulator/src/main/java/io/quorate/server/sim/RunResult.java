package io.quorate.server.sim;

import io.quorate.server.mutant.Mutant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run.
 *
 * @param done the injected steps, in order, with times since the founding
 * @param called the times of the clients' calls, as write steps that a scenario can use instead of
 *     the calls
 */
record RunResult(
    long seed,
    SimConfig config,
    @Nullable Violation violation,
    long steps,
    long events,
    long simulatedNanos,
    long sinceFoundedNanos,
    long traceHash,
    int entries,
    Coverage coverage,
    List<Step> done,
    List<Step> called) {

  boolean passed() {
    return violation == null;
  }

  /** The command that repeats this run. */
  String replay() {
    return String.format(
        Locale.ROOT,
        "samples/bin/dev sim --seed 0x%x --preset %s%s --log full",
        seed,
        config.preset().optionName(),
        Mutant.ofThisJvm().isEmpty() ? "" : " --mutant " + Mutant.ofThisJvm());
  }

  /** The verdict. For a failure it includes the location and the violated rule. */
  String summary() {
    String run =
        String.format(
            Locale.ROOT,
            "seed=0x%x%s step=%d t=%.3fs entries=%d hash=%016x",
            seed,
            commit(),
            steps,
            simulatedNanos / 1e9,
            entries,
            traceHash);
    if (violation == null) {
      return "PASS " + run;
    }
    int node = violation.node();
    return String.format(
        Locale.ROOT,
        "FAIL %s node=%s rule=%s%n     %s",
        run,
        node == 0 ? "-" : node < SimConfig.CLIENT_ID_BASE ? "n" + node : "c" + node,
        violation.rule(),
        violation.getMessage());
  }

  /** Includes the command that reproduces a failure. */
  @Override
  public String toString() {
    return violation == null ? summary() : summary() + "\n     replay: " + replay();
  }

  /** The Git commit, which the launching script provides if there is a repository. */
  private static String commit() {
    String commit = System.getenv("QUORATE_COMMIT");
    return commit == null || commit.isEmpty() ? "" : " commit=" + commit;
  }
}
