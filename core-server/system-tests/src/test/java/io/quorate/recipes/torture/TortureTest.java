package io.quorate.recipes.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.torture.Torture.Size;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code samples/bin/dev torture}. */
@Tag("programs")
class TortureTest {
  private static final long SEED = 1;
  private static final Size SMALL = new Size(Duration.ofSeconds(12), 2, 2, Duration.ofMillis(1500));

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES) // Each quorate lock starts a JVM.
  void recipesUnderTorture_keepWhatTheyPromise(@TempDir Path directory)
      throws IOException, InterruptedException {
    assertThat(new Torture(System.out, directory, SMALL, SEED).run()).isEmpty();
  }
}
