package io.quorate.server.peer;

/** Port: the node, as the links to its peers see it. Called on the event loop of the node. */
public interface PeerInbox {
  void linkUp(int peer);

  void linkDown(int peer, String reason);

  /** One whole, checksummed message body. */
  void received(int peer, byte[] body);
}
