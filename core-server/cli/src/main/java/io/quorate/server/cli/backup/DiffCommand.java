package io.quorate.server.cli.backup;

import io.quorate.server.backup.BackupException;
import io.quorate.server.backup.SavedState;
import io.quorate.server.backup.StateDiff;
import io.quorate.server.backup.Survivors;
import io.quorate.server.base.Progress;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate diff}. */
@Command(
    name = "diff",
    header = "Compare backups, data directories or ensembles",
    footer = "quorate diff monday.backup tuesday.backup",
    description = {
      "Compares two states. Each is a backup file, the data directory of a stopped server, or the"
          + " URL of an admin port as for quorate backup.",
      "Prints a line for each znode and session that differs: - only in A, + only in B, ~ changed.",
      "Exit codes: 0 the states are equal, 1 they differ, 2 a state cannot be read."
    })
@Traits(group = Traits.Group.OPERATE, connection = Traits.Connection.OWN)
public final class DiffCommand extends Subcommand {

  @Parameters(index = "0", paramLabel = "A")
  private String first = "";

  @Parameters(index = "1", paramLabel = "B")
  private String second = "";

  @Override
  public Integer call() {
    StateMachine a = load("A", first);
    StateMachine b = load("B", second);
    StateDiff.report(a, b, quorate::print);
    return a.digest() == b.digest() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private StateMachine load(String label, String source) {
    try {
      SavedState saved = read(source);
      quorate.remark(label + ": " + saved);
      return saved.state();
    } catch (IOException e) {
      throw new CommandFailure(ExitCodes.UNREADABLE, source + ": " + FailureMessages.reason(e));
    } catch (BackupException | StorageException | CommandFailure e) {
      throw new CommandFailure(ExitCodes.UNREADABLE, String.valueOf(e.getMessage()));
    }
  }

  private SavedState read(String source) throws IOException {
    if (BackupDownload.isUrl(source)) {
      try (InputStream in = BackupDownload.open(source, quorate.client, Progress.NONE).body()) {
        return SavedState.read(in, "the answer of " + source);
      }
    }
    if (!Files.isDirectory(Path.of(source))) {
      return RestoreCommand.read(source, context(), Progress.NONE);
    }
    Survivors server = new Survivors(List.of(Path.of(source)), List.of());
    if (server.isIncomplete()) {
      throw new IOException("the log is damaged. For details, run: quorate check " + source);
    }
    return server.saved();
  }
}
