package io.quorate.server.cli.recipe;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.server.cli.command.Traits;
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
      "quorate lock --timeout 10s /locks/backup -- ./backup.sh"
    },
    description = {
      "Runs a command while it holds a lock, and ends the command when the lock is lost.",
      "The environment variable QUORATE_LOCK contains the path of the lock, and"
          + " QUORATE_FENCING_TOKEN a number that grows with each holder. The exit code is that"
          + " of the command, or 1 if the lock was not available in time, was lost, or was"
          + " released by --yield."
    })
@Traits(group = Traits.Group.LOCKS, logs = true)
public final class LockCommand extends SupervisingCommand {
  @Parameters(index = "0", paramLabel = "PATH", description = "Path of the lock.")
  private String path = "/";

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "Maximum time to wait for the lock; default: no limit.")
  private Duration wait = Duration.ofDays(3650);

  @Option(names = "--wait", hidden = true)
  private @Nullable Duration likeFlock;

  @Option(
      names = "--yield",
      description =
          "End the command when another client requests the lock, for example with quorate"
              + " recall.")
  private boolean yields;

  @Override
  protected int supervise() throws IOException, InterruptedException {
    stop().arm();
    QuorateClient client = connect("quorate lock");
    CompletableFuture<Grant> request =
        Quorate.on(client).lock(path).acquireAsync(likeFlock == null ? wait : likeFlock);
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
              ChildProcess.Daemons.SURVIVE_EXIT)
          .orElse(ExitCodes.FAILED);
    }
  }
}
