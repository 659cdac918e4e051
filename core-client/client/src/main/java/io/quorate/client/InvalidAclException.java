package io.quorate.client;

/** The access control list is empty, too long, or contains an invalid entry. */
public final class InvalidAclException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public InvalidAclException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
