package io.quorate.server.cli.supervision;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the processes that descend from a command, even after their parents have exited. Not
 * thread-safe.
 *
 * <p>They inherit a random number, the <i>mark</i>, in two places. One is the soft limit for file
 * locks, which Linux does not enforce. It survives a cleared environment, and is visible for the
 * processes of all users. The other is the name of an environment variable, which survives a nested
 * command that sets that limit again.
 */
final class ProcessFamily {
  private static final long SMALLEST_MARK = 100_000_000_000_000_000L;

  /** A machine can start short processes faster than a search ends. */
  private static final int PASSES_MAX = 100;

  private final String mark;
  private final Set<ProcessHandle> known = new LinkedHashSet<>();

  /**
   * @param mark empty to find only the processes whose parent still runs
   */
  ProcessFamily(String mark, ProcessHandle command) {
    this.mark = mark;
    known.add(command);
  }

  static String newMark() {
    return Long.toString(new SecureRandom().nextLong(SMALLEST_MARK, 10 * SMALLEST_MARK));
  }

  /** Returns whether a process runs. Searches only when all known ones have ended. */
  boolean isRunning() {
    // Without a known process, a search has found none, and nobody is left who could fork.
    return !known.isEmpty()
        && (known.stream().anyMatch(ProcessFamily::isRunning) || !findRunning().isEmpty());
  }

  /** Searches all processes of the machine. */
  List<ProcessHandle> findRunning() {
    Set<ProcessHandle> seen = new HashSet<>();
    for (int pass = 1; ; pass++) {
      List<ProcessHandle> fresh = ProcessHandle.allProcesses().filter(seen::add).toList();
      fresh.stream().filter(this::isMarked).forEachOrdered(known::add);
      for (int before = -1; before != known.size(); ) {
        before = known.size();
        fresh.stream()
            .filter(each -> !known.contains(each))
            .filter(each -> each.parent().filter(known::contains).isPresent())
            .forEachOrdered(known::add);
      }
      known.removeIf(each -> !isRunning(each));
      // A process that has ended since the listing may have forked before, as a daemon does.
      if (!known.isEmpty()
          || pass == PASSES_MAX
          || (pass > 1 && fresh.stream().allMatch(ProcessFamily::isRunning))) {
        return List.copyOf(known);
      }
    }
  }

  private boolean isMarked(ProcessHandle other) {
    return !mark.isEmpty()
        && (read(other, "limits").contains(mark) || read(other, "environ").contains(mark));
  }

  /** Java counts a zombie as alive, and nobody may ever reap it in a container. */
  private static boolean isRunning(ProcessHandle other) {
    String status = read(other, "status");
    return other.isAlive() && !(status.contains("State:\tZ") && status.contains("Threads:\t1\n"));
  }

  /** Returns an empty text for a foreign or ended process. */
  private static String read(ProcessHandle other, String file) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(other.pid()), file), ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }
}
