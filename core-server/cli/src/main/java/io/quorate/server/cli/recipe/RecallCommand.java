package io.quorate.server.cli.recipe;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.lock.internal.GrantedRequest;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate recall}. */
@Command(
    name = "recall",
    header = "Ask a lock holder to release, or a leader to step down",
    footer = "quorate recall /locks/backup",
    description = {
      "Asks the holders of a lock, of permits or of a leadership to release them, and prints each"
          + " holder. A holder may refuse.",
      "quorate lock --yield ends its command. The exit code is 1 if the lock is free, or if a"
          + " holder uses another library."
    })
@Traits(group = Traits.Group.LOCKS)
public final class RecallCommand extends Subcommand {

  @Parameters(paramLabel = "PATH", description = "Path of the lock, the semaphore or the election.")
  private String path = "";

  @Override
  public Integer call() throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    // A holder of another library ends the command, so it comes last.
    for (GrantedRequest each :
        holders(quorate, path).stream()
            .sorted(Comparator.comparing(it -> !it.listens()))
            .toList()) {
      client.join(each.recall(client));
      quorate.print(TextTable.printable("asked " + each.holder()));
    }
    return ExitCodes.OK;
  }

  /** Returns the holders of a path, and fails if there are none. */
  static List<GrantedRequest> holders(QuorateCommand quorate, String path)
      throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    List<GrantedRequest> holders = client.join(GrantedRequest.all(client, path));
    if (holders.isEmpty()) {
      throw new CommandFailure("nobody holds " + path + LocksCommand.hint(quorate, path));
    }
    return holders;
  }
}
