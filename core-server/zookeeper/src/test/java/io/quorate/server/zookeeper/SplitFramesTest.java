package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.server.transport.RecordedFaults;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.ExampleFrames;
import io.quorate.server.zookeeper.protocol.Handshake;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Goal: the node receives the same requests, however the client's bytes are split. */
class SplitFramesTest {
  private static final byte[] HELLO =
      ClientFrames.encode(
          new Handshake.Hello(0, 4_000, 0, new byte[Handshake.PASSWORD_BYTES], false));

  /**
   * Sends a hello and then a request twice.
   *
   * @param first the maximum size of the first piece of each frame
   * @param others the maximum size of the later pieces
   */
  private static List<String> asked(FakeNode node, byte[] request, int first, int others) {
    EmbeddedChannel channel = node.connect(new EmbeddedChannel());
    for (byte[] frame : List.of(HELLO, request, request)) {
      int to = Math.min(first, frame.length);
      node.take(channel, frame, 0, to);
      for (int from = to; from < frame.length; from = to) {
        to = (int) Math.min((long) from + others, frame.length);
        node.take(channel, frame, from, to);
      }
    }
    channel.finishAndReleaseAll();
    return node.heard();
  }

  @Test
  void everyOperation_splitAnywhere_isTheSame() {
    try (RecordedFaults faults = new RecordedFaults()) {
      FakeNode node = new FakeNode(faults);
      for (ExampleFrames.Example example : ExampleFrames.all()) {
        byte[] request = example.requestFrame();
        List<String> whole = asked(node, request, Integer.MAX_VALUE, 1);
        assertThat(whole).as("%s", example).hasSizeGreaterThan(1);
        assertThat(asked(node, request, 1, 1)).as("%s", example).isEqualTo(whole);
        for (int split = 1; split < request.length; split++) {
          assertThat(asked(node, request, split, Integer.MAX_VALUE))
              .as("%s split at %s", example, split)
              .isEqualTo(whole);
        }
      }
      faults.assertNone();
    }
  }
}
