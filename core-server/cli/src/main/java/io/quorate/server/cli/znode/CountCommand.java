package io.quorate.server.cli.znode;

import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate count}. */
@Command(
    name = "count",
    header = "Count the znodes below a path",
    footer = "quorate count /config",
    description = "Prints the number of znodes below a path.")
@Traits(group = Traits.Group.ZNODES)
@KeepsData
public final class CountCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH", defaultValue = "/", description = QuorateCommand.ROOT)
  private String path = "";

  public CountCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws InterruptedException {
    quorate.print(Long.toString(quorate.client.connect().subtreeCount(path)));
    return ExitCodes.OK;
  }
}
