package io.quorate.server.node;

import io.quorate.server.peer.PeerTransport;
import io.quorate.server.replication.EnsembleMember;
import java.util.List;

/** The peer transport of a single server. */
final class NoPeers implements PeerTransport {
  @Override
  public void send(int peer, byte[] body) {}

  @Override
  public void connect(List<EnsembleMember> peers) {}

  @Override
  public boolean hasAnsweredAllCalls() {
    return true;
  }

  @Override
  public void flush() {}

  @Override
  public void reset(int peer, String reason) {}
}
