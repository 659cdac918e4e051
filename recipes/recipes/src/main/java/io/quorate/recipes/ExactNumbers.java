package io.quorate.recipes;

import com.fasterxml.jackson.core.io.NumberOutput;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/** Converts the text of a JSON number, or throws {@link ArithmeticException} if digits get lost. */
final class ExactNumbers {
  /** Expanding a number such as 1e999999999 would take minutes. */
  private static final int DIGITS_MAX = 1_000;

  private ExactNumbers() {}

  static BigInteger whole(String text) {
    BigDecimal number = new BigDecimal(text).stripTrailingZeros();
    if (number.scale() > 0 || number.precision() - (long) number.scale() > DIGITS_MAX) {
      throw new ArithmeticException(text);
    }
    return number.toBigIntegerExact();
  }

  static double toDouble(String text) {
    double value = Double.parseDouble(text);
    if (!agrees(text, value, NumberOutput.toString(value, true))) {
      throw new ArithmeticException(text);
    }
    return value;
  }

  static float toFloat(String text) {
    float value = Float.parseFloat(text);
    if (!agrees(text, value, NumberOutput.toString(value, true))) {
      throw new ArithmeticException(text);
    }
    return value;
  }

  /** Returns a {@code Double} if that keeps all digits, and otherwise a {@code BigDecimal}. */
  static Number decimal(String text) {
    try {
      return toDouble(text);
    } catch (ArithmeticException e) {
      return new BigDecimal(text);
    }
  }

  /**
   * Returns whether the value has all digits of the text. No double is exactly 0.1, so this
   * compares only as many digits as the text has.
   *
   * @param shortest the value as {@link Json} writes it
   */
  private static boolean agrees(String text, double value, String shortest) {
    if (!Double.isFinite(value)) {
      return false;
    }
    BigDecimal written = new BigDecimal(text).stripTrailingZeros();
    MathContext digits = new MathContext(written.precision(), RoundingMode.HALF_EVEN);
    return written.compareTo(new BigDecimal(shortest)) == 0
        || written.compareTo(new BigDecimal(value, digits)) == 0;
  }
}
