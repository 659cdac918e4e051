package io.quorate.recipes.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One event of a history.
 *
 * @param nanos when it was recorded, on the machine's monotonic clock, which all processes share
 * @param who the client incarnation or other party that recorded it, without spaces
 * @param kind defines the meaning of the other fields
 * @param subject the lock, item or other object of the event
 * @param token a fencing token or zxid; 0 for none
 * @param value a number that depends on the kind
 * @param text a text that depends on the kind
 */
public record Entry(
    long nanos, String who, Kind kind, String subject, long token, long value, String text) {
  /** Marks a write whose writer knows that it has lost the grant. */
  public static final String LATE = "late";

  private static final int FIELDS = 7;

  /** Formats the entry as a line that {@link #parse} can read. */
  public String line() {
    return String.join(
        "\t",
        Long.toString(nanos),
        who,
        kind.name(),
        subject,
        Long.toString(token),
        Long.toString(value),
        text.replace('\t', ' ').replace('\n', ' '));
  }

  /** Parses a line. Returns null if the process died before it finished the line. */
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
        Long.parseLong(fields[4]),
        Long.parseLong(fields[5]),
        fields[6]);
  }

  /** Returns a readable description. */
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%.6f s %s %s %s token %d value %d %s",
        nanos / 1e9,
        who,
        kind,
        subject,
        token,
        value,
        text);
  }
}
