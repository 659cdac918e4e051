package io.quorate.server.backup;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/**
 * A moment in the history of an ensemble. It includes the writes up to this zxid and this time.
 *
 * @param timeMillis since 1970, by the clock of the leader
 */
public record Moment(long zxid, long timeMillis) {
  /** After the last entry, whichever that is. */
  public static final Moment END = new Moment(Long.MAX_VALUE, Long.MAX_VALUE);

  /**
   * Parses a zxid, in decimal or with {@code 0x}, or a time with an offset as in ISO 8601.
   *
   * @throws IllegalArgumentException if the text is neither
   */
  public static Moment parse(String text) {
    try {
      if (text.matches("0x\\p{XDigit}+|[1-9][0-9]*")) {
        return new Moment(Long.decode(text), Long.MAX_VALUE);
      }
      return new Moment(Long.MAX_VALUE, OffsetDateTime.parse(text).toInstant().toEpochMilli());
    } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "expected a zxid such as 0x300000a1f, or a time with its offset such as"
              + " 2026-03-01T14:30:00Z, found "
              + text,
          e);
    }
  }

  boolean includes(long entryZxid, long entryTimeMillis) {
    return entryZxid <= zxid && entryTimeMillis <= timeMillis;
  }
}
