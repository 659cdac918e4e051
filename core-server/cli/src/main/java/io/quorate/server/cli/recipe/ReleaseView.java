package io.quorate.server.cli.recipe;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.Release;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.List;
import java.util.stream.Stream;

/**
 * A release with its changes, as {@code config show} prints it.
 *
 * @param path the keys of the release are relative to this path
 */
record ReleaseView(String path, Release release, List<ConfigDiff> changes) implements Display.View {
  @Override
  public List<String> lines() {
    return Stream.concat(
            new History(path, List.of(release)).lines().stream(),
            changes.stream().flatMap(ConfigDiff::lines))
        .toList();
  }

  /** The releases at or below a path, as {@code config history} prints them. */
  record History(String path, List<Release> releases) implements Display.View {
    private static final List<String> HEADINGS =
        List.of("RELEASE", "STORED", "AUTHOR", "COMMIT", "VALUES", "MESSAGE");

    @Override
    public List<String> lines() {
      return TextTable.lines(HEADINGS, releases, this::row);
    }

    private List<String> row(Release release) {
      List<String> keys = release.keys();
      String unproven = "(unproven: " + String.join(", ", release.withoutEvidence()) + ") ";
      String text =
          (release.isOutside() ? "(outside a release) " : "")
              + (release.isForced() ? "(forced) " : "")
              + (release.isRollback() ? "(rollback) " : "")
              + (release.withoutEvidence().isEmpty() ? "" : unproven)
              + (release.isOutside() ? "" : release.message());
      return List.of(
          String.valueOf(release.number()),
          Display.time(release.timeMillis()),
          release.author(),
          release.commit().replaceFirst("^(\\p{XDigit}{10})\\p{XDigit}++", "$1"),
          keys.size() == 1 ? ZnodePath.pathOf(path, keys.get(0)) : keys.size() + " values",
          text.strip());
    }
  }
}
