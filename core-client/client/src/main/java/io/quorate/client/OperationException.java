package io.quorate.client;

/**
 * The ensemble refused an operation because of the current state of the tree, a limit, or missing
 * permissions.
 *
 * <p>Nothing was changed. The subclasses name the reason.
 */
public abstract class OperationException extends QuorateException {
  private final String path;
  private final int opIndex;

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  protected OperationException(String message, String path, int opIndex) {
    super(message);
    this.path = path;
    this.opIndex = opIndex;
  }

  /** {@return the path of the failed operation, as the caller gave it} */
  public String path() {
    return path;
  }

  /** {@return the index of the failed operation in its multi; 0 for a single operation} */
  public int opIndex() {
    return opIndex;
  }
}
