package io.quorate.recipes.config.internal.protocol;

import io.quorate.client.Op;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.Utf8Size;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import java.util.List;

/**
 * What the label of a transaction says about a release. The servers store it, and read only its
 * kind.
 *
 * @param kind one of the constants; any other text for a change outside a release
 * @param commit the commit in a version control system, or empty
 * @param withoutEvidence the names that have passed without evidence
 */
public record ReleaseLabel(
    String kind, String commit, String message, List<String> withoutEvidence) {
  public static final String PLAIN = "release";
  public static final String STAGED = "staged-release";
  public static final String FORCED = "forced-release";
  public static final String ROLLBACK = "rollback";
  public static final String FORCED_ROLLBACK = "forced-rollback";

  /** The kinds that a policy accepts. */
  public static final List<String> UNDER_POLICY =
      List.of(STAGED, FORCED, ROLLBACK, FORCED_ROLLBACK);

  /** The largest size of the message and the commit together. */
  public static final int BYTES_MAX = 1024;

  /** The names take what the servers allow beyond {@link #BYTES_MAX}. */
  private static final int NAMES_CHARS_MAX = 300;

  public ReleaseLabel(String kind, String commit, String message) {
    this(kind, commit, message, List.of());
  }

  /** Reads the label of a change. Its lines are the commit, the names and the message. */
  public static ReleaseLabel of(HistoryEntry entry) {
    String[] lines = entry.text().split("\n", 3);
    if (!isRelease(entry) || lines.length < 3) {
      return new ReleaseLabel(entry.kind(), "", entry.text());
    }
    List<String> names = lines[1].isEmpty() ? List.of() : List.of(lines[1].split("\t", -1));
    return new ReleaseLabel(entry.kind(), lines[0], lines[2], names);
  }

  public boolean isForced() {
    return kind.equals(FORCED) || kind.equals(FORCED_ROLLBACK);
  }

  public boolean isRollback() {
    return kind.equals(ROLLBACK) || kind.equals(FORCED_ROLLBACK);
  }

  private String text() {
    String names = String.join("\t", withoutEvidence);
    boolean isLong = names.length() > NAMES_CHARS_MAX;
    return String.join(
        "\n", commit, isLong ? names.substring(0, NAMES_CHARS_MAX) + "..." : names, message);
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
        Op.label(root, kind, text()), Op.keepHistory(root, (int) levels, after, restores));
  }
}
