package io.quorate.recipes.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.quorate.recipes.CountMismatchException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Numbers and durations that callers pass, and numbers that znodes store as text. */
public final class Numbers {
  private Numbers() {}

  /**
   * Returns {@code number}, or throws an exception if it is out of range.
   *
   * @param what the number is, for the message
   */
  public static int inRange(String what, int number, int min, int max) {
    if (number < min || number > max) {
      throw new IllegalArgumentException(
          "%s must be in [%d, %d], found %d".formatted(what, min, max, number));
    }
    return number;
  }

  /** As {@link #inRange}, for a duration of zero or more. */
  public static Duration notNegative(String what, Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException(what + " must be zero or more, found " + duration);
    }
    return duration;
  }

  /** Parses numbers that are separated by spaces. Other data gives an empty list. */
  public static List<Integer> parse(byte @Nullable [] data) {
    try {
      return data == null
          ? List.of()
          : Stream.of(new String(data, UTF_8).split(" ", -1)).map(Integer::valueOf).toList();
    } catch (NumberFormatException e) {
      return List.of();
    }
  }

  /**
   * Returns the failure of a caller that uses another number than the stored one.
   *
   * @param what the number is, for example "the count of latch /a"
   * @param stored what {@link #parse} returned
   */
  public static CountMismatchException mismatch(String what, int expected, List<Integer> stored) {
    int found = stored.isEmpty() ? 0 : stored.get(0);
    return new CountMismatchException(
        "%s: expected %d, found %s".formatted(what, expected, found == 0 ? "none" : found),
        expected,
        found);
  }

  /** Returns data that {@link #parse} reads. */
  public static byte[] bytes(Integer... numbers) {
    return Stream.of(numbers).map(String::valueOf).collect(joining(" ")).getBytes(UTF_8);
  }
}
