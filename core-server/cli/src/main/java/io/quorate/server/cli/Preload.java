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
  /** None of them may log a warning or load a native library, because all commands run this. */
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
    // Protobuf needs java.util.logging, which searches all jars. That can overlap with connecting.
    new Thread(Logger::getGlobal, "preload-logging").start();
  }
}
