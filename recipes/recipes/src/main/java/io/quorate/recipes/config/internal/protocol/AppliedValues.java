package io.quorate.recipes.config.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Znode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The attachment that lists the values of the last {@code config apply} below a root. Each line has
 * a zxid and a key. A hash of the data would let a reader guess a password.
 */
public final class AppliedValues {
  private AppliedValues() {}

  /** Returns the path of the attachment of an absolute root. */
  public static String pathOf(String root) {
    return Topics.APPLIED.entry(root, "values");
  }

  /** Returns whether a value came from an applied folder, which usually is in Git. */
  public static boolean include(ZnodeReader tree, String path) {
    for (String root = path; !root.equals(ZnodePath.ROOT); ) {
      root = ZnodePath.parent(root);
      Znode list = tree.get(pathOf(Attachments.absolute(tree.namespace(), root)));
      String key = ZnodePath.keyOf(root, path);
      if (list != null && linesOf(list).anyMatch(line -> keyIn(line).equals(key))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the zxids by their keys.
   *
   * @throws NumberFormatException if the list is damaged
   */
  public static SortedMap<String, Long> decode(Znode list) {
    SortedMap<String, Long> zxids = new TreeMap<>();
    linesOf(list)
        .forEach(
            line ->
                zxids.put(
                    keyIn(line), Long.parseLong(line, 0, Math.max(0, line.indexOf(' ')), 16)));
    return zxids;
  }

  public static byte[] encode(SortedMap<String, Long> zxids) {
    StringBuilder text = new StringBuilder();
    zxids.forEach((key, zxid) -> text.append(Long.toHexString(zxid) + " " + key + "\n"));
    return text.toString().getBytes(UTF_8);
  }

  private static Stream<String> linesOf(Znode list) {
    byte[] data = Reports.dataOf(list);
    return (data == null ? "" : new String(data, UTF_8)).lines();
  }

  private static String keyIn(String line) {
    return line.substring(line.indexOf(' ') + 1);
  }
}
