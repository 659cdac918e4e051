package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: a command loads only the classes that it needs. Method: the JVM lists them. */
@Tag("slow")
class StartTest {
  private static String classesOf(Map<String, String> variables, String... args)
      throws IOException {
    ProcessBuilder builder = CommandRun.process(args).redirectErrorStream(true);
    builder.command().add(1, "-verbose:class");
    builder.environment().remove("QUORATE_LOG");
    builder.environment().putAll(variables);
    Process process = builder.start();
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  @Test
  void server_loadsNoOtherCommand(@TempDir Path data) throws IOException {
    String output =
        classesOf(
            Map.of(
                "QUORATE_SERVER_ID",
                "1",
                "QUORATE_DATA_DIR",
                data.toString(),
                "QUORATE_ENSEMBLE_SERVERS",
                "1@127.0.0.1:2888"),
            "server",
            "--check-config");

    assertThat(output.lines())
        .anyMatch(line -> line.startsWith("server.id"))
        .noneMatch(line -> line.contains(" org.jline.") || line.contains(" com.fasterxml."));
    assertThat(
            Pattern.compile("server\\.cli\\.(?:\\w+\\.)?(\\w+Command) source")
                .matcher(output)
                .results()
                .map(match -> match.group(1)))
        .containsOnly("QuorateCommand", "ServerCommand");
  }

  @ParameterizedTest
  @CsvSource({"get,'',false", "get,debug,true", "watch,'',true"})
  void tool_logsIfItKeepsRunningOrTheUserAsks(String command, String level, boolean logs)
      throws IOException {
    String output =
        classesOf(
            Map.of("QUORATE_LOG", level),
            "--connect=127.0.0.1:1",
            "--timeout=100ms",
            command,
            "/a");

    assertThat(output.contains(" ch.qos.logback.")).isEqualTo(logs);
  }

  @Test
  void unknownLogLevel_isRefusedBeforeLogbackLoads() throws IOException {
    String output = classesOf(Map.of("QUORATE_LOG", "WARNING"), "server", "--check-config");

    assertThat(output.lines())
        .anyMatch(line -> line.matches("quorate: QUORATE_LOG: expected .*, found WARNING"))
        .noneMatch(line -> line.contains(" ch.qos.logback."));
  }
}
