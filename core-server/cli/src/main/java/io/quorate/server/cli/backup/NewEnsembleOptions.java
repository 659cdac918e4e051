package io.quorate.server.cli.backup;

import io.quorate.data.internal.Zxid;
import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.statemachine.StateMachine;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the last step that {@code restore} and {@code recover} share. */
final class NewEnsembleOptions {
  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "New data directory for the voter with the lowest id.")
  @Nullable Path dataDir;

  @Option(
      names = "--above",
      paramLabel = "ZXID|TOKEN",
      description =
          "Continue above this zxid or fencing token. Needed only if a clock is or was wrong.")
  private @Nullable String above;

  /** Fails early, because reading the state can take long. */
  void check(boolean writes) throws IOException {
    aboveZxid();
    if (dataDir != null) {
      NewEnsemble.requireEmpty(dataDir);
    } else if (writes) {
      throw new IllegalArgumentException("--data-dir is missing");
    }
  }

  private long aboveZxid() {
    if (above != null && !above.matches("0x[0-7]?\\p{XDigit}{1,15}|[1-9][0-9]{0,18}")) {
      throw new IllegalArgumentException(
          "--above: expected a zxid such as 0x300000a1f or a decimal fencing token, found "
              + above);
    }
    return above == null ? Zxid.NONE : Long.decode(above);
  }

  /**
   * Creates the data directory.
   *
   * @param knownEpoch the highest epoch that the old ensemble is known to have begun
   */
  void create(StateMachine state, long knownEpoch, CliContext context) {
    Path directory = Objects.requireNonNull(dataDir);
    long epoch =
        NewEnsemble.epochAfter(
            Math.max(knownEpoch, Zxid.epoch(state.appliedZxid())),
            state.logTimeMillis(),
            aboveZxid(),
            Instant.now());
    String ended =
        "ended %d sessions with %d ephemeral znodes"
            .formatted(state.sessions().count(), state.ephemeralCount());
    NewEnsemble.begin(state, epoch);
    NewEnsemble.write(state, true, directory, context::printPhase);
    PrintStream out = context.out();
    out.println(ended);
    out.println(
        "wrote %s with digest %016x; zxids continue above %s"
            .formatted(directory, state.digest(), Zxid.format(state.appliedZxid())));
    out.println("New fencing tokens are greater than " + state.appliedZxid() + ".");
    out.print(
        """
        Next:
          1. Make sure that no old server can run, and give the new ones a new peer.secret.
          2. Start the voter with the lowest id on this directory, and the others on empty ones.
             They wait for session.timeout.max (default 60s), so that clients give up old locks.
        """);
  }
}
