package io.quorate.server.cli.znode;

import io.quorate.client.ZnodeAcl;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate get-acl}. */
@Command(
    name = "get-acl",
    header = "Print the access control list of a znode",
    footer = "quorate get-acl /config",
    description = {
      "Prints the access control list of a znode, one entry SCHEME:ID:PERMISSIONS per line.",
      "Permissions: c create children, d delete children, r read, w write, a replace this list.",
      "Without permission a, hashes of digests are shown as x."
    })
@Traits(group = Traits.Group.SECURITY)
public final class GetAclCommand extends Subcommand {

  @Parameters(paramLabel = "PATH")
  private String path = "";

  @Override
  public Integer call() throws InterruptedException {
    ZnodeAcl found = quorate.client.connect().getAcl(path);
    found.acl().forEach(entry -> quorate.print(TextTable.printable(AclText.of(entry))));
    return ExitCodes.OK;
  }
}
