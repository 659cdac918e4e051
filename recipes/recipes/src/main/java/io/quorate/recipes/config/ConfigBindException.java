package io.quorate.recipes.config;

import io.quorate.client.QuorateException;
import org.jspecify.annotations.Nullable;

/** A configuration key is missing, or its text does not fit the component of a record. */
public final class ConfigBindException extends QuorateException {
  private static final long serialVersionUID = 1L;

  private final String key;
  private final String expected;
  private final String found;

  ConfigBindException(String key, String expected, String found, @Nullable Throwable cause) {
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
