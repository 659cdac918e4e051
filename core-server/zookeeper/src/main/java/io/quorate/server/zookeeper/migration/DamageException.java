package io.quorate.server.zookeeper.migration;

import java.util.Locale;

/** A file is damaged. */
final class DamageException extends Exception {
  /**
   * @param offset of the damaged part in the uncompressed file
   * @param format what was expected and found
   */
  DamageException(long offset, String format, Object... args) {
    super("at offset " + offset + ": " + String.format(Locale.ROOT, format, args));
  }
}
