package io.quorate.server.config;

import java.util.Locale;

/**
 * Whether a port uses TLS, or asks for a certificate: never, if the other side offers it, or
 * always.
 */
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
