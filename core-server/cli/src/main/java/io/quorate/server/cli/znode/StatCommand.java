package io.quorate.server.cli.znode;

import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate stat}. */
@Command(
    name = "stat",
    header = "Print the versions, times and size of a znode",
    footer = "quorate stat /greeting",
    description = "Prints the stat of a znode, one field per line.")
@Traits(group = Traits.Group.ZNODES)
public final class StatCommand extends Subcommand {

  @Parameters(paramLabel = "PATH")
  private String path = "";

  @Option(names = "--linearizable", description = QuorateCommand.LINEARIZABLE)
  private boolean linearizable;

  @Mixin private Display display = new Display();

  @Override
  public Integer call() throws InterruptedException {
    display.show(
        context(),
        () ->
            quorate
                .client
                .connect()
                .exists(path, QuorateCommand.consistency(linearizable))
                .map(stat -> StatView.of(path, stat))
                .orElseThrow(() -> new CommandFailure("stat " + path + ": no such znode")));
    return ExitCodes.OK;
  }
}
