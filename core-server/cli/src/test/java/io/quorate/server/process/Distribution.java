package io.quorate.server.process;

import io.quorate.server.cli.ServerProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts servers as operators do, with {@code bin/quorate} of the distribution. They get its JVM
 * options and its class archive. The working directory must be {@code core-server}.
 */
class Distribution implements ServerProcesses.Hosts {
  private static final Path SCRIPT = Path.of("target/quorate/bin/quorate").toAbsolutePath();

  Distribution() {
    if (!Files.exists(SCRIPT)) {
      throw new IllegalStateException(SCRIPT + " does not exist. Run mvn -DskipTests package.");
    }
  }

  @Override
  public String ofPeer(int server) {
    return ServerProcesses.LOOPBACK;
  }

  @Override
  public List<String> program(int server, List<String> jvmOptions) {
    return List.of(
        "env",
        "JAVA_HOME=" + System.getProperty("java.home"),
        "QUORATE_OPTS=" + String.join(" ", jvmOptions),
        SCRIPT.toString());
  }
}
