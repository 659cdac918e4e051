package io.quorate.server.cli.recipe;

import io.quorate.Quorate;
import io.quorate.client.ConnectionState;
import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.server.cli.command.ClientOptions;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.supervision.ChildProcess;
import io.quorate.server.cli.supervision.FileGuard;
import io.quorate.server.cli.supervision.ShellChecks;
import io.quorate.server.cli.supervision.Watchdog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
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

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description =
          "Shell command that validates a new value in the temporary file QUORATE_FILE. A failure"
              + " refuses the value.")
  private @Nullable String checkCommand;

  @Option(
      names = "--health",
      paramLabel = "COMMAND",
      description =
          "Shell command that tests the program each second during a stage. A failure rolls the"
              + " release back.")
  private @Nullable String healthCommand;

  @Option(
      names = "--check-timeout",
      paramLabel = "DURATION",
      description = "Time after which --check and --health count as failed; default 10s.")
  private Duration checkTimeout = Duration.ofSeconds(10);

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Name of this process in reports; default: host name and process id.")
  private @Nullable String name;

  @Option(
      names = "--application",
      paramLabel = "NAME",
      description = "Name of the program in reports.")
  private String application = "";

  @Option(
      names = "--label",
      paramLabel = "NAME=VALUE",
      description = "Label by which a stage can choose this process. Can be repeated.")
  private Map<String, String> labels = new LinkedHashMap<>();

  private record Content(byte[] bytes, boolean hasSecret) {}

  /**
   * A value on its way into the file.
   *
   * @param content null if no stored value has been usable yet
   */
  private record Delivery(
      @Nullable Content content, boolean isCandidate, CompletableFuture<Verdict> result) {}

  void run(QuorateCommand quorate) throws IOException, InterruptedException {
    if (!reloadCommand().isEmpty()) {
      Watchdog.requireSupport();
    }
    ShellChecks.validate("--check", checkCommand);
    ShellChecks.validate("--health", healthCommand);
    try (ShellChecks checks = new ShellChecks(checkTimeout, quorate.context().stop())) {
      new Watcher(quorate, checks).watch();
    }
  }

  private List<String> reloadCommand() {
    return command == null ? List.of() : command;
  }

  /** The state of the running command. */
  private final class Watcher implements Application {
    private final QuorateCommand quorate;
    private final ShellChecks checks;
    private final StopSignal stop;
    private final Secrets secrets = Secrets.read(keys);
    private final ConfigFile target;
    private final AtomicReference<@Nullable Delivery> waiting = new AtomicReference<>();

    /** The last stored value that could be decrypted. Confined to the thread of the reader. */
    private @Nullable Content stored;

    /** Exists while the file holds a candidate. Confined to the thread of the command. */
    private @Nullable FileGuard guard;

    private Deadline nextReload = Deadline.after(Duration.ZERO, System::nanoTime);

    Watcher(QuorateCommand quorate, ShellChecks checks) throws IOException {
      this.quorate = quorate;
      this.checks = checks;
      this.stop = quorate.context().stop();
      this.target = new ConfigFile(file);
    }

    void watch() throws IOException, InterruptedException {
      target.checkWritable();
      target.deleteOldChecks();
      withdrawAndReload(); // after a crash of the machine, even if no server answers
      ClientOptions options = quorate.client;
      QuorateClient client =
          options.connect(
              QuorateClient.builder(options.servers())
                  .clientName(name == null ? QuorateClientBuilder.defaultClientName() : name));
      client.get(path); // the reader would wait forever for a wrong path or a missing permission
      Quorate.on(client).identify(application, labels);
      stop.arm();
      try (ConfigReader reader = new ConfigReader(client, this).withoutChildren();
          Subscription outages =
              client.onStateChange(
                  state ->
                      report(
                          state == ConnectionState.CONNECTED
                              ? "connected"
                              : file + " can be outdated: " + client.describeConnection()))) {
        Optional.ofNullable(healthCommand).ifPresent(line -> reader.health(() -> probe(line)));
        deliverUntilStopped(reader.follow(path), client);
      } finally {
        withdrawAndReload();
      }
    }

    // ---- the calls of the reader

    @Override
    public CompletableFuture<Verdict> check(Values values) {
      Content before = stored;
      return checks.start(
          cancelled -> {
            try {
              Content content = open(values);
              validate(content, cancelled);
              boolean canTry = Watchdog.isSupported() && Files.exists(file);
              boolean isSame = before != null && Arrays.equals(before.bytes(), content.bytes());
              return Verdict.of(
                  Set.of(path),
                  isSame ? Use.SAME : canTry ? Use.LIVE : Use.START,
                  canTry,
                  checkCommand != null);
            } catch (CommandFailure e) {
              return Verdict.rejected(null, Texts.of(e));
            }
          });
    }

    /** Without a command, nothing shows that the program has read the file. */
    @Override
    public boolean hasUsed(Key key) {
      return !reloadCommand().isEmpty();
    }

    @Override
    public CompletableFuture<Verdict> apply(Values values) {
      CompletableFuture<Verdict> result = new CompletableFuture<>();
      try {
        Content content = open(values);
        stored = values.isCandidate() ? stored : content;
        waiting.set(new Delivery(content, values.isCandidate(), result));
      } catch (CommandFailure e) {
        result.complete(Verdict.rejected(null, Texts.of(e)));
        waiting.set(new Delivery(stored, false, result));
        report(file + " is kept: " + e.getMessage());
      }
      return result;
    }

    private Content open(Values values) {
      Znode znode = values.znodes().get(path);
      if (znode == null || values.refused().containsKey(path)) {
        throw new CommandFailure(
            values
                .refused()
                .getOrDefault(
                    path,
                    path
                        + (values.isCandidate()
                            ? " is still needed for " + file
                            : " does not exist")));
      }
      byte[] data = Objects.requireNonNullElse(znode.data(), new byte[0]);
      if (data.length == 0 && !allowEmpty) {
        throw new CommandFailure(
            path + ": it is empty. Use --allow-empty in 'config watch' to accept that");
      }
      try {
        String document =
            Documents.formatOf(path) == Documents.Format.TEXT ? file.toString() : path;
        byte[] plain = secrets.decrypt(document, data, secret -> secret);
        return new Content(plain, !Arrays.equals(plain, data));
      } catch (RuntimeException e) {
        throw new CommandFailure(path + ": " + FailureMessages.describe(e));
      }
    }

    // ---- checks, on any thread

    private void validate(Content content, BooleanSupplier cancelled)
        throws IOException, InterruptedException {
      if (content.hasSecret()) {
        target.checkNotPublic();
      }
      if (checkCommand != null) {
        Path copy = target.writeForCheck(content.bytes());
        try {
          Optional<String> fault = runCheck(checkCommand, copy, cancelled);
          if (fault.isPresent()) {
            throw new CommandFailure("the check of " + path + " failed (" + fault.get() + ")");
          }
        } finally {
          Files.deleteIfExists(copy);
        }
      }
    }

    private CompletableFuture<Map<String, String>> probe(String line) {
      return checks.start(
          cancelled ->
              runCheck(line, file.toAbsolutePath(), cancelled)
                  .map(fault -> Map.of("health command", fault))
                  .orElse(Map.of()));
    }

    /** Returns a failure in the form for a report, which must not quote the output. */
    private Optional<String> runCheck(String line, Path checked, BooleanSupplier cancelled)
        throws IOException, InterruptedException {
      Optional<ShellChecks.Failure> failed =
          checks.run(line, Map.of("QUORATE_FILE", checked.toString()), cancelled);
      failed.ifPresent(it -> report("a check failed: " + it.withOutput()));
      return failed.map(it -> it.reason() + "; see the log of the watcher");
    }

    // ---- the thread of the command

    private void deliverUntilStopped(ConfigReader reader, QuorateClient client)
        throws InterruptedException {
      int failures = 0;
      Deadline retry = null;
      while (!stop.isRequested()) {
        Delivery next = guard != null || nextReload.hasPassed() ? waiting.getAndSet(null) : null;
        if (next == null) {
          if (retry == null ? guard != null && !guard.isAlive() : retry.hasPassed()) {
            retry = null;
            reader.retry();
          }
          stop.pause();
          continue;
        }
        retry = null;
        try {
          deliver(next, client.sessionTimeout());
          next.result().complete(Verdict.VALID);
          failures = 0;
        } catch (IOException | CommandFailure e) {
          if (!stop.isRequested()) {
            Duration pause =
                Backoff.after(failures++, RETRY_FIRST, RETRY_LONGEST, client.spi()::nextLong);
            retry = Deadline.after(pause, System::nanoTime);
            boolean repeats = !next.isCandidate() && !next.result().isCancelled();
            report(
                FailureMessages.describe(e)
                    + (repeats ? "; trying again in " + pause.toMillis() + " ms" : ""));
            next.result().complete(Verdict.rejected(null, FailureMessages.describe(e)));
          }
        }
      }
    }

    private void deliver(Delivery delivery, Duration sessionTimeout)
        throws IOException, InterruptedException {
      Content content = delivery.content();
      BooleanSupplier obsolete = () -> stop.isRequested() || waiting.get() != null;
      if (!delivery.isCandidate()) {
        if (content != null && target.contains(content.bytes())) {
          target.deleteBackup(); // the candidate has been stored
        }
        if (withdraw() && (content == null || !target.contains(content.bytes()))) {
          reloadOrReport(); // the return must not depend on the check of another value
        }
      } else if (guard == null) {
        guard = target.backUp(sessionTimeout, reloadCommand(), reloadTimeout);
      } else if (!guard.isAlive()) {
        throw new CommandFailure("the helper process quorate-guard has ended");
      }
      if (content != null && content.hasSecret()) {
        target.checkNotPublic();
      }
      if (content != null && !target.contains(content.bytes())) {
        if (!delivery.isCandidate()) {
          validate(content, obsolete);
        }
        target.replace(content.bytes());
        nextReload = Deadline.after(reloadInterval, System::nanoTime);
        report(
            "wrote "
                + content.bytes().length
                + " bytes to "
                + file
                + (delivery.isCandidate() ? " for a stage" : ""));
      }
      reload(delivery.isCandidate() ? obsolete : stop::isRequested);
    }

    /** Returns whether the file held a candidate. */
    private boolean withdraw() throws IOException {
      boolean restored = target.restore();
      Optional.ofNullable(guard).ifPresent(FileGuard::close);
      guard = null;
      if (restored) {
        report("restored " + file + " after a stage");
      }
      return restored;
    }

    private void withdrawAndReload() throws IOException, InterruptedException {
      boolean wasGuarded = guard != null; // a signal can make the helper restore the file first
      if (withdraw() || wasGuarded) {
        reloadOrReport();
      }
    }

    private void reloadOrReport() throws InterruptedException {
      try {
        reload(() -> false);
      } catch (IOException | CommandFailure e) {
        report(FailureMessages.describe(e));
      }
    }

    private void reload(BooleanSupplier cancelled) throws IOException, InterruptedException {
      if (target.needsReload() && !reloadCommand().isEmpty()) {
        Deadline timeout = Deadline.after(reloadTimeout, System::nanoTime);
        try (ChildProcess child =
            new ChildProcess(reloadCommand(), Map.of(), ChildProcess.Daemons.SURVIVE, null, stop)) {
          while (child.isAlive() && !timeout.hasPassed() && !cancelled.getAsBoolean()) {
            child.pause();
          }
          if (child.isAlive()) {
            String reason =
                timeout.hasPassed()
                    ? "did not finish within " + reloadTimeout.toMillis() + " ms"
                    : "was cancelled";
            child.end(ChildProcess.GRACE);
            throw new CommandFailure("the reload of " + file + " " + reason);
          }
          if (child.exitCode() != ExitCodes.OK) {
            throw new CommandFailure(
                "the reload of " + file + " failed with the exit code " + child.exitCode());
          }
        } finally {
          nextReload = Deadline.after(reloadInterval, System::nanoTime);
        }
      }
      target.reloaded();
    }

    private void report(String message) {
      quorate.remark("quorate config watch: " + TextTable.printable(message));
    }
  }
}
