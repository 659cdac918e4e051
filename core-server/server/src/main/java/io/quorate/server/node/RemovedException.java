package io.quorate.server.node;

/** The node stopped because an operator has removed this server from the ensemble. */
public final class RemovedException extends RuntimeException {
  RemovedException(String message) {
    super(message);
  }
}
