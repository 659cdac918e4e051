package io.quorate.server.zookeeper;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.members.MemberChanges;
import io.quorate.server.request.ServerView;
import io.quorate.server.zookeeper.AuthRequests.SaslStep;
import io.quorate.server.zookeeper.protocol.Handshake;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ReplyCodec;
import io.quorate.server.zookeeper.protocol.RequestCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Translates the requests of a ZooKeeper client into messages of the native protocol, and the
 * answers back.
 *
 * <p>The node answers requests in order. A request that does not need the node sends it a message
 * without effect, so that its answer keeps its place. Some requests need several messages, or
 * depend on the watches of this session. The next request waits until they are answered.
 */
final class ZooKeeperSession {
  /** The way to the node and to the client. */
  interface Connection {
    /** Sends a message to the node. */
    void deliver(ClientMessage message, int bytes);

    /** Sends a frame to the client. */
    void send(byte[] frame);

    /** Passes a frame that has waited to its decoder, and charges the time to the client. */
    void decode(ByteBuffer frame, Consumer<ByteBuffer> decoder);

    /** Runs a task after other connections had their turn. */
    void later(Runnable task);

    /**
     * Asks a question about the server after a delay, and passes the result on. Closes the
     * connection instead if the server has no state then.
     */
    <T> void inspect(Duration delay, Function<ServerView, T> question, Consumer<T> then);

    /** Evaluates a SASL token. The result comes on the event loop, now or later. */
    void sasl(byte[] token, Consumer<SaslStep> done);

    /**
     * Checks a credential of the scheme {@code password}, {@code token} or {@code digest}. The
     * result comes on the event loop, now or later.
     */
    void logIn(String scheme, byte[] credential, Consumer<AuthRequests.Login> done);

    /** Closes the connection after everything was sent. */
    void end();
  }

  /** A message to the node whose answer is missing, with the xid of the client's request. */
  private record Expected(int xid, Consumer<ServerMessage.Response> answered) {}

  private enum Phase {
    /** The client has sent nothing yet. */
    NEW,
    /** The node opens the session or attaches the client to it. */
    OPENING,
    OPEN,
    CLOSED
  }

  /** Estimated memory of a waiting request, or of a name in a listing, without its text. */
  private static final int OBJECT_BYTES = 64;

  /** Id of a ping that the client did not send. */
  private static final long OWN_PING = 0;

  private static final long CLIENTS_PING = 1;

  /** The number of messages that one request may have at the node. */
  static final int PARTS_IN_FLIGHT_MAX = 2_048;

  /** The id of no watch. To remove it has no effect. */
  static final long NO_WATCH = 0;

  /**
   * Maximum size of the events during one listing. Beyond it the connection is closed, and the
   * client gets the events again when it connects.
   */
  private static final int HELD_BACK_BYTES_MAX = 4 << 20;

  /** The zxid in the header of a reply that does not belong to an entry of the log. */
  static final long NO_ZXID = -1;

  private static final int NOT_READ_ONLY = -119;

  /** ZooKeeper's SESSIONCLOSEDREQUIRESASLAUTH, which it uses for every required scheme. */
  static final int IDENTITY_REQUIRED = -124;

  private final Connection connection;
  private final WatchRequests watches = new WatchRequests(this);
  private final ReadRequests reads = new ReadRequests(this, watches);
  private final ReconfigRequests reconfigs;
  private final AuthRequests auths;

  /** Frames that are not begun. They stay encoded, because decoding can multiply their size. */
  private final ArrayDeque<ByteBuffer> waiting = new ArrayDeque<>();

  /** Receivers of the answers of the node, in the order of the messages. */
  private final ArrayDeque<Expected> expected = new ArrayDeque<>();

  private Phase phase = Phase.NEW;
  private Handshake.@Nullable Hello hello;

  /** Whether the server has no quorum, so that the client can only read. */
  private boolean readOnly;

  /** Whether a request of several messages is under way. */
  private boolean busy;

