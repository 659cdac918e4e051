package io.quorate.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.seeds.SeededTest;
import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SimulatorTest {
  private static final long FIRST_SEED = 1_000;
  private static final int SEEDS = Boolean.getBoolean("quorate.long") ? 2_000 : 50;
  private static final int THREADS = 2;

  /** These marks are too rare to require in a short batch. */
  private static final Set<CoveragePoint> RARE =
      EnumSet.of(
          CoveragePoint.ALARM,
          CoveragePoint.SICK_MINORITY,
          CoveragePoint.OPERATOR_RESTARTS,
          CoveragePoint.CONFIGURATION_UPDATED,
          CoveragePoint.OVERLOADED,
          CoveragePoint.CEILING_REACHED,
          CoveragePoint.SNAPSHOT_POSTPONED,
          CoveragePoint.DIFFERENCE_VANISHED,
          CoveragePoint.LINEARIZABLE_AT_DEPOSED,
          CoveragePoint.GUARD_REFUSED,
          CoveragePoint.TOLD_FROM_HISTORY,
          CoveragePoint.EVENT_FILTERED,
          CoveragePoint.ROT_FOUND,
          CoveragePoint.READMITTED,
          CoveragePoint.ANSWER_REPEATED,
          CoveragePoint.DEATH_AT_TRUNCATION,
          CoveragePoint.EXCUSED,
          CoveragePoint.REPAIRED,
          CoveragePoint.OLD_IMAGE,
          CoveragePoint.OLD_COPY,
          CoveragePoint.ONLY_READ,
          CoveragePoint.ZEROED_SECTOR,
          CoveragePoint.LOST_WRITE,
          CoveragePoint.MISDIRECTED_WRITE,
          CoveragePoint.MISSING_FILE);

  /**
   * A leader's log ends with entries of its own epoch. A follower that must truncate lacks them, so
   * truncation alone is never enough.
   */
  private static final Set<CoveragePoint> NEVER = EnumSet.of(CoveragePoint.SYNC_TRUNC);

  @Tag("smoke")
  @SeededTest(10)
  void randomRun_breaksNoRule(long seed) {
    RunResult result = run(seed);
    assertThat(result.passed()).as("%s", result).isTrue();
  }

  /** In this run, a scheduled restart of a client is due after the end has silenced it. */
  @Test
  void silencedClient_doesNotStartAgain() {
    assertThat(run(Preset.SWARM, 0x2a6).violation()).isNull();
  }

  /** In this run, a leader with a hanging disk resigns, and both followers ask for its vote. */
  @Test
  void serverWithAStuckLog_doesNotSplitTheVote() {
    assertThat(run(Preset.SICK_DISK, 0x5b8e8b).violation()).isNull();
  }

  /**
   * In this run, a plain write and a deleting release each add to the history above the ceiling.
   */
  @Test
  void historyOfAValue_countsAgainstTheMemoryCeiling() {
    assertThat(run(Preset.LOW_DISK, 0x90a958).violation()).isNull();
  }

  @Test
  void fixedSeeds_passAndReachEveryMark() throws InterruptedException {
    Totals totals = new Totals();
    long began = System.nanoTime();
    List<String> failures = Collections.synchronizedList(new ArrayList<>());
    AtomicLong next = new AtomicLong(FIRST_SEED);
    List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      Thread worker =
          new Thread(
              () -> {
                long seed;
                while ((seed = next.getAndIncrement()) < FIRST_SEED + SEEDS) {
                  RunResult result = run(seed);
                  totals.add(result);
                  if (!result.passed()) {
                    failures.add(result.config() + "\n" + result);
                  }
                }
              },
              "sim-" + i);
      worker.start();
      workers.add(worker);
    }
    for (Thread worker : workers) {
      worker.join();
    }
    System.out.println(totals.tables((System.nanoTime() - began) / 1e9));
    assertThat(failures).isEmpty();
    for (CoveragePoint mark : CoveragePoint.values()) {
      if (!NEVER.contains(mark) && (SEEDS > 50 || !RARE.contains(mark))) {
        assertThat(totals.coverage().count(mark))
            .as("times that %s was reached", mark)
            .isPositive();
      }
    }
  }

  /** The fixed seeds may miss these marks, so this test tries seeds until one reaches the mark. */
  @ParameterizedTest
  @CsvSource({
    "DAMAGE, OLD_COPY",
    "LOW_DISK, ONLY_READ",
    "DIVERGENCE, ALARM",
    "SICK_DISK, SICK_MINORITY"
  })
  void rareMark_isReachedByOneOfTheFirstSeeds(Preset preset, CoveragePoint mark) {
    long times = 0;
    for (long seed = 0; seed < 40 && times == 0; seed++) {
      RunResult result = run(preset, seed);
      assertThat(result.passed()).as("%s", result).isTrue();
      times = result.coverage().count(mark);
    }
    assertThat(times).isPositive();
  }

  @Test
  void sameSeedAgain_alsoAfterAnother_givesTheSameTrace() {
    RunResult first = run(15);
    RunResult other = run(14);
    RunResult again = run(15);
    assertThat(again.traceHash()).isEqualTo(first.traceHash()).isNotEqualTo(other.traceHash());
    assertThat(again.steps()).isEqualTo(first.steps());
  }

  @Test
  void sameSeedInAFreshJvm_givesTheSameTrace() throws IOException, InterruptedException {
    RunResult here = run(31);
    Process process =
        Mutant.javaWithout(
                List.of(
                    "-Duser.language=tr",
                    "-Duser.timezone=Asia/Kolkata",
                    SimMain.class.getName(),
                    "--seed",
                    "31"))
            .start();
    String output;
    try (InputStream stream = process.getInputStream()) {
      output = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    }
    assertThat(process.waitFor()).as(output).isZero();
    Matcher hash = Pattern.compile("hash=([0-9a-f]{16})").matcher(output);
    assertThat(hash.find()).as(output).isTrue();
    assertThat(Long.parseUnsignedLong(hash.group(1), 16)).isEqualTo(here.traceHash());
  }

  private static RunResult run(long seed) {
    return run(Preset.ofSeed(seed), seed);
  }

  private static RunResult run(Preset preset, long seed) {
    return Simulation.run(SimConfig.draw(preset, seed), seed, null);
  }
}
