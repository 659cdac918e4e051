package io.quorate.samples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.tour.app.Mistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: the scripts explain themselves at once. Method: neither Maven nor Java can be started. */
class ScriptsTest {
  @TempDir private Path programs;

  private String help(String script) throws IOException, InterruptedException {
    for (String program : List.of("mvn", "java")) {
      Path file =
          Files.writeString(programs.resolve(program), "#!/bin/sh\necho started; exit 99\n");
      assertThat(file.toFile().setExecutable(true)).isTrue();
    }
    ProcessBuilder builder = new ProcessBuilder("sh", script, "--help").redirectErrorStream(true);
    builder.environment().merge("PATH", programs + ":", (path, first) -> first + path);
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tour",
        "shop",
        "job",
        "benchmark",
        "bookkeeper",
        "clickhouse",
        "dubbo",
        "hbase",
        "kafka",
        "patroni",
        "solr"
      })
  void help_isShownWithoutABuild(String script) throws IOException, InterruptedException {
    assertThat(help(script)).contains("samples/" + script + " ").doesNotContain("started");
  }

  @Test
  void helpOfTheTour_namesEachActWithItsCheck() throws IOException, InterruptedException {
    String help = help("tour");

    for (Mistake mistake : Mistake.values()) {
      assertThat(help).containsPattern("(?m)^ +" + mistake.act() + " +" + mistake + " ");
    }
  }
}
