package io.quorate.server.cli.recipe;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Term;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.supervision.ChildProcess;
import io.quorate.server.cli.supervision.SupervisingCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate elect}. */
@Command(
    name = "elect",
    header = "Run a command only on the elected leader",
    footer = "quorate elect /leaders/billing -- ./export-invoices.sh",
    description = {
      "Takes part in an election, and runs a command only while it leads.",
      "When the leadership ends, this process ends the command, becomes a candidate again, and"
          + " restarts the command in its next term. When the command exits, this process leaves"
          + " the election and returns the exit code of the command. The environment variable"
          + " QUORATE_ELECTION contains the path, and QUORATE_FENCING_TOKEN a number that grows"
          + " with each term."
    })
@Traits(group = Traits.Group.LOCKS, logs = true)
public final class ElectCommand extends SupervisingCommand {
  /** SIGKILL has this long to take effect, before a warning reports a slow hand-over. */
  private static final Duration HAND_OVER_MARGIN = Duration.ofSeconds(10);

  /** Held while the command runs. The next leader waits for it. */
  private final Semaphore running = new Semaphore(1, true);

  /** The token of the last term in which the command ran; 0 before the first term. */
  private long lastToken;

  @Parameters(index = "0", paramLabel = "PATH", description = "Path of the election.")
  private String path = "/";

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Name of this candidate; default: the name of this process.")
  private @Nullable String id;

  @Override
  protected int supervise() throws IOException, InterruptedException {
    QuorateClient client = connect("quorate elect");
    LeaderLatch latch =
        Quorate.on(client)
            .leader(path, id == null ? client.clientName() : id)
            .handOver(grace().plus(HAND_OVER_MARGIN))
            .onDeposed(term -> awaitEndOfCommand());
    client.sync(); // the recipe would wait forever for a wrong address
    stop().arm();
    latch.start();
    try {
      return campaign(latch);
    } finally {
      awaitBriefly(latch.closeAsync(), "the resignation");
    }
  }

  private int campaign(LeaderLatch latch) throws IOException, InterruptedException {
    while (!stop().isRequested()) {
      Optional<QuorateException> problem = latch.problem();
      if (lastToken == 0 && problem.isPresent()) {
        throw problem.get(); // the recipe logs later problems, and retries
      }
      OptionalInt exitCode = leadIfElected(latch);
      if (exitCode.isPresent()) {
        return ofService(exitCode.getAsInt());
      }
      stop().pause();
    }
    return ExitCodes.OK;
  }

  private OptionalInt leadIfElected(LeaderLatch latch) throws IOException, InterruptedException {
    running.acquireUninterruptibly();
    try {
      Term term = latch.term().orElse(null);
      if (term == null || term.fencingToken() == lastToken) {
        return OptionalInt.empty();
      }
      lastToken = term.fencingToken();
      String what = "leadership of %s with token %s".formatted(path, lastToken);
      report(what + " begins");
      OptionalInt exitCode =
          runHolding(
              term, what, "QUORATE_ELECTION", () -> !latch.isLeader(), ChildProcess.Daemons.END);
      if (exitCode.isEmpty()) {
        var unused = term.releaseAsync(); // the latch then queues again
      }
      return exitCode;
    } finally {
      running.release();
    }
  }

  private void awaitEndOfCommand() {
    running.acquireUninterruptibly();
    running.release();
  }
}
