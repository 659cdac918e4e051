package io.quorate.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.quorate.data.Identity;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.node.RealClock;
import io.quorate.server.security.Security;
import io.quorate.server.security.Users;
import io.quorate.server.transport.PendingConnections;
import io.quorate.server.web.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The admin pages for a client on another machine. Its socket is real, but lies about its address.
 */
class AdminAccessTest {
  @TempDir private Path directory;
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  @AfterEach
  void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  /** Returns a page of another system that admits one identity. */
  private static MonitorPage pageOf(String identity) {
    return new MonitorPage() {
      @Override
      public boolean admits(List<Identity> client) {
        return client.stream().anyMatch(each -> each.toString().equals(identity));
      }

      @Override
      public void send(Channel channel) {
        AdminHandler.answer(channel, new Response(200, AdminPages.TEXT, ""));
      }
    };
  }

  private String get(String path, String header) throws IOException {
    return get(path, header, "auth.viewers", "user:prometheus");
  }

  private String get(String path, String header, Object... settings) throws IOException {
    Path users =
        Files.write(
            directory.resolve("users"),
            List.of(
                Users.tokenLine("prometheus", "right"),
                Users.tokenLine("app", "no-role"),
                Users.passwordLine("ann", "secret", 10)));
    Security security =
        new Security(
            ServerConfig.of("auth.users.file", users, "auth.admins", "user:ann", "insecure", "yes")
                .with(settings));
    NodeClock clock = new RealClock();
    AdminPages pages =
        new AdminPages(
            () -> Pictures.serving().at(clock.monotonicNanos()).build(),
            () -> 0,
            clock,
            () -> "a_total 1.0\n",
            Map.of("/other", pageOf("user:prometheus"), "/probe", pageOf("ip:10.0.0.7"))::get,
            () -> "");
    BackupPage backups = new BackupPage(new FixedBackups(), new PendingConnections(1, any -> {}));
    ChannelFactory<Channel> remote =
        () -> {
          Channel channel =
              new NioSocketChannel() {
                @Override
                protected SocketAddress remoteAddress0() {
                  return new InetSocketAddress("10.0.0.7", 1);
                }
              };
          channel.pipeline().addLast(new HttpServerCodec(), new HttpObjectAggregator(1));
          return channel;
        };
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var unused =
          new Bootstrap()
              .group(loop)
              .channelFactory(remote)
              .handler(new AdminHandler(pages, backups, null, security))
              .connect(listener.getLocalSocketAddress());
      try (Socket socket = listener.accept()) {
        socket
            .getOutputStream()
            .write(
                ((path.startsWith("/") ? "GET " : "")
                        + path
                        + " HTTP/1.1\r\n"
                        + header
                        + "\r\n\r\n")
                    .getBytes(UTF_8));
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/live, Host: x, 200",
    "/ready, Host: x, 200",
    "/metrics, Host: x, 401",
    "/status, Host: x, 401",
    "/, Host: x, 401",
    "/live/../status, Host: x, 401",
    "/status, X-Forwarded-For: 127.0.0.1, 401",
    "/metrics, Authorization: Bearer right, 200",
    "/metrics, Authorization: Bearer wrong, 401",
    "/metrics, Authorization:, 401",
    "/metrics, Authorization: Bearer no-role, 403",
    "/status, Authorization: Basic YW5uOnNlY3JldA==, 200", // ann:secret
    "/status, Authorization: Basic YW5uOg==, 401",
    "/status, Authorization: Basic !, 401",
    "/probe, Host: x, 200",
    "/other, Host: x, 401",
    "/other, X-Forwarded-For: 127.0.0.1, 401",
    "/other, Authorization: Bearer no-role, 403",
    "/other, Authorization: Bearer right, 200",
    "/backup, Host: x, 401",
    "/backup, Authorization: Bearer right, 403",
    "/backup?x, Authorization: Bearer right, 403",
    "/backup, Authorization: Basic YW5uOnNlY3JldA==, 200",
  })
  void page_needsItsRole(String path, String header, int status) throws IOException {
    assertThat(get(path, header)).startsWith("HTTP/1.1 " + status);
  }

  @ParameterizedTest
  @CsvSource({
    "/metrics, insecure, yes, 200",
    "/status, insecure, yes, 200",
    "/backup, insecure, yes, 401",
    "/metrics, insecure, no, 401",
    "/metrics, auth.required, on, 401"
  })
  void insecureServer_withoutViewers_opensItsFigures(
      String path, String setting, String value, int status) throws IOException {
    assertThat(get(path, "Host: x", setting, value)).startsWith("HTTP/1.1 " + status);
  }

  @ParameterizedTest
  @CsvSource({"Host: x, 401", "Authorization: Bearer right, 403"})
  void reportOfASavedBackup_needsTheRoleOperator(String header, int status) throws IOException {
    assertThat(get("POST /backup/saved", header)).startsWith("HTTP/1.1 " + status);
  }
}
