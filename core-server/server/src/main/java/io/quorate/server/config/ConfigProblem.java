package io.quorate.server.config;

/**
 * An error in a configuration.
 *
 * @param file name as given
 * @param line from 1; 0 if the error concerns the file as a whole
 * @param subject the setting, or another part of the file
 * @param expected the legal value, to follow the word "expected"
 * @param found the actual value, to follow the word "found"; never a secret
 */
public record ConfigProblem(String file, int line, String subject, String expected, String found) {

  /** {@code quorate.conf:12: client.port: expected a port from 0 to 65535, found "x"}. */
  @Override
  public String toString() {
    return file
        + (line == 0 ? "" : ":" + line)
        + ": "
        + subject
        + ": expected "
        + expected
        + ", found "
        + found;
  }
}
