package io.quorate.server.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.base.InvariantViolation;
import io.quorate.server.config.EnsembleConfig;
import io.quorate.server.config.Secret;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Membership;
import io.quorate.server.security.Authority;
import io.quorate.server.transport.Await;
import io.quorate.server.transport.RecordedFaults;
import io.quorate.tls.Certificates;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Links over loopback sockets. */
class NettyPeerTransportTest {
  private static final Instant EXPIRY = Instant.parse("2099-01-01T00:00:00Z");
  private final RecordedFaults faults = new RecordedFaults();

  @AfterEach
  void noFaults() {
    faults.close();
    faults.assertNone();
  }

  private TestPeer peer(int id) {
    return TestPeer.of(id, faults);
  }

  @Test
  void threeServers_linkEveryPairAndTalkBothWays() {
    try (TestPeer one = peer(1);
        TestPeer two = peer(2);
        TestPeer three = peer(3)) {
      TestPeer.start(one, two, three);
      for (TestPeer peer : List.of(one, two, three)) {
        assertThat(List.of(peer.next(), peer.next())).allMatch(event -> event.startsWith("up "));
      }
      one.send(2, "a");
      two.send(1, "b");
      three.send(1, "c");
      one.send(3, "d");
      two.expect("1: a");
      three.expect("1: d");
      assertThat(List.of(one.next(), one.next())).containsExactlyInAnyOrder("2: b", "3: c");
    }
  }

  @Test
  void calls_areUnanswered_beforeTheStartAndDuringAHandshake() throws IOException {
    try (TestPeer one = peer(1)) {
      assertThat(one.transport.hasAnsweredAllCalls()).isFalse();
      TestPeer.start(one);
      assertThat(one.transport.hasAnsweredAllCalls()).isTrue();

      try (RawPeer caller = new RawPeer(one.address)) {
        caller.readPreamble();
        assertThat(one.transport.hasAnsweredAllCalls()).isFalse();
      }

      Await.until("the end of the call", one.transport::hasAnsweredAllCalls);
    }
  }

  @Test
  void manyMessagesOfAllSizes_arriveInOrder() {
    try (TestPeer one = peer(1);
        TestPeer two = peer(2)) {
      TestPeer.start(one, two);
      one.expect("up 2");
      two.expect("up 1");
      int count = 2_000;
      for (int i = 0; i < count; i++) {
        String text = i + " " + "x".repeat(i % 7 == 0 ? 40_000 : i % 100);
        byte[] body = text.getBytes(StandardCharsets.ISO_8859_1);
        one.onLoop(() -> one.transport.send(2, body));
        if (i % 10 == 0) {
          one.onLoop(one.transport::flush);
        }
        if (i % 100 == 0) {
          two.send(1, "back " + i);
        }
      }
      one.onLoop(one.transport::flush);
      for (int i = 0; i < count; i++) {
        assertThat(two.next()).startsWith("1: " + i + " ");
      }
      for (int i = 0; i < count; i += 100) {
        one.expect("2: back " + i);
      }
    }
  }

  @Test
  void largestMessage_passesAndALargerOneIsABug() {
    int largest = PeerFrames.BODY_BYTES_MAX;
    try (TestPeer one = peer(1);
        TestPeer two = peer(2)) {
      TestPeer.start(one, two);
      one.expect("up 2");
      two.expect("up 1");
      one.send(2, "y".repeat(largest));
      two.expect("1: " + "y".repeat(largest));
      assertThatThrownBy(() -> one.send(2, "y".repeat(largest + 1)))
          .isInstanceOf(InvariantViolation.class)
          .hasMessageContaining(largest + " bytes expected, found " + (largest + 1));
    }
  }

  @Test
  void peerThatEnds_isNoticedAtOnceAndFoundAgainWhenItReturns() {
    try (TestPeer two = peer(2)) {
      Membership membership;
      ServerConfig config;
      try (TestPeer one = peer(1)) {
        config = TestPeer.config(1, "peer.port", one.address.getPort());
        membership = TestPeer.start(one, two);
        two.expect("up 1");
        one.expect("up 2");
      }
      two.expect("down 1");
      try (TestPeer again = new TestPeer(config, faults)) {
        again.start(membership);
        two.expect("up 1");
        again.expect("up 2");
        two.send(1, "hello again");
        again.expect("2: hello again");
      }
    }
  }

  @Test
  void diallerThatEnds_isNoticedAtOnce() {
    try (TestPeer one = peer(1)) {
      try (TestPeer two = peer(2)) {
        TestPeer.start(one, two);
        one.expect("up 2");
      }
      one.expect("down 2");
    }
  }

