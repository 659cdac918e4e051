package io.quorate.server.zookeeper;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.request.ServerView;
import io.quorate.server.security.Security;
import io.quorate.server.transport.client.Admission;
import io.quorate.server.transport.client.ClientPort;
import io.quorate.server.transport.client.PortMeters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/**
 * A fake node that opens every session, answers every request with "no node", and records the
 * requests.
 */
final class FakeNode implements ClientInbox {
  private final ClientPort port;
  private final ArrayDeque<ClientMessage> unanswered = new ArrayDeque<>();
  private final List<String> heard = new ArrayList<>();
  private ClientConnection connection;
  private int open;

  FakeNode(FaultHandler faults) {
    port =
        new ClientPort(
            this,
            new Security(ServerConfig.defaults()),
            new PortMeters(new ServerMeters(new SimpleMeterRegistry(), 1)),
            faults);
  }

  /** A connection of ZooKeeper's protocol, before its first byte. */
  EmbeddedChannel connect(EmbeddedChannel channel) {
    heard.clear();
    unanswered.clear();
    channel.pipeline().addLast(new ZooKeeperConnection(port, channel, Admission.ADMITTED, null));
    return channel;
  }

  /** Sends bytes as the client, and lets the node answer the resulting requests. */
  void take(EmbeddedChannel channel, byte[] bytes, int from, int to) {
    if (from == to || !channel.isOpen()) {
      return;
    }
    ByteBuf in = channel.alloc().buffer(to - from).writeBytes(bytes, from, to - from);
    channel.writeInbound(in);
    channel.runPendingTasks();
    while (!unanswered.isEmpty()) {
      connection.send(answer(unanswered.remove()));
      connection.flush();
      channel.runPendingTasks();
    }
  }

  private static ServerMessage answer(ClientMessage message) {
    if (message instanceof ClientMessage.OpenSession open) {
      return new ServerMessage.SessionOpened(1, new byte[16], open.timeoutMillis(), 1, 100, 1, 0);
    }
    if (message instanceof ClientMessage.AttachSession attach) {
      return new ServerMessage.SessionAttached(attach.sessionId(), 4_000, 0, 1, 100, 1);
    }
    return message instanceof ClientMessage.Ping ping
        ? new ServerMessage.Pong(ping.pingId(), 1, 1)
        : new ServerMessage.Response(0, 1, OpResult.Failure.of(ErrorCode.NO_NODE));
  }

  /** The requests of the newest connection, translated to the native protocol. */
  List<String> heard() {
    return List.copyOf(heard);
  }

  /** Connections that are not closed. */
  int open() {
    return open;
  }

  @Override
  public void opened(ClientConnection opened) {
    connection = opened;
    open++;
  }

  @Override
  public void received(ClientConnection from, ClientMessage message, int bytes) {
    from.taken(bytes);
    heard.add(
        message.getClass().getSimpleName() + HexFormat.of().formatHex(NativeCodec.encode(message)));
    unanswered.add(message);
  }

  @Override
  public void resumed(ClientConnection reading) {}

  @Override
  public void ask(Consumer<ServerView> question) {}

  @Override
  public void closed(ClientConnection gone) {
    open--;
  }
}
