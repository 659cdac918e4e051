package io.quorate.server.statemachine;

import java.util.HexFormat;

/** Writes and reads the times and serial numbers in names. They sort like their values. */
final class NameStamps {
  /** The result of {@link #timeOf} for a name without a time. It is always due. */
  static final long NO_TIME = Long.MIN_VALUE;

  private static final String TIME = "{time}";
  private static final String SERIAL = "{serial}";
  private static final int TIME_DIGITS = 13;
  private static final long TIME_MAX = 9_999_999_999_999L;
  private static final int INDEX_DIGITS = 3;

  private NameStamps() {}

  /** Returns the later one of {@code now + after} and {@code notBefore}, as far as it fits. */
  static long timeAfter(long nowMillis, long afterMillis, long notBeforeMillis) {
    long delayed = Math.min(nowMillis, TIME_MAX) + Math.min(afterMillis, TIME_MAX);
    return Math.min(Math.max(delayed, notBeforeMillis), TIME_MAX);
  }

  /** Replaces the placeholders in the last name of a path. */
  static String fill(String template, long timeMillis, long zxid, int operationIndex) {
    StringBuilder path = new StringBuilder(template.length() + 32);
    int copied = 0;
    for (int at = template.indexOf('{', template.lastIndexOf('/'));
        at >= 0;
        at = template.indexOf('{', at + 1)) {
      if (template.startsWith(TIME, at)) {
        path.append(template, copied, at).append(digits(timeMillis));
        copied = at + TIME.length();
      } else if (template.startsWith(SERIAL, at)) {
        path.append(template, copied, at).append(HexFormat.of().toHexDigits(zxid));
        path.append(HexFormat.of().toHexDigits(operationIndex, INDEX_DIGITS));
        copied = at + SERIAL.length();
      }
    }
    return path.append(template, copied, template.length()).toString();
  }

  /** Returns the number in the 13 digits after the first {@code @}, or {@link #NO_TIME}. */
  static long timeOf(String name) {
    int from = name.indexOf('@') + 1;
    if (from == 0 || from + TIME_DIGITS > name.length()) {
      return NO_TIME;
    }
    long time = 0;
    for (int at = from; at < from + TIME_DIGITS; at++) {
      char digit = name.charAt(at);
      if (digit < '0' || digit > '9') {
        return NO_TIME;
      }
      time = 10 * time + (digit - '0');
    }
    return time;
  }

  /** Raises the time in a name, if it has one. */
  static String notBefore(String name, long timeMillis) {
    long present = timeOf(name);
    if (present == NO_TIME || present >= timeMillis) {
      return name;
    }
    int from = name.indexOf('@') + 1;
    return name.substring(0, from) + digits(timeMillis) + name.substring(from + TIME_DIGITS);
  }

  private static String digits(long timeMillis) {
    String digits = Long.toString(timeMillis);
    return digits.length() == TIME_DIGITS
        ? digits
        : "0".repeat(TIME_DIGITS - digits.length()) + digits;
  }
}