  /** Whether the client has closed the session. The node accepts no messages after that. */
  private boolean closing;

  private long lastXid;
  private long lastWrite;
  private long answeredWrite;
  private int writesMax = 1;
  private long timeoutMillis;

  /** Frames to send after the answer that is being prepared; null if there is no such answer. */
  private @Nullable List<byte[]> heldBack;

  private int heldBackBytes;

  /** Memory of the names that were read for an unfinished answer. */
  private int gatheredBytes;

  /** Memory of the requests in {@link #waiting}. */
  private int waitingBytes;

  /** Whether the client has sent anything since the last {@link #keepAlive}. */
  private boolean active;

  /** Whether the node has got a message since then that keeps the session alive. */
  private boolean renewed;

  ZooKeeperSession(Connection connection, boolean allowsReconfig) {
    this.connection = connection;
    reconfigs = new ReconfigRequests(this, connection, allowsReconfig);
    auths = new AuthRequests(this, connection);
  }

  /** Returns the session timeout; 0 while there is no session. */
  long timeoutMillis() {
    return phase == Phase.OPEN ? timeoutMillis : 0;
  }

  /** Returns whether the client accepts a read-only server and has not seen newer data. */
  boolean takesReadOnly(long appliedZxid) {
    Handshake.Hello wanted = hello;
    return wanted != null
        && Boolean.TRUE.equals(wanted.readOnly())
        && wanted.lastZxid() <= appliedZxid;
  }

  /** Returns the highest zxid that the client had seen before it connected. */
  long lastZxidBefore() {
    Handshake.Hello wanted = hello;
    return wanted == null ? 0 : wanted.lastZxid();
  }

  /** Returns the memory of unfinished requests. */
  int heldBytes() {
    return waitingBytes + heldBackBytes + gatheredBytes;
  }

  /** Counts the memory of names or paths that are kept until the answer is complete. */
  void gather(List<String> names) {
    for (String name : names) {
      gatheredBytes += OBJECT_BYTES + 3 * name.length(); // encoding the answer makes copies
    }
  }

  /** Counts other memory that is kept until the answer is complete. Returns the total. */
  long gather(long bytes) {
    gatheredBytes += (int) bytes;
    return gatheredBytes;
  }

  /** Returns whether the node must answer the present reads from one state. */
  boolean readsOneState() {
    return reads.needOneState();
  }

  /** Returns whether to read more requests of the client. */
  boolean wantsMore() {
    return waiting.isEmpty();
  }

  // --- from the client ---------------------------------------------------------------------------

  /** Accepts one frame, without its length. */
  void received(ByteBuffer frame) {
    active = true;
    int bytes = frame.remaining();
    if (phase == Phase.NEW) {
      enter(frame, bytes);
    } else if (phase != Phase.CLOSED && bytes < RequestCodec.HEADER_BYTES) {
      end();
    } else if (phase != Phase.CLOSED) {
      if (waiting.isEmpty() && mayBegin(frame)) {
        begin(Request.read(frame));
      } else {
        waiting.add(ByteBuffer.allocate(bytes).put(frame).flip());
        waitingBytes += OBJECT_BYTES + bytes;
      }
    }
  }

  private void enter(ByteBuffer frame, int bytes) {
    Handshake.Hello wanted;
    try {
      wanted = Handshake.readHello(frame);
    } catch (IllegalArgumentException e) {
      end();
      return;
    }
    hello = wanted;
    phase = Phase.OPENING;
    if (wanted.sessionId() == 0) {
      connection.deliver(
          new ClientMessage.OpenSession(wanted.timeoutMillis(), "ZooKeeper client"), bytes);
    } else {
      // The node refuses a password of another length because it does not match.
      byte[] password = Arrays.copyOf(wanted.password(), Handshake.PASSWORD_BYTES);
      connection.deliver(
          new ClientMessage.AttachSession(wanted.sessionId(), password, wanted.lastZxid()), bytes);
    }
  }

