package io.quorate.server.zookeeper.fourletter;

import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.request.MessageCounts;
import io.quorate.server.request.ServerView;
import io.quorate.server.request.ServerView.ConnectionInfo;
import java.util.List;
import java.util.Map;

/** Writes one line for each connection, for {@code cons}, {@code stat} and {@code dump}. */
final class ConnectionTexts implements Answer {
  /** ZooKeeper's names of operations. */
  private static final Map<Class<?>, String> OPERATIONS =
      Map.ofEntries(
          Map.entry(ClientMessage.OpenSession.class, "SESS"),
          Map.entry(ClientMessage.AttachSession.class, "SESS"),
          Map.entry(ClientMessage.CloseSession.class, "CLOS"),
          Map.entry(ClientMessage.Ping.class, "PING"),
          Map.entry(ClientMessage.Sync.class, "SYNC"),
          Map.entry(ClientMessage.Auth.class, "AUTH"),
          Map.entry(ClientMessage.ResumeWatches.class, "SETW"),
          Map.entry(ReadOp.Get.class, "GETD"),
          Map.entry(ReadOp.Exists.class, "EXIS"),
          Map.entry(ReadOp.Children.class, "GETC"),
          Map.entry(ReadOp.GetAcl.class, "GETA"),
          Map.entry(WriteOp.Create.class, "CREA"),
          Map.entry(WriteOp.Delete.class, "DELE"),
          Map.entry(WriteOp.SetData.class, "SETD"),
          Map.entry(WriteOp.SetAcl.class, "SETA"),
          Map.entry(WriteOp.Multi.class, "MULT"));

  /** Writes the line of one connection. */
  interface Line {
    void write(ServerView server, ConnectionInfo connection, StringBuilder text);
  }

  private final Line line;
  private long lastId = Long.MIN_VALUE;

  ConnectionTexts(Line line) {
    this.line = line;
  }

  @Override
  public boolean next(ServerView server, StringBuilder text) {
    List<ConnectionInfo> page = server.connectionsAfter(lastId, PAGE);
    for (ConnectionInfo connection : page) {
      line.write(server, connection, text);
      lastId = connection.id();
    }
    return page.size() == PAGE;
  }

  static void dump(ServerView server, ConnectionInfo connection, StringBuilder text) {
    text.append("\tip: ").append(connection.remoteAddress());
    text.append(" sessionId: 0x").append(Long.toHexString(connection.sessionId())).append('\n');
  }

  static void brief(ServerView server, ConnectionInfo connection, StringBuilder text) {
    traffic(connection, text);
    text.append(")\n");
  }

  static void full(ServerView server, ConnectionInfo connection, StringBuilder text) {
    traffic(connection, text);
    if (connection.sessionId() != 0) {
      session(server, connection, text);
    }
    text.append(")\n");
  }

  static String lastOperation(MessageCounts traffic) {
    Class<?> operation = traffic.lastOperation();
    return operation == null ? "NA" : OPERATIONS.getOrDefault(operation, "NA");
  }

  private static void traffic(ConnectionInfo connection, StringBuilder text) {
    MessageCounts traffic = connection.traffic();
    text.append(' ').append(connection.remoteAddress()).append("[1](queued=");
    text.append(connection.waiting()).append(",recved=").append(traffic.received());
    text.append(",sent=").append(traffic.sent());
  }

  private static void session(ServerView server, ConnectionInfo connection, StringBuilder text) {
    MessageCounts traffic = connection.traffic();
    Latency latency = new Latency(traffic);
    text.append(",sid=0x").append(Long.toHexString(connection.sessionId()));
    text.append(",lop=").append(lastOperation(traffic));
    text.append(",est=").append(connection.sinceMillis());
    text.append(",to=").append(connection.timeoutMillis());
    text.append(",lzxid=0x").append(Long.toHexString(traffic.lastZxid()));
    text.append(",lresp=").append(server.wallMillis(traffic.lastReplyNanos()));
    text.append(",llat=").append(latency.last());
    text.append(",minlat=").append(latency.min());
    text.append(",avglat=").append(Math.round(latency.mean()));
    text.append(",maxlat=").append(latency.max());
  }
}
