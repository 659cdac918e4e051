package io.quorate.server.cli.backup;

import io.quorate.server.backup.Moment;
import io.quorate.server.backup.Survivors;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.statemachine.StateMachine;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate recover}. */
@Command(
    name = "recover",
    header = "Create an ensemble after the loss of a majority",
    footer = {
      "quorate recover old-data",
      "quorate recover old-data --data-dir data --accept-data-loss"
    },
    description = {
      "Creates the data directory of a new ensemble from the remaining servers, after a majority"
          + " is lost for good. Acknowledged writes can be lost. See docs/operations/backup.md.",
      "Without --accept-data-loss, it only lists what may be missing.",
      "Exit codes: 0 success; 1 nothing was written; 69 a directory cannot be used."
    })
@Traits(group = Traits.Group.OPERATE, connects = false)
public final class RecoverCommand extends Subcommand {

  @Parameters(
      arity = "1..*",
      paramLabel = "OLD_DATA_DIR",
      description = "Data directories of the stopped servers that remain. They are not changed.")
  private List<Path> directories = new ArrayList<>();

  @Mixin private final NewEnsembleOptions ensemble = new NewEnsembleOptions();

  @Option(
      names = "--at",
      paramLabel = "ZXID|TIME",
      description =
          "Leave out all later writes, for example an entry that cannot be applied. Default: the"
              + " end of the logs.")
  private @Nullable String at;

  @Option(names = "--accept-data-loss", description = "Write the new data directory.")
  private boolean accepted;

  @Override
  public Integer call() throws IOException {
    ensemble.check(accepted);
    Moment target = at == null ? Moment.END : Moment.parse(at);
    Survivors survivors = new Survivors(directories, target, context()::printPhase);
    PrintStream out = context().out();
    survivors.describe().forEach(out::println);
    out.println(survivors.saved());
    StateMachine state = survivors.saved().state();
    out.println("WARNING: the new ensemble may lack:");
    survivors.possibleLosses().forEach(loss -> out.println("  * " + loss));
    out.println("It may contain last writes that no client saw succeed.");
    out.println(
        "Its %d sessions end, and their %d ephemeral znodes are deleted."
            .formatted(state.sessions().count(), state.ephemeralCount()));
    if (!accepted) {
      throw new CommandFailure(
          "Nothing was written. If the other servers cannot come back, repeat the command with"
              + " --accept-data-loss.");
    }
    ensemble.create(state, survivors.epoch(), context());
    return ExitCodes.OK;
  }
}
