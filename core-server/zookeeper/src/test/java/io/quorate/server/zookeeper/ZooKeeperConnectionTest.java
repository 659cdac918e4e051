package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.request.ServerView;
import io.quorate.server.security.Security;
import io.quorate.server.transport.client.Admission;
import io.quorate.server.transport.client.ClientPort;
import io.quorate.server.transport.client.PortMeters;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.Handshake;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ReplyCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests situations that a real node reaches too rarely. The test answers in place of the node. */
class ZooKeeperConnectionTest implements ClientInbox {
  private static final ZnodeStat STAT = new ZnodeStat(1, 1, 1, 0, 0, 0, 0, 0, 0, 0, 1, 0);

  private final List<Throwable> fatal = new ArrayList<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ArrayDeque<ClientMessage> messages = new ArrayDeque<>();
  private ClientConnection connection;

  @Override
  public void opened(ClientConnection opened) {
    connection = opened;
  }

  @Override
  public void received(ClientConnection from, ClientMessage message, int bytes) {
    from.taken(bytes);
    messages.add(message);
  }

  @Override
  public void resumed(ClientConnection reading) {}

  @Override
  public void ask(Consumer<ServerView> question) {}

  @Override
  public void closed(ClientConnection gone) {}

  @BeforeEach
  void openSessionWithOneWriteInFlight() {
    ClientPort port =
        new ClientPort(
            this,
            new Security(ServerConfig.defaults()),
            new PortMeters(new ServerMeters(new SimpleMeterRegistry(), 1)),
            (where, cause) -> fatal.add(cause));
    channel.pipeline().addLast(new ZooKeeperConnection(port, channel, Admission.ADMITTED, null));
    send(ClientFrames.encode(new Handshake.Hello(0, 4_000, 0, new byte[16], false)));
    assertThat(messages.remove()).isInstanceOf(ClientMessage.OpenSession.class);
    answer(new ServerMessage.SessionOpened(1, new byte[16], 4_000, 1, 1, 1, 0));
    ((ByteBuf) channel.readOutbound()).release();
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
    assertThat(fatal).isEmpty();
  }

  private void send(byte[] frame) {
    channel.writeInbound(Unpooled.wrappedBuffer(frame));
  }

  private void answer(ServerMessage message) {
    connection.send(message);
    connection.flush();
    channel.runPendingTasks();
  }

  private ServerMessage.Response response(OpResult result) {
    return new ServerMessage.Response(0, 5, result);
  }

  @Test
  void clientWhoseRequestsWait_isNotRead() {
    for (int xid = 1; xid <= 3; xid++) {
      send(ClientFrames.encode(xid, new ZooKeeperRequest.Delete("/a", -1)));
    }
    assertThat(messages).hasSize(1);
    assertThat(channel.config().isAutoRead()).isFalse();

    for (int i = 0; i < 3; i++) {
      answer(response(new OpResult.Deleted()));
    }
    assertThat(messages).hasSize(3);
    assertThat(channel.config().isAutoRead()).isTrue();
  }

  @Test
  void childrenOfSeveralPages_areAllInTheAnswerToAMultiOfReads() {
    ZooKeeperRequest children = new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, "/", false);
    ZooKeeperRequest data = new ZooKeeperRequest.Read(OpCode.GET_DATA, "/", false);
    send(ClientFrames.encode(1, new ZooKeeperRequest.MultiRead(List.of(children, data))));
    answer(response(new OpResult.ChildNames(List.of("a"), true, STAT)));
    answer(response(new OpResult.Data(null, STAT)));
    for (int i = 0; i < 2; i++) {
      messages.remove();
    }
    assertThat(((ClientMessage.Read) messages.remove()).op())
        .isEqualTo(new ReadOp.Children("/", "a", Integer.MAX_VALUE));
    answer(response(new OpResult.ChildNames(List.of("b"), true, STAT)));
    answer(response(new OpResult.ChildNames(List.of("c"), false, STAT)));

