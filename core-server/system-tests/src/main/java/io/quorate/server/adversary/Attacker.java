package io.quorate.server.adversary;

import io.quorate.data.Acl;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.Framing;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.Handshake;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ReplyCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A session on a plain socket, without the checks and limits of a client library. */
final class Attacker implements AutoCloseable {
  enum Protocol {
    NATIVE,
    ZOOKEEPER
  }

  /**
   * The result of some requests.
   *
   * @param bytes size of the requests on the wire
   * @param failed number of answers with an error; a closed connection counts as one
   */
  record Outcome(long bytes, int failed) {}

  private static final int SESSION_MILLIS = 30_000;
  private static final int TIMEOUT_MILLIS = 120_000;
  private static final int ZOOKEEPER_NO_NODE = -101;

  /** Marks the request that follows all others, so that its answer is the last one. */
  private static final int LAST_XID = Integer.MAX_VALUE;

  private final Protocol protocol;
  private final int port;
  private @Nullable Socket socket;
  private long writes;
  private long watches;

  Attacker(Protocol protocol, int port) {
    this.protocol = protocol;
    this.port = port;
  }

  /**
   * Sends operations without waiting, and then reads all answers. The next call confirms them. If
   * the server has closed the connection, the next call opens a new session.
   */
  Outcome send(List<?> ops) {
    List<byte[]> frames = new ArrayList<>();
    try {
      Socket open = socket == null ? connect() : socket;
      long confirmed = writes;
      ops.forEach(op -> frames.add(frame(op, confirmed)));
      if (ops.stream().noneMatch(ClientMessage.CloseSession.class::isInstance)) {
        frames.add(
            protocol == Protocol.NATIVE
                ? frame(new ClientMessage.Sync(LAST_XID))
                : ClientFrames.encode(
                    LAST_XID, new ZooKeeperRequest.Read(OpCode.SYNC, "/", false)));
      }
      // The server stops reading from a client that does not read, so another thread writes.
      CompletableFuture<Void> written =
          CompletableFuture.runAsync(() -> write(open, frames), task -> new Thread(task).start());
      int failed = readAnswers(open, ops.stream().allMatch(ReadOp.Exists.class::isInstance));
      written.join();
      return new Outcome(bytes(frames), failed);
    } catch (SocketTimeoutException e) {
      throw new AssertionError("The server at port " + port + " does not answer.", e);
    } catch (IOException e) {
      drop();
      return new Outcome(bytes(frames), 1);
    }
  }

