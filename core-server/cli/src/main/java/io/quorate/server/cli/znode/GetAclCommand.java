package io.quorate.server.cli.znode;

import io.quorate.client.ZnodeAcl;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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
@KeepsData
public final class GetAclCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH")
  private String path = "";

  @Option(
      names = {"-s", "--stat"},
      description = QuorateCommand.STAT)
  private boolean stat;

  public GetAclCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws InterruptedException {
    ZnodeAcl found = quorate.client.connect().getAcl(path);
    found.acl().forEach(entry -> quorate.print(TextTable.printable(AclText.of(entry))));
    if (stat) {
      StatView.print(quorate, path, found.stat());
    }
    return ExitCodes.OK;
  }
}
