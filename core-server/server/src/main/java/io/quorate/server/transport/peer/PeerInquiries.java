package io.quorate.server.transport.peer;

import io.quorate.server.base.ByteWriter;
import io.quorate.server.peer.PeerInbox;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Lets a server ask the others over the links of the replication, for the console and the status.
 * All other messages pass through to the node.
 *
 * <pre>
 *   0      1          9
 *   | type | number   | question or answer |
 * </pre>
 */
public final class PeerInquiries implements PeerInbox {
  private static final byte QUESTION = 64;
  private static final byte ANSWER = 65;
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  private final NettyPeerTransport transport;
  private final PeerInbox node;
  private final Function<byte[], CompletableFuture<byte[]>> responder;
  private final Set<Integer> connected = ConcurrentHashMap.newKeySet();
  private final Map<Long, CompletableFuture<byte[]>> unanswered = new ConcurrentHashMap<>();

  /** Begins at random, so that a late answer fits no question of a restarted server. */
  private final AtomicLong lastNumber;

  /**
   * @param responder answers the questions of other servers. It is called on the event loop and
   *     must not block. If its future fails, the peer gets no answer
   */
  public PeerInquiries(
      NettyPeerTransport transport,
      PeerInbox node,
      Function<byte[], CompletableFuture<byte[]>> responder) {
    this.transport = transport;
    this.node = node;
    this.responder = responder;
    lastNumber = new AtomicLong(transport.random.nextLong());
  }

  /** Returns the ids of the connected members. Thread-safe. */
  public Set<Integer> peers() {
    return Set.copyOf(connected);
  }

  /** Asks a server. The future fails if there is no answer in time. Thread-safe. */
  public CompletableFuture<byte[]> ask(int peer, byte[] question, Duration timeout) {
    long number = lastNumber.incrementAndGet();
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    unanswered.put(number, answer);
    send(peer, QUESTION, number, question);
    return answer
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .whenComplete((bytes, failure) -> unanswered.remove(number));
  }

  private void send(int peer, byte type, long number, byte[] content) {
    if (HEADER_BYTES + content.length > PeerFrames.BODY_BYTES_MAX) {
      return; // the asker gives up after its timeout
    }
    byte[] body = new ByteWriter(0).putByte(type).putLong(number).putRaw(content).toBytes();
    try {
      transport.loop.execute(
          () -> {
            if (connected.contains(peer)) {
              transport.send(peer, body);
              transport.flush();
            }
          });
    } catch (RejectedExecutionException e) {
      // This server is closed.
    }
  }

  @Override
  public void linkUp(int peer) {
    if (transport.knows(peer)) {
      connected.add(peer);
    }
    node.linkUp(peer);
  }

  @Override
  public void linkDown(int peer, String reason) {
    connected.remove(peer);
    node.linkDown(peer, reason);
  }

  @Override
  public void received(int peer, byte[] body) {
    if (body.length >= HEADER_BYTES && (body[0] == QUESTION || body[0] == ANSWER)) {
      if (transport.knows(peer)) {
        receivedInquiry(peer, body);
      }
    } else {
      node.received(peer, body);
    }
  }

  private void receivedInquiry(int peer, byte[] body) {
    long number = ByteBuffer.wrap(body).getLong(1);
    byte[] content = Arrays.copyOfRange(body, HEADER_BYTES, body.length);
    if (body[0] == QUESTION) {
      var unused = responder.apply(content).thenAccept(bytes -> send(peer, ANSWER, number, bytes));
    } else {
      CompletableFuture<byte[]> answer = unanswered.get(number);
      if (answer != null) {
        answer.complete(content);
      }
    }
  }
}
