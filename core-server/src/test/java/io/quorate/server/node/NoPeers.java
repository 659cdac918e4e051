package io.quorate.server.node;

import java.util.List;
import io.quorate.server.replication.Member;
import io.quorate.server.peer.PeerTransport;

/** Of a server that is alone. */
final class NoPeers implements PeerTransport {
  @Override
  public void send(int peer, byte[] body) {}

  @Override
  public void connect(List<Member> peers) {}

  @Override
  public void flush() {}

  @Override
  public void reset(int peer, String reason) {}
}
