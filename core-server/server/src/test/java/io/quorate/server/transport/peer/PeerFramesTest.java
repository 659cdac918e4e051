package io.quorate.server.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the decoding of frames from bytes that are split or damaged in any way. */
class PeerFramesTest {
  private static final int LIMIT = 1_000;

  /** The result of reading a stream. */
  private static final class Found {
    final List<byte[]> frames = new ArrayList<>();
    LinkRefusal illegal;
  }

  private static byte[] stream(byte[]... bodies) {
    ByteBuf out = Unpooled.buffer();
    out.writeInt(PeerFrames.PREAMBLE);
    for (byte[] body : bodies) {
      PeerFrames.write(out, body);
    }
    return Arrays.copyOf(out.array(), out.readableBytes());
  }

  private static byte[] bytes(int length, int seed) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  /** Reads as much as possible each time that bytes arrive. */
  private static Found read(byte[] stream, int... cuts) {
    Found found = new Found();
    ByteBuf arrived = Unpooled.buffer();
    int from = 0;
    try {
      boolean preambleSeen = false;
      for (int piece = 0; piece <= cuts.length; piece++) {
        int to = piece < cuts.length ? cuts[piece] : stream.length;
        arrived.writeBytes(stream, from, to - from);
        from = to;
        preambleSeen = preambleSeen || PeerFrames.readPreamble(arrived);
        byte[] body = preambleSeen ? PeerFrames.read(arrived, LIMIT) : null;
        while (body != null) {
          found.frames.add(body);
          body = PeerFrames.read(arrived, LIMIT);
        }
      }
    } catch (LinkRefusedException e) {
      assertThat(e).hasMessageContaining("expected").hasMessageContaining("found");
      found.illegal = e.why();
    }
    return found;
  }

  @Test
  void everyPairOfSplitPoints_givesTheSameFrames() {
    byte[] first = bytes(1, 1);
    byte[] second = bytes(17, 2);
    byte[] third = bytes(5, 3);
    byte[] stream = stream(first, second, third);
    for (int a = 0; a <= stream.length; a++) {
      for (int b = a; b <= stream.length; b++) {
        Found found = read(stream, a, b);
        assertThat(found.illegal).isNull();
        assertThat(found.frames).containsExactly(first, second, third);
      }
    }
  }

  @Test
  void everyFlippedBit_isNeverDeliveredAsAnotherFrame() {
    byte[] body = bytes(20, 1);
    byte[] stream = stream(body);
    for (int bit = 0; bit < stream.length * 8; bit++) {
      byte[] flipped = stream.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      Found found = read(flipped);
      assertThat(found.frames).as("bit %d", bit).isEmpty();
    }
  }

  @Test
  void flippedBitInABody_isAChecksumError() {
    byte[] stream = stream(bytes(20, 1));
    stream[stream.length - 1] ^= 1;
    assertThat(read(stream).illegal).isEqualTo(LinkRefusal.CHECKSUM);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, LIMIT + 1, Integer.MAX_VALUE, Integer.MIN_VALUE, -1})
  void lengthOutsideTheLimits_isRefusedBeforeTheBodyComes(int length) {
    ByteBuf out = Unpooled.buffer().writeInt(PeerFrames.PREAMBLE).writeInt(length).writeInt(0);
    Found found = read(Arrays.copyOf(out.array(), out.readableBytes()));
    assertThat(found.illegal).isEqualTo(LinkRefusal.FRAME_SIZE);
  }

  @Test
  void largestFrame_isDelivered() {
    byte[] body = bytes(LIMIT, 1);
    assertThat(read(stream(body)).frames).containsExactly(body);
  }

  @Test
  void streamOfZeros_isNoStreamOfFrames() {
    byte[] stream = Arrays.copyOf(stream(), 100);
    Found found = read(stream);
    assertThat(found.illegal).isEqualTo(LinkRefusal.FRAME_SIZE);
    assertThat(found.frames).isEmpty();
  }

  @Test
  void otherVersion_isToldApartFromOtherBytes() {
    byte[] stream = stream();
    stream[3]++;
    assertThat(read(stream).illegal).isEqualTo(LinkRefusal.VERSION);
    stream[3] = 1; // as in development builds
    assertThat(read(stream).illegal).isEqualTo(LinkRefusal.VERSION);
    assertThat(read("GET / HTTP/1.1".getBytes(java.nio.charset.StandardCharsets.US_ASCII)).illegal)
        .isEqualTo(LinkRefusal.NOT_A_PEER);
  }

  @Test
  void randomBytes_neverGiveAFrameAndNeverThrow() {
    for (int seed = 0; seed < 2_000; seed++) {
      byte[] noise = bytes(64 + seed % 64, seed);
      boolean afterPreamble = seed % 2 == 0;
      byte[] stream = noise;
      if (afterPreamble) {
        stream = Arrays.copyOf(stream(), PeerFrames.PREAMBLE_BYTES + noise.length);
        System.arraycopy(noise, 0, stream, PeerFrames.PREAMBLE_BYTES, noise.length);
      }
      assertThat(read(stream).frames).as("seed %d", seed).isEmpty();
    }
  }
}
