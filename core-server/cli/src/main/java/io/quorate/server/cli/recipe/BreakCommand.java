package io.quorate.server.cli.recipe;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.lock.internal.Break;
import io.quorate.recipes.lock.internal.Claim;
import io.quorate.recipes.lock.internal.GrantedRequest;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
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
      "Removes one holder of a lock, of permits, of a leadership, of an item of a partitioner or of"
          + " the run of a job. The next holder begins after the session timeout of the former one,"
          + " whose safe time has ended by then.",
      "The exit code is 1 if no holder has the token, or if it uses another library, such as"
          + " Curator."
    })
@Traits(group = Traits.Group.LOCKS)
public final class BreakCommand extends Subcommand {
  private static final String AT_ONCE = "The next holder can begin at once.";
  private static final String CHOOSE = "choose the holder to remove:\n";

  @Parameters(
      paramLabel = "PATH",
      description = "Path of the lock, semaphore, election, partitioner or job.")
  private String path = "";

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description =
          "The token of the holder, as quorate who shows it. Without it, this command lists the"
              + " tokens.")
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
    List<Claim> claims = client.join(Claim.all(client, path));
    Claim claim =
        claims.stream()
            .filter(it -> token != null && it.isHeld() && it.token() == token)
            .findFirst()
            .orElse(null);
    if (claim != null) {
      breakClaim(client, claim);
    } else if (claims.isEmpty() || meansARequest(client)) {
      breakRequest(client);
    } else if (unsafe && token == null && !claims.stream().allMatch(Claim::isHeld)) {
      for (Claim placeholder : claims.stream().filter(it -> !it.isHeld()).toList()) {
        client.join(new Break(client, path).remove(placeholder));
      }
      quorate.print(AT_ONCE);
    } else {
      throw new CommandFailure(
          claims.stream()
              .map(
                  it ->
                      TextTable.printable(
                          it.isHeld()
                              ? "  --token " + it.token() + " for " + it
                              : "  " + it.path() + " is broken already"))
              .collect(Collectors.joining("\n", CHOOSE, "")));
    }
    return ExitCodes.OK;
  }

  /** The name of a job's runner or of a partitioner's member can end like that of a request. */
  private boolean meansARequest(QuorateClient client) throws InterruptedException {
    return client.join(GrantedRequest.all(client, path)).stream()
        .anyMatch(it -> it.entry().isKnown() || Objects.equals(token, it.znode().stat().czxid()));
  }

  private void breakClaim(QuorateClient client, Claim claim) throws InterruptedException {
    Break action = new Break(client, path);
    String next = AT_ONCE;
    if (unsafe) {
      client.join(action.remove(claim));
    } else {
      next = after(client.join(action.safely(claim)));
    }
    quorate.print(TextTable.printable("Removed " + claim + "."));
    quorate.print(next);
  }

  private static String after(Duration pause) {
    return "The next holder can begin in " + pause.toMillis() + " ms at the earliest.";
  }

  private void breakRequest(QuorateClient client) throws InterruptedException {
    Break action = new Break(client, path);
    GrantedRequest holding =
        token == null ? null : client.join(GrantedRequest.withToken(client, path, token));
    String next;
    if (unsafe) {
      client.join(action.unsafely(holding));
      next = AT_ONCE;
    } else if (holding == null) {
      throw new CommandFailure(
          RecallCommand.holders(quorate, path).stream()
              .map(GrantedRequest::holder)
              .map(each -> TextTable.printable("  --token " + each.fencingToken() + " for " + each))
              .collect(Collectors.joining("\n", CHOOSE, "")));
    } else {
      next = after(client.join(action.safely(holding)));
    }
    if (holding != null) {
      quorate.print(TextTable.printable("Removed " + holding.holder() + "."));
    }
    quorate.print(next);
  }
}
