package io.quorate.protocol;

/** Limits how often one kind of message appears in the log. Thread-safe. */
public final class LogLimit {
  private final int messages;
  private final long periodNanos;

  // Guarded by this.
  private long startNanos;
  private int logged;
  private long suppressed;

  /**
   * @param messages the largest number of messages in each period
   */
  public LogLimit(int messages, long periodNanos) {
    this.messages = messages;
    this.periodNanos = periodNanos;
  }

  /** Returns whether to log a message now, and counts it if not. */
  public synchronized boolean permits(long nowNanos) {
    if (logged == 0 || nowNanos - startNanos >= periodNanos) {
      startNanos = nowNanos;
      logged = 0;
    }
    if (logged == messages) {
      suppressed++;
      return false;
    }
    logged++;
    return true;
  }

  /** Returns the number of suppressed messages, as text to append to the next message. */
  public synchronized String suppressed() {
    long count = suppressed;
    suppressed = 0;
    return count == 0 ? "" : " (" + count + " similar messages were suppressed)";
  }
}