  @Test
  void newerConnection_replacesTheOlderOne() throws IOException {
    try (TestPeer one = peer(1)) {
      one.start(new Membership(0, List.of(TestPeer.member(1, 0), TestPeer.member(2, 1))));
      try (RawPeer older = new RawPeer(one.address);
          RawPeer newer = new RawPeer(one.address)) {
        older.authenticate(2, 1, TestPeer.SECRET);
        older.write(RawPeer.frames("old".getBytes(StandardCharsets.ISO_8859_1)));
        one.expect("up 2", "2: old");
        newer.authenticate(2, 1, TestPeer.SECRET);
        one.expect("down 2", "up 2");
        older.tryWrite(RawPeer.frames("too late".getBytes(StandardCharsets.ISO_8859_1)));
        older.awaitClosed();
        newer.write(RawPeer.frames("new".getBytes(StandardCharsets.ISO_8859_1)));
        one.expect("2: new");
        one.send(2, "answer");
        assertThat(new String(newer.readFrame(), StandardCharsets.ISO_8859_1)).isEqualTo("answer");
      }
      one.expect("down 2");
    }
  }

  @Test
  void handshakeUnderWay_doesNotDisturbTheLink() throws IOException {
    try (TestPeer one = peer(1);
        TestPeer two = peer(2)) {
      TestPeer.start(one, two);
      one.expect("up 2");
      two.expect("up 1");
      try (RawPeer stranger = new RawPeer(one.address)) {
        PeerHandshake handshake =
            RawPeer.dialler(2, 1, "guess".getBytes(StandardCharsets.UTF_8), 1);
        stranger.write(RawPeer.preamble());
        stranger.write(RawPeer.frames(handshake.opening()));
        stranger.readPreamble();
        stranger.write(RawPeer.frames(handshake.received(stranger.readFrame())));
        stranger.awaitClosed();
      }
      // The connection is closed before it is counted.
      one.awaitRefusal(LinkRefusal.WRONG_SECRET);
      assertThat(one.refusals(LinkRefusal.WRONG_SECRET)).isEqualTo(1);
      two.send(1, "still here");
      one.expect("2: still here");
    }
  }

  /** A DNS cache can return the old address of a restarted container for half a minute. */
  @Test
  void serverAtAnUnknownAddress_opensTheLinkItself() {
    try (TestPeer one = peer(1);
        TestPeer two = peer(2)) {
      two.start(new Membership(0, List.of(TestPeer.member(1, 1), TestPeer.member(2, 0))));
      one.start(
          new Membership(
              0, List.of(TestPeer.member(1, 0), TestPeer.member(2, two.address.getPort()))));

      two.expect("up 1");
      one.expect("up 2");
      two.send(1, "found");
      one.expect("2: found");
    }
  }

  /** Each of the two can be the one that dials. */
  @ParameterizedTest
  @CsvSource({
    "1, " + EnsembleConfig.NO_SECRET,
    "2, " + EnsembleConfig.NO_SECRET,
    "1, ''",
    "2, ''",
    "1, of the ensemble",
    "2, of the ensemble"
  })
  void optionalSecret_linksWithServersThatHaveItOrNone(int id, String ofTheOther) {
    try (TestPeer adopting =
            new TestPeer(TestPeer.config(id, "peer.secret.optional", "on"), faults);
        TestPeer other =
            new TestPeer(TestPeer.config(3 - id, "peer.secret", Secret.of(ofTheOther)), faults)) {
      TestPeer.start(adopting, other);

      adopting.expect("up " + other.id);
      other.expect("up " + id);
    }
  }

  @Test
  void optionalSecret_stillRefusesAnotherOne() {
    try (TestPeer one = new TestPeer(TestPeer.config(1, "peer.secret.optional", "on"), faults);
        TestPeer two =
            new TestPeer(TestPeer.config(2, "peer.secret", Secret.of("another")), faults)) {
      TestPeer.start(one, two);

      one.awaitRefusal(LinkRefusal.WRONG_SECRET);
      assertThat(one.isQuiet()).isTrue();
    }
  }

