package io.quorate.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.quorate.server.base.Invariant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the input of a connection until its turn, and passes it to Netty's decoder in slices.
 *
 * <p>It also estimates the heap that the decoder uses, which shows nothing until the headers are
 * complete. Short headers take thirty times their size.
 */
final class InputBuffer extends ChannelInboundHandlerAdapter {
  private static final int LINE_BYTES_MAX = 16 << 10;
  private static final int HEADER_BYTES_MAX = 16 << 10;

  /** The objects for one header, or for one part of a request. */
  private static final int OBJECT_BYTES = 160;

  /** A slice can end one request and begin the next one, whose bytes are then not counted. */
  private static final int SLICE_BYTES = 1 << 10;

  private static final int SLICES_PER_TASK = 16;

  private final Runnable afterRead;
  private final Queue<ByteBuf> slices = new ArrayDeque<>();
  private long slicesBytes;
  private @Nullable ChannelHandlerContext context;

  /** For the part that the decoder has not passed on yet. */
  private long undecodedBytes;

  /** The decoder keeps a buffer for the longest line that it has seen. */
  private long lineBytes;

  InputBuffer(Runnable afterRead) {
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
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  @Override
  public void channelRead(ChannelHandlerContext from, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      while (bytes.isReadable() && from.channel().isActive()) {
        int size = Math.min(SLICE_BYTES, bytes.readableBytes());
        slicesBytes += size + OBJECT_BYTES;
        // A copy, because a slice would keep the whole buffer alive.
        slices.add(Unpooled.buffer(size).writeBytes(bytes, size));
      }
    } finally {
      bytes.release();
    }
    afterRead.run();
  }

  /** The decoder must not see this, because it would ask the socket for more. */
  @Override
  public void channelReadComplete(ChannelHandlerContext from) {}

  /** A client may release its lock and leave without waiting for the answer. */
  @Override
  public void channelInactive(ChannelHandlerContext from) {
    if (isShort()) {
      decode(() -> true);
    }
    from.fireChannelInactive();
  }

  boolean isEmpty() {
    return slices.isEmpty();
  }

  /** Returns whether little input waits, such as one ordinary request. */
  boolean isShort() {
    return slices.size() <= 1;
  }

  /** Passes some input to the decoder, but only while the connection wants more. */
  void decode(BooleanSupplier wanted) {
    ChannelHandlerContext to = Invariant.present(context, "the handler is in no pipeline");
    for (int i = 0; i < SLICES_PER_TASK && !isEmpty() && wanted.getAsBoolean(); i++) {
      ByteBuf slice = slices.remove();
      slicesBytes -= slice.readableBytes() + OBJECT_BYTES;
      undecodedBytes += slice.readableBytes();
      to.fireChannelRead(slice);
    }
    if (isEmpty() || !wanted.getAsBoolean()) {
      to.fireChannelReadComplete(); // the decoder drops the bytes that it has used
    }
  }

  void discard() {
    slices.clear();
    slicesBytes = 0;
  }

  /** Returns the heap of the part that the decoder has just passed on. */
  long take() {
    long bytes = undecodedBytes;
    undecodedBytes = 0;
    lineBytes = Math.max(lineBytes, Math.min(bytes, LINE_BYTES_MAX));
    return bytes + OBJECT_BYTES;
  }

  /** Returns the heap that the slices and the decoder hold now. */
  long heldBytes() {
    return slicesBytes
        + undecodedBytes
        + Math.max(lineBytes, Math.min(undecodedBytes, LINE_BYTES_MAX));
  }
}
