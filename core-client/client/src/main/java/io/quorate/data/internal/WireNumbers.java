package io.quorate.data.internal;

import java.util.function.ToIntFunction;

/** Finds the constant of an enum by its number in the protocol. */
public final class WireNumbers {
  private WireNumbers() {}

  /**
   * Returns the constant that has {@code number}.
   *
   * @param problem the start of the message if there is no such constant
   */
  public static <E> E find(E[] constants, ToIntFunction<E> numberOf, int number, String problem) {
    for (E constant : constants) {
      if (numberOf.applyAsInt(constant) == number) {
        return constant;
      }
    }
    throw new IllegalArgumentException(problem + " " + number);
  }
}
