package io.quorate.server.cli.recipe;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.supervision.ChildProcess;
import io.quorate.server.cli.supervision.SupervisingCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate lock}. */
@Command(
    name = "lock",
    header = "Run a command while holding a lock",
    footer = {
      "quorate lock /locks/backup -- ./backup.sh --full",
      "quorate lock --timeout 10s /locks/backup -- ./backup.sh",
      "quorate lock --skip --min-hold 5m /locks/backup -- ./backup.sh"
    },
    description = {
      "Runs a command while it holds a lock, and ends the command when the lock is lost. It keeps"
          + " the lock until the background processes of the command have ended too.",
      "The environment variable QUORATE_LOCK contains the path of the lock, and"
          + " QUORATE_FENCING_TOKEN a number that grows with each holder. The exit code is that of"
          + " the command, 75 if the lock stayed busy, or 1 if it was lost or released by --yield."
    })
@Traits(group = Traits.Group.LOCKS, logs = true)
public final class LockCommand extends SupervisingCommand {
  @Parameters(index = "0", paramLabel = "PATH", description = "Path of the lock.")
  private String path = "/";

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "Maximum time to wait for the lock; default: no limit, or 0s with --skip.")
  private @Nullable Duration wait;

  @Option(names = "--wait", hidden = true)
  private @Nullable Duration likeFlock;

  @Option(
      names = "--yield",
      description =
          "End the command when another client requests the lock, for example with quorate"
              + " recall.")
  private boolean yields;

  @Option(
      names = "--skip",
      description =
          "If the lock is busy, print nothing and exit with 0. Other failures are reported.")
  private boolean skips;

  @Option(
      names = "--min-hold",
      paramLabel = "DURATION",
      description =
          "Keep the lock taken for at least this time after the grant, even if the command exits"
              + " earlier. A machine whose clock is late then does not repeat a scheduled command.")
  private Duration minHold = Duration.ZERO;

  @Option(
      names = "--leave-daemons",
      description =
          "Release the lock when the command exits, and let its background processes run on"
              + " without the lock.")
  private boolean leavesDaemons;

  private Duration timeout() {
    Duration given = likeFlock == null ? wait : likeFlock;
    return given != null ? given : skips ? Duration.ZERO : Duration.ofDays(3650);
  }

  @Override
  protected int supervise() throws IOException, InterruptedException {
    stop().arm();
    QuorateClient client = connect("quorate lock");
    CompletableFuture<Grant> request =
        Quorate.on(client).lock(path).minHold(minHold).acquireAsync(timeout());
    while (!request.isDone()) {
      if (stop().isRequested() && request.cancel(false)) {
        return ExitCodes.FAILED;
      }
      stop().pause();
    }
    try (Grant grant = client.join(request)) {
      AtomicBoolean recalled = new AtomicBoolean();
      grant.onRecall(() -> recalled.set(true));
      return runHolding(
              grant,
              "lock %s with token %s".formatted(path, grant.fencingToken()),
              "QUORATE_LOCK",
              () -> yields && recalled.get(),
              leavesDaemons ? ChildProcess.Daemons.SURVIVE_EXIT : ChildProcess.Daemons.AWAIT)
          .orElse(ExitCodes.FAILED);
    } catch (WaitTimeoutException busy) {
      if (skips) {
        return ExitCodes.OK;
      }
      throw new CommandFailure(ExitCodes.BUSY, String.valueOf(busy.getMessage()));
    }
  }
}
