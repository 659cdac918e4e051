package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Goal: tools and servers use the archived classes, and ignore an outdated archive. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ArchiveClassesTest {
  @Test
  void archiveIsUsed_untilAJarChanges(@TempDir Path home) throws Exception {
    install(home);
    String logged = "QUORATE_OPTS=-Xlog:class+load bin/quorate ";
    String archived = "QuorateMain source: shared objects file";

    assertThat(run(home, "bin/archive-classes")).isEmpty();

    assertThat(run(home, logged + "get --help | grep QuorateMain")).contains(archived);
    assertThat(run(home, logged + "server --help | grep QuorateMain")).contains(archived);
    assertThat(run(home, logged + "get / --connect 127.0.0.1:1 --timeout 1ms || true"))
        .contains("picocli.CommandLine source: shared objects file", "ClientIo source")
        .doesNotContain("org.jline", "com.fasterxml");

    assertThat(run(home, logged + "lock /a --connect 127.0.0.1:1 --timeout 1ms -- true || true"))
        .contains("Acquisition source: shared objects file");
    // The server stops at once, because its input is empty.
    String server =
        "QUORATE_SERVER_ID=1 QUORATE_DATA_DIR=data QUORATE_CLIENT_PORT=0 QUORATE_ADMIN_PORT=0"
            + " QUORATE_PEER_PORT=0 QUORATE_ENSEMBLE_SERVERS=1@127.0.0.1:0 ";
    assertThat(
            run(home, server + logged + "server --until-input-ends </dev/null | grep NodeRunner"))
        .contains("NodeRunner source: shared objects file");

    run(home, "mkdir copy && cp -R bin cds conf lib copy");
    assertThat(run(home, "cd copy && " + logged + "--version | grep 'java.lang.Object '"))
        .as("a copy still uses the archive of the JDK")
        .contains("shared objects file");
    // Its first use has begun its own archive, as in a fresh tarball.
    run(
        home,
        "cd copy && timeout 300 sh -c 'until grep -q /copy$ cds/made-for && ! ls -d cds/work.*; do"
            + " sleep 1; done'");
    assertThat(run(home, "cd copy && " + logged + "--version | grep QuorateMain"))
        .contains(archived);

    Files.setLastModifiedTime(home.resolve("lib/0.jar"), FileTime.fromMillis(0));
    assertThat(run(home, "bin/quorate get --help")).startsWith("Usage:");
  }

  /** Creates a distribution from the class path of this test. Java archives only jars. */
  private static void install(Path home) throws IOException {
    Path bin = Files.createDirectories(home.resolve("bin"));
    for (String script : List.of("quorate", "archive-classes")) {
      Files.copy(Path.of("src/main/bin", script), bin.resolve(script));
      assertThat(bin.resolve(script).toFile().setExecutable(true)).isTrue();
    }
    Path conf = Files.createDirectory(home.resolve("conf"));
    Files.copy(Path.of("src/main/conf/logback.xml"), conf.resolve("logback.xml"));
    Path lib = Files.createDirectory(home.resolve("lib"));
    ToolProvider jarTool = ToolProvider.findFirst("jar").orElseThrow();
    int jars = 0;
    for (String entry : System.getProperty("java.class.path").split(":", 0)) {
      Path jar = lib.resolve(jars++ + ".jar");
      if (Files.isDirectory(Path.of(entry))) {
        jarTool.run(System.out, System.err, "c0f", jar.toString(), "-C", entry, ".");
      } else if (Files.exists(Path.of(entry))) { // this module has no classes of its own
        Files.copy(Path.of(entry), jar);
      }
    }
  }

  private static String run(Path home, String command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("sh", "-c", command)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
