package io.quorate.server.node;

/** The server has taken back the state that a snapshot or a backup was reading. */
public final class ViewRevokedException extends RuntimeException {
  ViewRevokedException() {
    super("the state has changed too much while it was read");
  }
}
