package io.quorate.server.cli.backup;

import io.quorate.server.backup.BackupDirectory;
import io.quorate.server.backup.SavedState;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.statemachine.StateCheck;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate restore}. */
@Command(
    name = "restore",
    header = "Create an ensemble from a backup",
    footer = {
      "quorate restore monday.backup --dry-run",
      "quorate restore monday.backup --data-dir /var/lib/quorate/data"
    },
    description = {
      "Creates the data directory of a new ensemble from a backup. All sessions end, and zxids"
          + " continue above those of the old ensemble. See docs/operations/backup.md.",
      "Exit codes: 0 success; 1 the backup is damaged, incomplete or of another format, or the new"
          + " directory has data; 69 a file or directory cannot be used."
    })
@Traits(group = Traits.Group.OPERATE, connects = false)
public final class RestoreCommand extends Subcommand {

  @Parameters(
      paramLabel = "BACKUP",
      description =
          "File of quorate backup; - for standard input. For the directory of --keep-days, its"
              + " newest backup.")
  private String backup = "";

  @Mixin private final NewEnsembleOptions ensemble = new NewEnsembleOptions();

  @Option(names = "--dry-run", description = "Only load and verify the state, and describe it.")
  private boolean dryRun;

  @Option(
      names = "--convert",
      description =
          "Convert a backup of build 485b04a6, which is older than format 1, with its histories and"
              + " policies.")
  private boolean converts;

  @Override
  public Integer call() throws IOException {
    ensemble.check(!dryRun);
    SavedState saved = read(chosenFile());
    quorate.print(saved.toString());
    quorate.print(
        "The backup ends at %s. Later writes are not restored.".formatted(saved.position()));
    if (!dryRun) {
      ensemble.create(saved.state(), 0, context());
    }
    return ExitCodes.OK;
  }

  private String chosenFile() throws IOException {
    List<Path> newest =
        Files.isDirectory(Path.of(backup))
            ? new BackupDirectory(Path.of(backup)).newest()
            : List.of();
    if (newest.isEmpty()) {
      return backup;
    }
    if (newest.size() > 1) {
      StringBuilder text =
          new StringBuilder(
              backup + " has backups of several ensembles. Name one. The newest of each are:");
      for (Path file : newest) {
        text.append("\n  %s, %d bytes".formatted(file.getFileName(), Files.size(file)));
      }
      throw new CommandFailure(text.toString());
    }
    quorate.print("reading " + newest.get(0));
    return newest.get(0).toString();
  }

  /** Loads a backup from a file, or from standard input for {@code -}. */
  private SavedState read(String file) throws IOException {
    if (file.equals("-")) {
      context().printPhase("Reading standard input");
      return read(context().in(), "standard input");
    }
    if (Files.isDirectory(Path.of(file))) {
      throw new IllegalArgumentException(
          file
              + ": expected a backup file, found a directory; quorate recover reads data"
              + " directories");
    }
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      context().printPhase("Reading " + file);
      return read(in, file);
    }
  }

  private SavedState read(InputStream in, String name) throws IOException {
    return SavedState.read(
        in,
        name,
        state -> {
          EarlyBackup early = new EarlyBackup(state);
          if (!early.needsConversion()) {
            StateCheck.verify(state);
          } else if (converts) {
            context().printPhase("Converting it to format 1");
            early.convert();
          } else {
            throw new CommandFailure(
                "a build before format 1, such as 485b04a6, wrote %s. Nothing was restored. To convert it, add --convert. See docs/operations/upgrade.md."
                    .formatted(name));
          }
        });
  }
}
