package io.quorate.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a run of thousands of events shows, a few lines show as well. */
@Tag("slow")
class ShrinkerTest {
  /** Any change of the server may change which seeds find the mistake. */
  private static final int SEEDS_MAX = 10;

  @Test
  void shrunkScenario_isShortAndBreaksTheSameRule(@TempDir Path directory)
      throws IOException, InterruptedException {
    Mutant mutant = ServerMutant.of("ack-before-fsync").mutant();
    String file = directory.resolve("scenario").toString();

    boolean found = false;
    for (int seed = 0; seed < SEEDS_MAX && !found; seed++) {
      List<String> shrink =
          List.of(
              "--preset", "crash", "--seed", "" + seed, "--shrink", "--runs", "60", "--out", file);
      found = mutant.run(SimMain.class, shrink) == 1;
    }
    assertThat(found).isTrue();

    List<String> lines = Files.readAllLines(Path.of(file));
    assertThat(lines).hasSizeLessThan(20).contains("mutant " + mutant);
    assertThat(mutant.run(SimMain.class, List.of("--scenario", file))).isEqualTo(1);
  }
}
