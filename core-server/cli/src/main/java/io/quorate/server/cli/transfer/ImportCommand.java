package io.quorate.server.cli.transfer;

import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Progress;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.cli.io.ProgressLine;
import io.quorate.server.storage.file.MeteredInput;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate import}, which reads either an export or the files of ZooKeeper. */
@Command(
    name = "import",
    header = "Import an export, or the files of ZooKeeper",
    footer = {
      "quorate import /production staging.jsonl",
      "quorate import --zookeeper-data /var/lib/zookeeper --data-dir data"
    },
    customSynopsis = {
      "quorate import [--overwrite] [OPTIONS] PATH FILE",
      "       quorate import --zookeeper-data=DIR [--zookeeper-log=DIR]",
      "                      [--accept-gaps] (--data-dir=DIR | --dry-run)"
    },
    description = {
      "Imports the text of an export, or the files of ZooKeeper.",
      "With PATH and FILE, writes an export into a running ensemble. Nothing is written if a"
          + " line is invalid, or if an existing znode differs. Nothing is deleted.",
      "With --zookeeper-data, creates a data directory from the files of a stopped standalone"
          + " ZooKeeper, and does not change them. To replace an ensemble, use quorate server"
          + " --zoo-cfg. See docs/operations/migrate-from-zookeeper.md.",
      "Exit codes: 0 success; 1 the input is invalid, or existing data is in the way; 69 no"
          + " server answered in time, or a directory cannot be used."
    })
@Traits(group = Traits.Group.ZNODES)
public final class ImportCommand extends Subcommand {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "PATH",
      description = "The znode that / in the export stands for.")
  private @Nullable String path;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "Output of export; - for standard input.")
  private @Nullable String file;

  @Option(
      names = "--overwrite",
      description = "Replace the data, access control list and expiry of existing znodes.")
  private boolean overwrite;

  @Option(names = "--zookeeper-data", paramLabel = "DIR", description = "dataDir in zoo.cfg.")
  private @Nullable Path zooKeeperData;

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
  public Integer call() throws IOException, InterruptedException {
    boolean hasZooKeeperOption = zooKeeperLog != null || dataDir != null || dryRun || acceptGaps;
    if (zooKeeperData != null && path == null && !overwrite) {
      importZooKeeper(zooKeeperData);
    } else if (zooKeeperData == null && !hasZooKeeperOption && path != null && file != null) {
      importText(path, file);
    } else {
      throw new IllegalArgumentException(
          "expected either [--overwrite] PATH FILE, or --zookeeper-data with its options");
    }
    return ExitCodes.OK;
  }

  private void importText(String root, String name) throws InterruptedException {
    String problem = ZnodePath.problemWith(root);
    if (problem != null) {
      throw new IllegalArgumentException("invalid path " + root + ": " + problem);
    }
    List<String> report;
    try (ProgressLine progress = new ProgressLine(context())) {
      report =
          read(root, name, progress)
              .writeTo(quorate.client.connect().spi().onIoThread(), overwrite, progress);
    }
    report.forEach(context().err()::println);
  }

  private SubtreeImport read(String root, String name, Progress progress) {
    String source = name.equals("-") ? "standard input" : name;
    try (InputStream input =
        name.equals("-")
            ? new MeteredInput(context().in(), source, Progress.UNKNOWN, progress)
            : MeteredInput.open(Path.of(name), progress)) {
      return new SubtreeImport(root, input, source);
    } catch (IOException e) {
      throw new CommandFailure(ExitCodes.USAGE, name + ": " + FailureMessages.reason(e));
    }
  }

  private void importZooKeeper(Path source) throws IOException {
    Path target = dryRun ? null : dataDir;
    if (target == null && !dryRun) {
      throw new IllegalArgumentException("--data-dir or --dry-run is needed");
    }
    long newest;
    try (ProgressLine progress = new ProgressLine(context())) {
      Consumer<String> remarks =
          remark -> {
            progress.end();
            quorate.print(remark);
          };
      newest =
          new ZooKeeperVolume(source, zooKeeperLog)
              .importInto(target, acceptGaps, remarks, progress);
    }
    quorate.print(
        target == null
            ? "newest transaction " + Zxid.format(newest)
            : "wrote " + target + "; start the server with the lowest id on it");
  }
}
