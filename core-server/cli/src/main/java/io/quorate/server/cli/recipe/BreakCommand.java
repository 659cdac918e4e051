package io.quorate.server.cli.recipe;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.lock.Break;
import io.quorate.recipes.internal.lock.GrantedRequest;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate break}. */
@Command(
    name = "break",
    header = "Take a lock away from its holder",
    footer = {
      "quorate break /locks/backup --token 947883171804872769",
      "quorate break /locks/backup --unsafe"
    },
    description = {
      "Removes one holder of a lock, of permits or of a leadership. The next holder begins after"
          + " the session timeout of the former one, whose safe time has ended by then.",
      "The exit code is 1 if no holder has the token, or if it uses another library, such as"
          + " Curator."
    })
@Traits(group = Traits.Group.LOCKS)
public final class BreakCommand extends Subcommand {

  @Parameters(paramLabel = "PATH", description = "Path of the lock, the semaphore or the election.")
  private String path = "";

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "The token of the holder, as quorate who shows it.")
  private @Nullable Long token;

  @Option(
      names = "--unsafe",
      description =
          "Let the next holder begin at once, although the former one may still work. Works for all"
              + " libraries. Without --token, it only ends the wait for former holders.")
  private boolean unsafe;

  @Override
  public Integer call() throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    Break action = new Break(client, path);
    GrantedRequest holding =
        token == null ? null : client.join(GrantedRequest.withToken(client, path, token));
    String next;
    if (unsafe) {
      client.join(action.unsafely(holding));
      next = "The next holder can begin at once.";
    } else if (holding == null) {
      throw new CommandFailure(
          RecallCommand.holders(quorate, path).stream()
              .map(GrantedRequest::holder)
              .map(each -> TextTable.printable("  --token " + each.fencingToken() + " for " + each))
              .collect(Collectors.joining("\n", "choose the holder to remove:\n", "")));
    } else {
      long millis = client.join(action.safely(holding)).toMillis();
      next = "The next holder can begin in " + millis + " ms at the earliest.";
    }
    if (holding != null) {
      quorate.print(TextTable.printable("Removed " + holding.holder() + "."));
    }
    quorate.print(next);
    return ExitCodes.OK;
  }
}
