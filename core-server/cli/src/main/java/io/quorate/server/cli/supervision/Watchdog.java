package io.quorate.server.cli.supervision;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Kills a command and its child processes if this process is killed, or is frozen beyond a
 * deadline. A shell reads the deadlines from a pipe, which closes when this process ends.
 */
public final class Watchdog implements AutoCloseable {
  /**
   * Reads the id of the command's process, lets the command begin, then reads deadlines in seconds.
   * It stops each process before it looks for children, so that no new ones escape.
   *
   * <p>SIGUSR1 cancels a timer. The timer still waits for its {@code sleep}, because nobody reaps
   * orphans in a container whose first process is a JVM.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT PIPE QUIT TERM TSTP
      mark=$1
      end_children() {
        for stat in /proc/[0-9]*/stat; do
          read -r line <"$stat" || continue
          set -- "$1" ${line##*) }
          [ "$3" != "$1" ] || (end "${line%% *}")
        done
      }
      end() {
        kill -STOP "$1" || return
        end_children "$1"
        kill -KILL "$1"
      }
      end_command() {
        end "$command"
        [ -z "$mark" ] || for file in $(grep -l "$mark" /proc/[0-9]*/environ); do
          file=${file#/proc/}
          end "${file%/*}"
        done
      }
      read -r command && [ "$command" != ended ] || exit
      echo guarded
      timer=
      while read -r seconds || { end_command; seconds=ended; }; do
        [ -z "$timer" ] || kill -USR1 "$timer"
        [ "$seconds" != ended ] || break
        (trap exit USR1; sleep "$seconds"; trap '' USR1; end_command) >/dev/null &
        timer=$!
      done
      [ -z "$timer" ] || end_children $$
      """;

  /**
   * Becomes the command once the watchdog, whose output is the first argument, knows this process.
   * If the watchdog ends before, the read fails and the command never begins. The read has a shell
   * of its own to keep its variable out of the command's environment.
   */
  private static final String GATE =
      """
      [ ! -d /proc/self/fd ] || (read -r guarded <"$1") || exit
      shift
      exec "$@"
      """;

  private final Process shell;

  private Watchdog(Process shell) {
    this.shell = shell;
  }

  /**
   * Starts a watchdog.
   *
   * @param mark processes with this text in their environment belong to the command; can be empty
   */
  public static Watchdog start(String mark) throws IOException {
    return new Watchdog(
        new ProcessBuilder("sh", "-c", SCRIPT, "quorate-watchdog", mark)
            .redirectError(Redirect.DISCARD)
            .start());
  }

  /** Starts the process of a command, which begins when it is {@link #guard guarded}. */
  public Process prepare(ProcessBuilder command) throws IOException {
    command
        .command()
        .addAll(0, List.of("sh", "-c", GATE, "quorate", "/proc/" + shell.pid() + "/fd/1"));
    return command.start();
  }

  /** Lets the command begin, and ends it if this process is killed. */
  void guard(Process command) throws IOException {
    send(command.pid() + "\n");
  }

  /** Lets the command begin with a deadline. A single write leaves no moment without one. */
  void guard(Process command, Duration timeLeft) throws IOException {
    send(command.pid() + "\n" + line(timeLeft));
  }

  /** Replaces the deadline at which the command is killed. */
  void killAfter(Duration timeLeft) throws IOException {
    send(line(timeLeft));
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
