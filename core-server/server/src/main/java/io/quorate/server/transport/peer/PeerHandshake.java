package io.quorate.server.transport.peer;

import io.quorate.server.base.ByteWriter;
import io.quorate.server.replication.EnsembleMember;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * One side of a handshake. Both servers prove that they know the shared secret, without sending it.
 *
 * <pre>
 *   dialler                                      acceptor
 *     HELLO     own id, wanted id, nonce D  ---&gt;
 *                                           &lt;---  CHALLENGE  nonce A
 *     PROOF     mac("dialler")              ---&gt;
 *                                           &lt;---  ACCEPT     mac("acceptor")
 * </pre>
 *
 * <p>A mac is HMAC-SHA256 under the secret over a label, the version, both ids and both nonces, the
 * dialler's first. The label prevents that a server gets its own proof back. The nonces are random,
 * so a recorded proof is of no use. The dialler proves first, so a stranger who connects gets no
 * mac to test guessed secrets with. The nonces also carry the {@link PeerVersion}.
 *
 * <p>Pure: no socket and no clock.
 */
final class PeerHandshake {
  static final int NONCE_BYTES = 32;
  static final int MAC_BYTES = 32;

  /** Longest text of a refusal, bytes. */
  static final int REASON_BYTES_MAX = 200;

  private static final byte REFUSED = 5;
  private static final String LABEL_DIALLER = "quorate peer dialler";
  private static final String LABEL_ACCEPTOR = "quorate peer acceptor";
  private static final String MAC_ALGORITHM = "HmacSHA256";

  private enum Kind {
    HELLO(1, 2 * Integer.BYTES + NONCE_BYTES),
    CHALLENGE(2, NONCE_BYTES),
    PROOF(3, MAC_BYTES),
    ACCEPT(4, MAC_BYTES);

    private final byte number;
    private final int contentBytes;

    Kind(int number, int contentBytes) {
      this.number = (byte) number;
      this.contentBytes = contentBytes;
    }
  }

  private final int self;
  private final List<byte[]> secrets;
  private final byte[] ownNonce;
  private final IntPredicate dialsItself;
  private final boolean dials;

  /** The next message of the other side; null after the last one. */
  private @Nullable Kind expected;

  /** The first of the secrets, until the other side has proven one. */
  private byte[] secret;

  private int peer;
  private byte[] peerNonce = {};
  private boolean authenticated;

  private PeerHandshake(
      int self,
      int peer,
      List<byte[]> secrets,
      byte[] ownNonce,
      IntPredicate dialsItself,
      Kind expected) {
    this.self = self;
    this.peer = peer;
    this.secrets = secrets;
    this.secret = secrets.get(0);
    this.ownNonce = ownNonce;
    this.dialsItself = dialsItself;
    this.expected = expected;
    dials = expected == Kind.CHALLENGE;
  }

  /** The side that connects to {@code peer}. */
  static PeerHandshake dialler(int self, int peer, byte[] secret, byte[] nonce) {
    return new PeerHandshake(self, peer, List.of(secret), nonce, id -> id == peer, Kind.CHALLENGE);
  }

  /**
   * The side that accepts the connection.
   *
   * @param secrets the dialler may prove any of them
   * @param dialsItself whether this server refuses the call of a server with that lower id
   */
  static PeerHandshake acceptor(
      int self, List<byte[]> secrets, byte[] nonce, IntPredicate dialsItself) {
    return new PeerHandshake(self, EnsembleMember.NOBODY, secrets, nonce, dialsItself, Kind.HELLO);
  }

  /**
   * The id of the other server, which is only claimed until it is authenticated; or {@link
   * EnsembleMember#NOBODY}.
   */
  int peer() {
    return peer;
  }

  boolean isAuthenticated() {
    return authenticated;
  }

  /** The version of the messages that follow the handshake. It must be authenticated. */
  int version() {
    return PeerVersion.agreed(ownNonce, peerNonce);
  }

  /** The first message of the dialler; null at the acceptor. */
  byte @Nullable [] opening() {
    return expected == Kind.CHALLENGE ? message(Kind.HELLO.number, ids(), ownNonce) : null;
  }

