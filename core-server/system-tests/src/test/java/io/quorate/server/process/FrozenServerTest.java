package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A frozen process keeps its connections open, and its kernel accepts new ones. */
@Tag("slow")
class FrozenServerTest {
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(40);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void clientOfAFrozenServer_movesBeforeItsPingTimesOut(boolean leads, @TempDir Path directory)
      throws Exception {
    try (ServerProcesses servers = new ServerProcesses(directory)) {
      servers.awaitAllServing();
      int leader = servers.leader();
      int frozen = leads ? leader : leader % ServerProcesses.SERVERS + 1;
      try (QuorateClient client = clientAt(servers, frozen)) {
        long session = client.sessionId();

        Signal.STOP.send(servers.pid(frozen));
        client.create("/once", null);

        assertThat(client.sessionId()).isEqualTo(session);
        assertThat(client.children("/").names()).contains("once");
      }
    }
  }

  /** Returns a client that knows all servers. Its requests fail as soon as a ping could. */
  private static QuorateClient clientAt(ServerProcesses servers, int id)
      throws InterruptedException {
    while (true) {
      QuorateClient client =
          QuorateClient.builder(servers.connectString())
              .sessionTimeout(SESSION_TIMEOUT)
              .requestTimeout(SESSION_TIMEOUT.dividedBy(3))
              .build();
      client.exists("/");
      if (client.describeConnection().endsWith(":" + servers.clientPort(id))) {
        return client;
      }
      client.close();
    }
  }
}
