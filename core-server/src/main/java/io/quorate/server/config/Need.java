package io.quorate.server.config;

import java.util.Locale;

/** Whether something is refused, accepted or demanded. */
public enum Need {
  OFF,
  OPTIONAL,
  REQUIRED;

  /** Returns the word in a configuration file. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
