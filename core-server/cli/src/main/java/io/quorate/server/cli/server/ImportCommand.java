package io.quorate.server.cli.server;

import io.quorate.data.internal.Zxid;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate import}. */
@Command(
    name = "import",
    header = "Import the files of ZooKeeper",
    footer = "quorate import --zookeeper-data /var/lib/zookeeper --data-dir data",
    customSynopsis = {
      "quorate import --zookeeper-data=DIR [--zookeeper-log=DIR]",
      "                      [--accept-gaps] (--data-dir=DIR | --dry-run)"
    },
    description = {
      "Creates a data directory from the files of a stopped standalone ZooKeeper, and does not"
          + " change them. To replace an ensemble, use quorate server --zoo-cfg. See"
          + " docs/operations/migrate-from-zookeeper.md.",
      "Exit codes: 0 success; 1 the files are invalid, or existing data is in the way; 69 a"
          + " directory cannot be used."
    })
@Traits(group = Traits.Group.OPERATE, connects = false)
public final class ImportCommand extends Subcommand {

  @Option(
      names = "--zookeeper-data",
      paramLabel = "DIR",
      required = true,
      description = "dataDir in zoo.cfg.")
  private Path zooKeeperData = Path.of("");

  @Option(
      names = "--zookeeper-log",
      paramLabel = "DIR",
      description = "dataLogDir in zoo.cfg, if set.")
  private @Nullable Path zooKeeperLog;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "New data directory, as data.dir in the server's configuration.")
  private @Nullable Path dataDir;

  @Option(
      names = "--dry-run",
      description = "Only check ZooKeeper's files and print their last zxid.")
  private boolean dryRun;

  @Option(
      names = "--accept-gaps",
      description =
          "Continue if transactions are or may be missing, or if the znodes do not match"
              + " ZooKeeper's digest.")
  private boolean acceptGaps;

  @Override
  public Integer call() throws IOException {
    Path target = dryRun ? null : dataDir;
    if (target == null && !dryRun) {
      throw new IllegalArgumentException("--data-dir or --dry-run is needed");
    }
    long newest =
        new ZooKeeperVolume(zooKeeperData, zooKeeperLog)
            .importInto(target, acceptGaps, quorate::print, context()::printPhase);
    quorate.print(
        target == null
            ? "newest transaction " + Zxid.format(newest)
            : "wrote " + target + "; start the server with the lowest id on it");
    return ExitCodes.OK;
  }
}
