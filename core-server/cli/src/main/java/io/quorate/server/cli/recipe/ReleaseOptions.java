package io.quorate.server.cli.recipe;

import io.quorate.client.NoAuthException;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.supervision.ShellChecks;
import io.quorate.server.json.JsonLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options, the rollout and the output of all commands that make a release. */
final class ReleaseOptions {
  /** Linux limits the size of an environment variable. */
  private static final int NAMES_MAX = 300;

  @Option(
      names = {"-m", "--message"},
      paramLabel = "TEXT",
      description = "The reason for the release.")
  private @Nullable String message;

  @Option(
      names = "--dry-run",
      description =
          "Show the difference, ask the running processes, and store nothing. The exit code is 3"
              + " for a difference that none refuses.")
  private boolean dryRun;

  @Option(
      names = "--without-evidence",
      paramLabel = "NAMES",
      description =
          "Keys or applications that may pass without evidence, such as a key whose code comes"
              + " later. The history shows the release as unproven.")
  private List<String> withoutEvidence = new ArrayList<>();

  @Option(
      names = "--overrule",
      paramLabel = "PROCESS",
      description = "Ignore the answers of one process, and keep the stages for the others.")
  private List<String> overruled = new ArrayList<>();

  @Option(
      names = "--restart",
      paramLabel = "COMMAND",
      description =
          "Shell command that restarts the process on QUORATE_HOST, to try a value that it reads"
              + " only at its start.")
  private @Nullable String restart;

  @Option(
      names = "--restart-identity",
      paramLabel = "IDENTITY",
      description =
          "Login for whose processes --restart may run, such as user:shop or unauthenticated. Can"
              + " be repeated. A policy can name them too.")
  private List<String> restartable = new ArrayList<>();

  @Option(
      names = "--restart-only-instance",
      description = "Let --restart stop an application that runs on only one host.")
  private boolean restartsOnlyInstance;

  @Option(
      names = "--restart-timeout",
      paramLabel = "DURATION",
      description = "Time to wait for a start, and then for its readiness; default 3m.")
  private Duration restartTimeout = Rollout.RESTART_TIMEOUT;

  @Option(
      names = "--force",
      description =
          "Store without asking and without stages, also under a policy. The history shows this.")
  private boolean force;

  @Option(
      names = "--deadline",
      paramLabel = "DURATION",
      description = "Time that the processes have for each answer; default 5s.")
  private @Nullable Duration deadline;

