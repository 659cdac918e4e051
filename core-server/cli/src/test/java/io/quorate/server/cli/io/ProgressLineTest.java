package io.quorate.server.cli.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.base.Progress;
import io.quorate.server.config.Environment;
import io.quorate.server.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProgressLineTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private ProgressLine progress(boolean onTerminal) {
    return new ProgressLine(
        new CliContext(
            System.out,
            new PrintStream(err, true, UTF_8),
            System.in,
            Environment.EMPTY,
            false,
            () -> onTerminal,
            new StopSignal()));
  }

  private void await(String text) {
    Await.until(
        () -> text + " in " + err.toString(UTF_8), () -> err.toString(UTF_8).contains(text));
  }

  @Test
  void onATerminal_oneLineIsRedrawnAndErased() {
    try (ProgressLine progress = progress(true)) {
      progress.begin("Reading a", Progress.BYTES).update(3 << 20, 12 << 20);
      await("Reading a: 3.0 MiB of 12.0 MiB, 25% (");
    }

    assertThat(err.toString(UTF_8)).doesNotContain("\n").endsWith("\r\033[K");
  }

  @Test
  void elsewhere_plainLinesContinueWhileNothingMoves() {
    try (ProgressLine progress = progress(false)) {
      progress.begin("Writing to the servers", "znodes").update(1_500, 6_000);
      await("no change for");
    }

    assertThat(err.toString(UTF_8))
        .startsWith(
            "Writing to the servers...\nWriting to the servers: 1,500 of 6,000 znodes, 25% (")
        .matches("[ -~\n]*");
  }
}
