package io.quorate.recipes.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One thing that happened, as somebody saw it.
 *
 * @param nanos when it was noted, by the machine's monotonic clock: all processes have the same
 * @param who one incarnation of one client, or whoever else noted it; without blanks
 * @param kind says what the rest means
 * @param subject what it is about
 * @param token a fencing token or zxid; 0 for none
 * @param value a number
 * @param text more
 */
public record Entry(
    long nanos, String who, Kind kind, String subject, long token, long value, String text) {
  /** Text of a write whose writer knows that it does not hold the grant any more. */
  public static final String LATE = "late";

  private static final int FIELDS = 7;

  /** For a file; {@link #parse} reads it. */
  public String line() {
    return String.join(
        "\t",
        Long.toString(nanos),
        who,
        kind.name(),
        subject,
        Long.toHexString(token),
        Long.toString(value),
        text.replace('\t', ' ').replace('\n', ' '));
  }

  /** Null for a line that a process did not finish before it died. */
  public static @Nullable Entry parse(String line) {
    String[] fields = line.split("\t", -1);
    if (fields.length != FIELDS) {
      return null;
    }
    return new Entry(
        Long.parseLong(fields[0]),
        fields[1],
        Kind.valueOf(fields[2]),
        fields[3],
        Long.parseUnsignedLong(fields[4], 16),
        Long.parseLong(fields[5]),
        fields[6]);
  }

  /** For people. */
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%.6f s %s %s %s token 0x%x value %d %s",
        nanos / 1e9,
        who,
        kind,
        subject,
        token,
        value,
        text);
  }
}
