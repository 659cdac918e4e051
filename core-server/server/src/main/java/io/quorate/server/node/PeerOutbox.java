package io.quorate.server.node;

import io.quorate.server.codec.PeerMessageCodec;
import io.quorate.server.peer.PeerTransport;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Message;
import org.jspecify.annotations.Nullable;

/**
 * Encodes messages and gives them to the transport. A message for several peers in a row is encoded
 * once.
 */
final class PeerOutbox {
  private final PeerTransport transport;
  private @Nullable Message lastMessage;
  private byte[] lastBody = new byte[0];

  /** Whether anything was sent since the last flush. */
  private boolean sent;

  PeerOutbox(PeerTransport transport) {
    this.transport = transport;
  }

  void send(Effect.Send send) {
    // Compared by identity, because equals() would take as long as the encoding.
    if (lastMessage != send.message()) {
      lastMessage = send.message();
      lastBody = PeerMessageCodec.encode(send.message());
    }
    transport.send(send.peer(), lastBody);
    sent = true;
  }

  void flush() {
    lastMessage = null;
    if (sent) {
      sent = false;
      transport.flush();
    }
  }
}
