package io.quorate.client.session;

/**
 * A wait for a server that allows for pauses of the client.
 *
 * <p>If the check comes late, for example after a pause of the JVM, a response may have arrived
 * unread. The server then gets the same time once more.
 */
final class ResponseTimeout {
  private final long nanos;
  private long deadline;
  private boolean extended;

  ResponseTimeout(long now, long nanos) {
    this.nanos = nanos;
    this.deadline = now + nanos;
  }

  /** Returns when to call {@link #checkTimeout}. */
  long deadline() {
    return deadline;
  }

  /** Returns whether the wait has timed out. */
  boolean checkTimeout(long now) {
    if (now < deadline) {
      return false;
    }
    if (extended || now - deadline < nanos / 10) {
      return true;
    }
    deadline = now + nanos;
    extended = true;
    return false;
  }
}
