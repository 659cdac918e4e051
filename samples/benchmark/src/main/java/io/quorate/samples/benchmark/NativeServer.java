package io.quorate.samples.benchmark;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A server that is installed on the machine. */
record NativeServer(String program, String debianPackage) {
  static final NativeServer ETCD = new NativeServer("etcd", "etcd-server");
  static final NativeServer REDIS = new NativeServer("redis-server", "redis-server");

  /** Runs the program in place of the shell, and kills it when its standard input closes. */
  private static final String UNTIL_INPUT_ENDS =
      "exec 3<&0; (read -r line <&3; kill -9 $$) & exec \"$@\"";

  /** Starts a server that ends with this process. */
  Process start(List<String> options, Path log) throws IOException, InterruptedException {
    if (new ProcessBuilder("sh", "-c", "command -v " + program).start().waitFor() != 0) {
      throw new IOException(
          program + " is not on the PATH. Install Debian's package " + debianPackage);
    }
    List<String> command = new ArrayList<>(List.of("sh", "-c", UNTIL_INPUT_ENDS, "sh", program));
    command.addAll(options);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** A request that fails until the server serves clients. */
  @FunctionalInterface
  interface HealthCheck {
    void run() throws IOException;
  }

  /** Repeats the check until it succeeds, for at most a minute. */
  static void awaitService(String address, HealthCheck check) throws IOException {
    long start = System.nanoTime();
    while (true) {
      try {
        check.run();
        return;
      } catch (IOException e) {
        if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(1)) {
          throw new IOException(address + " does not serve clients", e);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }
}
