package io.quorate.server.request;

import io.quorate.data.Identity;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request of a connection that is not answered yet, in the order of arrival. */
final class PendingRequest {
  /** Size of a request that was refused on arrival, and whose message is dropped. */
  private static final int REFUSED_BYTES = 128;

  private final ClientMessage message;
  private final byte @Nullable [] payload;
  private final List<Identity> identities;
  private boolean indexed;
  private long largeAnswerBytes;
  private long arrivedNanos;
  private long bytes;
  private long work;
  private long expectedWork;
  private ServerMessage.@Nullable Response answer;

  private PendingRequest(
      ClientMessage message,
      byte @Nullable [] payload,
      List<Identity> identities,
      boolean indexed) {
    this.message = message;
    this.payload = payload;
    this.identities = identities;
    this.indexed = indexed;
  }

  /** Creates a request that waits until {@code payload} is applied. */
  static PendingRequest proposed(ClientMessage message, byte[] payload) {
    return new PendingRequest(message, payload, List.of(), true);
  }

  /** Creates a request that only waits for the requests before it. */
  static PendingRequest local(ClientMessage message, List<Identity> identities) {
    return new PendingRequest(message, null, identities, true);
  }

  /** Creates a request that also waits until a confirmed read index is applied. */
  static PendingRequest indexed(ClientMessage message, List<Identity> identities) {
    return new PendingRequest(message, null, identities, false);
  }

  /** Memory of this request. */
  long bytes() {
    return bytes;
  }

  /** The work that it may cause in the state machine, see {@link Resources#isBusy}. */
  long work() {
    return work;
  }

  /** The work that was expected on arrival, see {@link ExpensiveWrites}. */
  long expectedWork() {
    return expectedWork;
  }

  void setWork(long work, long expectedWork) {
    this.work = work;
    this.expectedWork = expectedWork;
  }

  ClientMessage message() {
    return message;
  }

  void arrived(long nanos, int messageBytes) {
    arrivedNanos = nanos;
    if (payload != null) {
      bytes = Math.max(payload.length, messageBytes); // also a refused write keeps its message
    } else {
      bytes = answer == null ? messageBytes : REFUSED_BYTES;
    }
  }

  /** The size of the answer that was expected on arrival; 0 unless it was large. */
  long largeAnswerBytes() {
    return largeAnswerBytes;
  }

  void setLargeAnswerBytes(long expected) {
    largeAnswerBytes = expected;
  }

  /** When it came to this server, on the node's monotonic clock. */
  long arrivedNanos() {
    return arrivedNanos;
  }

  /** Identities of the connection when the request arrived, unless the request is proposed. */
  List<Identity> identities() {
    return identities;
  }

  /** The proposed command; null if there is none. */
  byte @Nullable [] payload() {
    return payload;
  }

  /** Whether everything that was committed when the request arrived is applied here. */
  boolean isIndexed() {
    return indexed;
  }

  void setIndexed() {
    indexed = true;
  }

  /** The answer that apply gave; null until then. */
  ServerMessage.@Nullable Response answer() {
    return answer;
  }

  void setAnswer(ServerMessage.Response answer) {
    this.answer = answer;
  }
}
