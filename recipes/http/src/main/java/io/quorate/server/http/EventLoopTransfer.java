package io.quorate.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import io.quorate.server.transport.Channels;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Moves a new connection from the node's event loop to that of the API, so that HTTP and JSON delay
 * no other client. It keeps the bytes that arrive meanwhile.
 */
final class EventLoopTransfer extends ChannelInboundHandlerAdapter {
  private final EventLoop target;
  private final Consumer<Channel> arrived;
  private final List<Object> early = new ArrayList<>();

  /**
   * @param arrived adds the handlers, on the target loop
   */
  EventLoopTransfer(EventLoop target, Consumer<Channel> arrived) {
    this.target = target;
    this.arrived = arrived;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Channel channel = context.channel();
    channel.config().setAutoRead(false);
    channel
        .deregister()
        .addListener(
            left ->
                target.register(channel).addListener(done -> finish(context, done.isSuccess())));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    early.add(bytes);
  }

  private void finish(ChannelHandlerContext context, boolean moved) {
    Channel channel = context.channel();
    if (!moved || !channel.isActive()) {
      early.forEach(ReferenceCountUtil::release);
      Channels.close(channel);
      return;
    }
    arrived.accept(channel);
    channel.config().setAutoRead(true);
    early.forEach(context::fireChannelRead);
    context.fireChannelReadComplete();
    context.pipeline().remove(this);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Channels.close(context.channel());
  }
}
