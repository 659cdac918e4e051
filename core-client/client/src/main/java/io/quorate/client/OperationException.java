package io.quorate.client;

/**
 * The ensemble refused an operation because of the current state of the tree, a limit, or missing
 * permissions.
 *
 * <p>Nothing was changed. The subclasses name the reason.
 */
public abstract class OperationException extends QuorateException {
  private static final long serialVersionUID = 1L;

  private final String path;
  private final int opIndex;

  protected OperationException(String message, String path, int opIndex) {
    super(message);
    this.path = path;
    this.opIndex = opIndex;
  }

  /** Returns the path of the failed operation, as the caller gave it. */
  public String path() {
    return path;
  }

  /** Returns the index of the failed operation in its multi; 0 for a single operation. */
  public int opIndex() {
    return opIndex;
  }
}
