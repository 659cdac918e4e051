package io.quorate.server.cli.supervision;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.client.Deadline;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.StopSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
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

  /** An inherited environment variable, which identifies a process after its parent has exited. */
  private final String mark;

  private final Watchdog watchdog;
  private final Process process;
  private final Set<ProcessHandle> known = new LinkedHashSet<>();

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
    if (daemons == Daemons.SURVIVE) {
      mark = "";
    } else {
      // The name is unique, so that a nested command keeps the mark of the outer one.
      mark = "_QUORATE_" + UUID.randomUUID().toString().replace("-", "");
      environment.put(mark, "1");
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
    known.add(process.toHandle());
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
    if (safeUntil != null && watchdogDeadline != null) {
      Deadline deadline = safeUntil.get();
      if (watchdogDeadline.isBefore(deadline) && !isOutOfTime()) {
        watchdogDeadline = deadline;
        watchdog.killAfter(deadline.remaining().minus(KILL_MARGIN));
      }
    }
    awaitExit();
  }

  /** Waits for the command, or else for a process that it has left, for one check interval. */
  private void awaitExit() throws InterruptedException {
    if (stop.isRequested()) {
      stop.extend(Duration.ZERO); // the command has time limits of its own
    }
    long nanos = StopSignal.CHECK_INTERVAL.toNanos();
    if (process.isAlive()) {
      process.waitFor(nanos, TimeUnit.NANOSECONDS);
      return;
    }
    known.stream()
        .filter(ChildProcess::isRunning)
        .findFirst()
        .ifPresent(
            other -> other.onExit().completeOnTimeout(other, nanos, TimeUnit.NANOSECONDS).join());
  }

  /** Whether the safe time is over, or the watchdog has reached its deadline. */
  boolean isOutOfTime() {
    return (safeUntil != null && isNear(safeUntil.get()))
        || (watchdogDeadline != null && isNear(watchdogDeadline));
  }

  private static boolean isNear(Deadline deadline) {
    return deadline.remaining().compareTo(KILL_MARGIN) <= 0;
  }

  /** Whether the command has exited and left processes behind that must end with it. */
  boolean hasLeftovers() {
    return daemons == Daemons.END && !process.isAlive() && !findRunning().isEmpty();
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
    while (!graceEnd.hasPassed()
        && !isOutOfTime()
        && (known.stream().anyMatch(ChildProcess::isRunning) || !findRunning().isEmpty())) {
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

  private List<ProcessHandle> findRunning() {
    List<ProcessHandle> all = ProcessHandle.allProcesses().toList();
    for (int before = -1; before != known.size(); ) {
      before = known.size();
      all.stream()
          .filter(each -> !known.contains(each))
          .filter(each -> each.parent().filter(known::contains).isPresent() || isMarked(each))
          .forEachOrdered(known::add);
    }
    return known.stream().filter(ChildProcess::isRunning).toList();
  }

  private boolean isMarked(ProcessHandle other) {
    return !mark.isEmpty() && read(other, "environ").contains(mark);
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

  /** Kills the command if it still runs, for example after an exception. */
  @Override
  public void close() {
    if (process.isAlive()) {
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