  /** Closes the connection without an answer, as ZooKeeper does. The client connects again. */
  void end() {
    phase = Phase.CLOSED;
    waiting.clear();
    waitingBytes = 0;
    connection.end();
  }

  /** Returns the last byte of the answer. Clients that do not send this byte cannot read it. */
  private @Nullable Boolean readOnly(Handshake.Hello wanted) {
    return wanted.readOnly() == null ? null : Boolean.valueOf(readOnly);
  }

  private void expire(Handshake.Hello wanted) {
    connection.send(Handshake.write(Handshake.Welcome.expired(readOnly(wanted))));
    end();
  }

  /**
   * Keeps the session of an active client alive. A client that reads all the time sends no pings.
   * To be called several times per session timeout.
   */
  void keepAlive() {
    if (phase == Phase.OPEN && !closing && active && !renewed) {
      connection.deliver(new ClientMessage.Ping(OWN_PING, answeredWrite), 0);
    }
    active = false;
    renewed = false;
  }

  // --- from the node -----------------------------------------------------------------------------

  void heard(ServerMessage message) {
    if (phase == Phase.CLOSED) {
      return;
    }
    if (message instanceof ServerMessage.Response response) {
      expected.remove().answered().accept(response);
      goOn();
    } else if (message instanceof ServerMessage.Events events) {
      watches.heard(events);
    } else if (message instanceof ServerMessage.Pong pong) {
      if (pong.pingId() == CLIENTS_PING) {
        reply(ReplyCodec.PING_XID, pong.zxid(), 0);
      }
    } else if (message instanceof ServerMessage.SessionOpened opened) {
      setWritesMax(opened.maxInFlight());
      entered(opened.sessionId(), opened.secret(), opened.timeoutMillis());
    } else if (message instanceof ServerMessage.SessionAttached attached && hello != null) {
      setWritesMax(attached.maxInFlight());
      lastWrite = attached.lastWrite();
      answeredWrite = lastWrite; // a client that reconnects does not need old answers
      // A client that must log in has got its welcome before its session reaches the log.
      if (phase == Phase.OPENING) {
        entered(attached.sessionId(), hello.password(), attached.timeoutMillis());
      }
    } else if (message instanceof ServerMessage.Refused refused) {
      boolean unknown =
          refused.code() == ErrorCode.SESSION_EXPIRED
              || refused.code() == ErrorCode.SESSION_SECRET_MISMATCH;
      if (phase == Phase.OPENING && unknown && hello != null) {
        expire(hello);
        return;
      }
      if (phase == Phase.OPEN && refused.code() == ErrorCode.AUTH_FAILED) {
        reply(
            expected.isEmpty() ? ReplyCodec.PING_XID : expected.element().xid(),
            0,
            IDENTITY_REQUIRED);
      }
      end();
    }
  }

  /** The node allows no writes if it is read-only. They are refused here then. */
  private void setWritesMax(int max) {
    readOnly = max == 0;
    writesMax = Math.max(1, max);
  }

  private void entered(long sessionId, byte[] password, long grantedMillis) {
    phase = Phase.OPEN;
    timeoutMillis = grantedMillis;
    Handshake.Hello wanted = hello;
    Boolean readOnly = wanted == null ? null : readOnly(wanted);
    connection.send(
        Handshake.write(new Handshake.Welcome((int) grantedMillis, sessionId, password, readOnly)));
    goOn();
  }

  void send(byte[] frame) {
    if (heldBack == null) {
      connection.send(frame);
      return;
    }
    heldBack.add(frame);
    heldBackBytes += frame.length;
    if (heldBackBytes > HELD_BACK_BYTES_MAX) {
      end();
    }
  }

  /**
   * Delays all frames until {@link #answerHeldBack}. The answer that is being prepared shows an
   * earlier state, so events of later changes must follow it.
   */
  void holdBack() {
    heldBack = new ArrayList<>();
  }

  /** Sends an answer, and then the frames that were held back. */
  void answerHeldBack(Request request, long zxid, OpResult result) {
    answerHeldBack(() -> answer(request, zxid, result));
  }