    ByteBuf frame = channel.readOutbound();
    while (!frame.isReadable()) { // skip the empty output of earlier answers
      frame.release();
      frame = channel.readOutbound();
    }
    var body = frame.skipBytes(Integer.BYTES).nioBuffer();
    assertThat(ClientFrames.readHeader(body).error()).isZero();
    ZooKeeperReply.Results results =
        (ZooKeeperReply.Results) ClientFrames.readBody(OpCode.MULTI_READ, body);
    assertThat(results.results().get(0).body())
        .isEqualTo(new ZooKeeperReply.Names(List.of("a", "b", "c")));
    frame.release();
  }

  /** The answer reflects the time of its first page, so later events must follow it. */
  @Test
  void whatHappensDuringAListing_isToldAfterIt() {
    send(ClientFrames.encode(1, new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, "/", true)));
    long watch = ((ClientMessage.Read) messages.remove()).watchId();
    answer(new ServerMessage.Response(0, 5, new OpResult.ChildNames(List.of("a"), true, STAT)));
    ClientMessage.Read second = (ClientMessage.Read) messages.remove();
    assertThat(second.op()).isEqualTo(new ReadOp.Children("/", "a", Integer.MAX_VALUE));
    assertThat(second.watchId()).isZero();
    ServerMessage.Fired change =
        new ServerMessage.Fired(watch, WatchEvent.Type.NODE_CHILDREN_CHANGED, "/");
    answer(new ServerMessage.Events(6, List.of(change)));
    answer(new ServerMessage.Response(0, 7, new OpResult.ChildNames(List.of("b"), false, STAT)));

    assertThat(sentHeaders()).extracting(ReplyCodec.Header::zxid).containsExactly(5L, 6L);
  }

  private List<ReplyCodec.Header> sentHeaders() {
    List<ReplyCodec.Header> headers = new ArrayList<>();
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      while (out.isReadable()) {
        headers.add(ClientFrames.readHeader(out.readSlice(out.readInt()).nioBuffer()));
      }
      out.release();
    }
    return headers;
  }

  /** Disturbs a multi of two reads, and fires a watch during its repetition. */
  private void repeatMultiOfReads(OpResult last) {
    OpResult data = new OpResult.Data(null, STAT);
    send(ClientFrames.encode(1, new ZooKeeperRequest.Read(OpCode.GET_DATA, "/", true)));
    long watch = ((ClientMessage.Read) messages.remove()).watchId();
    answer(response(data));
    assertThat(sentHeaders()).hasSize(1);
    ZooKeeperRequest read = new ZooKeeperRequest.Read(OpCode.GET_DATA, "/", false);
    send(ClientFrames.encode(2, new ZooKeeperRequest.MultiRead(List.of(read, read))));
    answer(new ServerMessage.Response(0, 5, data));
    assertThat(connection.readsOneState()).isFalse();
    answer(new ServerMessage.Response(0, 6, data));
    assertThat(connection.readsOneState()).isTrue();
    answer(new ServerMessage.Response(0, 7, data));
    ServerMessage.Fired change =
        new ServerMessage.Fired(watch, WatchEvent.Type.NODE_DATA_CHANGED, "/");
    answer(new ServerMessage.Events(8, List.of(change)));
    answer(new ServerMessage.Response(0, 8, last));
    assertThat(connection.readsOneState()).isFalse();
    assertThat(messages).hasSize(5).last().isInstanceOf(ClientMessage.RemoveWatch.class);
    answer(new ServerMessage.Response(0, 9, new OpResult.Done()));
  }

  @Test
  void whatHappensDuringARepeatedMultiOfReads_isToldAfterIt() {
    repeatMultiOfReads(new OpResult.Data(null, STAT));
    assertThat(sentHeaders()).extracting(ReplyCodec.Header::zxid).containsExactly(7L, 8L);
  }

  @Test
  void multiOfReadsThatLosesItsView_failsAsAWhole() {
    OpResult refusal = OpResult.Failure.of(ErrorCode.OVERLOADED);
    repeatMultiOfReads(refusal);
    assertThat(sentHeaders())
        .extracting(ReplyCodec.Header::error)
        .containsExactly(Results.error(refusal), 0);
  }

  /** The node keeps everything that it receives from a connection until the connection closes. */
  @Test
  void listingOfAClientThatDisconnects_endsWithTheConnection() {
    send(ClientFrames.encode(1, new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, "/", false)));
    messages.clear();
    connection.send(response(new OpResult.ChildNames(List.of("a"), true, STAT)));
    channel.pipeline().fireChannelInactive();
    channel.runPendingTasks();
    assertThat(messages).as("what the node receives after the end of the connection").isEmpty();
  }

  /**
   * The node calls this on its own thread, which must survive any error that concerns one client.
   */
  @Test
  void answerToNothing_costsTheClientItsConnection_andNobodyElseAnything() {
    answer(response(OpResult.Failure.of(ErrorCode.NO_NODE)));
    assertThat(channel.isOpen()).isFalse();
  }
}
