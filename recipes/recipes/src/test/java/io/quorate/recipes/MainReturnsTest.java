package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests a program whose main method returns while the recipes still have work. */
final class MainReturnsTest {

  @Test
  void program_runsUntilItsConsumptionAndItsCandidacyAreClosed() throws Exception {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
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
      try (QuorateClient client = QuorateClient.builder(ensemble.connectString()).build();
          BufferedReader output =
              new BufferedReader(
                  new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
        String line = output.readLine();
        while (line != null && !line.equals("main returns")) {
          line = output.readLine();
        }
        assertThat(line).isNotNull();
        queue(client).put("item");
        assertThat(output.lines()).contains("handled item", "led");
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("exits when both are closed").isTrue();
      } finally {
        process.destroyForcibly();
      }
    }
  }

  private static WorkQueue<String> queue(QuorateClient client) {
    return Quorate.on(client).queue("/queue", Codec.TEXT);
  }

  /** The program. All its threads except the main thread are daemons. */
  public static void main(String[] args) {
    QuorateClient client = QuorateClient.builder(args[0]).build();
    CompletableFuture<QueueConsumer> started = new CompletableFuture<>();
    started.complete(
        queue(client)
            .consumer(
                ForkJoinPool.commonPool(),
                item -> {
                  System.out.println("handled " + item.value());
                  lead(client);
                  var unused = started.join().closeAsync();
                })
            .start());
    System.out.println("main returns");
  }

  private static void lead(QuorateClient client) {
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
  }
}
