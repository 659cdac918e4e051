package io.quorate.server.cli.znode;

import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.client.WatchScope;
import io.quorate.data.internal.Zxid;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate watch}. */
@Command(
    name = "watch",
    header = "Print the changes of a znode or a subtree",
    footer = "quorate watch -R /config",
    description = {
      "Prints the changes of a znode until Ctrl-C. The znode does not need to exist.",
      "Each line is ZXID EVENT PATH. EVENT is CREATED, DELETED, DATA_CHANGED,"
          + " CHILDREN_CHANGED, or RESYNC if changes may be missing."
    })
@Traits(group = Traits.Group.ZNODES, logs = true)
public final class WatchCommand extends Subcommand {

  @Parameters(paramLabel = "PATH")
  private String path = "";

  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Watch the whole subtree. There are no CHILDREN_CHANGED events then.")
  private boolean recursive;

  @Override
  public Integer call() throws InterruptedException {
    context().stop().arm();
    WatchListener listener =
        event -> quorate.print(Zxid.format(event.zxid()) + " " + event.type() + " " + event.path());
    WatchScope scope = recursive ? WatchScope.RECURSIVE : WatchScope.ZNODE;
    try (Watch watch = quorate.client.connect().watch(path, scope, listener)) {
      watch.await();
      quorate.remark("watching " + path + "; Ctrl-C ends it");
      quorate.awaitStop(() -> false);
    }
    return ExitCodes.OK;
  }
}
