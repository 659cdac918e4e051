package io.quorate.server.backup;

/** A saved state cannot be used. The message names the file, and says what to do. */
public final class BackupException extends RuntimeException {
  BackupException(String message) {
    super(message);
  }

  BackupException(String message, Throwable cause) {
    super(message, cause);
  }
}
