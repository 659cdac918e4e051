package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@link KillRounds}; twenty rounds under {@code -Plong}. */
@Tag("slow")
class KillRoundsTest {
  private static final long SEED = 8; // a follower, the leader, all three

  @Test
  @Tag("long")
  void lostAndRepeatedWrites_areFound(@TempDir Path directory) throws Exception {
    try (ServerProcesses servers = new ServerProcesses(directory);
        QuorateClient client = QuorateClient.builder(servers.connectString()).build()) {
      servers.awaitAllServing();
      KillRounds.prepare(servers);
      LoadClient load = new LoadClient(0, servers.connectString());
      load.start();
      ServerProcesses.await("some writes", () -> load.acknowledged() > 50);
      load.settle();
      client.sync();
      List<String> names = client.children(LoadClient.CREATES).names();

      client.delete(LoadClient.CREATES + "/" + names.get(0));
      client.create(LoadClient.CREATES + "/" + names.get(1) + "0", null);
      client.set(load.setPath(), null);

      assertThat(String.join("\n", KillRounds.problems(servers, List.of(load), System.out)))
          .contains("found 0 times", "found 2 times", "has version");
    }
  }

  @Test
  void killedServers_loseAndRepeatNothing(@TempDir Path directory)
      throws IOException, InterruptedException {
    int rounds = Boolean.getBoolean("quorate.long") ? 20 : 3;

    assertThat(new KillRounds(System.out, SEED).run(directory, rounds)).isEmpty();
  }
}
