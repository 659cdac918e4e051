package io.quorate.server.cli.recipe;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.Releases;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.List;
import java.util.stream.Stream;

/**
 * A release as {@code config history} and {@code config show} print it.
 *
 * @param outside whether a plain write made the change
 * @param forced whether the writer skipped the checks and the stages
 */
record ReleaseView(
    long number,
    String zxid,
    long timeMillis,
    String author,
    String message,
    String commit,
    boolean outside,
    boolean forced,
    boolean rollback,
    List<String> withoutEvidence,
    List<String> paths) {
  private static final List<String> HEADINGS =
      List.of("RELEASE", "STORED", "AUTHOR", "COMMIT", "VALUES", "MESSAGE");

  static List<ReleaseView> list(Releases releases) throws InterruptedException {
    return releases.list().stream()
        .map(
            each ->
                new ReleaseView(
                    each.number(),
                    Zxid.format(each.zxid()),
                    each.timeMillis(),
                    each.author(),
                    each.message(),
                    each.commit(),
                    each.isOutside(),
                    each.isForced(),
                    each.isRollback(),
                    each.withoutEvidence(),
                    each.keys().stream().map(releases::pathOf).toList()))
        .toList();
  }

  private List<String> row() {
    String text =
        ((outside ? "(outside a release) " : "")
                + (forced ? "(forced) " : "")
                + (rollback ? "(rollback) " : "")
                + (withoutEvidence.isEmpty()
                    ? ""
                    : "(unproven: " + String.join(", ", withoutEvidence) + ") ")
                + (outside ? "" : message))
            .strip();
    return List.of(
        String.valueOf(number),
        Display.time(timeMillis),
        author,
        commit.replaceFirst("^(\\p{XDigit}{10})\\p{XDigit}++", "$1"),
        paths.size() == 1 ? paths.get(0) : paths.size() + " values",
        text);
  }

  record History(List<ReleaseView> releases) implements Display.View {
    @Override
    public List<String> lines() {
      return TextTable.lines(HEADINGS, releases, ReleaseView::row);
    }
  }

  record Details(ReleaseView release, List<ConfigDiff> changes) implements Display.View {
    @Override
    public List<String> lines() {
      return Stream.concat(
              new History(List.of(release)).lines().stream(),
              changes.stream().flatMap(ConfigDiff::lines))
          .toList();
    }
  }
}
