package io.quorate.recipes.config.internal.protocol;

import io.quorate.client.Znode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredLines;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The attachment that lists the values of the last {@code config apply} below a root. Each line has
 * a zxid and a key. A hash of the data would let a reader guess a password.
 *
 * @param zxids by their keys
 * @param unknownFields see {@link StoredLines#fields}
 */
public record AppliedValues(SortedMap<String, Long> zxids, List<String> unknownFields) {
  private static final StoredFormat FORMAT =
      new StoredFormat("The list of applied values", 1, "Delete it with 'quorate delete PATH'.");

  /** Returns the path of the attachment of an absolute root. */
  public static String pathOf(String root) {
    return Topics.APPLIED.entry(root, "values");
  }

  /**
   * Returns whether a value came from an applied folder, which usually is in Git. An unreadable
   * list may include any value.
   */
  public static boolean include(ZnodeReader tree, String path) {
    for (String root = path; !root.equals(ZnodePath.ROOT); ) {
      root = ZnodePath.parent(root);
      String at = pathOf(Attachments.absolute(tree.namespace(), root));
      Znode list = tree.get(at);
      String key = ZnodePath.keyOf(root, path);
      if (list != null && mayInclude(at, list, key)) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayInclude(String path, Znode list, String key) {
    try {
      return decode(path, Reports.dataOf(list)).zxids.containsKey(key);
    } catch (UnreadableRecordException e) {
      return true;
    }
  }

  /**
   * Reads a list.
   *
   * @throws UnreadableRecordException if the list is damaged or has a newer version
   */
  public static AppliedValues decode(String path, byte @Nullable [] data) {
    SortedMap<String, Long> zxids = new TreeMap<>();
    StoredLines lines = StoredLines.decode(FORMAT, path, data);
    for (String line : lines.elements()) {
      try {
        zxids.put(keyIn(line), Long.parseLong(line, 0, Math.max(0, line.indexOf(' ')), 16));
      } catch (NumberFormatException e) {
        throw FORMAT.damaged(path, "a line does not begin with a zxid", e);
      }
    }
    return new AppliedValues(zxids, lines.fields());
  }

  public byte[] encode() {
    List<String> lines =
        zxids.entrySet().stream()
            .map(it -> Long.toHexString(it.getValue()) + " " + it.getKey())
            .toList();
    return new StoredLines(lines, unknownFields).encode();
  }

  private static String keyIn(String line) {
    return line.substring(line.indexOf(' ') + 1);
  }
}
