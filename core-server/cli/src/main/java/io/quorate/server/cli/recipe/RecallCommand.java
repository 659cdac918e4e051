package io.quorate.server.cli.recipe;

import io.quorate.recipes.LockHolder;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate recall}. */
@Command(
    name = "recall",
    header = "Ask the holder of a lock to release it",
    footer = "quorate recall /locks/backup",
    description = {
      "Asks the holder of a lock to release it, and prints the holder. The holder may keep it.",
      "quorate lock --yield ends its command. The exit code is 1 if the lock is free."
    })
@Traits(group = Traits.Group.LOCKS)
@KeepsData
public final class RecallCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH", description = "Path of the lock.")
  private String path = "";

  public RecallCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws InterruptedException {
    List<LockHolder> asked = quorate.recipes().lock(path).recall();
    if (asked.isEmpty()) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          "nobody holds lock "
              + path
              + LocksCommand.search(quorate.recipes(), path)
                  .hint("Locks", LocksCommand.Lock::path));
    }
    quorate.print(TextTable.printable("asked " + asked.get(0)));
    return ExitCodes.OK;
  }
}
