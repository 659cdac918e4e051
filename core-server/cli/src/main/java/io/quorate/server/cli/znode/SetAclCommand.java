package io.quorate.server.cli.znode;

import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate set-acl}. */
@Command(
    name = "set-acl",
    header = "Set the access control list of a znode",
    footer = "quorate set-acl /config world:anyone:r,user:ann:cdrwa",
    description = "Replaces the access control list of a znode and prints its new version.")
@Traits(group = Traits.Group.SECURITY)
public final class SetAclCommand extends Subcommand {

  @Parameters(index = "0", paramLabel = "PATH")
  private String path = "";

  @Parameters(
      index = "1",
      paramLabel = "ACL",
      description =
          "SCHEME:ID:PERMISSIONS,... with the permissions of get-acl, for example"
              + " world:anyone:r,auth::cdrwa (auth: the identities of this command).")
  private String acl = "";

  @Option(
      names = "--version",
      paramLabel = "N",
      description = "Expected version of the list (aversion). The exit code is 1 if it differs.")
  private @Nullable Integer expected;

  @Override
  public Integer call() throws InterruptedException {
    QuorateClient connected = quorate.client.connect();
    ZnodeStat changed =
        connected.setAcl(path, AclText.parse(acl), QuorateCommand.version(expected));
    quorate.print("aversion = " + changed.aversion());
    if (losesItsList(connected, path)) {
      quorate.remark(
          ("warning: %s is a container. It is deleted after its last child, and a new one gets"
                  + " the list of its parent. Keep it with: quorate create %s")
              .formatted(path, ZnodePath.child(path, ".kept")));
    }
    return ExitCodes.OK;
  }

  /** Whether a znode is a container whose successor may inherit another list. */
  private static boolean losesItsList(QuorateClient client, String path)
      throws InterruptedException {
    boolean isContainer = false;
    try {
      isContainer = client.getLifetime(path).container();
      return isContainer
          && (path.equals(ZnodePath.ROOT) // of a namespace
              || !client.getAcl(path).acl().equals(client.getAcl(ZnodePath.parent(path)).acl()));
    } catch (NoAuthException | NoNodeException e) {
      return isContainer;
    }
  }
}
