package io.quorate.server.blackbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@link BlackBox}; all faults for two minutes under {@code -Plong}. */
@Tag("slow")
class BlackBoxTest {
  private static final long SEED = 1;
  private static final boolean LONG = Boolean.getBoolean("quorate.long");

  @Test
  void realServersUnderFaults_answerAsTheModelDoes(@TempDir Path directory)
      throws IOException, InterruptedException {
    BlackBox.Size size =
        new BlackBox.Size(
            Duration.ofMinutes(LONG ? 2 : 0),
            4,
            Duration.ofSeconds(2),
            LONG ? List.of() : List.of("kill leader", "isolate leader", "end client"),
            false);

    assertThat(new BlackBox(System.out, directory, size, SEED).run()).isEmpty();
  }
}
