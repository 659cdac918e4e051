package io.quorate.server.cli.znode;

import io.quorate.client.Znode;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate get}. */
@Command(
    name = "get",
    header = "Print the data of a znode",
    footer = "quorate get /greeting",
    description = "Prints the data of a znode and a line end.")
@Traits(group = Traits.Group.ZNODES)
public final class GetCommand extends Subcommand {

  @Parameters(paramLabel = "PATH")
  private String path = "";

  @Option(names = "--raw", description = "Print only the bytes of the data.")
  private boolean raw;

  @Option(names = "--linearizable", description = QuorateCommand.LINEARIZABLE)
  private boolean linearizable;

  @Override
  public Integer call() throws InterruptedException {
    Znode znode = quorate.client.connect().get(path, QuorateCommand.consistency(linearizable));
    byte[] data = znode.data();
    if (data != null) {
      context().out().write(data, 0, data.length);
    }
    if (!raw) {
      quorate.print("");
    }

    return ExitCodes.OK;
  }
}
