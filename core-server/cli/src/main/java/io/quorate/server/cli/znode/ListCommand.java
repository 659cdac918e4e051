package io.quorate.server.cli.znode;

import io.quorate.client.ChildrenPage;
import io.quorate.client.QuorateClient;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import java.io.PrintStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate list}. */
@Command(
    name = "list",
    header = "List the children of a znode",
    footer = {"quorate list", "quorate list -R /config"},
    description = {
      "Lists the names of the children of a znode, one per line, in name order.",
      "With -R, lists the paths of the znode and its whole subtree, parents first.",
      "Children that are created or deleted while the command runs may or may not be listed."
    })
@Traits(group = Traits.Group.ZNODES)
public final class ListCommand extends Subcommand {

  @Parameters(paramLabel = "PATH", defaultValue = "/", description = "Default: /")
  private String path = "";

  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "List the whole subtree.")
  private boolean recursive;

  @Option(
      names = "--count",
      description = "Only print the number of znodes below the path, at any depth.")
  private boolean counts;

  @Override
  public Integer call() throws InterruptedException {
    QuorateClient connected = quorate.client.connect();
    PrintStream out = context().out();
    if (counts) {
      out.println(connected.subtreeCount(path));
    } else if (recursive) {
      Subtree.Walk walk = new Subtree(connected, path).walk();
      for (String next = walk.next(); next != null && !out.checkError(); next = walk.next()) {
        out.println(next);
      }
    } else {
      ChildrenPage page = null;
      do {
        page =
            connected.childrenPage(path, page == null ? "" : page.last(), QuorateClient.PAGE_MAX);
        page.names().forEach(out::println);
      } while (page.more() && !out.checkError());
    }
    return ExitCodes.OK;
  }
}
