package io.quorate.samples.tour;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A JVM that the tour starts. It prints lines to standard output, reads lines from standard input,
 * and ends when its standard input closes. Its errors go to a file.
 *
 * <p>It ignores Ctrl-C, which a terminal sends to all processes at once. The tour ends it instead,
 * so that an end by Ctrl-C is not reported as a fault.
 */
final class ChildProcess {
  /** Options for small JVMs that start fast. */
  static final List<String> JVM_OPTIONS =
      List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dlog.level=INFO");

  private static final String IGNORE_INTERRUPT = "trap '' INT; exec \"$@\"";

  private final String name;
  private final Process process;
  private final Writer input;
  private volatile boolean killed;

  /**
   * Starts {@code mainClass} with the class path of this JVM.
   *
   * @param onLine called on a separate thread for each line of output
   */
  ChildProcess(
      String name, Path logFile, Consumer<String> onLine, String mainClass, String... args) {
    this.name = name;
    List<String> command = new ArrayList<>(List.of("sh", "-c", IGNORE_INTERRUPT, name));
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of("-cp", ManagementFactory.getRuntimeMXBean().getClassPath(), mainClass));
    command.addAll(List.of(args));
    try {
      process =
          new ProcessBuilder(command)
              .redirectError(ProcessBuilder.Redirect.appendTo(logFile.toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException("can't start " + name, e);
    }
    input = process.outputWriter(StandardCharsets.UTF_8);
    Thread reader = new Thread(() -> read(onLine), name + "-output");
    reader.setDaemon(true);
    reader.start();
  }

  private void read(Consumer<String> onLine) {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      lines.lines().forEach(onLine);
    } catch (IOException | UncheckedIOException e) {
      // The process was killed while it wrote.
      return;
    }
  }

  String name() {
    return name;
  }

  /** Returns whether the process has ended without {@link #kill}. */
  boolean endedByItself() {
    return !killed && !process.isAlive();
  }

  /** Sends one line. */
  void tell(String line) {
    try {
      input.write(line + "\n");
      input.flush();
    } catch (IOException e) {
      throw new TourFailure(name + " cannot be reached: " + e.getMessage());
    }
  }

  /** Kills the process with SIGKILL, so that it cannot clean up. */
  void kill() throws InterruptedException {
    killed = true;
    process.destroyForcibly().waitFor();
  }

  /** Pauses the process with SIGSTOP. Its clocks and connections continue. */
  void freeze() throws InterruptedException {
    signal("STOP");
  }

  /** Resumes the process with SIGCONT. */
  void thaw() throws InterruptedException {
    signal("CONT");
  }

  private void signal(String which) throws InterruptedException {
    String kill = "trap '' INT; kill -" + which + " " + process.pid();
    try {
      int exit = new ProcessBuilder("sh", "-c", kill).inheritIO().start().waitFor();
      if (exit != 0) {
        throw new TourFailure("kill -" + which + " of " + name + " ended with " + exit);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("this tour needs a shell", e);
    }
  }

  /** Kills all child processes of this JVM, including new ones, and waits until they have ended. */
  static void endAll() {
    List<ProcessHandle> left = ProcessHandle.current().children().toList();
    while (!left.isEmpty()) {
      left.forEach(ProcessHandle::destroyForcibly); // also ends a paused process
      left.forEach(process -> process.onExit().join());
      left = ProcessHandle.current().children().toList();
    }
  }
}
