package io.quorate.server.cli.recipe;

import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.json.JsonLine;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the output of all commands that make a release. */
final class ReleaseOptions {
  @Option(
      names = {"-m", "--message"},
      paramLabel = "TEXT",
      description = "The reason for the release.")
  private @Nullable String message;

  @Option(
      names = "--dry-run",
      description = "Show the difference and store nothing. The exit code is 3 if there is one.")
  private boolean dryRun;

  @Option(names = "--json", description = "Print one line of JSON.")
  private boolean json;

  /**
   * @param release null if nothing was stored
   * @param conflicts the changes that would overwrite a change since the last apply
   * @param unmanaged the values that stay although the folder does not have them
   */
  record Result(
      @Nullable Long release,
      List<ConfigDiff> changes,
      List<String> conflicts,
      List<String> unmanaged) {}

  boolean isDryRun() {
    return dryRun;
  }

  /** Returns the number of the release; null for a dry run, and if no value differs. */
  @Nullable Long publish(Draft draft) throws InterruptedException {
    if (message != null) {
      draft.message(message);
    }
    return dryRun ? null : draft.publish().map(Release::number).orElse(null);
  }

  /** Publishes a draft and returns the exit code. Only a dry run and JSON show the data. */
  int run(QuorateCommand quorate, Releases releases, Draft draft) throws InterruptedException {
    List<ConfigDiff> changes =
        dryRun || json ? ConfigDiff.of(releases, draft.changes()) : List.of();
    return report(quorate, new Result(publish(draft), changes, List.of(), List.of()));
  }

  /** Prints a result and returns the exit code. */
  int report(QuorateCommand quorate, Result result) {
    if (json) {
      quorate.print(JsonLine.of(result));
    } else {
      result.changes().stream().flatMap(ConfigDiff::lines).forEach(quorate::print);
      for (String path : result.conflicts()) {
        quorate.print("Changed outside this folder: " + TextTable.printable(path));
      }
      for (String path : result.unmanaged()) {
        quorate.print(
            "Only on the servers, and kept without --prune: " + TextTable.printable(path));
      }
      if (result.release() != null) {
        quorate.print("release = " + result.release());
      } else if (result.changes().isEmpty()) {
        quorate.print("Nothing to change.");
      }
    }
    boolean differs = !result.changes().isEmpty() || !result.unmanaged().isEmpty();
    return dryRun && differs ? ExitCodes.DIFFERENT : ExitCodes.OK;
  }
}
