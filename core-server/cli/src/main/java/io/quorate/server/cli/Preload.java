package io.quorate.server.cli;

import java.util.List;
import java.util.logging.Logger;

/**
 * Initializes the slowest classes of the client on a second core, while picocli builds the parser.
 *
 * <p>Join this thread before you use one of the classes. Two threads can deadlock if they
 * initialize classes that depend on each other.
 */
final class Preload extends Thread {
  /** Every command loads these, so they must not log warnings or load native libraries. */
  private static final List<String> CLASSES =
      List.of(
          "io.netty.util.internal.PlatformDependent",
          "io.netty.util.concurrent.GlobalEventExecutor",
          "io.netty.channel.nio.NioIoHandler",
          "io.netty.channel.socket.nio.NioSocketChannel",
          "io.netty.channel.DefaultChannelPipeline",
          "io.netty.channel.AdaptiveRecvByteBufAllocator",
          "io.netty.bootstrap.Bootstrap",
          "io.netty.buffer.Unpooled",
          "io.netty.handler.codec.ByteToMessageDecoder",
          "io.micrometer.core.instrument.composite.CompositeMeterRegistry",
          "io.micrometer.core.instrument.distribution.DistributionStatisticConfig",
          "io.quorate.client.ClientCore");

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
    // Protobuf needs java.util.logging, whose initialization searches all jars. Another thread
    // does that, so that the client can connect meanwhile.
    new Thread(Logger::getGlobal, "preload-logging").start();
  }
}