  /** As above, for an answer that the argument sends. */
  void answerHeldBack(Runnable answer) {
    List<byte[]> later = heldBack == null ? List.of() : heldBack;
    heldBack = null;
    heldBackBytes = 0;
    answer.run();
    later.forEach(this::send);
  }

  void reply(int xid, long zxid, int error) {
    send(ReplyCodec.encode(new ReplyCodec.Header(xid, zxid, error)));
  }

  private void reply(Request request, ServerMessage.Response response, int error) {
    reply(request.xid(), response.zxid(), error);
  }

  void reply(int xid, long zxid, ZooKeeperReply body) {
    send(ReplyCodec.encode(new ReplyCodec.Header(xid, zxid, 0), body));
  }

  // --- request by request ------------------------------------------------------------------------

  /** Starts waiting requests until one has to wait longer. */
  private void goOn() {
    while (!waiting.isEmpty() && mayBegin(waiting.element())) {
      ByteBuffer next = waiting.remove();
      waitingBytes -= OBJECT_BYTES + next.remaining();
      connection.decode(next, frame -> begin(Request.read(frame)));
    }
  }

  private boolean mayBegin(ByteBuffer frame) {
    return phase == Phase.OPEN
        && !busy
        && lastWrite - answeredWrite < writesMax
        && (expected.isEmpty() || !dependsOnWatches(frame));
  }

  /** Returns whether the result depends on the watches that earlier requests set or trigger. */
  private static boolean dependsOnWatches(ByteBuffer frame) {
    OpCode code = OpCode.ofNumber(frame.getInt(frame.position() + Integer.BYTES));
    return code == OpCode.CHECK_WATCHES
        || code == OpCode.REMOVE_WATCHES
        || code == OpCode.SET_WATCHES
        || code == OpCode.SET_WATCHES2;
  }

  private void begin(Request request) {
    ZooKeeperRequest body = request.body();
    if (body == null && request.code() == OpCode.AUTH) {
      takePlace(request, response -> end());
    } else if (body == null && request.code() != null && Writes.isWrite(request.code())) {
      write(request, Writes.ALWAYS_REFUSED, response -> reply(request, response, request.error()));
    } else if (body == null) {
      refuse(request, request.error());
    } else if (body instanceof ZooKeeperRequest.Check) {
      refuse(request, ErrorCode.UNIMPLEMENTED.wireNumber());
    } else if (body instanceof ZooKeeperRequest.Reconfig reconfig) {
      reconfigs.begin(request, reconfig);
    } else if (body instanceof ZooKeeperRequest.Sasl sasl) {
      auths.sasl(request, sasl);
    } else if (body instanceof ZooKeeperRequest.Plain plain) {
      plain(request, plain);
    } else if (body instanceof ZooKeeperRequest.Auth auth) {
      auths.authenticate(request, auth);
    } else if (body instanceof ZooKeeperRequest.Read read) {
      reads.begin(request, read);
    } else if (body instanceof ZooKeeperRequest.AddWatch add) {
      watches.add(request, add);
    } else if (body instanceof ZooKeeperRequest.Watches named) {
      watches.find(request, named);
    } else if (body instanceof ZooKeeperRequest.SetWatches set) {
      watches.resume(request, set);
    } else if (body instanceof ZooKeeperRequest.MultiRead multi) {
      reads.together(request, multi);
    } else if (body instanceof ZooKeeperRequest.Multi multi && multi.ops().isEmpty()) {
      write(
          request,
          Writes.ALWAYS_REFUSED,
          response -> reply(request.xid(), response.zxid(), new ZooKeeperReply.Results(List.of())));
    } else {
      WriteOp known = Writes.of(body);
      if (known != null && MemberChanges.indexOfChange(known) >= 0) {
        reconfigs.setData(request, known);
      } else {
        write(request, known == null ? Writes.ALWAYS_REFUSED : known, answer(request));
      }
    }
  }

