package io.quorate.server.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.server.config.EnsembleConfig;
import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fuzzes a connection of the peer port. The bytes arrive in pieces of any size and are damaged at
 * one stage, half of the time with valid checksums. No peer may be admitted without the proof, and
 * no message may be invented. Every connection must end once, and no buffer may leak.
 */
public final class PeerPortTarget implements FuzzTarget {
  private static final EnsembleConfig CONFIG = TestPeer.config(1).ensemble();

  private final List<byte[]> bodies = new ArrayList<>();

  public PeerPortTarget() {
    for (int length : new int[] {1, 9, 300, 5_000}) {
      byte[] body = new byte[length];
      for (int i = 0; i < length; i++) {
        body[i] = (byte) (i * 7 + length);
      }
      bodies.add(body);
    }
  }

  @Override
  public List<byte[]> seeds() {
    return FuzzInput.randomSeeds(200, 100);
  }

  /** Records the calls that the transport would receive. */
  private static final class Heard implements PeerConnection.Owner {
    final List<byte[]> received = new ArrayList<>();
    final List<Throwable> failures = new ArrayList<>();
    int authenticated;
    int ended;

    @Override
    public void identified(PeerConnection connection) {}

    @Override
    public void authenticated(PeerConnection connection) {
      authenticated = connection.peer();
    }

    @Override
    public void received(PeerConnection connection, byte[] body) {
      received.add(body);
    }

    @Override
    public void ended(PeerConnection connection, @Nullable LinkRefusal why, String reason) {
      ended++;
    }

    @Override
    public void failed(Throwable cause) {
      failures.add(cause);
    }
  }

  @Override
  public boolean run(FuzzInput input) {
    Heard heard = new Heard();
    PeerHandshake acceptor =
        PeerHandshake.acceptor(
            1, List.of(TestPeer.SECRET), new byte[PeerHandshake.NONCE_BYTES], id -> true);
    UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.config().setAllocator(memory);
    channel.pipeline().addLast(new PeerConnection(channel, heard, acceptor, false, CONFIG));
    channel.pipeline().fireChannelActive();
    boolean harmless = converse(channel, input, heard);
    boolean refused = heard.ended > 0;
    channel.finishAndReleaseAll();
    assertThat(heard.failures).isEmpty();
    assertThat(heard.ended).as("ends of the connection").isEqualTo(1);
    if (!harmless) {
      assertThat(heard.authenticated).as("server let in").isZero();
    }
    assertThat(memory.metric().usedHeapMemory()).as("bytes of buffers left").isZero();
    return !refused;
  }

  /** Runs the conversation, and returns whether the handshake was undamaged. */
  private boolean converse(EmbeddedChannel channel, FuzzInput input, Heard heard) {
    boolean damagedHandshake = input.oneIn(2);
    boolean damagedHello = damagedHandshake && input.oneIn(2);
    PeerHandshake dialler = RawPeer.dialler(3, 1, TestPeer.SECRET, 5);
    byte[] hello = dialler.opening();
    boolean harmless =
        feed(channel, RawPeer.preamble(), input, false)
            && feed(channel, RawPeer.frames(hello), input, damagedHello);
    ByteBuf out = channel.readOutbound();
    out.release(); // the preamble
    out = channel.readOutbound();
    byte[] proof = out == null ? null : answerOf(dialler, bodyOf(out));
    if (proof == null) {
      return false;
    }
    harmless &= feed(channel, RawPeer.frames(proof), input, damagedHandshake && !damagedHello);
    if (heard.authenticated == 0 || damagedHandshake) {
      return harmless;
    }
    byte[] sent = RawPeer.frames(bodies.toArray(new byte[0][]));
    byte[] damaged = input.damage(sent);
    boolean sealed = input.oneIn(2);
    if (sealed) {
      seal(damaged);
    }
    feed(channel, damaged, input.below(256));
    if (begins(damaged, sent)) {
      assertThat(heard.received).hasSameSizeAs(bodies);
    }
    if (!sealed) {
      for (byte[] body : heard.received) {
        assertThat(bodies).as("messages sent").anyMatch(each -> Arrays.equals(each, body));
      }
    }
    return true;
  }

  /** Null if the dialler refuses. */
  private static byte @Nullable [] answerOf(PeerHandshake dialler, byte[] body) {
    try {
      return dialler.received(body);
    } catch (LinkRefusedException e) {
      return null;
    }
  }

  /** Feeds these bytes, possibly damaged. Returns whether they were unchanged. */
  private static boolean feed(
      EmbeddedChannel channel, byte[] valid, FuzzInput input, boolean damaged) {
    byte[] bytes = damaged ? input.damage(valid) : valid;
    if (damaged && input.oneIn(2)) {
      seal(bytes);
    }
    feed(channel, bytes, input.below(256));
    return begins(bytes, valid);
  }

  private static void feed(EmbeddedChannel channel, byte[] bytes, int pieceBytesMax) {
    for (byte[] piece : FuzzInput.pieces(bytes, pieceBytesMax)) {
      if (channel.isOpen()) {
        channel.writeInbound(channel.alloc().buffer(piece.length).writeBytes(piece));
        channel.runPendingTasks();
      }
    }
  }

  private static boolean begins(byte[] bytes, byte[] valid) {
    return bytes.length >= valid.length
        && Arrays.equals(valid, 0, valid.length, bytes, 0, valid.length);
  }

  /** Makes the checksum of each frame right. */
  private static void seal(byte[] bytes) {
    ByteBuffer frames = ByteBuffer.wrap(bytes);
    int at = 0;
    while (at + PeerFrames.HEADER_BYTES <= bytes.length) {
      int length = frames.getInt(at);
      int body = at + PeerFrames.HEADER_BYTES;
      if (length <= 0 || length > bytes.length - body) {
        return;
      }
      frames.putInt(at + 4, PeerFrames.checksumOf(Arrays.copyOfRange(bytes, body, body + length)));
      at = body + length;
    }
  }

  private static byte[] bodyOf(ByteBuf frame) {
    byte[] body = new byte[frame.readInt()];
    assertThat(frame.skipBytes(4).readableBytes()).isEqualTo(body.length);
    frame.readBytes(body).release();
    return body;
  }
}
