package io.quorate.data.internal;

/**
 * The sequential children that a reader needs. A server may leave out the others, so that a waiter
 * in a long queue does not receive all of it. Servers of earlier builds leave out nothing.
 *
 * @param first the lowest number
 * @param last the highest number
 */
public record NumberRange(int first, int last) {
  private static final int DIGITS = 10;

  /**
   * Returns whether a name ends in a number outside this range. A number that may be negative is
   * never outside.
   *
   * @param name the name of a child
   * @return true if a server may leave it out
   */
  public boolean excludes(String name) {
    int start = name.length() - DIGITS;
    if (start < 0 || name.startsWith("--", start - 2) || name.startsWith("_-", start - 2)) {
      return false;
    }
    long number = 0;
    for (int i = start; i < name.length(); i++) {
      char digit = name.charAt(i);
      if (digit < '0' || digit > '9') {
        return false;
      }
      number = 10 * number + (digit - '0');
    }
    return number < first || number > last;
  }
}
