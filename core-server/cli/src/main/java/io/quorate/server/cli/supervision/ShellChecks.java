package io.quorate.server.cli.supervision;

import io.quorate.client.Deadline;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.threads.Worker;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs shell commands of the user that pass with the exit code 0. Thread-safe. */
public final class ShellChecks implements AutoCloseable {
  private static final int THREADS_MAX = 8;
  private static final int OUTPUT_BYTES_MAX = 4_096;

  private final Worker worker = new Worker("check", THREADS_MAX);
  private final Duration timeout;
  private final StopSignal stop;
  private volatile boolean closed;

  /**
   * A check that did not pass.
   *
   * @param reason the exit code or the timeout
   * @param output the beginning of both output streams, which can contain secrets
   */
  public record Failure(String reason, String output) {
    public String withOutput() {
      return output.isEmpty() ? reason : reason + ": " + output.replaceAll("\\s++", " ");
    }
  }

  /** Work that runs a check, and ends early if its result is no longer needed. */
  public interface Task<T> {
    public T run(BooleanSupplier cancelled) throws IOException, InterruptedException;
  }

  public ShellChecks(Duration timeout, StopSignal stop) {
    if (timeout.isZero()) {
      throw new IllegalArgumentException("--check-timeout: expected more than 0s");
    }
    this.timeout = timeout;
    this.stop = stop;
  }

  /** Refuses a command that cannot run here, or that would always pass. */
  public static void validate(String option, @Nullable String command) {
    if (command != null) {
      Watchdog.requireSupport();
      if (command.isBlank()) {
        throw new IllegalArgumentException(option + ": expected a command, found an empty text");
      }
    }
  }

  /** Runs a task in the background. */
  public <T> CompletableFuture<T> start(Task<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    worker.execute(
        () -> {
          try {
            if (!result.isCancelled()) {
              result.complete(task.run(result::isCancelled));
            }
          } catch (IOException | InterruptedException | RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** Runs a command with {@code sh -c}. Kills it after the timeout, or when it is cancelled. */
  public Optional<Failure> run(
      String command, Map<String, String> variables, BooleanSupplier cancelled)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", command)
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true);
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try (ChildProcess child =
        new ChildProcess(builder, variables, ChildProcess.Daemons.SURVIVE_EXIT, null, stop)) {
      Deadline end = Deadline.after(timeout, System::nanoTime);
      boolean runs;
      do {
        child.pause();
        runs = child.isAlive();
        byte[] more = child.readOutput();
        output.write(more, 0, Math.min(more.length, OUTPUT_BYTES_MAX - output.size()));
      } while (runs && !end.hasPassed() && !closed && !cancelled.getAsBoolean());
      if (!runs && child.exitCode() == ExitCodes.OK) {
        return Optional.empty();
      }
      String reason =
          !runs
              ? "exit code " + child.exitCode()
              : end.hasPassed() ? "no result within " + timeout.toMillis() + " ms" : "cancelled";
      return Optional.of(new Failure(reason, output.toString(StandardCharsets.UTF_8).strip()));
    }
  }

  /** Kills the running commands. */
  @Override
  public void close() {
    closed = true;
    worker.finish(stop.timeLeft());
  }
}
