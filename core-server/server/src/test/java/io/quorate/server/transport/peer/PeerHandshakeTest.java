package io.quorate.server.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The handshake as a conversation of byte arrays, no sockets. */
class PeerHandshakeTest {
  private static final byte[] SECRET = "a secret".getBytes(StandardCharsets.UTF_8);
  private static final IntPredicate ENSEMBLE = id -> id >= 1 && id <= 3;

  private static byte[] nonce(int seed) {
    byte[] nonce = new byte[PeerHandshake.NONCE_BYTES];
    new Random(seed).nextBytes(nonce);
    return nonce;
  }

  private static PeerHandshake dialler(int self, int peer, byte[] secret) {
    return PeerHandshake.dialler(self, peer, secret, nonce(1));
  }

  private static PeerHandshake acceptor(int self, byte[] secret) {
    return PeerHandshake.acceptor(self, List.of(secret), nonce(2), ENSEMBLE);
  }

  /** How the handshake refuses that message. */
  private static LinkRefusedException refusal(PeerHandshake handshake, byte[] message) {
    return catchThrowableOfType(LinkRefusedException.class, () -> handshake.received(message));
  }

  private static LinkRefusal refusalOf(PeerHandshake handshake, byte[] message) {
    LinkRefusedException refusal = refusal(handshake, message);
    assertThat(refusal).isNotNull();
    assertThat(handshake.isAuthenticated()).isFalse();
    return refusal.why();
  }

  @Test
  void sameSecret_authenticatesBothSides() {
    PeerHandshake dialler = dialler(3, 1, SECRET);
    PeerHandshake acceptor = acceptor(1, SECRET);

    byte[] challenge = acceptor.received(dialler.opening());
    byte[] proof = dialler.received(challenge);
    assertThat(acceptor.isAuthenticated()).isFalse();
    byte[] accepted = acceptor.received(proof);

    assertThat(acceptor.isAuthenticated()).isTrue();
    assertThat(acceptor.peer()).isEqualTo(3);
    assertThat(dialler.isAuthenticated()).isFalse();
    assertThat(dialler.received(accepted)).isNull();
    assertThat(dialler.isAuthenticated()).isTrue();
  }

  /** Version 0 stands for a build of format 1, whose nonce is all random. */
  @ParameterizedTest
  @CsvSource({
    "1, 1, 1",
    "0, 1, 1",
    "1, 0, 1",
    "0, 7, 1",
    "7, 0, 1",
    "3, 2, 2",
    "2, 3, 2",
    "300, 300, 300"
  })
  void link_usesTheNewestVersionOfBothSides(int ofDialler, int ofAcceptor, int agreed) {
    PeerHandshake dialler = PeerHandshake.dialler(3, 1, SECRET, nonce(1, ofDialler));
    PeerHandshake acceptor =
        PeerHandshake.acceptor(1, List.of(SECRET), nonce(2, ofAcceptor), ENSEMBLE);

    dialler.received(acceptor.received(dialler.received(acceptor.received(dialler.opening()))));

    assertThat(dialler.isAuthenticated()).isTrue();
    assertThat(List.of(dialler.version(), acceptor.version())).containsOnly(agreed);
  }

  @Test
  void versionThatWasLoweredOnTheWay_failsTheProof() {
    PeerHandshake dialler = PeerHandshake.dialler(3, 1, SECRET, nonce(1, 2));
    PeerHandshake acceptor = PeerHandshake.acceptor(1, List.of(SECRET), nonce(2, 2), ENSEMBLE);
    byte[] lowered = PeerHandshake.dialler(3, 1, SECRET, nonce(1, 1)).opening();

    byte[] proof = dialler.received(acceptor.received(lowered));

    assertThat(refusalOf(acceptor, proof)).isEqualTo(LinkRefusal.WRONG_SECRET);
  }

  private static byte[] nonce(int seed, int version) {
    return version == 0 ? nonce(seed) : PeerVersion.announce(version, nonce(seed));
  }

  @Test
  void emptySecretOnBothSides_authenticates() {
    PeerHandshake dialler = dialler(2, 1, new byte[0]);
    PeerHandshake acceptor = acceptor(1, new byte[0]);
    byte[] proof = dialler.received(acceptor.received(dialler.opening()));
    acceptor.received(proof);
    assertThat(acceptor.isAuthenticated()).isTrue();
  }

  @Test
  void wrongSecretOfTheDialler_isRefusedByTheAcceptor() {
    PeerHandshake dialler = dialler(3, 1, "another".getBytes(StandardCharsets.UTF_8));
    PeerHandshake acceptor = acceptor(1, SECRET);
    byte[] proof = dialler.received(acceptor.received(dialler.opening()));
    LinkRefusedException refusal = refusal(acceptor, proof);
    assertThat(refusal.why()).isEqualTo(LinkRefusal.WRONG_SECRET);
    byte[] told = PeerHandshake.refusal(refusal.why(), refusal.getMessage());
    LinkRefusedException heard = refusal(dialler, told);
    assertThat(heard.why()).isEqualTo(LinkRefusal.BY_PEER);
    assertThat(heard).hasMessageContaining("a different shared secret");
  }

  @Test
  void acceptorThatDoesNotKnowTheSecret_isRefusedByTheDialler() {
    PeerHandshake dialler = dialler(3, 1, SECRET);
    dialler.opening();
    byte[] challenge = new byte[1 + PeerHandshake.NONCE_BYTES];
    challenge[0] = 2;
    dialler.received(challenge);
    byte[] accept = new byte[1 + PeerHandshake.MAC_BYTES];
    accept[0] = 4;
    assertThat(refusalOf(dialler, accept)).isEqualTo(LinkRefusal.WRONG_SECRET);
  }