  /** Sets whether the next request has to wait. */
  void setBusy(boolean nowBusy) {
    busy = nowBusy;
    gatheredBytes = 0;
  }

  /** Answers the request that others wait for, between two messages of the node. */
  void finish(Request request, long zxid, OpResult result) {
    answer(request, zxid, result);
    setBusy(false);
    goOn();
  }

  /** As above, with an error. */
  void finish(Request request, long zxid, int error) {
    reply(request.xid(), zxid, error);
    setBusy(false);
    goOn();
  }

  boolean isReadOnly() {
    return readOnly;
  }

  long nextXid() {
    return ++lastXid;
  }

  /** Sends a message to the node on behalf of a request. */
  void ask(Request request, ClientMessage message, Consumer<ServerMessage.Response> answered) {
    expected.add(new Expected(request.xid(), answered));
    connection.deliver(message, request.bytes());
  }

  /** Continues a request after other connections had their turn, unless this one is closed. */
  void later(Runnable task) {
    connection.later(
        () -> {
          if (phase == Phase.OPEN) {
            task.run();
          }
        });
  }

  /** Notifies the client of a change. */
  void tell(long zxid, WatchEvent.Type type, String path) {
    if (!ZnodePath.isHidden(path)) {
      send(ReplyCodec.encodeEvent(zxid, type, path));
    }
  }

  /** Sends a message without effect, to answer a request in its turn. */
  void takePlace(Request request, Consumer<ServerMessage.Response> answered) {
    ask(request, new ClientMessage.RemoveWatch(nextXid(), NO_WATCH), answered);
  }

  /**
   * Answers with an error. Closes the connection after errors of the protocol or authentication.
   */
  void refuse(Request request, int error) {
    boolean unknown = error == ErrorCode.UNIMPLEMENTED.wireNumber();
    boolean last = unknown || error == ErrorCode.AUTH_FAILED.wireNumber();
    takePlace(
        request,
        response -> {
          reply(request.xid(), unknown ? NO_ZXID : response.zxid(), error);
          if (last) {
            end();
          }
        });
  }

  /** Returns a receiver that sends the result to the client. */
  Consumer<ServerMessage.Response> answer(Request request) {
    return response -> answer(request, response.zxid(), response.result());
  }

  void answer(Request request, long zxid, OpResult result) {
    int error = Results.error(result);
    ZooKeeperRequest body = request.body();
    if (body instanceof ZooKeeperRequest.Multi multi) {
      reply(request.xid(), zxid, Results.ofMulti(multi, result));
    } else if (error != 0 || body == null) {
      reply(request.xid(), zxid, error);
    } else {
      reply(request.xid(), zxid, Results.body(body, result));
    }
  }

  void sync(Request request) {
    if (readOnly) {
      refuse(request, NOT_READ_ONLY);
    } else {
      ask(request, new ClientMessage.Sync(nextXid()), answer(request));
    }
  }

  private void plain(Request request, ZooKeeperRequest.Plain plain) {
    switch (plain.code()) {
      case PING -> {
        renewed = true;
        connection.deliver(new ClientMessage.Ping(CLIENTS_PING, answeredWrite), request.bytes());
      }
      case CLOSE_SESSION -> {
        busy = true; // later requests are ignored
        closing = true;
        ask(request, new ClientMessage.CloseSession(nextXid()), answer(request));
      }
      default ->
          ask(
              request,
              new ClientMessage.Read(nextXid(), new ReadOp.WhoAmI(), NO_WATCH, false),
              answer(request));
    }
  }

  /** Sends a write to the node, or refuses the request if this server is read-only. */
  void write(Request request, WriteOp op, Consumer<ServerMessage.Response> answered) {
    if (readOnly) {
      busy = false;
      refuse(request, NOT_READ_ONLY);
      return;
    }
    renewed = true;
    long number = ++lastWrite;
    ask(
        request,
        new ClientMessage.Write(nextXid(), number, answeredWrite, op),
        response -> {
          answeredWrite = number;
          answered.accept(response);
        });
  }
}
