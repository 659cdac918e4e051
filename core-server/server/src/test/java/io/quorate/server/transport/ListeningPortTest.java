package io.quorate.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListeningPortTest {
  private EventLoops loops;

  @AfterEach
  void end() {
    loops.close();
  }

  private ServerBootstrap bootstrap(boolean epoll) {
    loops = EventLoops.start("test", 1, epoll && io.netty.channel.epoll.Epoll.isAvailable());
    return new ServerBootstrap()
        .group(loops.group())
        .channel(loops.serverChannelType())
        .childHandler(new ChannelInboundHandlerAdapter());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void portThatIsGivenBackSoon_isWaitedFor(boolean epoll) throws IOException {
    ServerBootstrap bootstrap = bootstrap(epoll);
    ServerSocket held = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    int port = held.getLocalPort();
    var closing =
        loops
            .next()
            .schedule(
                () -> {
                  held.close();
                  return null;
                },
                200,
                TimeUnit.MILLISECONDS);

    Channel opened = ListeningPort.open(bootstrap, "client port", "127.0.0.1", port, "");

    // The port is free a moment before the task that closes its socket ends.
    assertThat(closing.awaitUninterruptibly(10_000)).isTrue();
    assertThat(closing.isSuccess()).isTrue();
    assertThat(((InetSocketAddress) opened.localAddress()).getPort()).isEqualTo(port);
    assertThat(opened.close().awaitUninterruptibly(10_000)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void portThatStaysInUse_isNamed(boolean epoll) throws IOException {
    ServerBootstrap bootstrap = bootstrap(epoll);
    try (ServerSocket held = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = held.getLocalPort();

      assertThatThrownBy(
              () -> ListeningPort.open(bootstrap, "peer port", "127.0.0.1", port, " (hint)"))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining("peer port 127.0.0.1:" + port + " can't be opened (hint): ")
          .hasMessageContaining("in use");
    }
  }
}
