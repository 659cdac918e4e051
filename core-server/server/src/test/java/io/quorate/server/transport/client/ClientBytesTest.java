package io.quorate.server.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.Framing;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.transport.RecordedFaults;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the whole pipeline of a connection without a socket, with every split of the bytes and many
 * kinds of damage.
 */
class ClientBytesTest {
  private static final ClientMessage OPEN = new ClientMessage.OpenSession(5_000, "test");
  private static final ClientMessage SYNC = new ClientMessage.Sync(2);
  private static final ClientMessage WATCH =
      new ClientMessage.AddWatch(3, 4, "/a/b", WatchKind.PERSISTENT);
  private static final int SEEDS = Boolean.getBoolean("quorate.long") ? 20_000 : 400;

  private final RecordedFaults faults = new RecordedFaults();
  private final RecordingInbox inbox = new RecordingInbox(Runnable::run);
  private final ProtocolDetector detector;

  ClientBytesTest() {
    PortMeters meters = new PortMeters(new ServerMeters(new SimpleMeterRegistry(), 1));
    ClientPort port = new ClientPort(inbox, TestClientPort.security(), meters, faults);
    detector = new ProtocolDetector(port, ClientProtocol.NONE, () -> null);
  }

  @AfterEach
  void noFaults() {
    faults.close();
    faults.assertNone();
    inbox.assertLegal();
  }

