package io.quorate.server.cli.supervision;

import io.quorate.client.Deadline;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.StopSignal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A command of the user with all processes that it starts. It shares the standard streams of this
 * process, and a {@link Watchdog} keeps it from outliving this process. Not thread-safe.
 */
public final class ChildProcess implements AutoCloseable {
  /** The default time between SIGTERM and SIGKILL. */
  public static final Duration GRACE = Duration.ofSeconds(5);

  /** SIGKILL comes this long before the end of the safe time. */
  private static final Duration KILL_MARGIN = Duration.ofMillis(100);

  /** A process can survive SIGKILL, for example if it belongs to another user. */
  private static final Duration KILL_WAIT = Duration.ofSeconds(5);

  /** What happens to processes that the command leaves behind. */
  public enum Daemons {
    /** They count as the command, which runs until the last of them has exited. */
    AWAIT,

    /** They end with the command. */
    END,
    /** They survive if the command exits by itself. */
    SURVIVE_EXIT,
    /** They always survive, such as a server that the command has restarted. */
    SURVIVE
  }

  private final StopSignal stop;
  private final Daemons daemons;
  private final @Nullable Supplier<Deadline> safeUntil;

  private final Watchdog watchdog;
  private final Process process;
  private final ProcessFamily family;

  /** The safe time that the watchdog knows. */
  private @Nullable Deadline watchdogDeadline;

  /**
   * Starts a command.
   *
   * @param safeUntil the time by which all processes must be gone, which can move; null for none
   */
  public ChildProcess(
      List<String> command,
      Map<String, String> variables,
      Daemons daemons,
      @Nullable Supplier<Deadline> safeUntil,
      StopSignal stop)
      throws IOException {
    this(
        new ProcessBuilder(new ArrayList<>(command)).inheritIO(),
        variables,
        daemons,
        safeUntil,
        stop);
  }

  /** Starts a command with other streams. */
  ChildProcess(
      ProcessBuilder builder,
      Map<String, String> variables,
      Daemons daemons,
      @Nullable Supplier<Deadline> safeUntil,
      StopSignal stop)
      throws IOException {
    this.stop = stop;
    this.daemons = daemons;
    this.safeUntil = safeUntil;
    Map<String, String> environment = builder.environment();
    environment.putAll(variables);
    String locale = environment.remove("QUORATE_LC_ALL");
    if (locale != null) {
      environment.put("LC_ALL", locale); // bin/quorate changed it for this JVM only
    }
    String mark = daemons == Daemons.SURVIVE ? "" : ProcessFamily.newMark();
    if (!mark.isEmpty()) {
      // The name is unique, so that a nested command keeps the mark of the outer one.
      environment.put("_QUORATE_" + mark, "1");
    }
    watchdog = Watchdog.start(mark);
    try {
      process = watchdog.prepare(builder);
      if (safeUntil == null) {
        watchdog.begin(process);
      } else {
        watchdogDeadline = safeUntil.get();
        watchdog.begin(process, watchdogDeadline.remaining().minus(KILL_MARGIN));
      }
    } catch (IOException e) {
      watchdog.close();
      throw e;
    }
    family = new ProcessFamily(mark, process.toHandle());
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the exit code of the command, which is 128 + the number of a fatal signal. */
  public int exitCode() {
    return process.exitValue();
  }

  /** Returns the new output of a command that writes to a pipe. Does not wait. */
  byte[] readOutput() throws IOException {
    return process.getInputStream().readNBytes(process.getInputStream().available());
  }

  /** Waits for a moment. Call it in a loop, because it passes the safe time to the watchdog. */
  public void pause() throws IOException, InterruptedException {
    if (!process.isAlive()) {
      watchdog.forgetCommand();
    }
    if (safeUntil != null && watchdogDeadline != null) {
      Deadline deadline = safeUntil.get();
      if (watchdogDeadline.isBefore(deadline) && !isOutOfTime()) {
        watchdogDeadline = deadline;
        watchdog.killAfter(deadline.remaining().minus(KILL_MARGIN));
      }
    }
    awaitExit();
  }

  /** Waits for one check interval, or until the command exits. */
  private void awaitExit() throws InterruptedException {
    if (stop.isRequested()) {
      stop.extend(Duration.ZERO); // the command has time limits of its own
    }
    long nanos = StopSignal.CHECK_INTERVAL.toNanos();
    if (process.isAlive()) {
      process.waitFor(nanos, TimeUnit.NANOSECONDS);
    } else {
      LockSupport.parkNanos(nanos); // no event reports the exit of other processes
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }

  /** Whether the safe time is over, or the watchdog has reached its deadline. */
  boolean isOutOfTime() {
    return (safeUntil != null && isNear(safeUntil.get()))
        || (watchdogDeadline != null && isNear(watchdogDeadline));
  }

  private static boolean isNear(Deadline deadline) {
    return deadline.remaining().compareTo(KILL_MARGIN) <= 0;
  }

  /** Whether the command has exited and left processes behind that must not survive it. */
  boolean hasLeftovers() {
    return (daemons == Daemons.AWAIT || daemons == Daemons.END)
        && !process.isAlive()
        && family.isRunning();
  }

  /** Returns the command and its descendants, as far as they run. */
  List<ProcessHandle> findRunning() {
    return family.findRunning();
  }

  /**
   * Sends SIGTERM to all processes, and SIGKILL after the grace time or with the safe time.
   *
   * @throws CommandFailure if a process survives
   */
  public void end(Duration grace) throws IOException, InterruptedException {
    Deadline graceEnd = Deadline.after(grace, System::nanoTime);
    findRunning().forEach(ProcessHandle::destroy);
    // A shell may end before the programs that it has started.
    while (!graceEnd.hasPassed() && !isOutOfTime() && family.isRunning()) {
      pause();
    }
    Deadline givingUp = Deadline.after(KILL_WAIT, System::nanoTime);
    while (kill() || process.isAlive()) {
      if (givingUp.hasPassed()) {
        throw new CommandFailure(
            "the processes "
                + findRunning()
                + " have survived SIGKILL. They may belong to another user; end them by hand");
      }
      awaitExit();
    }
  }

  /** Returns whether any process was still running. */
  private boolean kill() {
    List<ProcessHandle> running = findRunning();
    running.forEach(ProcessHandle::destroyForcibly);
    return !running.isEmpty();
  }

  /** Kills the command if it still runs, for example after an exception. */
  @Override
  public void close() {
    if (process.isAlive() || hasLeftovers()) {
      kill();
    }
    watchdog.close();
  }

  /** Passes all remaining words to the command, even if they look like our options. */
  public static final class AllWords implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> words, CommandSpec spec, ArgSpec parameter, Map<String, Object> info) {
      List<String> all = new ArrayList<>();
      while (!words.isEmpty()) {
        all.add(words.pop());
      }
      parameter.setValue(all);
      return true;
    }
  }
}
