package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Consistency;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.DataLimits;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * Goal: data of the documented maximum of 1 MiB works everywhere: in frames, the log, replication,
 * snapshots, restarts and reads.
 */
class LargestDataTest {
  private static byte[] data(int fill) {
    byte[] data = new byte[DataLimits.DATA_BYTES_MAX];
    Arrays.fill(data, (byte) fill);
    return data;
  }

  @Test
  void dataOfTheLargestSize_isWrittenReadReplicatedAndRestored() throws InterruptedException {
    try (EmbeddedEnsemble ensemble =
        EmbeddedEnsemble.builder().servers(3).setting("snapshot.every.commands", "100").start()) {
      int follower = ensemble.followers().get(0);
      QuorateClient client = ensemble.clientOf(follower, "large");
      String path = "/" + "\u4e2d".repeat(2_000);
      client.create(path, data(1));
      ensemble.stop(ensemble.followers().get(1));
      for (int i = 2; i < 10; i++) {
        client.set(path, data(i));
      }
      client.create("/small", null);
      for (int i = 0; i < 150; i++) {
        client.set("/small", null);
      }

      assertThat(client.get(path).data()).isEqualTo(data(9));
      assertThat(client.get(path, Consistency.LINEARIZABLE).data()).isEqualTo(data(9));
      assertThat(client.multi(Op.get(path), Op.check(path, 8)).znode(0).data()).isEqualTo(data(9));

      ensemble.ids().stream().filter(id -> !ensemble.isRunning(id)).forEach(ensemble::restart);
      ensemble.awaitEqualStates();
      ensemble.kill(follower);
      ensemble.restart(follower);
      ensemble.awaitEqualStates();
      assertThat(client.get(path).data()).isEqualTo(data(9));
    }
  }
}
