package io.quorate.server.adversary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * An event loop of a server process, as Linux sees it. Its times explain a long wait in the report,
 * but never excuse it.
 */
final class ServerThread {
  /**
   * @param runningMillis time on a processor
   * @param starvedMillis time in which the thread had work, but all processors were busy
   */
  record Times(long runningMillis, long starvedMillis) {
    Times since(Times earlier) {
      return new Times(
          runningMillis - earlier.runningMillis, starvedMillis - earlier.starvedMillis);
    }
  }

  /** Linux shortens names, so the idle clock of the HTTP API looks like its event loop. */
  private final List<Path> statistics;

  /**
   * @param name "node" or "http"
   */
  ServerThread(long pid, String name) throws IOException {
    Path tasks = Path.of("/proc", Long.toString(pid), "task");
    try (Stream<Path> threads = Files.isDirectory(tasks) ? Files.list(tasks) : Stream.empty()) {
      statistics =
          threads
              .filter(it -> read(it.resolve("comm"), "").matches("(?s)quorate-\\d+-" + name + ".*"))
              .map(it -> it.resolve("schedstat"))
              .filter(Files::exists)
              .toList();
    }
    if (statistics.isEmpty()) {
      System.out.printf(
          "Process %d has no statistics of its %s thread. Its times are 0.%n", pid, name);
    }
  }

  /** Returns the sums since the start; zeros on another system, or if the server has ended. */
  Times times() {
    long running = 0;
    long starved = 0;
    for (Path file : statistics) {
      String[] nanos = read(file, "0 0").split(" ", -1);
      running += millis(nanos[0]);
      starved += millis(nanos[1]);
    }
    return new Times(running, starved);
  }

  private static long millis(String nanos) {
    return Duration.ofNanos(Long.parseLong(nanos)).toMillis();
  }

  private static String read(Path file, String ifMissing) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return ifMissing; // the thread may end at any time
    }
  }
}
