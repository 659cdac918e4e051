package io.quorate.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.tls.TlsHandshake;
import java.io.IOException;

/** Tells TLS from plain text by the first byte of a connection, and then leaves the pipeline. */
public final class TlsDetector extends ChannelInboundHandlerAdapter {
  private final Runnable tls;
  private final Runnable plainText;

  /** One of the two arguments runs. It appends the handlers, which get all bytes. */
  public TlsDetector(Runnable tls, Runnable plainText) {
    this.tls = tls;
    this.plainText = plainText;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    if (!in.isReadable()) {
      in.release();
      return;
    }
    (in.getByte(in.readerIndex()) == TlsHandshake.FIRST_BYTE ? tls : plainText).run();
    context.pipeline().remove(this).fireChannelRead(in);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Channels.close(context.channel());
    if (!(cause instanceof IOException)) {
      context.fireExceptionCaught(cause);
    }
  }
}
