package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: the commands behind docs/figures.md keep working. Their results are not checked.
 *
 * <p>Method: each command runs at a thousandth of its size, against the same three server
 * processes. The commands check their own counts.
 */
class FiguresTest {

  @Test
  @Tag("long")
  void figures_areMeasuredToTheEnd_atATinySize(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (ServerProcesses servers =
        new ServerProcesses(
            directory,
            List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
            "snapshot.every.commands = 400%n".formatted())) {
      servers.awaitAllServing();
      try (QuorateClient client = QuorateClient.builder(servers.connectString()).build();
          RawSessions sessions = new RawSessions()) {
        ManyConnections.run(servers, client, sessions, 20, Duration.ZERO, 2);
        MillionChildren.run(servers, client, 300);
        assertThat(client.get("/many").stat().numChildren()).isZero();
      }
      new MillionZnodes(servers, 500, Duration.ZERO).run();
      assertThat(servers.status(1)).isNotNull().matches(status -> status.znodes() > 500);
    }
  }
}
