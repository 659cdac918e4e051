package io.quorate.spring.internal;

import java.util.List;
import java.util.function.Consumer;

/** A bean that reads texts with placeholders, so that a change of their values must suit it. */
public interface PlaceholderUser {
  /**
   * One text.
   *
   * @param template the text with its placeholders
   * @param expected the kind of a valid text, as in "a time zone"
   * @param check gets the resolved text, and throws an exception if that is invalid
   * @param isLive whether the bean follows a change without a restart
   */
  record Text(String template, String expected, Consumer<String> check, boolean isLive) {}

  /** {@return the texts that the bean reads} */
  List<Text> texts();

  /** Reads the live texts again, after a change of the environment. */
  void reread();
}
