package io.quorate.server.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts servers as operators do, with {@code bin/quorate} of the distribution. They get its JVM
 * options and its class archive. The working directory must be {@code core-server/system-tests}.
 */
class Distribution implements ServerProcesses.Hosts {
  private static final Path SCRIPT =
      Path.of("../distribution/target/quorate/bin/quorate").toAbsolutePath();

  Distribution() {
    if (!Files.exists(SCRIPT)) {
      throw new IllegalStateException(SCRIPT + " does not exist. Run samples/bin/dev build.");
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
