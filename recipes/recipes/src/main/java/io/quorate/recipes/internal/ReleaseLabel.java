package io.quorate.recipes.internal;

import io.quorate.client.Op;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.Utf8Size;
import io.quorate.data.internal.ZnodePath;
import java.util.List;

/**
 * What the label of a transaction says about a release. The servers store it, and read only its
 * kind.
 *
 * @param kind one of the constants; any other text for a change outside a release
 * @param commit the commit in a version control system, or empty
 */
public record ReleaseLabel(String kind, String commit, String message) {
  public static final String PLAIN = "release";
  public static final String STAGED = "staged-release";
  public static final String FORCED = "forced-release";
  public static final String ROLLBACK = "rollback";

  /** The kinds that a policy accepts. */
  public static final List<String> UNDER_POLICY = List.of(STAGED, FORCED, ROLLBACK);

  /** The largest size of the message and the commit together. */
  public static final int BYTES_MAX = 1024;

  /** Reads the label of a change. */
  public static ReleaseLabel of(HistoryEntry entry) {
    int end = isRelease(entry) ? entry.text().indexOf('\n') : -1;
    return new ReleaseLabel(
        entry.kind(), entry.text().substring(0, Math.max(0, end)), entry.text().substring(end + 1));
  }

  /** Returns whether a change belongs to a release. */
  public static boolean isRelease(HistoryEntry entry) {
    return entry.kind().equals(PLAIN) || UNDER_POLICY.contains(entry.kind());
  }

  /**
   * Returns the two operations that begin a release. The second one returns its number.
   *
   * @param after as in {@link Op#keepHistory}
   * @param restores as in {@link Op#keepHistory}
   * @throws IllegalArgumentException if the texts are too long, or the commit has several lines
   */
  public List<Op> begin(String root, long after, long restores) {
    long bytes = Utf8Size.of(message) + Utf8Size.of(commit);
    if (bytes > BYTES_MAX) {
      throw new IllegalArgumentException(
          "The message and the commit of a release can have %d bytes, but have %d."
              .formatted(BYTES_MAX, bytes));
    }
    if (commit.contains("\n")) {
      throw new IllegalArgumentException("Expected a commit in one line, found several lines.");
    }
    // Other programs can share the default root, and the folders above any other root.
    long names = root.equals(ZnodePath.ROOT) ? 0 : root.chars().filter(c -> c == '/').count();
    long levels =
        ZnodePath.isInSubtree(root, ConfigZnodes.DEFAULT_ROOT) ? names - 1 : Math.min(1, names);
    return List.of(
        Op.label(root, kind, commit + "\n" + message),
        Op.keepHistory(root, (int) levels, after, restores));
  }
}
