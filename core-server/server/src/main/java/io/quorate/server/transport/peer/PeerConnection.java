package io.quorate.server.transport.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorate.protocol.SocketFailure;
import io.quorate.server.config.EnsembleConfig;
import io.quorate.server.threads.Threads;
import io.quorate.server.transport.Channels;
import io.quorate.tls.TlsHandshake;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection with another server, or with a stranger: first the handshake, then messages.
 *
 * <p>It ends once and delivers nothing afterwards.
 */
final class PeerConnection extends ByteToMessageDecoder {
  /** A connection ends after so many beats without a sign of life. */
  static final int BEATS = 4;

  /** A large frame is a sign of life while so many bytes of it arrive between two beats. */
  private static final int BYTES_OF_A_LIVE_FRAME = 64 << 10;

  /** Hears what happens to a connection. */
  interface Owner {
    /**
     * The other side has sent a message of the handshake, so its id is known. Called for each
     * message, because the membership can change between them.
     *
     * @throws LinkRefusedException if its certificate does not fit this id
     */
    void identified(PeerConnection connection);

    void authenticated(PeerConnection connection);

    void received(PeerConnection connection, byte[] body);

    /** Called once, also for a connection that was never authenticated. */
    void ended(PeerConnection connection, @Nullable LinkRefusal why, String reason);

    /** A bug on this side. */
    void failed(Throwable cause);
  }

  private final Channel channel;
  private final Owner owner;
  private final PeerHandshake handshake;
  private final boolean dialled;
  private final EnsembleConfig config;
  private boolean begun;
  private boolean preambleSeen;
  private boolean ended;

  /** Whether the handshake is complete and the owner has accepted its last message. */
  private boolean authenticated;

  /** Whether a complete frame has arrived since the last beat. */
  private boolean heard;

  /** Received since the last beat. */
  private long bytesHeard;

  private int silentBeats;

  PeerConnection(
      Channel channel,
      Owner owner,
      PeerHandshake handshake,
      boolean dialled,
      EnsembleConfig config) {
    this.channel = channel;
    this.owner = owner;
    this.handshake = handshake;
    this.dialled = dialled;
    this.config = config;
    int waitingMax = (int) Math.min(Integer.MAX_VALUE, config.outboundBytesMax());
    channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(waitingMax / 2, waitingMax));
  }

  /** Whether this side connected. */
  boolean isDialled() {
    return dialled;
  }

  boolean isAuthenticated() {
    return authenticated;
  }

  /** See {@link PeerHandshake#peer}. */
  int peer() {
    return handshake.peer();
  }

  /** See {@link PeerHandshake#version}. */
  int version() {
    return handshake.version();
  }

  boolean usesTls() {
    return TlsHandshake.isUsedBy(channel);
  }

  Channel channel() {
    return channel;
  }

  /** For logs. */
  String remoteAddress() {
    return String.valueOf(channel.remoteAddress());
  }

  /** The connection is active already if its first bytes, or a TLS handshake, came before. */
  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (channel.isActive()) {
      channelActive(context);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (begun) {
      return;
    }
    begun = true;
    ByteBuf preamble = channel.alloc().buffer(PeerFrames.PREAMBLE_BYTES);
    Channels.write(channel, preamble.writeInt(PeerFrames.PREAMBLE));
    byte[] opening = handshake.opening();
    if (opening != null) {
      send(opening);
    }
    flush();
    long millis = config.handshakeTimeout().toMillis();
    after(
        millis,
        () -> {
          if (!isAuthenticated()) {
            end(LinkRefusal.DEADLINE, "no handshake within " + millis + " ms", false);
          }
        });
  }

  private void after(long millis, Runnable task) {
    var unused = Threads.after(channel.eventLoop(), Duration.ofMillis(millis), task);
  }

  private void nextBeat() {
    after(Math.max(1, config.silenceTimeout().toMillis() / BEATS), this::beat);
  }

  /**
   * Tells the other side that this one is alive, and ends the connection if nothing complete has
   * arrived for too long. The other side may have lost the connection without a word. Or a damaged
   * length has made one frame of all that follows.
   */
  private void beat() {
    if (ended) {
      return;
    }
    silentBeats = heard || bytesHeard >= BYTES_OF_A_LIVE_FRAME ? 0 : silentBeats + 1;
    heard = false;
    bytesHeard = 0;
    if (silentBeats >= BEATS) {
      String reason = "heard nothing for " + config.silenceTimeout().toMillis() + " ms";
      end(LinkRefusal.SILENT, reason, false);
      return;
    }
    send(PeerFrames.NOTHING);
    flush();
    nextBeat();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    bytesHeard += ((ByteBuf) message).readableBytes();
    super.channelRead(context, message);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (ended) {
      in.skipBytes(in.readableBytes());
      return;
    }
    try {
      if (!preambleSeen) {
        preambleSeen = PeerFrames.readPreamble(in);
        return;
      }
      byte[] body =
          PeerFrames.read(
              in,
              isAuthenticated()
                  ? PeerFrames.BODY_BYTES_MAX
                  : PeerFrames.BODY_BYTES_BEFORE_AUTHENTICATION_MAX);
      if (body != null) {
        heard = true;
        received(body);
      }
    } catch (LinkRefusedException e) {
      // A peer in its handshake is told why, unless it has refused itself.
      boolean tell = preambleSeen && !handshake.isAuthenticated() && e.why() != LinkRefusal.BY_PEER;
      end(e.why(), String.valueOf(e.getMessage()), tell);
    }
  }

  private void received(byte[] body) {
    if (isAuthenticated()) {
      if (!Arrays.equals(body, PeerFrames.NOTHING)) {
        owner.received(this, body);
      }
      return;
    }
    byte[] answer = handshake.received(body);
    owner.identified(this);
    authenticated = handshake.isAuthenticated();
    if (answer != null) {
      send(answer);
      flush();
    }
    if (isAuthenticated()) {
      nextBeat();
      owner.authenticated(this);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    close("the other side closed the connection");
    super.channelInactive(context); // releases an incomplete frame
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException)) {
      owner.failed(cause);
    }
    close("connection lost: " + SocketFailure.reason(cause));
  }

  /** Closes the connection. Messages that have not left yet are lost. */
  void close(String reason) {
    end(null, reason, false);
  }

  /**
   * @param tell whether the other side gets the reason
   */
  private void end(@Nullable LinkRefusal why, String reason, boolean tell) {
    if (ended) {
      return;
    }
    ended = true;
    if (why != null && tell) {
      channel
          .writeAndFlush(frame(PeerHandshake.refusal(why, reason)))
          .addListener(ChannelFutureListener.CLOSE);
    } else {
      Channels.close(channel);
    }
    owner.ended(this, why, reason);
  }

  /** Whether more bytes wait for the other side than allowed. */
  boolean isFull() {
    return channel.isActive() && !channel.isWritable();
  }

  /** Queues one message for {@link #flush}. */
  void send(byte[] body) {
    Channels.write(channel, frame(body));
  }

  void flush() {
    channel.flush();
  }

  private ByteBuf frame(byte[] body) {
    ByteBuf frame = channel.alloc().buffer(PeerFrames.HEADER_BYTES + body.length);
    PeerFrames.write(frame, body);
    return frame;
  }
}
