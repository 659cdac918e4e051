package io.quorate.server;

import io.quorate.data.internal.ServerStatus;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.transport.client.MemberStatuses;
import io.quorate.server.transport.peer.PeerInquiries;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets {@code quorate status} see the members that it cannot reach itself. The question to a peer
 * is empty, and the answer is a status in the native protocol. Thread-safe.
 */
final class StatusRelay implements MemberStatuses {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final PeerInquiries inquiries;

  /** Clients share the open question to a peer, so that they cannot flood its link. */
  private final Map<Integer, CompletableFuture<ServerStatus>> asked = new ConcurrentHashMap<>();

  StatusRelay(PeerInquiries inquiries) {
    this.inquiries = inquiries;
  }

  /** Returns a responder that answers the question for the status, and passes others on. */
  static Function<byte[], CompletableFuture<byte[]>> responder(
      Supplier<ServerStatus> status, Function<byte[], CompletableFuture<byte[]>> others) {
    return question ->
        question.length == 0
            ? CompletableFuture.completedFuture(
                NativeCodec.encode(new ServerMessage.Status(0, status.get())))
            : others.apply(question);
  }

  @Override
  public CompletableFuture<ServerStatus> of(int serverId) {
    if (!inquiries.peers().contains(serverId)) {
      return NONE.of(serverId);
    }
    return asked.compute(
        serverId,
        (id, open) ->
            open != null && !open.isDone()
                ? open
                : inquiries.ask(id, new byte[0], TIMEOUT).thenApply(StatusRelay::decode));
  }

  private static ServerStatus decode(byte[] answer) {
    try {
      return ((ServerMessage.Status) NativeCodec.decodeServer(ByteBuffer.wrap(answer))).status();
    } catch (ProtocolException e) {
      throw new CompletionException(e);
    }
  }
}
