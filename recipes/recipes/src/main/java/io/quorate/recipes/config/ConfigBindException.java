package io.quorate.recipes.config;

import io.quorate.client.QuorateException;
import org.jspecify.annotations.Nullable;

/**
 * A configuration key is missing, or its text does not fit the component of a record.
 *
 * <p>Your own check can throw it too. The writer of a rollout then sees the key and what was
 * expected. Of any other exception it sees only the class.
 */
public final class ConfigBindException extends QuorateException {
  private final String key;
  private final String expected;
  private final String found;

  /**
   * Creates the exception.
   *
   * @param key the key of a tree, or the field of a JSON value
   * @param expected for example "at least 1". Other clients can read it, so it must quote no value
   * @param found appears only in this process
   * @param cause null if there is none
   */
  public ConfigBindException(String key, String expected, String found, @Nullable Throwable cause) {
    super("config key '" + key + "': expected " + expected + ", found " + found, cause);
    this.key = key;
    this.expected = expected;
    this.found = found;
  }

  /** {@return the key that is missing or invalid} */
  public String key() {
    return key;
  }

  /** {@return a description of what the text should be} */
  public String expected() {
    return expected;
  }

  /** {@return a description of what was found instead} */
  public String found() {
    return found;
  }
}
