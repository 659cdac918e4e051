package io.quorate.server.cli.supervision;

import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Kills a command and its child processes if this process is killed, or is frozen beyond a
 * deadline. A shell reads the deadlines from a pipe, which closes when this process ends.
 */
public final class Watchdog implements AutoCloseable {
  private final Process shell;
  private final String mark;
  private boolean knowsCommand = true;

  private Watchdog(Process shell, String mark) {
    this.mark = mark;
    this.shell = shell;
  }

  public static boolean isSupported() {
    return Platform.isLinux() && Files.isDirectory(Path.of("/proc/self/fd"));
  }

  /** Refuses a system on which the watchdog cannot find the processes of a command. */
  public static void requireSupport() {
    if (!isSupported()) {
      throw new CommandFailure(
          ExitCodes.USAGE,
          "Running a command needs Linux with /proc, but this is "
              + Platform.name()
              + " without it. The processes of the command would keep running if quorate were"
              + " killed. Use a Linux container or WSL.");
    }
  }

  /** Omits the comments, because the script appears in the list of processes. */
  static String script(String name) throws IOException {
    try (InputStream in = Watchdog.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.US_ASCII)
          .lines()
          .filter(line -> !line.strip().startsWith("#"))
          .collect(Collectors.joining("\n"));
    }
  }

  /**
   * Starts a watchdog.
   *
   * @param mark see {@link ProcessFamily}; can be empty
   */
  public static Watchdog start(String mark) throws IOException {
    List<String> words = new ArrayList<>();
    // In a session of its own, the shell survives a signal to the whole process group.
    Stream.of("/usr/bin/setsid", "/bin/setsid")
        .filter(program -> Files.isExecutable(Path.of(program)))
        .limit(1)
        .forEach(words::add);
    words.addAll(List.of("sh", "-c", script("watchdog.sh"), "quorate-watchdog", mark));
    return new Watchdog(new ProcessBuilder(words).redirectError(Redirect.DISCARD).start(), mark);
  }

  /** Starts the process of a command, which begins with {@link #begin}. */
  public Process prepare(ProcessBuilder command) throws IOException {
    command
        .command()
        .addAll(
            0,
            List.of(
                "sh",
                "-c",
                script("start-command.sh"),
                "quorate",
                "/proc/" + shell.pid() + "/fd/1",
                mark));
    return command.start();
  }

  /** Lets the command begin, and ends it if this process is killed. */
  void begin(Process command) throws IOException {
    send(command.pid() + "\n");
  }

  /** Lets the command begin with a deadline. A single write leaves no moment without one. */
  void begin(Process command, Duration timeLeft) throws IOException {
    send(command.pid() + "\n" + line(timeLeft));
  }

  /** Replaces the deadline at which the command is killed. */
  void killAfter(Duration timeLeft) throws IOException {
    send(line(timeLeft));
  }

  /** The command has exited, so another process can get its id. Its descendants stay watched. */
  void forgetCommand() throws IOException {
    if (knowsCommand) {
      knowsCommand = false;
      send("exited\n");
    }
  }

  private static String line(Duration time) {
    return BigDecimal.valueOf(Math.max(0, time.toMillis()), 3).toPlainString() + "\n";
  }

  private void send(String lines) throws IOException {
    try {
      shell.getOutputStream().write(lines.getBytes(StandardCharsets.US_ASCII));
      shell.getOutputStream().flush();
    } catch (IOException e) {
      throw new IOException("the helper process quorate-watchdog was killed", e);
    }
  }

  /** The command has ended. */
  @Override
  public void close() {
    try {
      send("ended\n");
      shell.waitFor(1, TimeUnit.SECONDS);
    } catch (IOException e) {
      // The shell has ended already.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    shell.descendants().forEach(ProcessHandle::destroyForcibly);
    shell.destroyForcibly();
  }
}
