package io.quorate.server.storage.file;

/** A file is intact, but has a version of the storage format that this build cannot read. */
public final class OtherFormatException extends IllegalArgumentException {
  OtherFormatException(String message) {
    super(message);
  }
}
