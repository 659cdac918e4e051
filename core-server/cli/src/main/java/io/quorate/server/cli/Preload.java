package io.quorate.server.cli;

import java.util.List;

/**
 * Initializes the slowest classes of the client on a second core, while picocli builds the parser.
 *
 * <p>Join this thread before you use one of the classes. Two threads can deadlock if they
 * initialize classes that depend on each other.
 */
final class Preload extends Thread {
  private static final List<String> CLASSES =
      List.of(
          "io.netty.util.internal.PlatformDependent",
          "io.netty.util.concurrent.GlobalEventExecutor",
          "io.netty.channel.epoll.Epoll",
          "io.netty.channel.nio.NioIoHandler",
          "io.netty.channel.socket.nio.NioSocketChannel",
          "io.netty.channel.DefaultChannelId",
          "io.netty.channel.DefaultChannelPipeline",
          "io.netty.channel.AdaptiveRecvByteBufAllocator",
          "io.netty.bootstrap.Bootstrap",
          "io.netty.buffer.Unpooled",
          "io.netty.handler.codec.ByteToMessageDecoder",
          "io.micrometer.core.instrument.composite.CompositeMeterRegistry",
          "io.micrometer.core.instrument.distribution.DistributionStatisticConfig",
          "io.quorate.client.ClientCore",
          "io.quorate.protocol.wire.Wire$ClientFrame",
          "io.quorate.protocol.wire.Wire$ServerFrame",
          "com.google.protobuf.CodedOutputStream");

  Preload() {
    super("preload");
  }

  @Override
  public void run() {
    for (String name : CLASSES) {
      try {
        Class.forName(name);
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
