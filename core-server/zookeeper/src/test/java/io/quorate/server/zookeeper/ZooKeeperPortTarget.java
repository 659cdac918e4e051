package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.server.fuzz.Damage;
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

  private final List<byte[]> frames = new ArrayList<>();

  public ZooKeeperPortTarget() {
    ExampleFrames.all().forEach(example -> frames.add(example.requestFrame()));
  }

  @Override
  public String name() {
    return "zookeeper-port";
  }

  @Override
  public int casesInBuild() {
    return 600;
  }

  @Override
  public boolean run(Damage damage) {
    try (RecordedFaults faults = new RecordedFaults()) {
      FakeNode node = new FakeNode(faults);
      UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
      EmbeddedChannel channel = new EmbeddedChannel();
      channel.config().setAllocator(memory);
      node.connect(channel);
      if (damage.random().nextInt(8) == 0) {
        feed(node, channel, damage.of(HELLO, frames), damage);
      } else {
        node.take(channel, HELLO, 0, HELLO.length);
      }
      feed(node, channel, damage.of(frames), damage);
      feed(node, channel, damage.pick(frames), damage);
      boolean taken = channel.isOpen();
      readAnswers(channel);
      channel.finishAndReleaseAll();
      faults.assertNone();
      assertThat(node.open()).as("connections that the node holds open").isZero();
      assertThat(memory.metric().usedHeapMemory()).as("bytes of buffers left").isZero();
      return taken;
    }
  }

  private static void feed(FakeNode node, EmbeddedChannel channel, byte[] bytes, Damage damage) {
    for (int from = 0; from < bytes.length; ) {
      int to = from + 1 + damage.random().nextInt(bytes.length - from);
      node.take(channel, bytes, from, to);
      from = to;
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

  @Override
  public String toString() {
    return name();
  }
}
