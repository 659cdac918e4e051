package io.quorate.server.transport.client;

import io.quorate.protocol.message.ServerMessage;
import java.util.concurrent.TimeUnit;

/**
 * Tells the clients that an overloaded server refuses when to return: one after the other, 200 in a
 * second. Confined to the event loop.
 */
final class RetryTimes {
  private static final long GAP_MILLIS = 5;

  private long lastNanos;
  private long waitNanos;

  /** Returns how long the next client should wait. */
  int nextMillis(long nowNanos) {
    long leftNanos = waitNanos == 0 ? 0 : Math.max(0, waitNanos - (nowNanos - lastNanos));
    lastNanos = nowNanos;
    waitNanos =
        Math.min(
            leftNanos + TimeUnit.MILLISECONDS.toNanos(GAP_MILLIS),
            TimeUnit.MILLISECONDS.toNanos(ServerMessage.Refused.RETRY_MILLIS_MAX));
    return (int) TimeUnit.NANOSECONDS.toMillis(waitNanos);
  }
}
