package io.quorate.recipes.internal;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Order among sequential znodes of one parent: by the ten digits that the server appended.
 *
 * <p>The digits are those of a signed 32-bit counter, which wraps. So two numbers are compared by
 * their difference, which is right as long as fewer than 2^31 creations lie between two znodes that
 * exist at the same time.
 */
public final class SequentialNames {
  /** As "%010d" writes it. */
  private static final Pattern NUMBER = Pattern.compile("[0-9]{10}|-[0-9]{9,10}");

  private SequentialNames() {}

  /** Returns the number after {@code prefix}, or null if the server did not write the name. */
  public static @Nullable Integer number(String prefix, String name) {
    String number = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
    try {
      return NUMBER.matcher(number).matches() ? Integer.valueOf(number) : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** Whether {@code number} was given out before {@code other}. */
  public static boolean isBefore(int number, int other) {
    return number - other < 0;
  }
}
