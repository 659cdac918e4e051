package io.quorate.server.transport.peer;

/** Why a connection between two servers was refused or closed. */
enum LinkRefusal {
  /** The first bytes do not belong to this protocol. */
  NOT_A_PEER(1),
  /** The other server speaks another version of the protocol. */
  VERSION(2),
  /** A handshake message has the wrong kind or length. */
  MALFORMED(3),
  /** A frame is empty or too large. */
  FRAME_SIZE(4),
  /** A frame does not match its checksum. */
  CHECKSUM(5),
  /** The other server is unknown, and too many unknown servers are connected. */
  UNKNOWN_PEER(6),
  /** The dialler wanted another server. */
  WRONG_PEER(7),
  /** The dialler has reached itself. */
  SELF(8),
  /** The server with the lower id dialled, although the other one knows it. Not reported. */
  WRONG_DIRECTION(9),
  /** The other server does not know the shared secret. */
  WRONG_SECRET(10),
  /** The handshake took too long. */
  DEADLINE(11),
  /** Too many handshakes are in progress. */
  CROWDED(12),
  /** The other server refused. The text contains its reason. */
  BY_PEER(14),
  /** Too many bytes wait for the other server. */
  OUTBOUND_FULL(15),
  /** No complete frame has arrived for too long. */
  SILENT(16),
  /** TLS has failed or is missing, or the certificate is for another host. */
  TLS(17);

  private final byte wireNumber;

  LinkRefusal(int wireNumber) {
    this.wireNumber = (byte) wireNumber;
  }

  byte wireNumber() {
    return wireNumber;
  }
}
