package io.quorate.server.cli.znode;

import io.quorate.client.ChildrenPage;
import io.quorate.client.QuorateClient;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate ls}. */
@Command(
    name = "ls",
    header = "List the children of a znode",
    footer = {"quorate ls", "quorate ls -R /config"},
    description = {
      "Lists the names of the children of a znode, one per line, in name order.",
      "With -R, lists the paths of the znode and its whole subtree, parents first.",
      "Children that are created or deleted while the command runs may or may not be listed."
    })
@Traits(group = Traits.Group.ZNODES)
@KeepsData
public final class LsCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH", defaultValue = "/", description = QuorateCommand.ROOT)
  private String path = "";

  @Option(
      names = {"-R", "--recursive"},
      description = "List the whole subtree.")
  private boolean recursive;

  @Option(
      names = {"-s", "--stat"},
      description = QuorateCommand.STAT)
  private boolean stat;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of lines. Standard error tells whether there are more.")
  private @Nullable Long limit;

  @Option(
      names = "--after",
      paramLabel = "NAME",
      description = "List only names after this one, to continue after a limit. Not with -R.")
  private String after = "";

  public LsCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (limit != null && limit < 1) {
      throw new IllegalArgumentException("--limit: expected 1 or more, found " + limit);
    }
    if (recursive && !after.isEmpty()) {
      throw new IllegalArgumentException("--after does not go with -R");
    }
    long max = limit == null ? Long.MAX_VALUE : limit;
    QuorateClient connected = quorate.client.connect();
    if (recursive) {
      listSubtree(new Subtree(connected, path), max);
    } else {
      listChildren(connected, max);
    }
    if (stat) {
      StatView.print(quorate, path, connected.get(path).stat());
    }
    return ExitCodes.OK;
  }

  private void listChildren(QuorateClient connected, long max) throws InterruptedException {
    String last = after;
    long left = max;
    ChildrenPage page;
    do {
      page = connected.childrenPage(path, last, (int) Math.min(left, QuorateClient.PAGE_MAX));
      page.names().forEach(quorate::print);
      left -= page.names().size();
      last = page.last();
    } while (page.more() && left > 0 && !quorate.context().out().checkError());
    if (page.more() && left == 0) {
      quorate.context().err().println("There are more children. Continue with --after " + last);
    }
  }

  private void listSubtree(Subtree subtree, long max) throws InterruptedException {
    Subtree.Walk walk = subtree.walk();
    String path = walk.next();
    for (long left = max; path != null && !quorate.context().out().checkError(); left--) {
      if (left == 0) {
        quorate.context().err().println("There are more znodes. Raise --limit to see them.");
        return;
      }
      quorate.print(path);
      path = walk.next();
    }
  }
}
