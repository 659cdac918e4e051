package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests a program whose main method returns while the recipes still have work. */
final class MainReturnsTest {

  @Test
  void program_runsUntilItsCandidacyIsClosed() throws Exception {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
        Quorate rival = Quorate.connect(ensemble.connectString())) {
      // The lock keeps the program from leading until its main method has returned.
      Grant lock = rival.lock("/leader").acquire();
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  MainReturnsTest.class.getName(),
                  ensemble.connectString())
              .redirectErrorStream(true)
              .start();
      try (BufferedReader output =
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
        String line = output.readLine();
        while (line != null && !line.equals("main returns")) {
          line = output.readLine();
        }
        assertThat(line).isNotNull();
        lock.close();
        assertThat(output.lines()).contains("led");
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("exits after the close").isTrue();
      } finally {
        process.destroyForcibly();
      }
    }
  }

  /** The program. All its threads except the main thread are daemons. */
  public static void main(String[] args) {
    QuorateClient client = QuorateClient.builder(args[0]).build();
    var unused =
        Quorate.on(client)
            .leader("/leader", "me")
            .whileLeading(
                ForkJoinPool.commonPool(),
                term -> {
                  System.out.println("led");
                  client.close();
                })
            .start();
    System.out.println("main returns");
  }
}
