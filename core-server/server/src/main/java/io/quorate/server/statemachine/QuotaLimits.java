package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a subtree, which includes its root. {@link #NONE} means no limit.
 *
 * @param count soft limit for the number of znodes; if it is exceeded, the server logs a warning
 * @param bytes soft limit for the size of all data
 * @param countHard hard limit for the number of znodes, which refuses operations
 * @param bytesHard hard limit for the size of all data
 */
public record QuotaLimits(long count, long bytes, long countHard, long bytesHard) {
  public static final long NONE = -1;

  /** The largest limit that ZooKeeper's tools can read. */
  public static final long MAX = 999_999_999_999_999_999L;

  private static final List<String> NAMES =
      List.of("count", "bytes", "countHardLimit", "byteHardLimit");

  /**
   * Reads ZooKeeper's text, for example {@code count=5,bytes=100=;byteHardLimit=200}. The pairs may
   * have any order. Unknown names and negative numbers are ignored.
   */
  public static QuotaLimits parse(byte @Nullable [] text) {
    Map<String, Long> limits = new HashMap<>();
    for (String pair : new String(text == null ? new byte[0] : text, US_ASCII).split("[,;]")) {
      String[] parts = pair.split("=", 3);
      if (parts.length > 1 && NAMES.contains(parts[0])) {
        limits.put(parts[0], isNumber(parts[1]) ? Long.parseLong(parts[1]) : NONE);
      }
    }
    return new QuotaLimits(
        limits.getOrDefault("count", NONE),
        limits.getOrDefault("bytes", NONE),
        limits.getOrDefault("countHardLimit", NONE),
        limits.getOrDefault("byteHardLimit", NONE));
  }

  private static boolean isNumber(String text) {
    return !text.isEmpty()
        && text.length() <= 18
        && text.chars().allMatch(c -> c >= '0' && c <= '9');
  }

  /**
   * Returns the text for {@link #parse}. Old parsers stop at the {@code =} before the {@code ;}.
   */
  public byte[] encode() {
    String soft = "count=" + count + ",bytes=" + bytes;
    String hard =
        (bytesHard == NONE ? "" : ";byteHardLimit=" + bytesHard)
            + (countHard == NONE ? "" : ";countHardLimit=" + countHard);
    return (hard.isEmpty() ? soft : soft + "=" + hard).getBytes(US_ASCII);
  }

  /** Whether there is a hard limit. */
  boolean isHard() {
    return countHard != NONE || bytesHard != NONE;
  }

  /** The current size of a subtree in ZooKeeper's text form. */
  static byte[] stats(long count, long bytes) {
    return String.format(Locale.ROOT, "count=%d,bytes=%d", count, bytes).getBytes(US_ASCII);
  }
}
