package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A client finds a server if its host name has several addresses, or changes its address. */
final class HostNameTest {
  private static final String NAME = "quorate.test";

  /** Refuses connections. On macOS, a connection to 127.0.0.2 would time out instead. */
  private static final String REFUSING = OS.MAC.isCurrentOs() ? "::1" : "127.0.0.2";

  @Test
  void client_findsTheAddressThatAnswersAndFollowsTheNameToAnother(@TempDir Path dir)
      throws Exception {
    Path hosts = dir.resolve("hosts");
    Files.writeString(hosts, "");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-Dsun.net.inetaddr.ttl=0",
                "-Dsun.net.inetaddr.negative.ttl=0",
                "-cp",
                System.getProperty("java.class.path"),
                HostNameTest.class.getName(),
                hosts.toString())
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("output").toFile())
            .start();
    try {
      assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(dir.resolve("output")))
        .contains("several: CREATED", "moved: FOUND");
  }

  /** The other JVM. */
  public static void main(String[] args) throws Exception {
    File hosts = new File(args[0]);
    try (FakeEnsemble ensemble = new FakeEnsemble(1)) {
      String port = ensemble.addresses().split(":", -1)[1];
      name(hosts, "::1", "127.0.0.2", "127.0.0.3", "127.0.0.1");
      try (QuorateClient client = client(port)) {
        client.create("/a", null);
        System.out.println("several: CREATED");
      }
      name(hosts, REFUSING);
      try (QuorateClient client = client(port)) {
        CompletableFuture<?> exists = client.existsAsync("/a");
        while (!client.describeConnection().contains("refused")) {
          Thread.onSpinWait();
        }
        name(hosts, "127.0.0.1");
        client.join(exists);
        System.out.println("moved: FOUND");
      }
    }
  }

  private static QuorateClient client(String port) {
    return QuorateClient.builder(NAME + ":" + port).requestTimeout(Duration.ofMinutes(1)).build();
  }

  private static void name(File hosts, String... addresses) throws IOException {
    List<String> lines = List.of(addresses).stream().map(each -> each + " " + NAME).toList();
    Files.write(hosts.toPath(), lines, UTF_8);
  }
}