  private static byte[] conversation() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(Framing.magic());
    out.writeBytes(RawClient.frames(OPEN, SYNC, WATCH));
    return out.toByteArray();
  }

  private EmbeddedChannel channel() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.pipeline().addLast(detector.firstHandler(() -> Admission.ADMITTED, Need.OFF));
    return channel;
  }

  private static void feed(EmbeddedChannel channel, byte[] bytes, int from, int to) {
    if (to > from && channel.isOpen()) {
      channel.writeInbound(channel.alloc().buffer(to - from).writeBytes(bytes, from, to - from));
      channel.runPendingTasks();
    }
  }

  @Test
  void everySplitPoint_givesTheSameMessages() {
    byte[] bytes = conversation();
    for (int cut = 0; cut <= bytes.length; cut++) {
      EmbeddedChannel channel = channel();
      feed(channel, bytes, 0, cut);
      feed(channel, bytes, cut, bytes.length);
      assertWholeConversation(channel);
    }
  }

  @Test
  void piecesOfAnySize_giveTheSameMessages() {
    byte[] bytes = conversation();
    for (int size = 1; size < bytes.length; size++) {
      EmbeddedChannel channel = channel();
      for (int from = 0; from < bytes.length; from += size) {
        feed(channel, bytes, from, Math.min(bytes.length, from + size));
      }
      assertWholeConversation(channel);
    }
  }

  /** A body above 4 KiB that arrived in pieces used to end the process. */
  @Test
  void largeBodyInPieces_arrivesWhole() {
    // The first message of a connection is small; only then may a large one follow.
    byte[] first = RawClient.frames(OPEN);
    for (int dataBytes : new int[] {4_000, 4_096, 5_000, 100_000, 900_000}) {
      ClientMessage.Write large =
          new ClientMessage.Write(
              2, 1, 0, new WriteOp.SetData("/a", new byte[dataBytes], WriteOp.ANY_VERSION));
      byte[] second = RawClient.frames(large);
      for (int size : new int[] {1_448, 4_096, 65_536}) {
        EmbeddedChannel channel = channel();
        feed(channel, Framing.magic(), 0, 4);
        feed(channel, first, 0, first.length);
        ClientConnection connection = inbox.nextOpened();
        assertThat(inbox.nextMessage()).isEqualTo(OPEN);
        connection.send(new ServerMessage.SessionOpened(1, new byte[16], 5_000, 1, 16, 1, 0));
        connection.flush();
        channel.runPendingTasks();
        for (int from = 0; from < second.length; from += size) {
          feed(channel, second, from, Math.min(second.length, from + size));
        }
        ClientMessage.Write arrived = (ClientMessage.Write) inbox.nextMessage();
        assertThat(((WriteOp.SetData) arrived.op()).data()).hasSize(dataBytes);
        channel.finishAndReleaseAll();
        inbox.expectClosed(connection);
      }
    }
  }

  @Test
  void frameThatTakesLongToDecode_letsOtherClientsGoFirst() {
    EmbeddedChannel channel = channel();
    channel.freezeTime();
    feed(channel, Framing.magic(), 0, 4);
    byte[] first = RawClient.frames(OPEN);
    feed(channel, first, 0, first.length);
    ClientConnection connection = inbox.nextOpened();
    assertThat(inbox.nextMessage()).isEqualTo(OPEN);
    connection.send(new ServerMessage.SessionOpened(1, new byte[16], 5_000, 1, 16, 1, 0));
    connection.flush();
    ClientSocket socket = channel.pipeline().get(ClientSocket.class);
    WriteOp large = new WriteOp.SetData("/a", new byte[100_000], WriteOp.ANY_VERSION);
    byte[] write = RawClient.frames(new ClientMessage.Write(2, 1, 0, large));

    feed(channel, write, 0, write.length);
    assertThat(socket.takesMore()).isTrue();
    inbox.onReceived = () -> channel.advanceTimeBy(100, TimeUnit.MILLISECONDS);
    feed(channel, write, 0, write.length);
    assertThat(socket.takesMore()).isFalse();

    inbox.resumptions.set(0);
    channel.advanceTimeBy(100, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
    assertThat(socket.takesMore()).isTrue();
    assertThat(inbox.resumptions).hasPositiveValue();
    channel.finishAndReleaseAll();
  }

  @Test
  void answerAfterALongTime_comesBeforeTheRefusalOfASilentClient() throws ProtocolException {
    EmbeddedChannel channel = channel();
    channel.freezeTime();
    feed(channel, Framing.magic(), 0, Framing.MAGIC_BYTES);
    byte[] request = RawClient.frames(new ClientMessage.StatusQuery(1, OptionalInt.empty()));
    feed(channel, request, 0, request.length);
    ClientConnection connection = inbox.nextOpened();
    inbox.nextMessage();
    pass(channel, ServerConfig.defaults().client().handshakeTimeout());
    ServerMessage answer = new ServerMessage.Response(1, 1, new OpResult.Done());
    connection.send(answer);
    pass(channel, ServerConfig.defaults().client().idleTimeout());
    connection.flush();
    channel.runPendingTasks();
    assertThat(said(channel)).isEqualTo(answer);
    pass(channel, ServerConfig.defaults().client().idleTimeout());
    assertThat(said(channel)).isInstanceOf(ServerMessage.Refused.class);
    channel.finishAndReleaseAll();
    inbox.expectClosed(connection);
  }

  private static void pass(EmbeddedChannel channel, Duration time) {
    channel.advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  private static ServerMessage said(EmbeddedChannel channel) throws ProtocolException {
    ByteBuf out = channel.readOutbound();
    assertThat(out).as("what the server says").isNotNull();
    assertThat(out.readInt()).isEqualTo(out.readableBytes());
    ServerMessage message = NativeCodec.decodeServer(out.nioBuffer());
    out.release();
    return message;
  }

  private void assertWholeConversation(EmbeddedChannel channel) {
    channel.finishAndReleaseAll();
    assertThat(drain()).containsExactly(OPEN, SYNC, WATCH);
  }

  @Test
  void everyTruncation_deliversOnlyWholeMessagesAndClosesOnce() {
    byte[] bytes = conversation();
    for (int length = 0; length < bytes.length; length++) {
      EmbeddedChannel channel = channel();
      feed(channel, bytes, 0, length);
      channel.finishAndReleaseAll();
      List<ClientMessage> messages = drain();
      assertThat(messages).hasSizeLessThan(3);
      assertThat(messages).isEqualTo(List.of(OPEN, SYNC, WATCH).subList(0, messages.size()));
    }
  }

  @Test
  void damagedConversations_endInARefusalOrAClosedConnection() {
    byte[] valid = conversation();
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      byte[] bytes = valid.clone();
      int flips = 1 + random.nextInt(4);
      for (int i = 0; i < flips; i++) {
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      }
      EmbeddedChannel channel = channel();
      int cut = random.nextInt(bytes.length);
      feed(channel, bytes, 0, cut);
      feed(channel, bytes, cut, bytes.length);
      assertNothingButARefusal(channel, seed);
    }
  }

  @Test
  void randomBytesBehindTheMagic_endInARefusalOrWait() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      byte[] noise = new byte[8 + random.nextInt(200)];
      random.nextBytes(noise);
      System.arraycopy(Framing.magic(), 0, noise, 0, Framing.MAGIC_BYTES);
      if (seed % 2 == 0) { // a length that fits, so that the codec sees the noise
        ByteBuffer.wrap(noise).putInt(Framing.MAGIC_BYTES, noise.length - 8);
      }
      EmbeddedChannel channel = channel();
      feed(channel, noise, 0, noise.length);
      assertNothingButARefusal(channel, seed);
    }
  }

  @Test
  void randomBytes_neverReachTheInbox() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      byte[] noise = new byte[1 + random.nextInt(64)];
      random.nextBytes(noise);
      if (noise[0] == 0) { // as the first frame of a ZooKeeper client does
        noise[0] = 1;
      }
      EmbeddedChannel channel = channel();
      feed(channel, noise, 0, noise.length);
      channel.finishAndReleaseAll();
      assertThat(inbox.isQuiet()).as("seed %d", seed).isTrue();
    }
  }

  private void assertNothingButARefusal(EmbeddedChannel channel, int seed) {
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      if (out.isReadable()) {
        assertThat(out.readInt()).as("seed %d", seed).isEqualTo(out.readableBytes());
        try {
          assertThat(NativeCodec.decodeServer(out.nioBuffer()))
              .isInstanceOf(ServerMessage.Refused.class);
        } catch (ProtocolException e) {
          throw new AssertionError("seed " + seed, e);
        }
      }
      out.release();
    }
    channel.finishAndReleaseAll();
    drain();
  }

  /**
   * Returns the delivered messages. If the connection was opened, it must also have been closed.
   */
  private List<ClientMessage> drain() {
    List<ClientMessage> messages = new ArrayList<>();
    if (inbox.isQuiet()) {
      return messages;
    }
    inbox.nextOpened();
    RecordingInbox.Event event = inbox.next();
    for (; event.kind().equals("received"); event = inbox.next()) {
      messages.add(event.message());
    }
    assertThat(event.kind()).isEqualTo("closed");
    assertThat(inbox.isQuiet()).isTrue();
    return messages;
  }
}
