package io.quorate.server.base;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Assertions that are always enabled, because a server with a bug must stop. */
public final class Invariant {
  private Invariant() {}

  /**
   * Throws {@link InvariantViolation} unless {@code condition} holds.
   *
   * @param format a {@link String#format} pattern
   */
  public static void check(boolean condition, String format, Object... args) {
    if (!condition) {
      throw new InvariantViolation(String.format(Locale.ROOT, format, args));
    }
  }

  /** As {@link #check(boolean, String, Object...)}, without an array and boxes on hot paths. */
  public static void check(boolean condition, String format, long first, long second) {
    if (!condition) {
      throw new InvariantViolation(String.format(Locale.ROOT, format, first, second));
    }
  }

  /** Returns the value; throws {@link InvariantViolation} if it is null. */
  public static <T> T present(@Nullable T value, String message) {
    if (value == null) {
      throw new InvariantViolation(message);
    }
    return value;
  }
}
