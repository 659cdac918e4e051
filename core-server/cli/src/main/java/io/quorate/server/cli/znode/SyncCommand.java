package io.quorate.server.cli.znode;

import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import picocli.CommandLine.Command;

/** {@code quorate sync}. */
@Command(
    name = "sync",
    header = "Wait until the server has all earlier writes",
    footer = "quorate sync",
    description = {
      "Waits until the server has applied every write that was acknowledged before.",
      "The exit code is 69 if there is no quorum in time."
    })
@Traits(group = Traits.Group.ZNODES)
public final class SyncCommand extends Subcommand {

  @Override
  public Integer call() throws InterruptedException {
    quorate.client.connect().sync();
    return ExitCodes.OK;
  }
}
