package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: the start script launches the JVM with the options that the user wants. Method: a fake
 * {@code java} script prints its arguments.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows uses quorate.cmd")
class LauncherTest {
  private static final Path SCRIPT = Path.of("src/main/bin/quorate");

  @TempDir private Path javaHome;

  @BeforeEach
  void writeJava() throws IOException {
    Path java = Files.createDirectory(javaHome.resolve("bin")).resolve("java");
    Files.writeString(
        java,
        """
        #!/bin/sh
        [ "$1" = -version ] && echo 'openjdk version "17.0.1" 2021-10-19' >&2 && exit
        printf '%s\\n' "$@"
        """);
    assertThat(java.toFile().setExecutable(true)).isTrue();
  }

  /** Returns the output lines. The last ones are the arguments of {@code java}. */
  private List<String> run(Map<String, String> environment, String... args)
      throws IOException, InterruptedException {
    // Beside archive-classes, the script would begin an archive.
    Path copy =
        Files.copy(SCRIPT, javaHome.resolve("bin/quorate"), StandardCopyOption.REPLACE_EXISTING);
    ProcessBuilder builder = new ProcessBuilder("sh", copy.toString());
    builder.command().addAll(List.of(args));
    builder.environment().keySet().removeIf(name -> name.matches(".*(JVM|JAVA|QUORATE|ZK).*"));
    builder.environment().putAll(environment);
    builder.environment().put("JAVA_HOME", javaHome.toString());
    Process process = builder.redirectErrorStream(true).start();
    List<String> said = new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
    assertThat(process.waitFor()).isZero();
    return said;
  }

  @Test
  void whatZooKeeperWasTold_counts_andTheRestIsNamed() throws Exception {
    Map<String, String> environment =
        Map.of(
            "ZK_SERVER_HEAP",
            "2000",
            "SERVER_JVMFLAGS",
            "-Dzookeeper.snapCount=5000 -Xmx8g",
            "JVMFLAGS",
            "-Dreadonlymode.enabled=true -Dznode.container.checkIntervalMs=1000",
            "JAVA_OPTS",
            "-Dcom.sun.management.jmxremote.port=1099");

    List<String> said = run(environment, "server", "--zoo-cfg", "zoo.cfg");

    assertThat(said)
        .startsWith(
            "-Dcom.sun.management.jmxremote.port is not used: QUORATE_SERVER_OPTS holds the flags"
                + " for the JVM")
        .contains(
            "-Dzookeeper.snapCount=5000",
            "-Dreadonlymode.enabled=true",
            "-Dznode.container.checkIntervalMs=1000")
        .endsWith("server", "--zoo-cfg", "zoo.cfg");
    assertThat(said.stream().filter(line -> line.startsWith("-Xm")))
        .containsExactly("-Xmx2000m", "-Xmx8g"); // the last one wins
  }

  @Test
  void whoeverRunsByOurConfiguration_isToldByQuorateOpts() throws Exception {
    Map<String, String> environment = Map.of("JAVA_OPTS", "-Xmx8g", "QUORATE_OPTS", "-Xmx1g");
    assertThat(run(environment, "server", "--config", "zoo-cfg.conf"))
        .filteredOn(flag -> flag.startsWith("-Xm"))
        .containsExactly("-Xmx1g");
  }

  @Test
  void optionsOfTheServer_doNotReachTools() throws Exception {
    Map<String, String> environment = Map.of("QUORATE_SERVER_OPTS", "-Xmx8g");
    assertThat(run(environment, "server")).contains("-Xmx8g");
    assertThat(run(environment, "--verbose", "--timeout", "1s", "server")).contains("-Xmx8g");
    assertThat(run(environment, "--connect", "server", "status")).doesNotContain("-Xmx8g");
  }

  @Test
  void versionOfJava_comesFromItsReleaseFile() throws Exception {
    Files.writeString(javaHome.resolve("release"), "IMPLEMENTOR=\"X\"\nJAVA_VERSION=\"24\"\n");
    assertThat(run(Map.of(), "status")).contains("--enable-native-access=ALL-UNNAMED");
  }

  @Test
  void toolsThatHoldATree_keepTheOptimizingCompiler() throws Exception {
    assertThat(run(Map.of(), "get", "/a")).contains("-XX:TieredStopAtLevel=1");
    assertThat(run(Map.of(), "restore", "a")).doesNotContain("-XX:TieredStopAtLevel=1");
    assertThat(run(Map.of(), "locks")).doesNotContain("-XX:TieredStopAtLevel=1");
  }

  @Test
  void tools_verifyBytecode_andHaveFewFlags() throws Exception {
    assertThat(run(Map.of(), "get", "/a"))
        .filteredOn(flag -> flag.startsWith("-X"))
        .hasSizeLessThanOrEqualTo(5)
        .noneMatch(flag -> flag.contains("Verif"));
  }
}