  @Mixin private StageOptions stages = new StageOptions();

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description =
          "Shell command that runs at the end of each stage, with QUORATE_STAGE and"
              + " QUORATE_PROCESSES. A failure withdraws the values.")
  private @Nullable String check;

  @Option(
      names = "--check-timeout",
      paramLabel = "DURATION",
      description = "Time after which the check counts as failed; default and maximum 1m.")
  private Duration checkTimeout = Rollout.CHECK_TIMEOUT;

  @Option(
      names = "--json",
      description = "Print one line of JSON, and the progress on standard error.")
  private boolean json;

  /**
   * What a command is about to change.
   *
   * @param conflicts the changes that would overwrite a change since the last apply
   * @param unmanaged the values that stay although the folder does not have them
   */
  record Plan(List<ConfigDiff> changes, List<String> conflicts, List<String> unmanaged) {}

  /**
   * The JSON of a command.
   *
   * @param release null if nothing was stored
   * @param rollout null if the command could not ask the processes
   */
  record Result(
      @Nullable Long release,
      List<ConfigDiff> changes,
      List<String> conflicts,
      List<String> unmanaged,
      @Nullable RolloutStatus rollout) {}

  /** Adds names that may pass without evidence. */
  void excuse(List<String> names) {
    withoutEvidence.addAll(names);
  }

  boolean isDryRun() {
    return dryRun;
  }

  /** Releases a draft and returns the exit code. Only a dry run and JSON show the data. */
  int run(QuorateCommand quorate, Releases releases, Draft draft) throws InterruptedException {
    List<ConfigDiff> changes =
        dryRun || json ? ConfigDiff.of(releases, draft.changes()) : List.of();
    Plan plan = new Plan(changes, List.of(), List.of());
    show(quorate, plan);
    return report(quorate, plan, release(quorate, releases, draft));
  }

  void show(QuorateCommand quorate, Plan plan) {
    if (!json) {
      plan.changes().stream().flatMap(ConfigDiff::lines).forEach(quorate::print);
      plan.conflicts().forEach(path -> say(quorate, "Changed outside this folder: " + path));
      plan.unmanaged()
          .forEach(path -> say(quorate, "Only on the servers, and kept without --prune: " + path));
    }
  }

  /** Runs the rollout and prints its progress. Returns null for a dry run that may not ask. */
  @Nullable RolloutStatus release(QuorateCommand quorate, Releases releases, Draft draft)
      throws InterruptedException {
    String command = check;
    String restartCommand = restart;
    ShellChecks.validate("--check", command);
    ShellChecks.validate("--restart", restartCommand);
    if (checkTimeout.compareTo(Rollout.CHECK_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "--check-timeout: expected at most 1m. Use --observe to watch a stage for longer.");
    }
    Rollout rollout = (message == null ? draft : draft.message(message)).rollout();
    stages.parse().ifPresent(rollout::stages);
    Optional.ofNullable(deadline).ifPresent(rollout::deadline);
    // A comma can separate names, or belong to the folder of a profile.
    withoutEvidence.forEach(
        list ->
            rollout
                .withoutEvidence(list.strip())
                .withoutEvidence(list.strip().split("\\s*,\\s*", -1)));
    rollout.restartTimeout(restartTimeout);
    overruled.forEach(rollout::overrule);
    if (restartsOnlyInstance) {
      rollout.restartOnlyInstance();
    }
    if (dryRun) {
      rollout.dryRun();
    } else if (force) {
      rollout.force();
    }
    StopSignal stop = quorate.context().stop();
    try (ShellChecks checks = new ShellChecks(checkTimeout, stop);
        ShellChecks restarts = new ShellChecks(restartTimeout, stop)) {
      if (restartCommand != null) {
        rollout.restart(
            process ->
                restarts.start(
                    cancelled ->
                        require(
                            restarts.run(
                                restartCommand,
                                Map.of(
                                    "QUORATE_HOST",
                                    process.host(),
                                    "QUORATE_APPLICATION",
                                    process.application()),
                                cancelled),
                            quorate)),
            restartable.toArray(String[]::new));
      }
      if (command != null) {
        rollout.check(
            status ->
                checks.start(
                    cancelled ->
                        require(checks.run(command, variables(status), cancelled), quorate)));
      }
      stop.arm();
      return await(rollout.onProgress(printer(quorate, releases.root())).start(), stop);
    } catch (NoAuthException e) {
      if (!dryRun) {
        throw e;
      }
      say(
          quorate,
          "Unchecked: no process was asked, because that needs the permission to write these"
              + " values. Nothing was changed.");
      return null;
    }
  }

  private static RolloutStatus await(Rollout rollout, StopSignal stop) throws InterruptedException {
    CompletableFuture<?> end = rollout.awaitAsync();
    while (!end.isDone() && !stop.isRequested()) {
      stop.pause();
    }
    if (!end.isDone()) {
      rollout.abort();
    }
    return rollout.await();
  }

  private static Map<String, String> variables(RolloutStatus status) {
    return Map.of(
        "QUORATE_ROLLOUT",
        status.id(),
        "QUORATE_STAGE",
        String.valueOf(status.stage()),
        "QUORATE_STAGES",
        String.valueOf(status.stages().size()),
        "QUORATE_PROCESSES",
        status.processes().stream()
            .filter(it -> it.state() == RolloutStatus.State.CHOSEN)
            .limit(NAMES_MAX)
            .map(RolloutStatus.Mark::name)
            .collect(Collectors.joining("\n")));
  }

  /** Other clients can read the reason, so only this terminal gets the output of the check. */
  private static boolean require(Optional<ShellChecks.Failure> failure, QuorateCommand quorate) {
    if (failure.isPresent()) {
      failure.get().output().lines().map(TextTable::printable).forEach(quorate::remark);
      throw new CommandFailure(failure.get().reason());
    }
    return true;
  }

  private Consumer<RolloutStatus> printer(QuorateCommand quorate, String root) {
    AtomicInteger printed = new AtomicInteger();
    return status -> {
      List<String> news =
          status.lines().stream().skip(printed.getAndSet(status.lines().size())).toList();
      news.forEach(line -> say(quorate, line));
      // A key that a process reads at its start, such as a password, must be tried by a restart.
      List<String> excusable =
          status.missingEvidence().stream()
              .filter(it -> !status.unprovenKeys().contains(it))
              .toList();
      if (status.phase() == RolloutStatus.Phase.ENDED && !excusable.isEmpty()) {
        say(
            quorate,
            "Check the spelling, and that the code which reads it is running. To store it untried,"
                + " repeat the command with --without-evidence "
                + String.join(" --without-evidence ", excusable));
      }
      if (status.phase() == RolloutStatus.Phase.WAITING && !news.isEmpty()) {
        say(
            quorate,
            "Keep this command running. To go on: quorate config approve %s %s --stage %d"
                .formatted(root, status.id(), status.stage()));
      }
    };
  }

  private void say(QuorateCommand quorate, String line) {
    (json ? quorate.context().err() : quorate.context().out()).println(TextTable.printable(line));
  }

  /** Prints the JSON if it is wanted, and returns the exit code. */
  int report(QuorateCommand quorate, Plan plan, @Nullable RolloutStatus status) {
    if (json) {
      quorate.print(
          JsonLine.of(
              new Result(
                  status == null || status.release() == 0 ? null : Long.valueOf(status.release()),
                  plan.changes(),
                  plan.conflicts(),
                  plan.unmanaged(),
                  status)));
    }
    if (status == null || status.succeeded()) {
      boolean differs = !plan.changes().isEmpty() || !plan.unmanaged().isEmpty();
      return dryRun && differs ? ExitCodes.DIFFERENT : ExitCodes.OK;
    }
    boolean stopped = quorate.context().stop().isRequested();
    return switch (status.outcome()) {
      case REFUSED -> stopped ? ExitCodes.INTERRUPTED : ExitCodes.FAILED;
      case ROLLED_BACK -> stopped ? ExitCodes.INTERRUPTED : ExitCodes.ROLLED_BACK;
      case FAILED -> ExitCodes.STORED_BUT_FAILED;
      default -> ExitCodes.UNAVAILABLE;
    };
  }
}
