package io.quorate.server.adversary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * The node thread of a server process, as Linux sees it. Its times explain a long wait in the
 * report, but never excuse it.
 */
final class NodeThread {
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

  private final Path statistics;

  NodeThread(long pid) throws IOException {
    Path tasks = Path.of("/proc", Long.toString(pid), "task");
    try (Stream<Path> threads = Files.isDirectory(tasks) ? Files.list(tasks) : Stream.empty()) {
      statistics = threads.filter(NodeThread::isNode).findAny().orElse(tasks).resolve("schedstat");
    }
    if (!Files.exists(statistics)) {
      System.out.printf("Process %d has no statistics of a node thread. Its times are 0.%n", pid);
    }
  }

  private static boolean isNode(Path thread) {
    return read(thread.resolve("comm"), "").matches("(?s)quorate-\\d+-node.*");
  }

  /** Returns the sums since the start; zeros on another system, or if the server has ended. */
  Times times() {
    String[] nanos = read(statistics, "0 0").split(" ", -1);
    return new Times(millis(nanos[0]), millis(nanos[1]));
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
