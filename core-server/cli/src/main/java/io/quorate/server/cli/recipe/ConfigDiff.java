package io.quorate.server.cli.recipe;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.ValueChange;
import io.quorate.server.cli.io.TextTable;
import io.quorate.text.SavedText;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The change of one value, for people and for scripts.
 *
 * @param action create, change or delete
 * @param diff the lines of a unified diff, without its header
 */
record ConfigDiff(String path, String action, List<String> diff) {
  private static final int CONTEXT_LINES = 3;

  /** A comparison takes quadratic time. */
  private static final int LINES_MAX = 20_000;

  static List<ConfigDiff> of(Releases releases, List<ValueChange> changes) {
    return changes.stream().map(each -> of(releases.pathOf(each.key()), each)).toList();
  }

  private static ConfigDiff of(String path, ValueChange change) {
    String action = change.kind();
    List<String> old = split(change.before());
    List<String> now = split(change.after());
    if (old.size() + now.size() > LINES_MAX
        || Stream.concat(old.stream(), now.stream()).anyMatch(line -> line.contains("\0"))) {
      return new ConfigDiff(path, action, List.of("The value is binary or too long to show."));
    }
    List<String> diff =
        UnifiedDiffUtils.generateUnifiedDiff("", "", old, DiffUtils.diff(old, now), CONTEXT_LINES);
    return new ConfigDiff(
        path,
        action,
        diff.isEmpty() && action.equals("change")
            ? List.of("Only the line ends or the encoding differ.")
            : diff.stream().skip(2).toList());
  }

  private static List<String> split(byte @Nullable [] value) {
    return value == null ? List.of() : SavedText.decode(value).lines().toList();
  }

  Stream<String> lines() {
    return Stream.concat(
            Stream.of(
                "--- " + (action.equals("create") ? "/dev/null" : path),
                "+++ " + (action.equals("delete") ? "/dev/null" : path)),
            diff.stream())
        .map(line -> TextTable.printable(line.replace("\t", "    ")));
  }
}
