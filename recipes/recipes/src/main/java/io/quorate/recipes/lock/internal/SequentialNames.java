package io.quorate.recipes.lock.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Order among sequential znodes of one parent: by the ten digits that the server appended.
 *
 * <p>The digits are those of a signed 32-bit counter, which wraps. So two numbers are compared by
 * their difference, which is right as long as fewer than 2^31 creations lie between two znodes that
 * exist at the same time.
 */
public final class SequentialNames {
  private static final int DIGITS = 10;

  private SequentialNames() {}

  /** Returns the number after {@code prefix}, or null if the server did not write the name. */
  public static @Nullable Integer number(String prefix, String name) {
    // The server writes "%010d", in which a minus sign takes the place of a leading zero.
    boolean isNegative = name.startsWith("-", prefix.length());
    int digits = name.length() - prefix.length() - (isNegative ? 1 : 0);
    if (!name.startsWith(prefix)
        || digits > trailingDigits(name)
        || digits < (isNegative ? DIGITS - 1 : DIGITS)) {
      return null;
    }
    try {
      return Integer.parseInt(name, prefix.length(), name.length(), 10);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** Returns the part of a name before its number, or null if it does not end in a number. */
  static @Nullable String prefix(String name) {
    int digits = trailingDigits(name);
    // Prefixes end in a dash themselves, so only a further separator makes the dash a minus sign.
    int dash = name.length() - digits - 1;
    boolean isNegative =
        (name.startsWith("--", dash - 1) || name.startsWith("_-", dash - 1))
            && (digits == DIGITS - 1 || (digits == DIGITS && name.charAt(dash + 1) != '0'));
    return isNegative
        ? name.substring(0, dash)
        : digits == DIGITS ? name.substring(0, dash + 1) : null;
  }

  private static int trailingDigits(String name) {
    int digits = 0;
    while (digits < DIGITS && isDigit(name, name.length() - 1 - digits)) {
      digits++;
    }
    return digits;
  }

  private static boolean isDigit(String name, int index) {
    return index >= 0 && name.charAt(index) >= '0' && name.charAt(index) <= '9';
  }

  /** Returns the name that the server gives to a znode with this prefix and number. */
  public static String name(String prefix, int number) {
    String sign = number < 0 ? "-" : "";
    String digits = Long.toString(Math.abs((long) number));
    return prefix
        + sign
        + "0".repeat(Math.max(0, DIGITS - sign.length() - digits.length()))
        + digits;
  }

  /** Orders by numbers that are within half of the circle from {@code origin}. */
  static <T> Comparator<T> orderAround(int origin, ToIntFunction<T> number) {
    return Comparator.comparingInt(each -> number.applyAsInt(each) - origin);
  }

  /** A sequential znode. */
  public record Numbered(String name, int number) {}

  /** Returns the sequential znodes that have this prefix, in the order of their creation. */
  public static List<Numbered> inOrder(String prefix, List<String> names) {
    return inOrder(prefix, 0, names);
  }

  /**
   * As {@link #inOrder(String, List)}, for names with an id between the prefix and the number.
   *
   * @param idChars the length of each id
   */
  public static List<Numbered> inOrder(String prefix, int idChars, List<String> names) {
    List<Numbered> found = new ArrayList<>();
    int length = prefix.length() + idChars;
    for (String name : names) {
      boolean hasPrefix = name.startsWith(prefix) && name.length() > length;
      Integer number = hasPrefix ? number(name.substring(0, length), name) : null;
      if (number != null) {
        found.add(new Numbered(name, number));
      }
    }
    if (!found.isEmpty()) {
      found.sort(orderAround(found.get(0).number(), Numbered::number));
    }
    return found;
  }

  /** Whether {@code number} was given out before {@code other}. */
  public static boolean isBefore(int number, int other) {
    return number - other < 0;
  }
}
