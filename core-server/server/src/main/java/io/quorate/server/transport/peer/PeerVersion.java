package io.quorate.server.transport.peer;

import java.nio.ByteBuffer;

/**
 * The version of the messages between two servers. Each server speaks all versions from {@link
 * #FIRST} to its newest one, and a link uses the newest one that both speak.
 *
 * <p>A server names its newest version at the start of its nonce. Builds of format 1 accept no
 * further field in the handshake, and take these bytes for random ones. Both proofs cover both
 * nonces, so nobody can lower the version on the way.
 *
 * <pre>
 *   nonce:  | "QVERSION" 8 | newest version 2 | random 22 |
 * </pre>
 */
final class PeerVersion {
  /** The version of a server whose nonce names none. */
  static final int FIRST = 1;

  /** A new message or field needs a new version, and may be sent only on links that have it. */
  static final int NEWEST = 1;

  private static final long MARK = 0x5156_4552_5349_4F4EL;

  private PeerVersion() {}

  /** Writes a server's newest version over the start of a random nonce, and returns that nonce. */
  static byte[] announce(int newest, byte[] nonce) {
    return ByteBuffer.wrap(nonce).putLong(MARK).putChar((char) newest).array();
  }

  /** Returns the version of a link. */
  static int agreed(byte[] ownNonce, byte[] peerNonce) {
    return Math.min(announcedIn(ownNonce), announcedIn(peerNonce));
  }

  private static int announcedIn(byte[] nonce) {
    ByteBuffer in = ByteBuffer.wrap(nonce);
    return in.getLong() == MARK ? Math.max(FIRST, in.getChar()) : FIRST;
  }
}
