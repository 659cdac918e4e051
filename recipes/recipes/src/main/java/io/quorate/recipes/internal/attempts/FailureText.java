package io.quorate.recipes.internal.attempts;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Describes the failure of an attempt for its stored record. The text can contain secrets. */
public final class FailureText {
  private static final int CAUSES_MAX = 16;

  /** A long message must leave room for the root cause. */
  private static final int MESSAGE_CHARS_MAX = 1_000;

  private FailureText() {}

  static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
  }

  /** Returns the exception with its root cause and the place of that cause. */
  public static String summary(Throwable failure) {
    Throwable root = rootOf(failure);
    return failure
        + (String.valueOf(failure).contains(root.toString()) ? "" : "\nCaused by: " + root)
        + frames(root.getStackTrace(), 1);
  }

  /** Returns the exception and its root cause, each with at most so many frames of its stack. */
  public static String stackTrace(Throwable failure, int framesMax) {
    Throwable root = rootOf(failure);
    return trace(failure, framesMax)
        + (root.equals(failure) ? "" : "\nCaused by: " + trace(root, framesMax));
  }

  /** Returns a line for each of the first frames. Each begins with a line feed. */
  public static String frames(StackTraceElement[] stack, int most) {
    StringBuilder text = new StringBuilder();
    List.of(stack).stream().limit(most).forEach(frame -> text.append("\n  at ").append(frame));
    return text.toString();
  }

  private static String trace(Throwable one, int framesMax) {
    String message = String.valueOf(one);
    StackTraceElement[] stack = one.getStackTrace();
    return (message.length() > MESSAGE_CHARS_MAX
            ? message.substring(0, MESSAGE_CHARS_MAX) + "..."
            : message)
        + frames(stack, framesMax)
        + (stack.length > framesMax ? "\n  ... " + (stack.length - framesMax) + " more" : "");
  }

  private static Throwable rootOf(Throwable failure) {
    return causes(failure).reduce(failure, (outer, inner) -> inner);
  }
}
