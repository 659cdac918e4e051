package io.quorate.server.transport.peer;

/** The other side of a connection is no peer, or has sent something illegal. */
final class LinkRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final LinkRefusal why;

  LinkRefusedException(LinkRefusal why, String reason) {
    super(reason);
    this.why = why;
  }

  LinkRefusal why() {
    return why;
  }
}
