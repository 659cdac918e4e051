package io.quorate.server.transport.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Ticker;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.SocketFailure;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.Invariant;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.security.Remote;
import io.quorate.server.threads.Threads;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.client.PortMeters.Cause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client. A subclass for each protocol turns bytes into messages and back.
 * Confined to the event loop, on which it calls the node and the node calls it.
 *
 * <p>Input: messages go to the node in their order. The socket is not read while the client has too
 * many answers to read, too many requests without an answer, or too many that the node has not
 * handled.
 *
 * <p>Output: all messages of a turn go into one buffer, which {@link #flush} hands to the socket.
 * The node handles no more requests of a client that has enough answers to read. Events are sent
 * even then. A client that does not read them either is refused and closed at a limit.
 *
 * <p>End: after the last message, only the output is closed. Input is discarded until the client
 * closes the connection or the linger time is over. Closing a socket with unread input would reset
 * the connection, and the client could lose the last message.
 */
public abstract class ClientSocket extends ChannelInboundHandlerAdapter
    implements ClientConnection {
  private static final Logger LOG = LoggerFactory.getLogger(ClientSocket.class);

  private static final int BUFFER_BYTES = 1 << 10;

  /** A larger buffer goes to the socket before the flush: it would not be pooled, but copied. */
  private static final int PIECE_BYTES = 64 << 10;

  /** Answers may fill this fraction of the outbound limit. The rest is reserved for events. */
  private static final int ENOUGH = 16;

  /** Even ten thousand frames of this size may wait for the node. */
  private static final int SMALL_FRAME_BYTES = 4 << 10;

  /** A shorter time to decode a frame costs its client no rest. */
  private static final long REST_NANOS_MIN = 20_000_000;

  /** A pause of the whole process must not delay a client for long. */
  private static final long REST_NANOS_MAX = 500_000_000;

  /** Stands for a number of messages if the client waited for an answer. */
  private static final long NEVER_SILENT = -1;

  private final long id;
  private final Channel channel;
  private final String remoteAddress;
  private final String hostAddress;
  private final Admission admission;

  private final ClientInbox inbox;
  private final ClientConfig config;

  /** Unanswered requests; less than the limit at which the node refuses the client. */
  private final int unansweredMax;

  private final PortMeters meters;
  private final ClientMemory memory;
  private final MemoryAccount account;
  private final FaultHandler faults;

  /** Of the certificate, then of the login. */
  private List<Identity> verifiedIdentities;

  /** Messages to the client since the last flush. */
  private @Nullable ByteBuf out;

  /** Unanswered messages of the client. Events are no answers. */
  private int unanswered;

  /** Unanswered messages that the node has taken from its queue. */
  private int underWay;

  /** Size of the largest recent answer. */
  private int answerBytes;

  /** Bytes of messages in the queue of the node. */
  private long untakenBytes;

  /** Whether the node knows this connection. */
  private boolean opened;

  /** Whether the client has a session. */
  private boolean established;

  /** Whether the client is not read because of {@link #unanswered}. */
  private boolean throttled;

  /** Whether the client is not read because of {@link #untakenBytes}. */
  private boolean heldBack;

  /** Whether the requests wait after a frame that took long to decode, see {@link #decode}. */
  private boolean resting;

  /** Whether the last message was sent, or the connection is closed. */
  private boolean finishing;

  /** Whether the connection begins with four bytes before its first frame. */
  private final boolean hasMagic;

  private final FrameReader frames;
  private @Nullable ScheduledFuture<?> deadline;
  private long messages;

  /** Messages at the last read for silence, or {@link #NEVER_SILENT}. */
  private long messagesAtDeadline;

  /**
   * @param hasMagic whether the connection begins with four bytes before its first frame
   */
  @SuppressWarnings("this-escape") // The reader calls back only when bytes arrive.
  protected ClientSocket(ClientPort port, Channel channel, Admission admission, boolean hasMagic) {
    this.hasMagic = hasMagic;
    frames = new FrameReader(this, hasMagic);
    this.id = port.nextConnectionId();
    this.channel = channel;
    this.remoteAddress = String.valueOf(channel.remoteAddress());
    this.hostAddress = Remote.address(channel);
    this.verifiedIdentities = Remote.certified(channel);
    this.admission = admission;

    this.inbox = port.inbox();
    this.config = port.config();
    this.unansweredMax = Math.max(1, config.pendingRequestsMax() / 2);
    this.meters = port.meters();
    this.memory = port.memory();
    this.account = new MemoryAccount(memory);
    this.faults = port.faults();
  }

  /** Takes the first four bytes. Call {@link #begin} if they are right. */
  protected void readMagic(int magic) {}

  /** Returns the largest length that the next frame may have. */
  protected abstract int frameBytesMax();

  /** Takes a frame. The buffer is valid during the call only. */
  protected abstract void readFrame(ByteBuffer frame);

  /** Appends what the message is for this client, which may be nothing. */
  protected abstract void write(ServerMessage message, ByteBuf out);

  /** Returns the bytes that the protocol holds of unfinished requests. */
  protected int heldBytes() {
    return 0;
  }

  /** Whether the first message waits for the check of a login. */
  protected boolean waitsForLogin() {
    return false;
  }

  /** The connection has ended. */
  protected void ended() {}

  @Override
  public final long id() {
    return id;
  }

  @Override
  public final String hostAddress() {
    return hostAddress;
  }

  @Override
  public final List<Identity> verifiedIdentities() {
    return verifiedIdentities;
  }

  /** Adds the identity of a successful login. */
  protected final void loggedIn(Identity identity) {
    verifiedIdentities = Stream.concat(verifiedIdentities.stream(), Stream.of(identity)).toList();
  }

  @Override
  public final String remoteAddress() {
    return remoteAddress;
  }

  @Override
  public final String toString() {
    return "client connection " + id + " from " + remoteAddress;
  }

  /** Whether there is room for the expected answers, and for more. */
  @Override
  public final boolean takesMore() {
    long expected = account.unreadBytes() + (long) underWay * answerBytes;
    return finishing
        || (!resting && expected <= config.outboundBytesMax() / ENOUGH && memory.allows(expected));
  }

  @Override
  public final boolean isListening() {
    return !finishing;
  }

  @Override
  public final void taken(int bytes) {
    underWay++;
    memory.addToRequests(-bytes);
    untakenBytes -= bytes;
    if (heldBack) {
      updateReading();
    }
  }

  // --- output ------------------------------------------------------------------------------------

  @Override
  public final void send(ServerMessage message) {
    Invariant.check(channel.eventLoop().inEventLoop(), "clients are answered on the event loop");
    if (finishing) {
      return;
    }
    if (!(message instanceof ServerMessage.Events)) {
      unanswered--;
      underWay--;
    }
    if (message instanceof ServerMessage.SessionOpened
        || message instanceof ServerMessage.SessionAttached) {
      established = true;
    }
    if (account.unreadBytes() > config.outboundBytesMax()) {
      refuse(
          Cause.TOO_SLOW,
          ErrorCode.OVERLOADED,
          "at most "
              + config.outboundBytesMax()
              + " bytes may wait to be read by this client, found "
              + account.unreadBytes());
      return;
    }
    ByteBuf buffer = out == null ? channel.alloc().buffer(BUFFER_BYTES) : out;
    out = buffer;
    int before = buffer.readableBytes();
    write(message, buffer);
    int bytes = buffer.readableBytes() - before;
    answerBytes =
        Math.max(bytes, answerBytes / 2); // forgotten soon, because the answers of writes are small
    if (buffer.readableBytes() >= PIECE_BYTES) {
      writeOut();
    }
    account.addUnread(bytes);
  }

  /** Sends a frame at once that no message of the node has caused. */
  protected final void sendNow(byte[] frame) {
    if (!finishing) {
      writeOut();
      account.addUnread(frame.length);
      write(channel.alloc().buffer(frame.length).writeBytes(frame));
      channel.flush();
    }
  }

  final MemoryAccount account() {
    return account;
  }

  @Override
  public final void flush() {
    writeOut();
    channel.flush();
    if (throttled) {
      updateReading();
    }
    resume();
  }

  private void writeOut() {
    ByteBuf buffer = out;
    if (buffer != null) {
      out = null;
      write(buffer);
    }
  }

  private void write(ByteBuf buffer) {
    int size = buffer.readableBytes();
    channel
        .write(buffer)
        .addListener(
            written -> {
              account.addUnread(-size);
              if (heldBack) {
                updateReading();
              }
              resume();
            });
  }

  /** Tells the node if it may handle more requests of this client. */
  private void resume() {
    if (opened && takesMore()) {
      inbox.resumed(this);
    }
  }

  @Override
  public final void close() {
    flush();
    finish();
  }

  /** Closes the connection at once, to free its memory. The client can't be told why. */
  final void cutOff(String reason) {
    LOG.debug("{}: closed: {}", this, reason);
    meters.closed(Cause.TOO_SLOW);
    release();
    Channels.close(channel);
  }

  /** Frees all buffers except those in the socket. */
  private void release() {
    finishing = true;
    if (deadline != null) {
      deadline.cancel(false);
    }
    if (out != null) {
      account.addUnread(-out.readableBytes());
      out.release();
      out = null;
    }
    frames.release();
    ended();
    account.setHeld(0);
  }

  final void refuseFrame(long length, int max) {
    refuse(
        Cause.TOO_LARGE,
        ErrorCode.REQUEST_TOO_LARGE,
        "message of at most "
            + max
            + " bytes expected"
            + (established ? "" : " before a session is open")
            + ", found "
            + length);
  }

  /** Tells the client why it is refused, and ends the connection. */
  protected final void refuse(Cause cause, ErrorCode code, String reason) {
    if (finishing) {
      return;
    }
    meters.closed(cause);
    sendRefusal(code, reason);
  }

  private void sendRefusal(ErrorCode code, String reason) {
    LOG.debug("{}: refused, {}: {}", this, code, reason);
    writeOut();
    ByteBuf last = channel.alloc().buffer(BUFFER_BYTES);
    write(new ServerMessage.Refused(code, reason), last);
    account.addUnread(last.readableBytes());
    write(last);
    finish();
  }

  /** Ends the connection after the written messages; see the class comment. */
  private void finish() {
    if (finishing) {
      return;
    }
    finishing = true;
    if (deadline != null) {
      deadline.cancel(false);
    }
    if (!channel.isActive()) {
      return;
    }
    channel.config().setAutoRead(true);
    deadline =
        Threads.after(channel.eventLoop(), config.lingerTimeout(), () -> Channels.close(channel));
    ByteBuf nothing = channel.alloc().buffer(0);
    channel
        .writeAndFlush(nothing)
        .addListener(
            written -> {
              if (channel instanceof DuplexChannel duplex && written.isSuccess()) {
                Channels.closeOutput(duplex);
              } else {
                Channels.close(channel);
              }
            });
  }

  // --- input -------------------------------------------------------------------------------------

  @Override
  public final void handlerRemoved(ChannelHandlerContext context) {
    memory.leave(this);
  }

  @Override
  public final void handlerAdded(ChannelHandlerContext context) {
    memory.enter(this);
    deadline = Threads.after(context.executor(), config.handshakeTimeout(), this::checkSilence);
    if (!hasMagic) {
      begin();
    }
  }

  private void checkSilence() {
    if (established || finishing) {
      return;
    }
    if (waitsForLogin()) {
      refuse(
          Cause.LOGIN,
          ErrorCode.OVERLOADED,
          "the login was not checked in time, because other logins from this address have failed or"
              + " are waiting");
      return;
    }
    if (messages == messagesAtDeadline && unanswered <= 0) {
      refuse(
          Cause.SILENT,
          ErrorCode.MALFORMED,
          messages == 0
              ? "a first message is expected within " + config.handshakeTimeout().toMillis() + " ms"
              : "a connection without a session may be silent for "
                  + config.idleTimeout().toMillis()
                  + " ms");
      return;
    }
    // A client that waits for an answer is not silent, and neither is one that just got it.
    messagesAtDeadline = unanswered > 0 ? NEVER_SILENT : messages;
    deadline = Threads.after(channel.eventLoop(), config.idleTimeout(), this::checkSilence);
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    frames.add((ByteBuf) message);
    parse();
  }

  /** Whether the next frame may become a message. */
  final boolean takesFrames() {
    return !finishing && (untakenBytes == 0 || !memory.hasTooManyRequests()) && !wouldFlood();
  }

  /** The node may skip a client until its answer is there, and keeps the next message so long. */
  private boolean wouldFlood() {
    int length = frames.announcedBytes();
    return underWay > 0 && length > SMALL_FRAME_BYTES && memory.isFlooded(length);
  }

  private void parse() {
    long before = messages;
    frames.read(channel.alloc());
    noteHeld();
    if (messages > before) {
      meters.received((int) (messages - before));
    }
    updateReading();
  }

  final void takeFrame(ByteBuffer frame) {
    decode(frame, this::readFrame);
  }

  /**
   * Decodes a frame. If that takes long, the requests of this client wait for the same time. The
   * requests that arrived meanwhile then go first, and need not also wait until this one is
   * applied.
   */
  protected final void decode(ByteBuffer frame, Consumer<ByteBuffer> decoder) {
    if (frame.remaining() <= PIECE_BYTES) {
      decoder.accept(frame);
      return;
    }
    Ticker ticker = channel.eventLoop().ticker();
    long startNanos = ticker.nanoTime();
    decoder.accept(frame);
    long nanos = Math.min(ticker.nanoTime() - startNanos, REST_NANOS_MAX);
    if (nanos >= REST_NANOS_MIN && !resting) {
      resting = true;
      var unused = Threads.after(channel.eventLoop(), Duration.ofNanos(nanos), this::endRest);
    }
  }

  private void endRest() {
    resting = false;
    if (heldBack) {
      updateReading();
    }
    resume();
  }

  /** Counts the memory of unfinished frames and requests. Call it when that has changed. */
  protected final void noteHeld() {
    account.setHeld(frames.heldBytes() + heldBytes());
  }

  /** Tells the node about this client, whose protocol is known now, or refuses one too many. */
  protected final void begin() {
    if (admission == Admission.SHED) {
      shed();
    } else if (admission == Admission.UNENCRYPTED) {
      sendRefusal(
          ErrorCode.MALFORMED,
          "this port requires TLS, but the client sends plain text. Give the client the authority"
              + " of the servers (tls, --tls)");
    } else if (admission == Admission.ADMITTED) {
      open();
    }
  }

  private void open() {
    opened = true;
    inbox.opened(this);
  }

  private void shed() {
    refuse(
        Cause.TOO_MANY,
        ErrorCode.OVERLOADED,
        "too many connections: at most %d in all and %d from one address, and %d more for clients that have a session"
            .formatted(
                config.connectionsMax(),
                config.connectionsPerAddressMax(),
                config.reservedConnections()));
  }

  /** Whether the client has a session. */
  protected final boolean isEstablished() {
    return established;
  }

  /**
   * Hands a message to the node. Does nothing once the connection ends: a step that was scheduled
   * earlier may still run then, and the node would keep its message and this connection forever.
   *
   * @param bodyBytes size of the message on the wire
   */
  protected final void deliver(ClientMessage message, int bodyBytes) {
    if (admission == Admission.ONLY_TO_ATTACH && !opened && !finishing) {
      if (admission.serves(message)) {
        open();
      } else {
        shed();
      }
    }
    if (finishing) {
      return;
    }
    int partBytes = MemoryAccount.partBytes(message);
    int bytes = MemoryAccount.MESSAGE_BYTES + bodyBytes + partBytes;
    if (partBytes > bodyBytes && partBytes > PIECE_BYTES && memory.isFlooded(bytes)) {
      cutOff("the server has no memory for a request that needs " + bytes + " bytes");
      return;
    }
    messages++;
    if (message instanceof ClientMessage.EndLostSession) {
      underWay--; // it has no answer, although it counts when it is taken
    } else {
      unanswered++;
    }
    memory.addToRequests(bytes);
    untakenBytes += bytes;
    inbox.received(this, message, bytes);
  }

  @Override
  public final void channelWritabilityChanged(ChannelHandlerContext context) {
    updateReading();
    context.fireChannelWritabilityChanged();
  }

  /** Whether the protocol can take more requests; see {@link #updateReading}. */
  protected boolean wantsMore() {
    return true;
  }

  /** Decides whether to read from the client. Call it when {@link #wantsMore} changes. */
  protected final void updateReading() {
    if (finishing) {
      return;
    }
    throttled = unanswered > (throttled ? unansweredMax / 2 : unansweredMax);
    heldBack =
        frames.hasUnparsed()
            || memory.holdsBack(untakenBytes, account.unreadBytes() > 0 && !takesMore(), heldBack);
    channel.config().setAutoRead(channel.isWritable() && !throttled && !heldBack && wantsMore());
    if (frames.hasUnparsed() && untakenBytes == 0) {
      if (wouldFlood()) {
        memory.awaitRoom(this);
      } else {
        Channels.later(channel, this::parse); // the caller may be the node
      }
    }
  }

  @Override
  public final void channelInactive(ChannelHandlerContext context) {
    release();
    if (opened) {
      opened = false;
      inbox.closed(this);
    }
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("{}: connection lost: {}", this, SocketFailure.reason(cause));
    } else if (cause instanceof RuntimeException) {
      // A mistake about one client costs that client its connection, never the server.
      LOG.error("Closed {} after an unexpected error.", this, cause);
    } else {
      faults.fatal("client transport", cause);
    }
    Channels.close(channel);
  }
}
