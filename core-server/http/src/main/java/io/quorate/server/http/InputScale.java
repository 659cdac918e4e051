package io.quorate.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;

/**
 * Estimates the heap that Netty's decoder uses for one connection. It stands before the decoder,
 * which shows nothing until the headers are complete. Short headers take thirty times their size.
 */
final class InputScale extends ChannelInboundHandlerAdapter {
  private static final int LINE_BYTES_MAX = 16 << 10;
  private static final int HEADER_BYTES_MAX = 16 << 10;

  /** The objects for one header, or for one part of a request. */
  private static final int OBJECT_BYTES = 160;

  /** A slice can end one request and begin the next one, whose share is then not counted. */
  private static final int SLICE_BYTES = 1 << 10;

  private final Runnable afterRead;

  /** For the part that the decoder has not passed on yet. */
  private long undecodedBytes;

  /** The decoder keeps a buffer for the longest line that it has seen. */
  private long lineBytes;

  InputScale(Runnable afterRead) {
    this.afterRead = afterRead;
  }

  /** Returns the codec that must follow this handler. */
  HttpServerCodec codec() {
    return new HttpServerCodec(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setHeadersFactory(counting(DefaultHttpHeadersFactory.headersFactory()))
            .setTrailersFactory(counting(DefaultHttpHeadersFactory.trailersFactory())));
  }

  private DefaultHttpHeadersFactory counting(DefaultHttpHeadersFactory factory) {
    return factory.withNameValidator(
        name -> {
          factory.getNameValidator().validateName(name);
          undecodedBytes += OBJECT_BYTES;
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      while (bytes.isReadable() && context.channel().isActive()) {
        int size = Math.min(SLICE_BYTES, bytes.readableBytes());
        undecodedBytes += size;
        // A copy, because a slice would keep the whole buffer alive.
        context.fireChannelRead(Unpooled.buffer(size).writeBytes(bytes, size));
      }
    } finally {
      bytes.release();
    }
    afterRead.run();
  }

  /** Returns the heap of the part that the decoder has just passed on. */
  long take() {
    long bytes = undecodedBytes;
    undecodedBytes = 0;
    lineBytes = Math.max(lineBytes, Math.min(bytes, LINE_BYTES_MAX));
    return bytes + OBJECT_BYTES;
  }

  /** Returns the heap that the decoder holds now. */
  long heldBytes() {
    return undecodedBytes + Math.max(lineBytes, Math.min(undecodedBytes, LINE_BYTES_MAX));
  }
}
