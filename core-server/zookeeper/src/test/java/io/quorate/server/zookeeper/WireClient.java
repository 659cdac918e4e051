package io.quorate.server.zookeeper;

import io.quorate.data.internal.WatchEvent;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.Handshake;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ReplyCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Speaks ZooKeeper's protocol frame by frame, one request at a time. */
final class WireClient implements AutoCloseable {
  private static final int WAIT_TIMEOUT_MILLIS = 30_000;

  /** An answer; the body is empty if there is an error. */
  record Answer(ReplyCodec.Header header, ZooKeeperReply body, int bytes) {}

  /** A notification. */
  record Event(long zxid, WatchEvent.Type type, String path) {}

  private final Socket socket;
  private final DataInputStream in;
  private final List<Event> events = new ArrayList<>();
  private final Handshake.Welcome welcome;
  private int lastXid;
  private int askedXid;
  private long lastZxid;

  WireClient(InetSocketAddress server, Handshake.Hello hello) {
    try {
      socket = new Socket();
      socket.connect(server, WAIT_TIMEOUT_MILLIS);
      socket.setSoTimeout(WAIT_TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      in = new DataInputStream(socket.getInputStream());
      socket.getOutputStream().write(ClientFrames.encode(hello));
      welcome = ClientFrames.readWelcome(frame());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the handshake that resumes this client's session on another connection. */
  Handshake.Hello again() {
    return new Handshake.Hello(
        lastZxid, welcome.timeoutMillis(), welcome.sessionId(), welcome.password(), false);
  }

  /** Highest zxid that it has seen. */
  long lastZxid() {
    return lastZxid;
  }

  static Handshake.Hello newSession(int timeoutMillis) {
    return new Handshake.Hello(0, timeoutMillis, 0, new byte[Handshake.PASSWORD_BYTES], false);
  }

  Handshake.Welcome welcome() {
    return welcome;
  }

  private ByteBuffer frame() throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /** Sends bytes as they are. */
  void send(byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a raw frame and ignores a closed connection. Call {@link #endOrNull} next. */
  void begin(byte[] request) {
    askedXid = ByteBuffer.wrap(request).getInt(Integer.BYTES);
    try {
      socket.getOutputStream().write(request);
    } catch (IOException e) {
      // Reading the answer will report it.
    }
  }

  /** As {@link #end}; null if the connection is closed instead. */
  @Nullable Answer endOrNull(OpCode code) {
    try {
      return end(code);
    } catch (UncheckedIOException e) {
      return null;
    }
  }

  /** The next frame, without its length. */
  byte[] next() {
    try {
      return frame().array();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a request and waits for the answer. Earlier events are saved. */
  Answer ask(ZooKeeperRequest request) {
    begin(request);
    return end(request.code());
  }

  /** Sends a request. Call {@link #end} next. */
  void begin(ZooKeeperRequest request) {
    askedXid = request.code() == OpCode.PING ? ReplyCodec.PING_XID : ++lastXid;
    send(ClientFrames.encode(askedXid, request));
  }

  /** Waits for the answer; events that come before it are kept. */
  Answer end(OpCode code) {
    try {
      while (true) {
        ByteBuffer frame = frame();
        int bytes = frame.remaining();
        ReplyCodec.Header header = ClientFrames.readHeader(frame);
        lastZxid = Math.max(lastZxid, header.zxid());
        if (header.xid() == ReplyCodec.NOTIFICATION_XID) {
          events.add(event(header.zxid(), frame));
        } else if (header.xid() != askedXid) {
          throw new IllegalStateException("answer to " + askedXid + " expected, found " + header);
        } else {
          if (header.error() != 0) {
            // ZooKeeper sometimes also sends a partial body, which clients ignore.
            return new Answer(header, ZooKeeperReply.EMPTY, bytes);
          }
          ZooKeeperReply body = ClientFrames.readBody(code, frame);
          if (frame.hasRemaining()) {
            throw new IllegalStateException(frame.remaining() + " bytes too many in " + body);
          }
          return new Answer(header, body, bytes);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("answer to " + code + " expected, found the end", e);
    }
  }

  private static Event event(long zxid, ByteBuffer frame) {
    WatchEvent.Type type = WatchEvent.Type.ofWireNumber(frame.getInt());
    frame.getInt();
    byte[] path = new byte[frame.getInt()];
    frame.get(path);
    return new Event(zxid, type, new String(path, java.nio.charset.StandardCharsets.UTF_8));
  }

  /** Returns and removes the next event. Waits if none has been saved. */
  Event awaitEvent() {
    while (events.isEmpty()) {
      ByteBuffer frame = ByteBuffer.wrap(next());
      ReplyCodec.Header header = ClientFrames.readHeader(frame);
      events.add(event(header.zxid(), frame));
    }
    return takeEvents().get(0);
  }

  /** Returns and removes the events that arrived before the last answer. */
  List<Event> takeEvents() {
    List<Event> taken = List.copyOf(events);
    events.clear();
    return taken;
  }

  /** Half-closes the connection and keeps reading. */
  void endItsSide() {
    try {
      socket.shutdownOutput();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the server has closed the connection. */
  boolean isClosedByServer() {
    try {
      frame();
      return false;
    } catch (EOFException e) {
      return true;
    } catch (IOException e) {
      return e.getMessage() != null && e.getMessage().contains("reset");
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
