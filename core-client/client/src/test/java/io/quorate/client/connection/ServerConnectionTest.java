package io.quorate.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.quorate.protocol.message.ServerMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("slow")
final class ServerConnectionTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** With a backlog of 1, Linux queues two connections. It drops the packets of further ones. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void onlyAddress_thatDropsPackets_isTriedWithNewSockets() throws Exception {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    CountDownLatch sockets = new CountDownLatch(3);
    ChannelFactory<NioSocketChannel> counted =
        () -> {
          sockets.countDown();
          return new NioSocketChannel();
        };
    Bootstrap bootstrap = new Bootstrap().group(loop).channelFactory(counted);
    Outcome outcome = new Outcome();
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      enqueue(server);
      enqueue(server);
      ServerConnection connection =
          new ServerConnection(
              bootstrap, "service", server.getLocalPort(), new LinkedHashSet<>(), outcome);
      loop.execute(
          () -> connection.found(new ServerConnection.Target(List.of(LOOPBACK), null, null), null));

      assertThat(sockets.await(30, TimeUnit.SECONDS)).isTrue();
      server.accept().close();

      assertThat(outcome.first.get(1, TimeUnit.MINUTES)).isEqualTo("up");
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }
  }

  private static void enqueue(ServerSocket server) throws IOException {
    new Socket(LOOPBACK, server.getLocalPort()).close();
  }

  private static final class Outcome implements SessionIo.Events {
    final CompletableFuture<String> first = new CompletableFuture<>();

    @Override
    public void up() {
      first.complete("up");
    }

    @Override
    public void received(ServerMessage message) {}

    @Override
    public void idle() {}

    @Override
    public void down(String cause) {
      first.complete(cause);
    }
  }
}
