package io.quorate.server.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.protocol.ExampleMessages;
import io.quorate.protocol.Framing;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.config.Need;
import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.transport.RecordedFaults;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fuzzes a connection of the client port from its first byte, with and without a session, in pieces
 * of any size. The connection must be served, refused in its own protocol, or closed. The node must
 * see it opened and then closed, and no buffer may leak.
 */
public final class ClientPortTarget implements FuzzTarget {
  private static final ClientMessage OPEN = new ClientMessage.OpenSession(5_000, "fuzz");

  private final ClientProtocol other;
  private final List<byte[]> beginnings = new ArrayList<>();

  /**
   * @param other serves the connections that are not native
   */
  public ClientPortTarget(ClientProtocol other) {
    this.other = other;
    beginnings.add(together(Framing.magic(), RawClient.frames(OPEN)));
    beginnings.add(new byte[] {0, 0, 0, 44, 0, 0, 0, 0}); // ZooKeeper
    beginnings.add(new byte[] {'r', 'u', 'o', 'k'});
    beginnings.add(new byte[] {'s', 't', 'm', 'k', 0, 0, 0, 0, 0, 0, 0, 7});
    beginnings.add(new byte[] {0x16, 3, 1, 2, 0, 1}); // TLS
  }

  @Override
  public List<byte[]> seeds() {
    return Stream.concat(
            beginnings.stream().map(bytes -> FuzzInput.seed(bytes, 0, 3)),
            ExampleMessages.ofClients()
                .map(message -> FuzzInput.seed(RawClient.frames(message, message), 1, 50)))
        .toList();
  }

  @Override
  public boolean run(FuzzInput input) throws ProtocolException {
    try (RecordedFaults faults = new RecordedFaults()) {
      boolean taken = run(input, faults);
      faults.assertNone();
      return taken;
    }
  }

  private boolean run(FuzzInput input, FaultHandler faults) throws ProtocolException {
    RecordingInbox inbox = new RecordingInbox(Runnable::run);
    PortMeters meters = new PortMeters(new ServerMeters(new SimpleMeterRegistry(), 1));
    ClientPort port = new ClientPort(inbox, TestClientPort.security(), meters, faults);
    UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.config().setAllocator(memory);
    ProtocolDetector detector = new ProtocolDetector(port, other, () -> null);
    channel.pipeline().addLast(detector.firstHandler(() -> Admission.ADMITTED, Need.OFF));
    boolean session = input.oneIn(2);
    int pieceBytesMax = input.below(256);
    if (session) {
      feed(channel, beginnings.get(0), pieceBytesMax);
      openSession(inbox, channel);
    }
    feed(channel, input.rest(), pieceBytesMax);
    boolean refused = readRefusal(channel);
    channel.finishAndReleaseAll();
    inbox.assertLegal();
    assertThat(inbox.open()).as("connections that the node holds open").isZero();
    assertThat(memory.metric().usedHeapMemory()).as("bytes of buffers left").isZero();
    return !refused;
  }

  private static byte[] together(byte[]... parts) {
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      whole.writeBytes(part);
    }
    return whole.toByteArray();
  }

  private static void openSession(RecordingInbox inbox, EmbeddedChannel channel) {
    ClientConnection connection = inbox.nextOpened();
    assertThat(inbox.nextMessage()).isEqualTo(OPEN);
    connection.send(
        new ServerMessage.SessionOpened(7, new byte[Framing.SECRET_BYTES], 5_000, 7, 100, 1, 0));
    connection.flush();
    channel.runPendingTasks();
    ByteBuf opened = channel.readOutbound();
    opened.release();
  }

  private static void feed(EmbeddedChannel channel, byte[] bytes, int pieceBytesMax) {
    for (byte[] piece : FuzzInput.pieces(bytes, pieceBytesMax)) {
      if (channel.isOpen()) {
        channel.writeInbound(channel.alloc().buffer(piece.length).writeBytes(piece));
        channel.runPendingTasks();
      }
    }
  }

  /** Checks that the only output without the node is one well-formed refusal. */
  private static boolean readRefusal(EmbeddedChannel channel) throws ProtocolException {
    int refusals = channel.isOpen() ? 0 : 1;
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      if (out.isReadable()) {
        assertThat(out.readInt()).isEqualTo(out.readableBytes());
        assertThat(NativeCodec.decodeServer(out.nioBuffer()))
            .isInstanceOf(ServerMessage.Refused.class);
        refusals++;
      }
      out.release();
    }
    return refusals > 0;
  }
}
