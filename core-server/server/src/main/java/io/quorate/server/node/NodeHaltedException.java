package io.quorate.server.node;

/**
 * The node stopped because it could lose data or cannot help. The message tells an operator why.
 */
public final class NodeHaltedException extends RuntimeException {
  public NodeHaltedException(String message) {
    super(message);
  }

  NodeHaltedException(String message, Throwable cause) {
    super(message, cause);
  }
}
