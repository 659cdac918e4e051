package io.quorate.server.request;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.base.Invariant;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages of one connection, or of all, since the last {@link #reset}, and the bytes of
 * the waiting requests.
 */
public final class MessageCounts {
  private final @Nullable MessageCounts all;
  private long received;
  private long sent;
  private LongSummaryStatistics latencyNanos = new LongSummaryStatistics();
  private long lastLatencyNanos;
  private @Nullable Class<?> lastOperation;
  private long largeAnswerBytes;
  private long lastZxid;
  private long lastReplyNanos;
  private long pendingBytes;

  /** Of one connection: the possible work of its unanswered writes. */
  private long work;

  /** Of all connections: the number of those with such work. */
  private int working;

  /**
   * @param all counts the same for all connections; null if this object does
   */
  MessageCounts(@Nullable MessageCounts all) {
    this.all = all;
  }

  void count(ClientMessage message) {
    received++;
    if (message instanceof ClientMessage.Read read) {
      lastOperation = read.op().getClass();
    } else if (message instanceof ClientMessage.Write write) {
      lastOperation = write.op().getClass();
    } else {
      lastOperation = message.getClass();
    }
    if (all != null) {
      all.count(message);
    }
  }

  void countSent() {
    sent++;
    if (all != null) {
      all.countSent();
    }
  }

  /** A request that arrived at that time is answered now. */
  void countReply(long arrivedNanos, long nowNanos, long zxid) {
    lastLatencyNanos = nowNanos - arrivedNanos;
    latencyNanos.accept(lastLatencyNanos);
    lastReplyNanos = nowNanos;
    lastZxid = zxid;
    if (all != null) {
      all.countReply(arrivedNanos, nowNanos, zxid);
    }
  }

  void addPendingBytes(long difference) {
    pendingBytes += difference;
    Invariant.check(pendingBytes >= 0, "pending bytes are negative: %d", pendingBytes);
    if (all != null) {
      all.addPendingBytes(difference);
    }
  }

  void addWork(long difference) {
    if (all != null) {
      all.working += Long.signum(work + difference) - Long.signum(work);
    }
    work += difference;
  }

  /** Whether this connection has used up its equal share of the work that may be in flight. */
  boolean hasShareOf(long workMax) {
    return all != null && work > 0 && work >= workMax / all.working;
  }

  void addLargeAnswerBytes(long difference) {
    largeAnswerBytes += difference;
    if (all != null) {
      all.addLargeAnswerBytes(difference);
    }
  }

  /** The expected size of the large answers to requests that wait for the log or a quorum. */
  long largeAnswerBytes() {
    return largeAnswerBytes;
  }

  /** Resets the statistics. */
  void reset() {
    received = 0;
    sent = 0;
    latencyNanos = new LongSummaryStatistics();
    lastLatencyNanos = 0;
  }

  /** Bytes of writes that are not applied, and of other requests that are not answered. */
  long pendingBytes() {
    return pendingBytes;
  }

  /** Messages from clients. */
  public long received() {
    return received;
  }

  /** Messages to clients, events included. */
  public long sent() {
    return sent;
  }

  /** From the arrival of a request to its answer. */
  public LongSummaryStatistics latencyNanos() {
    return latencyNanos;
  }

  public long lastLatencyNanos() {
    return lastLatencyNanos;
  }

  /** Type of the newest message, or of the operation in it; null if none. */
  public @Nullable Class<?> lastOperation() {
    return lastOperation;
  }

  /** In the newest answer. */
  public long lastZxid() {
    return lastZxid;
  }

  /** When the newest answer was given, on the node's monotonic clock. */
  public long lastReplyNanos() {
    return lastReplyNanos;
  }
}
