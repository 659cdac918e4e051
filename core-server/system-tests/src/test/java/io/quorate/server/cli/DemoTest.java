package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.client.QuorateClient;
import io.quorate.server.cli.demo.LocalEnsemble;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: the demo's advice stays on the screen, and the demo ends quietly. {@code BrowserTest} looks
 * at what it shows.
 */
@Tag("slow")
class DemoTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void advice_isFollowedOnlyByFailures(@TempDir Path home) throws Exception {
    try (Terminal terminal =
        new Terminal(home, "demo", "--base-port=" + FreePorts.find(1).get(0))) {
      terminal.expect("Ctrl-C ends the demo");
      String servers = terminal.output().replaceAll("(?s).*\\nConnect string: +(\\S+).*", "$1");
      Path log =
          Path.of(
              terminal.output().replaceAll("(?s).*\\nLogs: +(\\S+).*", "$1"),
              LocalEnsemble.LOG_FILE);
      try (QuorateClient client = QuorateClient.connect(servers)) {
        ServerProcesses.await(
            "the shop",
            () ->
                client.existsAsync("/locks/invoices").join().isPresent()
                    && client.existsAsync("/config/checkout").join().isPresent());
        // The shop warns of an invalid value, unless it has overwritten the value first.
        ServerProcesses.await(
            "a warning in the log",
            () -> {
              client.setAsync("/config/checkout", "invalid".getBytes(UTF_8)).join();
              return contentOf(log.toFile(), UTF_8).contains("failed and will be retried");
            });
      }
      assertThat(terminal.output()).endsWith("deletes its data.\r\n");

      String pid = terminal.output().replaceAll("(?s).*kill -9 (\\d+) +# server 3.*", "$1");
      ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();
      terminal.expect("Server 3 was stopped. 2 of 3 servers still run.");

      assertThat(terminal.output()).contains("on purpose");
      terminal.expect("restart\r\n");
      Files.createFile(Path.of(terminal.output().replaceAll("(?s).*touch (\\S+).*", "$1")));
      terminal.expect("Server 3 starts again.");
      String third = servers.substring(servers.lastIndexOf(',') + 1);
      try (QuorateClient client =
          QuorateClient.builder(third).requestTimeout(Duration.ofMinutes(1)).build()) {
        assertThat(client.exists("/locks")).isPresent();
      }
      pid = terminal.output().replaceAll("(?s).*kill -9 (\\d+) +# server 2.*", "$1");
      ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();
      terminal.expect("Server 2 was stopped. 2 of 3 servers still run.");

      terminal.type(Terminal.CTRL_C);

      assertThat(terminal.process.waitFor()).isZero();
      assertThat(terminal.output().substring(terminal.output().indexOf("^C")))
          .doesNotContain("WARN");
    }
  }
}
