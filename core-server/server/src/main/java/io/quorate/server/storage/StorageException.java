package io.quorate.server.storage;

/** Storage has failed, and the process ends. The message says which file is wrong, and how. */
public final class StorageException extends RuntimeException {
  public StorageException(String message) {
    super(message);
  }

  public StorageException(String message, Throwable cause) {
    super(message, cause);
  }
}
