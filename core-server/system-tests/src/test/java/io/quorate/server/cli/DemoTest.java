package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Goal: the demo ends quietly. {@code BrowserTest} looks at what it shows. */
@Tag("slow")
class DemoTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void ctrlC_closesTheClientsBeforeTheServers(@TempDir Path home) throws Exception {
    try (Terminal terminal =
        new Terminal(home, "demo", "--base-port=" + FreePorts.find(1).get(0))) {
      terminal.expect("Ctrl-C ends the demo");
      String servers = terminal.output().replaceAll("(?s).*\\nconnect (\\S+).*", "$1");
      try (QuorateClient client = QuorateClient.connect(servers)) {
        ServerProcesses.await(
            "the shop", () -> client.existsAsync("/locks/invoices").join().isPresent());
      }

      terminal.type(Terminal.CTRL_C);

      assertThat(terminal.process.waitFor()).isZero();
      assertThat(terminal.output().substring(terminal.output().indexOf("^C")))
          .doesNotContain("WARN");
    }
  }
}
