package io.quorate.server.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.quorate.server.transport.Channels;

/**
 * Sends an answer with the status 200 part by part. An answer with one part has a length. A longer
 * one ends with the connection, which clients of HTTP/1.0 understand too.
 */
public final class ResponseInParts {
  private final Channel channel;
  private final String contentType;
  private boolean begun;

  public ResponseInParts(Channel channel, String contentType) {
    this.channel = channel;
    this.contentType = contentType;
  }

  /** Sends a part. Call this on any thread, after the previous part was written. */
  public ChannelFuture write(CharSequence text, boolean last) {
    ByteBuf part = ByteBufUtil.writeUtf8(channel.alloc(), text);
    if (!begun) {
      begun = true;
      HttpResponse head = AdminHandler.headOf(200, contentType);
      if (last) {
        head.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, part.readableBytes());
      }
      Channels.write(channel, head);
    }
    return channel.writeAndFlush(
        last ? new DefaultLastHttpContent(part) : new DefaultHttpContent(part));
  }
}
