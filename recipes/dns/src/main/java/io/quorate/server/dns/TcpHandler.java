package io.quorate.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.quorate.server.threads.FailureLogger;
import io.quorate.server.transport.Channels;
import java.io.IOException;
import java.util.ArrayDeque;

/**
 * Answers the queries of one TCP connection in order (RFC 7766). It has one response in progress at
 * a time, and reads no further queries meanwhile. A client that sends many queries therefore takes
 * little memory, and does not delay other clients.
 */
final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
  private static final int IDLE_SECONDS = 10;
  private static final int QUERY_BYTES_MAX = 4096;
  private static final int LENGTH_BYTES = 2;
  private static final int READ_BYTES = 2048;

  /** Only reached when a client ends its output, because Netty then reads all that is left. */
  private static final int WAITING_BYTES_MAX = 64 << 10;

  /** The memory of a waiting query beside its bytes. */
  private static final int OVERHEAD_BYTES = 24;

  private final Responder responder;
  private final FailureLogger failureLogger;
  private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();
  private int waitingBytes;
  private boolean responding;
  private boolean inputEnded;

  private TcpHandler(Responder responder, FailureLogger failureLogger) {
    this.responder = responder;
    this.failureLogger = failureLogger;
  }

  static void install(Channel channel, Responder responder, FailureLogger failureLogger) {
    channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES));
    channel
        .pipeline()
        .addLast(
            new LengthFieldBasedFrameDecoder(QUERY_BYTES_MAX, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
            // After the decoder, so that single bytes do not keep a connection open.
            new IdleStateHandler(0, 0, IDLE_SECONDS),
            new TcpHandler(responder, failureLogger));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
    if (waitingBytes > WAITING_BYTES_MAX) {
      Channels.close(context.channel());
      return;
    }
    byte[] bytes = ByteBufUtil.getBytes(query);
    waiting.add(bytes);
    waitingBytes += heapBytesOf(bytes);
    if (!responding) {
      respondToNext(context.channel());
    }
  }

  private static int heapBytesOf(byte[] query) {
    return query.length + OVERHEAD_BYTES;
  }

  private void closeIfDone(Channel channel) {
    if (inputEnded && !responding) {
      Channels.close(channel);
    }
  }

  private void respondToNext(Channel channel) {
    byte[] query = waiting.poll();
    responding = query != null;
    if (!inputEnded) { // epoll has dropped the socket after the end of its input
      channel.config().setAutoRead(!responding);
    }
    if (query == null) {
      closeIfDone(channel);
      return;
    }
    waitingBytes -= heapBytesOf(query);
    byte[] response = responder.overTcp(query);
    if (response == null) {
      Channels.close(channel);
      return;
    }
    ByteBuf frame = Unpooled.buffer(LENGTH_BYTES + response.length);
    channel
        .writeAndFlush(frame.writeShort(response.length).writeBytes(response))
        .addListener(
            written -> {
              if (written.isSuccess()) {
                Channels.later(channel, () -> respondToNext(channel));
              } else {
                Channels.close(channel);
              }
            });
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent) {
      Channels.close(context.channel());
    } else if (event instanceof ChannelInputShutdownEvent) {
      inputEnded = true;
      closeIfDone(context.channel());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause instanceof DecoderException)) {
      failureLogger.report(cause);
    }
    Channels.close(context.channel());
  }
}
