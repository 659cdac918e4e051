package io.quorate.server.cli.supervision;

import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.recipes.Grant;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.supervision.ChildProcess.Daemons;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The options and rules with which {@code lock}, {@code elect} and {@code register} run a command.
 */
public abstract class SupervisingCommand extends Subcommand {
  /**
   * The command gets SIGTERM when the session is safe for only a fifth of its timeout. A failover
   * from a silent server leaves about a third, so it does not end the command.
   */
  private static final int NOTICE_DIVISOR = 5;

  /** The longest wait for a write on the way out. The end of the session cleans up anyway. */
  private static final Duration LAST_WRITE = Duration.ofSeconds(2);

  /** Processes that outlive their command only for this moment need no remark. */
  private static final Duration QUIET_WAIT = Duration.ofSeconds(1);

  private static final int ENDED_BY_SIGTERM = 128 + 15;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      preprocessor = ChildProcess.AllWords.class,
      description = "Command and arguments, after --.")
  private List<String> command = new ArrayList<>();

  @Option(
      names = "--session",
      paramLabel = "DURATION",
      description =
          "Time without contact after which the servers consider this process dead; default 10s."
              + " The servers limit this value.")
  private Duration session = Duration.ofSeconds(10);

  @Option(
      names = "--grace",
      paramLabel = "DURATION",
      description =
          "Maximum time that the command and its child processes have between SIGTERM and SIGKILL;"
              + " default 5s.")
  private Duration grace = ChildProcess.GRACE;

  @Override
  public final Integer call() throws IOException, InterruptedException {
    Watchdog.requireSupport();
    return supervise();
  }

  /** Connects, runs the command, and returns the exit code. */
  protected abstract int supervise() throws IOException, InterruptedException;

  /** Connects with the name of a process of this application. */
  protected QuorateClient connect(String application) throws InterruptedException {
    return quorate.client.connect(
        QuorateClient.builder(quorate.client.servers())
            .clientName(application + " on " + QuorateClientBuilder.defaultClientName())
            .sessionTimeout(session));
  }

  protected StopSignal stop() {
    return context().stop();
  }

  protected Duration grace() {
    return grace;
  }

  protected void report(String message) {
    quorate.remark(spec.qualifiedName() + ": " + TextTable.printable(message));
  }

  /** Starts the command without a grant. */
  protected ChildProcess startCommand() throws IOException {
    return new ChildProcess(command, Map.of(), Daemons.END, null, stop());
  }

  /**
   * Runs the command until it exits, this process is asked to stop, or the grant has to end.
   *
   * @param what names the grant in messages
   * @param variable the environment variable for the path of the grant
   * @param recalled whether to give the grant up for another client
   * @return the exit code; empty if the command did not begin, or was ended because of the grant
   */
  protected OptionalInt runHolding(
      Grant grant, String what, String variable, BooleanSupplier recalled, Daemons daemons)
      throws IOException, InterruptedException {
    while (grant.isHeld() && isAtRisk(grant) && !stop().isRequested()) {
      stop().pause();
    }
    if (!grant.isHeld()) {
      report(what + " was lost before the command began");
      return OptionalInt.empty();
    }
    if (stop().isRequested()) {
      return OptionalInt.empty();
    }
    Map<String, String> variables =
        Map.of(
            variable, grant.path(), "QUORATE_FENCING_TOKEN", String.valueOf(grant.fencingToken()));
    try (ChildProcess child =
        new ChildProcess(command, variables, daemons, grant::safeUntil, stop())) {
      try {
        return watch(child, grant, what, recalled, daemons == Daemons.AWAIT);
      } catch (CommandFailure survivors) {
        report(survivors.getMessage() + ". Until then, " + what + " stays taken.");
        while (grant.isHeld() && (child.isAlive() || child.hasLeftovers())) {
          child.pause();
        }
        throw survivors;
      }
    }
  }

  private OptionalInt watch(
      ChildProcess child, Grant grant, String what, BooleanSupplier recalled, boolean awaitsAll)
      throws IOException, InterruptedException {
    Deadline remark = null;
    boolean hasRemarked = false;
    while (true) {
      boolean exited = !child.isAlive();
      boolean lingers = exited && awaitsAll && child.hasLeftovers();
      String reason;
      if (!grant.isHeld() || child.isOutOfTime()) {
        reason = "is lost";
      } else if (lingers && stop().isRequested()) {
        child.end(grace);
        return OptionalInt.of(child.exitCode() == 0 ? ENDED_BY_SIGTERM : child.exitCode());
      } else if ((exited && !lingers) || stop().isRequested()) {
        return OptionalInt.of(finish(child));
      } else if (isAtRisk(grant)) {
        reason = "is about to be lost, because the servers do not answer";
      } else if (recalled.getAsBoolean()) {
        reason = "was asked for";
      } else {
        if (lingers && remark == null) {
          remark = Deadline.after(QUIET_WAIT, System::nanoTime);
        } else if (remark != null && remark.hasPassed() && !hasRemarked) {
          hasRemarked = true;
          report(
              "the command has exited; keeping %s until its background processes %s have ended"
                  .formatted(what, child.findRunning()));
        }
        child.pause();
        continue;
      }
      report(what + " " + reason + "; ending the command");
      child.end(grace);
      return OptionalInt.empty();
    }
  }

  private boolean isAtRisk(Grant grant) throws InterruptedException {
    Duration notice = quorate.client.connect().sessionTimeout().dividedBy(NOTICE_DIVISOR);
    return grant.safeUntil().remaining().compareTo(notice) <= 0;
  }

  /** Ends the command, or the processes that it has left behind, and returns its exit code. */
  protected int finish(ChildProcess child) throws IOException, InterruptedException {
    if (child.isAlive()) {
      child.end(grace);
    } else if (child.hasLeftovers()) {
      report(
          "the command has exited; ending the processes that it left behind. A daemon must stay in"
              + " the foreground.");
      child.end(grace);
    }
    return child.exitCode();
  }

  /** Returns the exit code of a service. As in systemd, a requested SIGTERM is no failure. */
  protected int ofService(int exitCode) {
    return stop().isRequested() && exitCode == ENDED_BY_SIGTERM ? ExitCodes.OK : exitCode;
  }

  /** Waits briefly for a write, and reports if the servers have not confirmed it. */
  protected void awaitBriefly(CompletableFuture<?> write, String what) throws InterruptedException {
    try {
      write.get(LAST_WRITE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      report("the servers have not confirmed " + what + "; it takes effect when the session ends");
    }
  }
}
