package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@link KillRounds}; twenty rounds under {@code -Plong}. */
@Tag("slow")
class KillRoundsTest {
  private static final long SEED = 8; // a follower, the leader, all three

  @Test
  void killedServers_loseAndRepeatNothing(@TempDir Path directory)
      throws IOException, InterruptedException {
    int rounds = Boolean.getBoolean("quorate.long") ? 20 : 3;

    assertThat(new KillRounds(System.out, SEED).run(directory, rounds)).isEmpty();
  }
}
