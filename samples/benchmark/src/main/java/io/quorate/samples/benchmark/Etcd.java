package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Starts and asks the servers of etcd. */
final class Etcd {
  private static final int TIMEOUT_MILLIS = 60_000;

  /** Runs etcd in place of the shell, and kills it when its standard input closes. */
  private static final String UNTIL_INPUT_ENDS =
      "exec 3<&0; (read -r line <&3; kill -9 $$) & exec etcd \"$@\"";

  private Etcd() {}

  /** Starts a server that ends with this process. */
  static Process start(List<String> options, Path log) throws IOException, InterruptedException {
    if (new ProcessBuilder("sh", "-c", "command -v etcd").start().waitFor() != 0) {
      throw new IOException("etcd is not on the PATH. Install Debian's package etcd-server");
    }
    List<String> command = new ArrayList<>(List.of("sh", "-c", UNTIL_INPUT_ENDS, "sh"));
    command.addAll(options);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** Waits until the server has a leader and answers a read. */
  static void awaitService(String address) throws IOException {
    long start = System.nanoTime();
    while (true) {
      try {
        get(address, "/health");
        return;
      } catch (IOException e) { // A server that does not serve yet refuses, or answers with 503.
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) > TIMEOUT_MILLIS) {
          throw new IOException(address + " does not serve clients", e);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }

  static boolean isLeader(String address) throws IOException {
    return get(address, "/metrics").contains("\netcd_server_is_leader 1");
  }

  private static String get(String address, String path) throws IOException {
    URLConnection connection = URI.create("http://" + address + path).toURL().openConnection();
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