  @Test
  void wrongSecret_neverLinksAndIsCountedOnBothSides() {
    try (TestPeer one = peer(1);
        TestPeer two =
            new TestPeer(TestPeer.config(2, "peer.secret", Secret.of("another")), faults)) {
      TestPeer.start(one, two);
      one.awaitRefusal(LinkRefusal.WRONG_SECRET);
      two.awaitRefusal(LinkRefusal.BY_PEER);
      assertThat(one.isQuiet()).isTrue();
      assertThat(two.isQuiet()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({
    // id that dials, id that it wants, why server 2 refuses
    "3, 1, WRONG_PEER",
    "1, 2, WRONG_DIRECTION",
    "2, 1, SELF",
  })
  void serverThatIsNotTheRightOne_isRefusedAndTold(int from, int wanted, LinkRefusal why)
      throws IOException {
    try (TestPeer two = peer(2)) {
      two.start(
          new Membership(
              0, List.of(TestPeer.member(1, 1), TestPeer.member(2, 0), TestPeer.member(3, 1))));
      try (RawPeer raw = new RawPeer(two.address)) {
        PeerHandshake handshake = RawPeer.dialler(from, wanted, TestPeer.SECRET, 1);
        raw.write(RawPeer.preamble());
        raw.write(RawPeer.frames(handshake.opening()));
        raw.readPreamble();
        assertThat(raw.readFrame()).startsWith(5, why.wireNumber());
        raw.awaitClosed();
      }
      if (why != LinkRefusal.WRONG_DIRECTION) { // which is normal while a server starts
        two.awaitRefusal(why);
      }
      assertThat(two.isQuiet()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1"})
  void forgottenServer_getsALinkThatIsReplacedWhenItBecomesKnown(int wipedId, int callerId) {
    try (TestPeer wiped = peer(wipedId);
        TestPeer caller = peer(callerId)) {
      wiped.start(new Membership(0, List.of()));
      caller.start(new Membership(0, List.of(TestPeer.member(wipedId, wiped.address.getPort()))));
      wiped.expect("up " + callerId);

      wiped.onLoop(
          () ->
              wiped.transport.connect(
                  List.of(TestPeer.member(callerId, caller.address.getPort()))));

      wiped.expect("down " + callerId, "up " + callerId);
    }
  }

  private static Path issue(Authority authority, Path file, String host) throws IOException {
    Authority.Issued issued =
        authority.issue(new X500Principal("CN=" + file.getFileName()), List.of(host), EXPIRY);
    return Files.writeString(file, issued.key() + issued.certificate());
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, true", "127.0.0.2, false"})
  void strangerThatBecomesKnownInItsHandshake_needsTheCertificateOfItsHost(
      String host, boolean links, @TempDir Path directory) throws IOException {
    Authority authority = new Authority(new X500Principal("CN=Servers"), EXPIRY);
    Path trust = Files.writeString(directory.resolve("ca.crt"), authority.certificate());
    Path own = issue(authority, directory.resolve("server"), "127.0.0.1");
    Path other = issue(authority, directory.resolve("stranger"), host);
    SSLContext tls = Certificates.read(new TlsFiles(other, other, "", trust, "")).context();
    ServerConfig config = TestPeer.config(1, "tls.certificate", own, "tls.trust", trust);
    try (TestPeer one = new TestPeer(config, faults)) {
      one.start(new Membership(0, List.of()));
      try (RawPeer stranger = new RawPeer(one.address, tls.getSocketFactory().createSocket())) {
        PeerHandshake handshake = RawPeer.dialler(2, 1, TestPeer.SECRET, 1);
        stranger.write(RawPeer.preamble());
        stranger.write(RawPeer.frames(handshake.opening()));
        stranger.readPreamble();
        byte[] proof = handshake.received(stranger.readFrame());

        one.onLoop(() -> one.transport.connect(List.of(TestPeer.member(2, 1))));
        stranger.write(RawPeer.frames(proof));

        if (links) {
          one.expect("up 2");
        } else {
          assertThatThrownBy(stranger::readFrame).isInstanceOf(IOException.class);
          one.awaitRefusal(LinkRefusal.TLS);
          assertThat(one.isQuiet()).isTrue();
        }
      }
    }
  }

  @Test
  void forgottenServerWithAnotherSecret_getsNoLink() {
    try (TestPeer wiped = peer(1);
        TestPeer caller =
            new TestPeer(TestPeer.config(2, "peer.secret", Secret.of("another")), faults)) {
      wiped.start(new Membership(0, List.of()));
      caller.start(new Membership(0, List.of(TestPeer.member(1, wiped.address.getPort()))));

      wiped.awaitRefusal(LinkRefusal.WRONG_SECRET);
      assertThat(wiped.isQuiet()).isTrue();
    }
  }

  @Test
  void addressThatLeadsBackToItself_isNamedSo() {
    try (TestPeer two = peer(2)) {
      two.start(
          new Membership(
              0, List.of(TestPeer.member(1, two.address.getPort()), TestPeer.member(2, 0))));
      two.awaitRefusal(LinkRefusal.SELF);
      assertThat(two.isQuiet()).isTrue();
    }
  }

  @Test
  void silentStranger_isClosedAtTheDeadline() throws IOException {
    try (TestPeer one =
        new TestPeer(TestPeer.config(1, "peer.handshake.timeout", "50ms"), faults)) {
      one.start(new Membership(0, List.of(TestPeer.member(1, 0), TestPeer.member(2, 1))));
      try (RawPeer silent = new RawPeer(one.address)) {
        silent.awaitClosed();
      }
      one.awaitRefusal(LinkRefusal.DEADLINE);
    }
  }

  @Test
  void acceptorThatIsSilent_isDialledAgain() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestPeer two = new TestPeer(TestPeer.config(2, "peer.handshake.timeout", "50ms"), faults)) {
      two.start(
          new Membership(
              0, List.of(TestPeer.member(1, silent.getLocalPort()), TestPeer.member(2, 0))));
      silent.accept().close();
      silent.accept().close();
      assertThat(silent.accept().isConnected()).isTrue();
      two.awaitRefusal(LinkRefusal.DEADLINE);
    }
  }

  @Test
  void crowdOfStrangers_isBoundedAndDoesNotKeepPeersOut() throws IOException {
    try (TestPeer one = new TestPeer(TestPeer.config(1, "peer.handshake.timeout", "10m"), faults);
        TestPeer two = peer(2)) {
      Membership membership =
          new Membership(
              0,
              List.of(
                  TestPeer.member(1, one.address.getPort()),
                  TestPeer.member(2, two.address.getPort())));
      one.start(membership);
      List<RawPeer> crowd = new java.util.ArrayList<>();
      for (int i = 0; i < ServerConfig.defaults().client().pendingConnectionsMax() + 5; i++) {
        crowd.add(new RawPeer(one.address));
      }
      Await.until("the oldest ones are closed", () -> one.refusals(LinkRefusal.CROWDED) == 5);
      two.start(membership);
      two.expect("up 1");
      for (RawPeer stranger : crowd) {
        stranger.close();
      }
    }
  }

  @Test
  void peerThatDoesNotRead_losesItsLinkRatherThanAMessage() throws IOException {
    ServerConfig config = TestPeer.config(1, "peer.outbound.bytes.max", 4 << 20);
    try (TestPeer one = new TestPeer(config, faults)) {
      one.start(new Membership(0, List.of(TestPeer.member(1, 0), TestPeer.member(2, 1))));
      try (RawPeer lazy = new RawPeer(one.address)) {
        lazy.authenticate(2, 1, TestPeer.SECRET);
        one.expect("up 2");
        byte[] body = new byte[1 << 20];
        for (int i = 0; i < 40; i++) {
          one.send(2, body);
        }
        one.expect("down 2");
        assertThat(one.refusals(LinkRefusal.OUTBOUND_FULL)).isEqualTo(1);
      }
      try (RawPeer keen = new RawPeer(one.address)) {
        keen.authenticate(2, 1, TestPeer.SECRET);
        one.expect("up 2");
        for (int round = 0; round < 20; round++) { // the whole budget is free again
          one.send(2, "z".repeat(1 << 20));
          assertThat(keen.readFrame()).hasSize(1 << 20);
        }
      }
    }
  }

  @Test
  void damagedFrame_closesTheLinkAndIsCounted() throws IOException {
    try (TestPeer one = peer(1)) {
      one.start(new Membership(0, List.of(TestPeer.member(1, 0), TestPeer.member(2, 1))));
      try (RawPeer raw = new RawPeer(one.address)) {
        raw.authenticate(2, 1, TestPeer.SECRET);
        byte[] frame = RawPeer.frames("fine".getBytes(StandardCharsets.ISO_8859_1));
        byte[] damaged = frame.clone();
        damaged[damaged.length - 1] ^= 1;
        raw.write(frame);
        raw.write(damaged);
        raw.tryWrite(frame);
        raw.awaitClosed();
        one.expect("up 2", "2: fine", "down 2");
        assertThat(one.refusals(LinkRefusal.CHECKSUM)).isEqualTo(1);
        assertThat(one.isQuiet()).isTrue();
      }
    }
  }

  /** The receiver waits for the rest of a bogus frame, and treats all later bytes as part of it. */
  @Test
  void lengthDamagedOnItsWay_doesNotDeafenTheLinkForGood() throws IOException {
    ServerConfig config = TestPeer.config(1, "peer.silence.timeout", "400ms");
    try (TestPeer one = new TestPeer(config, faults)) {
      one.start(new Membership(0, List.of(TestPeer.member(1, 0), TestPeer.member(2, 1))));
      try (RawPeer raw = new RawPeer(one.address)) {
        raw.authenticate(2, 1, TestPeer.SECRET);
        byte[] damaged = RawPeer.frames("fine".getBytes(StandardCharsets.ISO_8859_1));
        damaged[1] ^= 0x10; // a million bytes more
        raw.write(damaged);
        raw.awaitClosed();
        one.expect("up 2", "down 2");
        assertThat(one.refusals(LinkRefusal.SILENT)).isEqualTo(1);
      }
    }
  }

  @Test
  void frameAboveTheLimit_closesTheLink() throws IOException {
    try (TestPeer one = peer(1)) {
      one.start(new Membership(0, List.of(TestPeer.member(1, 0), TestPeer.member(2, 1))));
      try (RawPeer raw = new RawPeer(one.address)) {
        raw.authenticate(2, 1, TestPeer.SECRET);
        raw.write(new byte[] {0x7F, -1, -1, -1, 0, 0, 0, 0});
        raw.awaitClosed();
        one.expect("up 2", "down 2");
        assertThat(one.refusals(LinkRefusal.FRAME_SIZE)).isEqualTo(1);
      }
    }
  }

  @Test
  void resetLink_goesDownOnBothSidesAndComesBack() {
    try (TestPeer one = peer(1);
        TestPeer two = peer(2)) {
      TestPeer.start(one, two);
      one.expect("up 2");
      two.expect("up 1");
      one.onLoop(() -> one.transport.reset(2, "it said something illegal"));
      one.expect("down 2", "up 2");
      two.expect("down 1", "up 1");
      one.send(2, "fresh");
      two.expect("1: fresh");
    }
  }

  @Test
  void muteLink_staysUpAndCarriesOneDirectionOnly() {
    try (TestPeer one = peer(1);
        TestPeer two = peer(2)) {
      TestPeer.start(one, two);
      one.expect("up 2");
      two.expect("up 1");
      one.transport.mute(2, true);
      one.send(2, "into the void");
      two.send(1, "heard");
      one.expect("2: heard");
      assertThat(two.isQuiet()).isTrue();
      one.transport.mute(2, false);
      one.expect("down 2", "up 2");
      two.expect("down 1", "up 1");
      one.send(2, "loud");
      two.expect("1: loud");
    }
  }

  @Test
  void closedTransport_reportsItsLinksDownOnceAndLeavesNoThread() {
    TestPeer one = peer(1);
    TestPeer two = peer(2);
    TestPeer.start(one, two);
    one.expect("up 2");
    two.expect("up 1");
    two.close();
    two.expect("down 1");
    assertThat(two.isQuiet()).isTrue();
    one.expect("down 2");
    one.close();
    one.close();
    assertThat(one.isQuiet()).isTrue();
    Await.until(
        "no thread is left",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("test-peer")));
  }

  @Test
  void nameInsteadOfAnAddress_isLookedUpAside() {
    try (TestPeer one = peer(1);
        TestPeer two = peer(2)) {
      Membership membership =
          new Membership(
              0,
              List.of(
                  new EnsembleMember(1, true, 0, "localhost", one.address.getPort()),
                  new EnsembleMember(2, true, 0, "localhost", two.address.getPort())));
      one.start(membership);
      two.start(membership);
      one.expect("up 2");
      two.expect("up 1");
    }
  }

  @Test
  void unknownName_isTriedAgainAndDisturbsNobody() {
    try (TestPeer two = peer(2);
        TestPeer three = peer(3)) {
      Membership membership =
          new Membership(
              0,
              List.of(
                  new EnsembleMember(1, true, 0, "no-such-host.invalid", 1),
                  TestPeer.member(2, two.address.getPort()),
                  TestPeer.member(3, three.address.getPort())));
      two.start(membership);
      three.start(membership);
      two.expect("up 3");
      three.expect("up 2");
    }
  }

  @Test
  void portInUse_isNamed() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ServerConfig config = TestPeer.config(1, "peer.port", taken.getLocalPort());
      assertThatThrownBy(() -> new TestPeer(config, faults))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining("peer port 127.0.0.1:" + taken.getLocalPort());
    }
  }
}