  /**
   * Handles the next message of the other side.
   *
   * @return the answer; null if there is none
   * @throws LinkRefusedException if the connection has to be closed
   */
  byte @Nullable [] received(byte[] body) {
    Kind kind = expected;
    expected = null;
    ByteBuffer in = ByteBuffer.wrap(body);
    byte number = in.get();
    if (number == REFUSED && kind != Kind.HELLO) {
      throw new LinkRefusedException(LinkRefusal.BY_PEER, reasonOf(in));
    }
    if (kind == null || number != kind.number || in.remaining() != kind.contentBytes) {
      throw new LinkRefusedException(
          LinkRefusal.MALFORMED,
          "%s expected, found message %d with %d bytes"
              .formatted(
                  kind == null ? "no message" : kind + " with " + kind.contentBytes + " bytes",
                  number,
                  in.remaining()));
    }
    return switch (kind) {
      case HELLO -> hello(in);
      case CHALLENGE -> challenge(in);
      case PROOF -> {
        authenticate(LABEL_DIALLER, in);
        yield message(Kind.ACCEPT.number, mac(LABEL_ACCEPTOR));
      }
      case ACCEPT -> {
        authenticate(LABEL_ACCEPTOR, in);
        yield null;
      }
    };
  }

  private byte[] hello(ByteBuffer in) {
    int from = in.getInt();
    int wanted = in.getInt();
    if (from < 0) {
      throw new LinkRefusedException(LinkRefusal.MALFORMED, "a server id expected, found " + from);
    }
    if (from == self) {
      throw new LinkRefusedException(
          LinkRefusal.SELF,
          "this is server %d itself: an address configured for server %d leads here, or two servers have the id %d"
              .formatted(self, wanted, self));
    }
    if (wanted != self) {
      throw new LinkRefusedException(
          LinkRefusal.WRONG_PEER, "server " + wanted + " wanted, but this is server " + self);
    }
    if (from < self && dialsItself.test(from)) {
      throw new LinkRefusedException(
          LinkRefusal.WRONG_DIRECTION, "server " + self + " dials server " + from + " itself");
    }
    peer = from;
    peerNonce = rest(in);
    expected = Kind.PROOF;
    return message(Kind.CHALLENGE.number, ownNonce);
  }

  private byte[] challenge(ByteBuffer in) {
    peerNonce = rest(in);
    if (Arrays.equals(peerNonce, ownNonce)) {
      throw new LinkRefusedException(
          LinkRefusal.MALFORMED, "a new nonce expected, found the dialler's");
    }
    expected = Kind.ACCEPT;
    return message(Kind.PROOF.number, mac(LABEL_DIALLER));
  }

  private void authenticate(String label, ByteBuffer in) {
    byte[] proof = rest(in);
    for (byte[] each : secrets) {
      secret = each;
      if (MessageDigest.isEqual(mac(label), proof)) {
        authenticated = true;
        return;
      }
    }
    throw new LinkRefusedException(
        LinkRefusal.WRONG_SECRET,
        "server " + peer + " has a different shared secret than server " + self);
  }

  /** Encodes the id of the dialler and then that of the acceptor. */
  private byte[] ids() {
    return new ByteWriter(0).putInt(dials ? self : peer).putInt(dials ? peer : self).toBytes();
  }

  private byte[] mac(String label) {
    try {
      Mac mac = Mac.getInstance(MAC_ALGORITHM);
      // HMAC pads its key with zero bytes, so this is the empty key, which the JDK refuses to take.
      mac.init(new SecretKeySpec(secret.length == 0 ? new byte[1] : secret, MAC_ALGORITHM));
      mac.update(label.getBytes(StandardCharsets.US_ASCII));
      mac.update(new byte[] {0, PeerFrames.VERSION});
      mac.update(ids());
      mac.update(dials ? ownNonce : peerNonce);
      mac.update(dials ? peerNonce : ownNonce);
      return mac.doFinal();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(MAC_ALGORITHM + " belongs to every JDK", e);
    }
  }

  /** The message that tells the other side why it is refused. */
  static byte[] refusal(LinkRefusal why, String reason) {
    byte[] text = reason.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(text.length, REASON_BYTES_MAX);
    return message(REFUSED, new byte[] {why.wireNumber()}, Arrays.copyOf(text, length));
  }

  /** The text of a refusal. It goes to the log, so it must be one printable line. */
  private static String reasonOf(ByteBuffer in) {
    if (!in.hasRemaining()) {
      return "without a reason";
    }
    in.get();
    String text = new String(rest(in), StandardCharsets.ISO_8859_1);
    return text.substring(0, Math.min(text.length(), REASON_BYTES_MAX)).replaceAll("[^ -~]", "?");
  }

  private static byte[] rest(ByteBuffer in) {
    byte[] rest = new byte[in.remaining()];
    in.get(rest);
    return rest;
  }

  private static byte[] message(byte kind, byte[]... parts) {
    ByteWriter out = new ByteWriter(0).putByte(kind);
    for (byte[] part : parts) {
      out.putRaw(part);
    }
    return out.toBytes();
  }
}
