package io.quorate.server.cli.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a script learns that output is missing. Method: real processes write to a full device or to
 * a pipe that the test closes.
 */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class StandardOutputTest {
  /** More than a pipe holds, so that the command still writes when the test closes the pipe. */
  private static final int LARGE = 500_000;

  private final EmbeddedEnsemble ensemble;

  StandardOutputTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  @ParameterizedTest
  @ValueSource(strings = {"get /", "ls /", "status --json", "--help"})
  @EnabledOnOs(OS.LINUX) // has /dev/full
  void fullDisk_isAFailure(String line) throws IOException, InterruptedException {
    Process process =
        CommandRun.process((line + " --connect " + ensemble.connectString()).split(" "))
            .redirectOutput(new File("/dev/full"))
            .start();

    assertThat(process.errorReader(UTF_8).lines())
        .singleElement()
        .asString()
        .startsWith("quorate: can't write to standard output: ");
    assertThat(process.waitFor()).isEqualTo(ExitCodes.OUTPUT);
  }

  @Test
  void closedPipe_endsTheCommandQuietly() throws IOException, InterruptedException {
    try (QuorateClient client = ensemble.client("test")) {
      client.create("/large", new byte[LARGE]);
    }
    Process process =
        CommandRun.process("get", "/large", "--connect", ensemble.connectString()).start();
    try (InputStream output = process.getInputStream()) {
      assertThat(output.read()).isZero();
    }

    assertThat(process.errorReader(UTF_8).lines()).isEmpty();
    assertThat(process.waitFor()).isEqualTo(ExitCodes.CLOSED_PIPE);
  }

  @Test
  void closedPipe_endsAWatchAtItsNextEvent() throws IOException, InterruptedException {
    Process process =
        CommandRun.process("watch", "/watched", "--connect", ensemble.connectString()).start();
    try (BufferedReader err = process.errorReader(UTF_8)) {
      assertThat(err.readLine()).startsWith("watching /watched");
      process.getInputStream().close();

      try (QuorateClient client = ensemble.client("test")) {
        client.create("/watched", null);
      }

      assertThat(err.readLine()).isNull();
    }
    assertThat(process.waitFor()).isEqualTo(ExitCodes.CLOSED_PIPE);
  }
}