  /** Sends operations on the open connection except for their last bytes, and reads nothing. */
  void sendOnly(List<?> ops, int missingBytes) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    ops.forEach(op -> all.writeBytes(frame(op, writes)));
    if (socket != null) {
      write(socket, List.of(Arrays.copyOf(all.toByteArray(), all.size() - missingBytes)));
    }
  }

  private static long bytes(List<byte[]> frames) {
    return frames.stream().mapToLong(frame -> frame.length).sum();
  }

  private Socket connect() throws IOException {
    Socket open = new Socket(InetAddress.getLoopbackAddress(), port);
    socket = open;
    writes = 0;
    open.setTcpNoDelay(true);
    open.setSoTimeout(TIMEOUT_MILLIS);
    write(
        open,
        protocol == Protocol.NATIVE
            ? List.of(
                Framing.magic(),
                frame(
                    new ClientMessage.OpenSession(
                        SESSION_MILLIS, "\u4e16".repeat(Framing.CLIENT_NAME_CHARS_MAX))))
            : List.of(
                ClientFrames.encode(
                    new Handshake.Hello(0, SESSION_MILLIS, 0, new byte[16], false))));
    DataInputStream in = new DataInputStream(open.getInputStream());
    in.skipNBytes(in.readInt());
    return open;
  }

  private static void write(Socket socket, List<byte[]> frames) {
    try {
      for (byte[] frame : frames) {
        socket.getOutputStream().write(frame);
      }
    } catch (IOException e) {
      // The server has closed the connection, which the reader reports.
    }
  }

  /** ZooKeeper's protocol answers an exists with NO_NODE, although it sets the watch. */
  private int readAnswers(Socket open, boolean onlyExists) throws IOException {
    // Without a buffer, because events may follow the last answer.
    DataInputStream in = new DataInputStream(open.getInputStream());
    int failed = 0;
    while (true) {
      byte[] body = new byte[in.readInt()];
      in.readFully(body);
      if (protocol == Protocol.ZOOKEEPER) {
        ByteBuffer frame = ByteBuffer.wrap(body);
        ReplyCodec.Header header = ClientFrames.readHeader(frame);
        if (header.xid() == LAST_XID) {
          return failed;
        }
        boolean isFailedMulti = frame.remaining() > 12 && frame.getInt() == -1 && frame.get() == 0;
        boolean isAbsent = onlyExists && header.error() == ZOOKEEPER_NO_NODE;
        failed += (header.error() != 0 && !isAbsent) || isFailedMulti ? 1 : 0;
      } else if (decode(body) instanceof ServerMessage.Response response) {
        if (response.xid() == LAST_XID) {
          return failed;
        }
        failed += response.result() instanceof OpResult.Failure ? 1 : 0;
      }
    }
  }

  private static ServerMessage decode(byte[] body) {
    try {
      return NativeCodec.decodeServer(ByteBuffer.wrap(body));
    } catch (ProtocolException e) {
      throw new AssertionError("The server has sent an invalid message.", e);
    }
  }

  // --- operations --------------------------------------------------------------------------------

  /**
   * Returns a multi that repeats an operation as often as fits. Returns null if a multi cannot
   * contain it.
   */
  @Nullable Object repeated(Object op, int countMax) {
    if (op instanceof ZooKeeperRequest request) {
      int bytes = ClientFrames.encode(0, request).length;
      List<ZooKeeperRequest> ops = Collections.nCopies(fitting(bytes, countMax), request);
      return switch (request.code()) {
        case GET_DATA, GET_CHILDREN -> new ZooKeeperRequest.MultiRead(ops);
        case CREATE, CREATE_TTL, DELETE, SET_DATA, CHECK -> new ZooKeeperRequest.Multi(ops);
        default -> null;
      };
    }
    WriteOp write =
        op instanceof ReadOp read ? new WriteOp.Read(read) : op instanceof WriteOp w ? w : null;
    return write == null
        ? null
        : new WriteOp.Multi(
            Collections.nCopies(fitting(write.bytes(), Math.min(countMax, 4096)), write));
  }

  private static int fitting(long bytes, int countMax) {
    return (int) Math.max(1, Math.min(countMax, Requests.FRAME_BYTES / bytes));
  }

  private byte[] frame(Object op, long confirmed) {
    if (protocol == Protocol.ZOOKEEPER) {
      return ClientFrames.encode(1, translated(op));
    }
    if (op instanceof WriteOp write) {
      writes++;
      return frame(new ClientMessage.Write(writes, writes, confirmed, write));
    }
    if (op instanceof ReadOp read) {
      boolean watch =
          read instanceof ReadOp.Get
              || read instanceof ReadOp.Exists
              || read instanceof ReadOp.Children;
      return frame(new ClientMessage.Read(1, read, watch ? ++watches : 0, false));
    }
    return frame((ClientMessage) op);
  }

  private static byte[] frame(ClientMessage message) {
    byte[] body = NativeCodec.encode(message);
    return ByteBuffer.allocate(Integer.BYTES + body.length).putInt(body.length).put(body).array();
  }

  /** Lets an attack be written once for both protocols. */
  private static ZooKeeperRequest translated(Object op) {
    if (op instanceof WriteOp.Create create) {
      OpCode code = create.mode().hasTtl() ? OpCode.CREATE_TTL : OpCode.CREATE2;
      List<Acl> acl = create.inheritsAcl() ? Acl.OPEN : create.acl();
      return new ZooKeeperRequest.Create(
          code, create.path(), create.data(), acl, create.mode().wireNumber(), create.ttlMillis());
    } else if (op instanceof WriteOp.Delete delete) {
      return new ZooKeeperRequest.Delete(delete.path(), delete.expectedVersion());
    } else if (op instanceof WriteOp.SetData set) {
      return new ZooKeeperRequest.SetData(set.path(), set.data(), set.expectedVersion());
    } else if (op instanceof WriteOp.SetAcl set) {
      return new ZooKeeperRequest.SetAcl(set.path(), set.acl(), set.expectedAversion());
    } else if (op instanceof WriteOp.Multi multi) {
      return new ZooKeeperRequest.Multi(multi.ops().stream().map(Attacker::translated).toList());
    } else if (op instanceof ReadOp.Get get) {
      return new ZooKeeperRequest.Read(OpCode.GET_DATA, get.path(), true);
    } else if (op instanceof ReadOp.Exists exists) {
      return new ZooKeeperRequest.Read(OpCode.EXISTS, exists.path(), true);
    } else if (op instanceof ClientMessage.AddWatch add) {
      return new ZooKeeperRequest.AddWatch(add.path(), 1);
    } else if (op instanceof ClientMessage.Auth auth) {
      return new ZooKeeperRequest.Auth(auth.scheme(), auth.credential());
    } else if (op instanceof ClientMessage.CloseSession) {
      return new ZooKeeperRequest.Plain(OpCode.CLOSE_SESSION);
    }
    return (ZooKeeperRequest) op;
  }

  /** Closes the connection without ending the session. */
  void drop() {
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    socket = null;
  }

  /** Ends the session. */
  @Override
  public void close() {
    if (socket != null) {
      send(List.of(new ClientMessage.CloseSession(1)));
      drop();
    }
  }
}
