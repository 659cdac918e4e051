package io.quorate.server.cli.demo;

import io.quorate.client.connection.ConnectString;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.config.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate demo}. */
@Command(
    name = "demo",
    header = "Try Quorate with three servers and a web shop",
    footer = "quorate demo",
    description = {
      "Runs three servers and a small web shop on this machine, and prints the address of the"
          + " console.",
      "The shop takes locks, elects leaders and registers services. Now and then a part of it"
          + " fails.",
      "Ctrl-C ends everything and deletes the data."
    })
@Traits(group = Traits.Group.SERVERS, connects = false, logs = true)
public final class DemoCommand extends Subcommand {
  private static final int SERVERS = 3;
  private static final String STORY =
      DemoShop.HINT
          + "\nParts of the shop fail on purpose, so that the console has problems to show.";

  @Option(
      names = "--base-port",
      paramLabel = "P",
      description = "First client port; default ${DEFAULT-VALUE}. The console is 7000 higher.")
  private int basePort = 2181;

  @Option(
      names = "--ensemble",
      paramLabel = "HOST:PORT,...",
      description = "Start no servers, and run the shop on these. Its znodes remain.")
  private @Nullable String servers;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (servers != null) {
      var unused = ConnectString.parse(servers); // the threads of the shop would fail silently
      context().stop().arm();
      try (DemoShop shop = new DemoShop(servers, context().out(), context())) {
        shop.start();
        quorate.print(
            "The shop runs on " + servers + ". Watch it in the console of a server.\n" + STORY);
        context().stop().await();
      }
      return ExitCodes.OK;
    }
    EnsembleCommand.requireBasePort(basePort);
    Path directory = Files.createTempDirectory("quorate-demo");
    try (LocalEnsemble ensemble = new LocalEnsemble(context(), directory)) {
      ensemble.start(EnsembleLayout.prepare(directory, SERVERS, 0, basePort, context().err()));
      if (ensemble.awaitReady()) {
        try (DemoShop shop = new DemoShop(ensemble.connectString(), ensemble.log(), context())) {
          shop.start();
          ensemble.advise(
              List.of(
                  "quorate locks",
                  "quorate service list",
                  Platform.isLinux()
                      ? "quorate lock /locks/stock -- echo 'I hold the lock.'"
                      : "quorate who /locks/stock"),
              STORY + "\nCtrl-C ends the demo and deletes its data.");
          ensemble.awaitStop();
        }
      }
    } finally {
      Directories.delete(directory);
    }
    return ExitCodes.OK;
  }
}
