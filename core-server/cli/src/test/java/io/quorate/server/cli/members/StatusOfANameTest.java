package io.quorate.server.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host name that stands for several servers, in a JVM that looks up names in a file. */
@Tag("slow")
class StatusOfANameTest {

  @Test
  void status_asksTheServerAtEachAddress(@TempDir Path dir) throws Exception {
    Path hosts = dir.resolve("hosts");
    Files.writeString(hosts, "127.0.0.1 quorate.test\n127.0.0.2 quorate.test\n::1 quorate.test\n");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                System.getProperty("java.class.path"),
                StatusOfANameTest.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("output").toFile())
            .start();
    try {
      assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(dir.resolve("output")))
        .containsPattern("127.0.0.1:\\d+ +1 +leader")
        .containsPattern("127.0.0.2:\\d+ does not answer: ")
        .doesNotContain("::1")
        .doesNotContain("0:0:0:0:0:0:0:1");
  }

  /** The other JVM. */
  public static void main(String[] args) {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
      String port = ensemble.connectString().split(":", -1)[1];
      System.out.println(CommandRun.of("quorate.test:" + port, "status").out());
    }
  }
}
