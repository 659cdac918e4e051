package io.quorate.samples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.samples.benchmark.Results.Result;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: the benchmark runs, and reports what it has measured. */
class BenchmarkTest {

  @Test
  void ratio_isTheMedianOfTheRounds(@TempDir Path directory) throws Exception {
    Results results =
        new Results("two processors", List.of())
            .with(
                new Result(
                    "reads-16x32",
                    Map.of(
                        Side.ZOOKEEPER, perSecond(1000, 2000, 4000),
                        Side.QUORATE, perSecond(9000, 6000, 8000))));
    Path file = directory.resolve("results.json");

    results.write(file);

    assertThat(Tables.of(Results.read(file)))
        .contains("| reads, 16 connections x 32 | 8,000/s | 2,000/s, Quorate 3.0x (2.0 to 9.0) |");
    assertThat(Chart.of(results)).contains("reads, 16 connections x 32").contains(">3.0<");
  }

  @Test
  void servers_haveTheJvmOptionsOfTheStartScript() throws Exception {
    String script =
        Files.readString(Path.of("../../core-server/distribution/src/main/bin/quorate"));
    String forServers =
        script.substring(script.indexOf("server | ensemble | demo)")).split(";;", 2)[0];

    assertThat(Ensemble.FLAGS)
        .filteredOn(flag -> flag.startsWith("-XX:"))
        .isEqualTo(
            Pattern.compile("-XX:[\\w+=-]+")
                .matcher(forServers)
                .results()
                .map(MatchResult::group)
                .toList());
  }

  @Test
  void soakOfZeroMinutes_isRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> BenchmarkMain.run(System.out, "--soak", "0"))
        .withMessage("expected a positive number after --soak, found 0");
  }

  private static List<Measured> perSecond(long... rates) {
    return LongStream.of(rates)
        .mapToObj(rate -> new Measured(rate, 0, 1_000_000_000, 1, 1, 1, 1))
        .toList();
  }

  /** The rounds are too short for meaningful results. */
  @Test
  @Tag("long")
  void workloadsOfAllGroups_runOnAllSides(@TempDir Path directory) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String options = "--rounds 1 --millis 1 --znodes 2000 --dir " + directory;
    String workloads =
        " leader-kill writes-16x32 creates-16x1 insert ycsb-d get delete lock-ten lock-shared"
            + " config register queue-many tls-16x32 kill-all";

    int exit =
        BenchmarkMain.run(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            (options + workloads).split(" ", -1));

    assertThat(exit).as(out.toString(StandardCharsets.UTF_8)).isZero();
  }
}
