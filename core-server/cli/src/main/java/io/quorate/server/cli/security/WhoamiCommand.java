package io.quorate.server.cli.security;

import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import picocli.CommandLine.Command;

/** {@code quorate whoami}. */
@Command(
    name = "whoami",
    header = "Print your identities",
    footer = {"quorate whoami", "quorate whoami --token-file billing.token"},
    description =
        "Prints the identities that the server sees for this command, one SCHEME:ID per line.")
@Traits(group = Traits.Group.SECURITY)
public final class WhoamiCommand extends Subcommand {

  @Override
  public Integer call() throws InterruptedException {
    quorate.client.connect().whoAmI().forEach(identity -> quorate.print(identity.toString()));
    return ExitCodes.OK;
  }
}
