package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.transport.RecordedFaults;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.ExampleFrames;
import io.quorate.server.zookeeper.protocol.Handshake;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Fuzzes a ZooKeeper connection from its first byte, in pieces of any size. Each request must be
 * answered in order, or the connection must end. No buffer may leak.
 */
public final class ZooKeeperPortTarget implements FuzzTarget {
  private static final byte[] HELLO =
      ClientFrames.encode(
          new Handshake.Hello(0, 4_000, 0, new byte[Handshake.PASSWORD_BYTES], false));

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>(List.of(FuzzInput.seed(HELLO, 1, 9)));
    ExampleFrames.all().forEach(example -> seeds.add(FuzzInput.seed(example.requestFrame(), 0, 9)));
    return seeds;
  }

  @Override
  public boolean run(FuzzInput input) {
    try (RecordedFaults faults = new RecordedFaults()) {
      FakeNode node = new FakeNode(faults);
      UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
      EmbeddedChannel channel = new EmbeddedChannel();
      channel.config().setAllocator(memory);
      node.connect(channel);
      if (!input.oneIn(8)) {
        node.take(channel, HELLO, 0, HELLO.length);
      }
      int pieceBytesMax = input.below(256);
      for (byte[] piece : FuzzInput.pieces(input.rest(), pieceBytesMax)) {
        node.take(channel, piece, 0, piece.length);
      }
      boolean taken = channel.isOpen();
      readAnswers(channel);
      channel.finishAndReleaseAll();
      faults.assertNone();
      assertThat(node.open()).as("connections that the node holds open").isZero();
      assertThat(memory.metric().usedHeapMemory()).as("bytes of buffers left").isZero();
      return taken;
    }
  }

  /** Whole frames, all but the first with a header. */
  private static void readAnswers(EmbeddedChannel channel) {
    boolean welcomed = false;
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      while (out.isReadable()) {
        ByteBuffer frame = out.readSlice(out.readInt()).nioBuffer();
        if (welcomed) {
          assertThat(ClientFrames.readHeader(frame).error()).isLessThanOrEqualTo(0);
        }
        welcomed = true;
      }
      out.release();
    }
  }
}
