package io.quorate.server.cli.backup;

import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CheckReport;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.storage.file.StoreChecker;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate check}. */
@Command(
    name = "check",
    header = "Verify the data of a stopped server",
    footer = "quorate check /var/lib/quorate/data",
    description = {
      "Verifies the data directory of a stopped server and explains each damage. It changes"
          + " nothing. The data of a running server can look damaged while the server writes.",
      "Exit codes: 0 no damage, 1 damage, 2 the directory cannot be read."
    })
@Traits(group = Traits.Group.OPERATE, connects = false)
public final class CheckCommand extends Subcommand {

  @Parameters(paramLabel = "DATA_DIR")
  private Path directory = Path.of("");

  @Override
  public Integer call() {
    requireDataDirectory();
    try {
      return check();
    } catch (StorageException e) {
      throw new CommandFailure(ExitCodes.UNREADABLE, String.valueOf(e.getMessage()));
    }
  }

  private int check() {
    boolean inUse = RealDisk.isInUse(directory);
    if (inUse) {
      quorate.remark(
          "warning: %s is in use by a running server, and its writes can look like damage. Stop"
                  .formatted(directory)
              + " the server or copy the directory for a reliable result.");
    }
    CheckReport report = StoreChecker.check(directory);
    if (report.otherVersion().isPresent()) {
      throw new CommandFailure(ExitCodes.UNREADABLE, report.otherVersion().get());
    }
    report.summary().lines().forEach(context().out()::println);
    report.findings().forEach(finding -> quorate.print("finding: " + finding));
    String verdict = report.sound() ? "sound" : "NOT SOUND";
    quorate.print(inUse ? verdict + ", as far as it was readable in use" : verdict);
    return report.sound() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  /** Refuses a directory with other files, for example the parent of a data directory. */
  private void requireDataDirectory() {
    String[] names = directory.toFile().list();
    if (names == null || names.length == 0) {
      return; // the checker explains what is wrong
    }
    if (Arrays.stream(names).noneMatch(name -> name.matches("(superblock|identity|history-).*"))) {
      throw new CommandFailure(
          ExitCodes.UNREADABLE,
          "%s is no data directory: superblock, identity and history-N expected, found %s"
              .formatted(
                  directory,
                  Arrays.stream(names).sorted().limit(5).collect(Collectors.joining(", "))));
    }
  }
}
