package io.quorate.server.cli.recipe;

import io.quorate.client.ConnectionState;
import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Documents;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.internal.Backoff;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.Failures;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.supervision.ChildProcess;
import io.quorate.server.cli.supervision.Watchdog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate config watch}. One thread writes the file and runs the command, so the file never
 * changes during a reload. Of the values that arrive meanwhile, only the newest is written.
 */
final class ConfigWatch {
  private static final Duration RETRY_FIRST = Duration.ofSeconds(1);
  private static final Duration RETRY_LONGEST = Duration.ofMinutes(1);

  @Parameters(index = "0", paramLabel = "PATH", description = "Path of the value.")
  private String path = "/";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      preprocessor = ChildProcess.AllWords.class,
      description = "Command that reloads the file, after --.")
  private @Nullable List<String> command = new ArrayList<>();

  @Option(
      names = "--file",
      required = true,
      paramLabel = "FILE",
      description = "File to replace. If it does not exist, it is created with the mode 0600.")
  private Path file = Path.of("");

  @Option(
      names = "--reload-interval",
      paramLabel = "DURATION",
      description = "Minimum pause between two reloads; default 1s.")
  private Duration reloadInterval = Duration.ofSeconds(1);

  @Option(
      names = "--reload-timeout",
      paramLabel = "DURATION",
      description = "Time after which the command is ended and counts as failed; default 1m.")
  private Duration reloadTimeout = Duration.ofMinutes(1);

  @Option(names = "--allow-empty", description = "Let an empty value empty the file.")
  private boolean allowEmpty;

  @Option(names = "--key", paramLabel = "FILE", description = ConfigSecrets.KEY)
  private List<Path> keys = new ArrayList<>();

  private record Content(byte[] bytes, boolean hasSecret) {}

  void run(QuorateCommand quorate) throws IOException, InterruptedException {
    if (command != null && !command.isEmpty()) {
      Watchdog.requireSupport();
    }
    Consumer<String> report =
        message ->
            quorate
                .context()
                .err()
                .println("quorate config watch: " + TextTable.printable(message));
    Secrets secrets = Secrets.read(keys);
    Codec<Content> codec =
        Codec.of("the content of the file", Content::bytes, stored -> decrypt(stored, secrets));
    ConfigFile target = new ConfigFile(file);
    target.checkWritable();
    QuorateClient client = quorate.client.connect();
    client.get(path); // the recipe would wait forever for a wrong path or a missing permission
    StopSignal stop = quorate.context().stop();
    stop.arm();
    AtomicReference<@Nullable Content> newest = new AtomicReference<>();
    try (Config<Content> config = quorate.recipes().config(path, codec).withoutDecryption();
        Subscription outages =
            client.onStateChange(
                state ->
                    report.accept(
                        state == ConnectionState.CONNECTED
                            ? "connected"
                            : file + " can be outdated: " + client.describeConnection()))) {
      config.validate(this::refuseEmpty).start();
      config.onChange(newest::set);
      config.onProblem(problem -> report.accept(file + " is kept: " + describe(problem)));
      Content tried = null;
      int failures = 0;
      Deadline retry = Deadline.after(Duration.ZERO, System::nanoTime);
      while (!stop.isRequested()) {
        Content value = newest.get();
        if (value == null || (value.equals(tried) && (failures == 0 || !retry.hasPassed()))) {
          stop.pause();
          continue;
        }
        tried = value;
        try {
          apply(value, target, stop, report);
          failures = 0;
        } catch (IOException | CommandFailure e) {
          Duration pause =
              Backoff.after(failures++, RETRY_FIRST, RETRY_LONGEST, client.spi()::nextLong);
          retry = Deadline.after(pause, System::nanoTime);
          report.accept(Failures.describe(e) + "; trying again in " + pause.toMillis() + " ms");
        }
        stop.await(reloadInterval);
      }
    }
  }

  private Content decrypt(byte[] stored, Secrets secrets) {
    String name = Documents.formatOf(path) == Documents.Format.TEXT ? file.toString() : path;
    byte[] plain = secrets.decrypt(name, stored, secret -> secret);
    return new Content(plain, !Arrays.equals(plain, stored));
  }

  /** The recipe's message for a missing znode gives advice for Java. */
  private String describe(QuorateException problem) {
    return problem instanceof InvalidValueException && problem.getCause() == null
        ? path + " does not exist"
        : Failures.describe(problem);
  }

  private void refuseEmpty(Content value) {
    if (value.bytes().length == 0 && !allowEmpty) {
      throw new IllegalArgumentException("it is empty. Use --allow-empty to accept that");
    }
  }

  private void apply(Content value, ConfigFile target, StopSignal stop, Consumer<String> report)
      throws IOException, InterruptedException {
    if (value.hasSecret()) {
      target.checkNotPublic();
    }
    if (!target.contains(value.bytes())) {
      target.replace(value.bytes());
      report.accept("wrote " + value.bytes().length + " bytes to " + file);
    }
    if (target.needsReload() && (command == null || command.isEmpty() || reload(command, stop))) {
      target.reloaded();
    }
  }

  /** Returns false if this process was asked to stop before the command had finished. */
  private boolean reload(List<String> words, StopSignal stop)
      throws IOException, InterruptedException {
    Deadline timeout = Deadline.after(reloadTimeout, System::nanoTime);
    try (ChildProcess child =
        new ChildProcess(words, Map.of(), ChildProcess.Daemons.SURVIVE, null, stop)) {
      while (child.isAlive() && !timeout.hasPassed() && !stop.isRequested()) {
        child.pause();
      }
      if (child.isAlive()) {
        child.end(ChildProcess.GRACE);
        if (stop.isRequested()) {
          return false;
        }
        throw failure("did not finish within " + reloadTimeout.toMillis() + " ms");
      }
      if (child.exitCode() != ExitCodes.OK) {
        throw failure("failed with the exit code " + child.exitCode());
      }
      return true;
    }
  }

  private CommandFailure failure(String reason) {
    return new CommandFailure(ExitCodes.FAILED, "the reload of " + file + " " + reason);
  }
}
