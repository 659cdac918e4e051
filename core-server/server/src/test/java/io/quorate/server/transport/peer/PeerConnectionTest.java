package io.quorate.server.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: a link stays up as long as the other side is alive, even without messages. Method: no
 * socket, and a clock that the test controls.
 */
class PeerConnectionTest implements PeerConnection.Owner {
  private static final int SILENCE_MILLIS = 1_000;
  private static final byte[] NOTHING = RawPeer.frames(PeerFrames.NOTHING);

  private final List<LinkRefusal> ends = new ArrayList<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private int authenticated;
  private boolean certificateFits = true;

  @Override
  public void identified(PeerConnection connection) {
    if (!certificateFits) {
      throw new LinkRefusedException(LinkRefusal.TLS, "another host");
    }
  }

  @Override
  public void authenticated(PeerConnection connection) {
    authenticated = connection.peer();
  }

  @Override
  public void received(PeerConnection connection, byte[] body) {}

  @Override
  public void ended(PeerConnection connection, @Nullable LinkRefusal why, String reason) {
    ends.add(why);
  }

  @Override
  public void failed(Throwable cause) {
    throw new AssertionError(cause);
  }

  @BeforeEach
  void accept() {
    channel.freezeTime();
    PeerHandshake acceptor =
        PeerHandshake.acceptor(
            1, List.of(TestPeer.SECRET), new byte[PeerHandshake.NONCE_BYTES], id -> true);
    channel
        .pipeline()
        .addLast(
            new PeerConnection(
                channel,
                this,
                acceptor,
                false,
                TestPeer.config(1, "peer.silence.timeout", SILENCE_MILLIS).ensemble()));
    channel.pipeline().fireChannelActive();
  }

  private void authenticate() {
    PeerHandshake dialler = RawPeer.dialler(2, 1, TestPeer.SECRET, 5);
    hear(RawPeer.preamble());
    hear(RawPeer.frames(dialler.opening()));
    assertThat(said()).isEqualTo(RawPeer.preamble());
    byte[] challenge = said();
    byte[] body = new byte[challenge.length - PeerFrames.HEADER_BYTES];
    System.arraycopy(challenge, PeerFrames.HEADER_BYTES, body, 0, body.length);
    hear(RawPeer.frames(dialler.received(body)));
    assertThat(authenticated).isEqualTo(2);
    said();
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private void hear(byte[] bytes) {
    channel.writeInbound(Unpooled.copiedBuffer(bytes));
  }

  private byte[] said() {
    ByteBuf out = channel.readOutbound();
    assertThat(out).as("what this side says").isNotNull();
    byte[] bytes = ByteBufUtil.getBytes(out);
    out.release();
    return bytes;
  }

  private void passABeat() {
    channel.advanceTimeBy(SILENCE_MILLIS / PeerConnection.BEATS, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  @Test
  void largeFrameOfAStranger_isRefusedBeforeItArrives() {
    hear(RawPeer.preamble());
    int length = PeerFrames.BODY_BYTES_BEFORE_AUTHENTICATION_MAX + 1;
    hear(Arrays.copyOf(RawPeer.frames(new byte[length]), PeerFrames.HEADER_BYTES));
    assertThat(ends).containsExactly(LinkRefusal.FRAME_SIZE);
  }

  /** A link dials again only if its attempt has ended without authentication. */
  @Test
  void diallerThatRefusesTheLastMessage_isNotAuthenticated() {
    PeerHandshake handshake = RawPeer.dialler(2, 1, TestPeer.SECRET, 5);
    PeerHandshake acceptor =
        PeerHandshake.acceptor(
            1, List.of(TestPeer.SECRET), new byte[PeerHandshake.NONCE_BYTES], id -> true);
    PeerHandshake twin = RawPeer.dialler(2, 1, TestPeer.SECRET, 5);
    byte[] challenge = acceptor.received(twin.opening());
    byte[] accept = acceptor.received(twin.received(challenge));
    PeerConnection dialler =
        new PeerConnection(channel, this, handshake, true, TestPeer.config(2).ensemble());
    channel.pipeline().replace(PeerConnection.class, "dialler", dialler);
    hear(RawPeer.preamble());
    hear(RawPeer.frames(challenge));

    certificateFits = false;
    hear(RawPeer.frames(accept));

    assertThat(ends).containsExactly(LinkRefusal.TLS);
    assertThat(dialler.isAuthenticated()).isFalse();
  }

  @Test
  void linkWithNothingToSay_staysUp() {
    authenticate();
    for (int i = 0; i < 3 * PeerConnection.BEATS; i++) {
      passABeat();
      assertThat(said()).isEqualTo(NOTHING);
      hear(NOTHING);
    }
    assertThat(ends).isEmpty();
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void linkThatHearsNothing_ends() {
    authenticate();
    for (int i = 1; i < PeerConnection.BEATS; i++) {
      passABeat();
    }
    assertThat(ends).isEmpty();
    passABeat();
    // The proof arrived after the first beat of the link.
    passABeat();
    assertThat(ends).containsExactly(LinkRefusal.SILENT);
    assertThat(channel.isOpen()).isFalse();
  }
}