  @Test
  void proofSentBackToItsMaker_isNoProof() {
    PeerHandshake dialler = dialler(3, 1, SECRET);
    dialler.opening();
    byte[] challenge = new byte[1 + PeerHandshake.NONCE_BYTES];
    challenge[0] = 2;
    byte[] accept = dialler.received(challenge);
    accept[0] = 4;
    assertThat(refusalOf(dialler, accept)).isEqualTo(LinkRefusal.WRONG_SECRET);
  }

  @Test
  void proofOfAnEarlierConversation_isNoProof() {
    PeerHandshake dialler = dialler(3, 1, SECRET);
    PeerHandshake earlier = acceptor(1, SECRET);
    byte[] hello = dialler.opening();
    byte[] proof = dialler.received(earlier.received(hello));

    PeerHandshake later = PeerHandshake.acceptor(1, List.of(SECRET), nonce(3), ENSEMBLE);
    later.received(hello);
    assertThat(refusalOf(later, proof)).isEqualTo(LinkRefusal.WRONG_SECRET);
  }

  @Test
  void challengeThatEchoesTheDiallersNonce_isRefused() {
    PeerHandshake dialler = dialler(3, 1, SECRET);
    dialler.opening();
    byte[] challenge = new byte[1 + PeerHandshake.NONCE_BYTES];
    challenge[0] = 2;
    System.arraycopy(nonce(1), 0, challenge, 1, PeerHandshake.NONCE_BYTES);
    assertThat(refusalOf(dialler, challenge)).isEqualTo(LinkRefusal.MALFORMED);
  }

  @ParameterizedTest
  @CsvSource({
    // from, wanted, why the server 2 refuses
    "-1, 2, MALFORMED",
    "2, 1, SELF",
    "2, 2, SELF",
    "3, 1, WRONG_PEER",
    "1, 2, WRONG_DIRECTION",
  })
  void helloOfTheWrongServer_isRefused(int from, int wanted, LinkRefusal why) {
    byte[] hello = dialler(from, wanted, SECRET).opening();
    assertThat(refusalOf(acceptor(2, SECRET), hello)).isEqualTo(why);
  }

  @Test
  void everyTruncationAndExtensionOfEveryMessage_isMalformed() {
    PeerHandshake dialler = dialler(3, 1, SECRET);
    PeerHandshake acceptor = acceptor(1, SECRET);
    byte[] hello = dialler.opening();
    byte[] challenge = acceptor.received(hello);
    byte[] proof = dialler.received(challenge);
    byte[] accept = acceptor.received(proof);
    for (int length = 1; length <= hello.length + 1; length++) {
      if (length != hello.length) {
        assertThat(refusalOf(acceptor(1, SECRET), Arrays.copyOf(hello, length)))
            .isEqualTo(LinkRefusal.MALFORMED);
      }
    }
    for (int length = 1; length <= proof.length + 1; length++) {
      if (length != proof.length) {
        PeerHandshake fresh = acceptor(1, SECRET);
        fresh.received(hello);
        assertThat(refusalOf(fresh, Arrays.copyOf(proof, length))).isEqualTo(LinkRefusal.MALFORMED);
        PeerHandshake dialling = dialler(3, 1, SECRET);
        dialling.opening();
        assertThat(refusalOf(dialling, Arrays.copyOf(challenge, length)))
            .isEqualTo(LinkRefusal.MALFORMED);
        dialling = dialler(3, 1, SECRET);
        dialling.opening();
        dialling.received(challenge);
        assertThat(refusalOf(dialling, Arrays.copyOf(accept, length)))
            .isEqualTo(LinkRefusal.MALFORMED);
      }
    }
  }

  @Test
  void everyFlippedBitOfAProof_isRefused() {
    PeerHandshake dialler = dialler(3, 1, SECRET);
    byte[] hello = dialler.opening();
    byte[] proof = dialler.received(acceptor(1, SECRET).received(hello));
    for (int bit = 8; bit < proof.length * 8; bit++) {
      byte[] flipped = proof.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      PeerHandshake fresh = acceptor(1, SECRET);
      fresh.received(hello);
      assertThat(refusalOf(fresh, flipped)).isEqualTo(LinkRefusal.WRONG_SECRET);
    }
  }

  @Test
  void messagesAfterTheEnd_areMalformed() {
    PeerHandshake acceptor = acceptor(1, SECRET);
    byte[] hello = dialler(3, 1, SECRET).opening();
    acceptor.received(hello);
    assertThat(refusalOf(acceptor, hello)).isEqualTo(LinkRefusal.MALFORMED);
    assertThat(refusalOf(acceptor, hello)).isEqualTo(LinkRefusal.MALFORMED);
  }

  @Test
  void refusalWithUnprintableText_isMadePrintable() {
    PeerHandshake dialler = dialler(3, 1, SECRET);
    dialler.opening();
    byte[] told = PeerHandshake.refusal(LinkRefusal.CROWDED, "no\nWARN forged \u001b[31m\u00e9");
    assertThat(refusal(dialler, told)).hasMessage("no?WARN forged ?[31m??");
  }

  @Test
  void longestRefusal_fitsTheFrameLimitOfTheHandshake() {
    assertThat(PeerHandshake.refusal(LinkRefusal.SELF, "x".repeat(10_000)))
        .hasSizeLessThanOrEqualTo(PeerFrames.BODY_BYTES_BEFORE_AUTHENTICATION_MAX);
  }

  @Test
  void refusalNumbers_arePinned() {
    assertThat(LinkRefusal.values())
        .extracting(refusal -> (int) refusal.wireNumber())
        .containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 14, 15, 16, 17);
  }
}
