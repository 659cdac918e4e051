package io.quorate.server.cli.demo;

import io.quorate.recipes.internal.Numbers;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate ensemble}. */
@Command(
    name = "ensemble",
    header = "Run three servers on this machine, for development",
    footer = "quorate ensemble --dir data",
    description = {
      "Runs several servers on this machine for development. Each is a process bound to loopback.",
      "The servers end with this command, even if it is killed.",
      "A later run with the same DIR continues with its data."
    })
@Traits(group = Traits.Group.SERVERS, connects = false, logs = true)
public final class EnsembleCommand extends Subcommand {
  private static final int SERVERS_MAX = 9;
  private static final int BASE_PORT_MAX = 58_000;

  @Option(
      names = "--servers",
      paramLabel = "N",
      description = "Number of voting servers, from 1 to 9; default ${DEFAULT-VALUE}.")
  private int servers = 3;

  @Option(
      names = "--observers",
      paramLabel = "N",
      description = "Number of observers, which do not vote; default ${DEFAULT-VALUE}.")
  private int observers;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory for configuration, data and logs.")
  private Path directory = Path.of("");

  @Option(
      names = "--base-port",
      paramLabel = "P",
      description =
          "First client port; default ${DEFAULT-VALUE}. The ports between servers are 707"
              + " higher, the admin ports 7000 higher. A port in use is replaced by the next free"
              + " one.")
  private int basePort = 2181;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Numbers.inRange("--servers", servers, 1, SERVERS_MAX);
    Numbers.inRange("--observers", observers, 0, SERVERS_MAX - servers);
    requireBasePort(basePort);
    Path root = directory.toAbsolutePath().normalize();
    List<Path> directories =
        EnsembleLayout.prepare(root, servers, observers, basePort, context().err());
    try (LocalEnsemble ensemble = new LocalEnsemble(context(), root)) {
      ensemble.start(directories);
      if (ensemble.awaitReady()) {
        ensemble.advise(
            List.of("quorate status", "quorate create /greeting hello"),
            "Ctrl-C ends the servers. Their data stays.");
        ensemble.awaitStop();
      }
    }
    return ExitCodes.OK;
  }

  static void requireBasePort(int port) {
    Numbers.inRange("--base-port", port, 1, BASE_PORT_MAX);
  }
}
