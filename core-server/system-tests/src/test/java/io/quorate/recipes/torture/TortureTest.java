package io.quorate.recipes.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.torture.Torture.Size;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code samples/bin/dev torture}. */
@Tag("slow")
class TortureTest {
  private static final long SEED = 1;
  private static final Size SMALL = new Size(Duration.ofSeconds(12), 2, 2, Duration.ofMillis(1500));

  @Test
  void recipesUnderTorture_keepWhatTheyPromise(@TempDir Path directory)
      throws IOException, InterruptedException {
    assertThat(new Torture(System.out, directory, SMALL, SEED).run()).isEmpty();
  }
}
