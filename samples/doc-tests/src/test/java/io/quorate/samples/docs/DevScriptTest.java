package io.quorate.samples.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.tour.app.Mistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code samples/bin/dev} explains itself without a build. Here, Maven and Java always fail. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the script needs a POSIX shell")
class DevScriptTest {
  private static final Path ROOT = Path.of("..", "..");
  private static final Path SCRIPT = ROOT.resolve("samples/bin/dev");

  @TempDir private Path programs;

  @BeforeEach
  void replaceMavenAndJava() throws IOException {
    for (String program : List.of("mvn", "java")) {
      Path file =
          Files.writeString(programs.resolve(program), "#!/bin/sh\necho started; exit 99\n");
      assertThat(file.toFile().setExecutable(true)).isTrue();
    }
  }

  private String dev(int exitCode, String... args) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
    command.addAll(List.of(args));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().merge("PATH", programs + ":", (path, first) -> first + path);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    assertThat(output).doesNotContain("started");
    return output;
  }

  private static List<MatchResult> find(String pattern, String text) {
    List<MatchResult> found = Pattern.compile(pattern).matcher(text).results().toList();
    assertThat(found).as("matches of %s", pattern).isNotEmpty();
    return found;
  }

  @Test
  void help_showsTheEverydayCommands_andHowToSeeAll() throws IOException, InterruptedException {
    String help = dev(0);
    assertThat(find("(?m)^  ([a-z-]+) ", help))
        .extracting(command -> command.group(1))
        .containsExactly("demo", "tour", "build", "install", "docs");
    assertThat(help).contains("dev --all");
  }

  @Test
  void eachCommand_isInTheOverview_andHasItsOwnHelp() throws IOException, InterruptedException {
    String overview = dev(0, "--all");

    for (MatchResult command : find("(?m)^  ([a-z][a-z-]+)\\) ", Files.readString(SCRIPT))) {
      assertThat(overview).contains("\n  " + command.group(1) + " ");
      assertThat(dev(0, command.group(1), "--help"))
          .startsWith("Usage: samples/bin/dev " + command.group(1));
    }
  }

  @Test
  void eachProgram_isInItsModule() throws IOException {
    for (MatchResult program :
        find("run (\\S+/\\S+) (io\\.quorate[\\w.]+) ", Files.readString(SCRIPT))) {
      Path sources = ROOT.resolve(program.group(1)).resolve("src/main/java");
      assertThat(sources.resolve(program.group(2).replace('.', '/') + ".java"))
          .content(UTF_8)
          .contains("static void main(");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nonsense", "job nonsense", "application nonsense", "job lock nonsense"})
  void unknownWord_isRefused(String words) throws IOException, InterruptedException {
    assertThat(dev(2, words.split(" "))).contains("nonsense");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bookkeeper", "clickhouse", "dubbo", "hbase", "kafka", "patroni", "solr"})
  void application_hasItsOwnHelp(String name) throws IOException, InterruptedException {
    assertThat(dev(0, "application", name, "--help")).contains("dev application " + name + " ");
  }

  @Test
  void helpOfTheTour_namesEachActWithItsCheck() throws IOException, InterruptedException {
    String help = dev(0, "tour", "--help");

    for (Mistake mistake : Mistake.values()) {
      assertThat(help).containsPattern("(?m)^ +" + mistake.act() + " +" + mistake + " ");
    }
  }
}
