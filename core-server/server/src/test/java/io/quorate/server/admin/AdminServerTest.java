package io.quorate.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.data.Identity;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.node.RealClock;
import io.quorate.server.security.Security;
import io.quorate.server.security.Users;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Goal: the admin port answers every request, whatever it contains and whatever state the node is
 * in. Method: raw sockets.
 */
@Tag("slow")
class AdminServerTest {
  private static final String LOOPBACK = "127.0.0.1";

  private static final String BACKUP_REQUEST =
      "GET /backup HTTP/1.1\r\nAuthorization: Bearer ops\r\n\r\n";

  private Security security = new Security(ServerConfig.defaults());
  private final NodeClock clock = new RealClock();
  private final List<AdminServer> servers = new ArrayList<>();

  /** The age of the status that the node shows. It grows when the node thread hangs. */
  private volatile long ageNanos;

  private BackupSource backups = new FixedBackups();

  @AfterEach
  void close() {
    servers.forEach(AdminServer::close);
  }

  private InetSocketAddress start(AdminServer.Options options, @Nullable Supplier<String> metrics) {
    AdminServer server = new AdminServer(options, security, "admin-test");
    servers.add(server);
    server.bind();
    server.start(
        new AdminPages(this::picture, () -> 0, clock, metrics, path -> null, () -> ""), backups);
    return server.address();
  }

  private NodeStatus picture() {
    return Pictures.serving().at(clock.monotonicNanos() - ageNanos).build();
  }

  private InetSocketAddress start() {
    return start(AdminServer.Options.of(LOOPBACK, 0), () -> "a_total 1.0\n");
  }

  /** Sends a request and returns everything that the server sends until it closes. */
  private static String exchange(InetSocketAddress address, String request) throws IOException {
    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      return rest(socket);
    }
  }

  private static String rest(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    return new String(in.readAllBytes(), StandardCharsets.UTF_8);
  }

  private static String get(InetSocketAddress address, String path) throws IOException {
    return exchange(address, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
  }

  @ParameterizedTest
  @CsvSource({
    "GET, /live, 200, live",
    "GET, /ready, 200, ready",
    "GET, /metrics, 200, a_total 1.0",
    "GET, /live?verbose, 200, live",
    "GET, /, 404, 'This port has /live, /ready, /metrics, /status and /backup'",
    "GET, /liveness, 404, This port has",
    "POST, /live, 405, Expected GET or HEAD",
    "DELETE, /nowhere, 405, Expected GET or HEAD",
  })
  @Tag("smoke")
  void request_isAnswered(String method, String path, int code, String body) throws IOException {
    String answer = exchange(start(), method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    assertThat(answer).startsWith("HTTP/1.1 " + code + " ");
    assertThat(answer.substring(answer.indexOf("\r\n\r\n") + 4)).contains(body);
    assertThat(answer.contains("application/problem+json")).isEqualTo(code >= 400);
    assertThat(answer).containsIgnoringCase("connection: close");
    assertThat(answer.contains("allow: GET, HEAD")).isEqualTo(code == 405);
  }

  @Test
  void faultOfTheServer_isALogged500(@TempDir Path directory) throws IOException {
    addOperator(directory);
    backups =
        new FixedBackups() {
          @Override
          public void write(List<Identity> client, OutputStream out) {
            throw new IllegalArgumentException("broken backup");
          }

          @Override
          public boolean saved() {
            throw new IllegalArgumentException("broken record");
          }
        };
    InetSocketAddress address =
        start(
            AdminServer.Options.of(LOOPBACK, 0),
            () -> {
              throw new IllegalArgumentException("broken meters");
            });
    servers
        .get(0)
        .serve(
            new WebConsole() {
              @Override
              public CompletableFuture<Response> answer(Request request) {
                return CompletableFuture.failedFuture(
                    new IllegalArgumentException("broken console"));
              }

              @Override
              public CompletableFuture<byte[]> answerPeer(byte[] question) {
                return new CompletableFuture<>();
              }

              @Override
              public void close() {}
            });

    Logger logger = (Logger) LoggerFactory.getLogger(HttpProblem.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      assertThat(get(address, "/metrics")).startsWith("HTTP/1.1 500 ");
      for (String line :
          List.of(
              "GET /console/api/overview", "GET /metrics", "GET /backup", "POST /backup/saved")) {
        assertThat(exchange(address, line + " HTTP/1.1\r\nAuthorization: Bearer ops\r\n\r\n"))
            .startsWith("HTTP/1.1 500 ")
            .contains("internal-error")
            .doesNotContain("broken");
      }
      assertThat(log.list).hasSize(5);
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  void head_getsTheHeadersOnly() throws IOException {
    String answer = exchange(start(), "HEAD /live HTTP/1.1\r\nHost: localhost\r\n\r\n");
    assertThat(answer).startsWith("HTTP/1.1 200 ").contains("content-length: 5");
    assertThat(answer).endsWith("\r\n\r\n");
  }

  @Test
  void status_isTheSamePictureAsJson() throws IOException {
    assertThat(get(start(), "/status"))
        .contains("content-type: application/json")
        .contains("{\"serverId\":1,\"role\":\"follower\",\"leaderId\":3,\"epoch\":5")
        .contains("\"appliedZxid\":\"0x500000064\"")
        .contains("\"digest\":\"fffffffffffffffe\"")
        .contains("\"reason\":\"\",\"alarm\":\"\"")
        .contains("\"peers\":[{\"serverId\":3,\"role\":\"voter\",\"linkUp\":true");
  }

  @Test
  void hangingNode_isSaidByLive() throws IOException {
    ageNanos = TimeUnit.SECONDS.toNanos(60);
    InetSocketAddress address = start();
    assertThat(get(address, "/live"))
        .startsWith("HTTP/1.1 503 ")
        .containsPattern("the node thread has made no progress for \\d{5} ms");
    assertThat(get(address, "/ready")).startsWith("HTTP/1.1 503 ");
    assertThat(get(address, "/metrics")).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void noRegistryForPrometheus_isSaid() throws IOException {
    assertThat(get(start(AdminServer.Options.of(LOOPBACK, 0), null), "/metrics"))
        .startsWith("HTTP/1.1 404 ");
  }

  @ParameterizedTest
  @CsvSource({"line, 413", "header, 413", "body, 413", "garbage, 400"})
  void largeOrBrokenRequest_isRefused(String what, int code) throws IOException {
    String request =
        switch (what) {
          case "line" -> "GET /" + "x".repeat(10_000) + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
          case "header" -> "GET /live HTTP/1.1\r\nX: " + "x".repeat(10_000) + "\r\n\r\n";
          case "body" -> "GET /live HTTP/1.1\r\nContent-Length: 500000\r\n\r\n";
          default -> "\u0000\u0001 garbage\r\n\r\n";
        };
    assertThat(exchange(start(), request))
        .startsWith("HTTP/1.1 " + code + " ")
        .contains("urn:quorate:problem:");
  }

  @Test
  void silentConnection_isClosedAtTheDeadline() throws IOException {
    InetSocketAddress address =
        start(new AdminServer.Options(LOOPBACK, 0, 8, Duration.ofMillis(50)), null);
    try {
      assertThat(exchange(address, "GET /live HT")).isEmpty();
    } catch (SocketException e) {
      // The deadline had passed before this thread wrote.
      assertThat(e).hasMessageMatching("(?i).*(broken pipe|reset|closed).*");
    }
  }

  @Test
  void connectionBeyondTheLimit_closesTheOldest() throws IOException {
    InetSocketAddress address =
        start(new AdminServer.Options(LOOPBACK, 0, 1, Duration.ofSeconds(20)), null);
    try (Socket first = new Socket(address.getAddress(), address.getPort())) {
      first.setSoTimeout(10_000);
      assertThat(exchange(address, "GET /live HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 200 ");
      assertThat(rest(first)).isEmpty();
    }
  }

  @Test
  void takenPort_isAClearError() throws IOException {
    InetSocketAddress address = start();
    AdminServer second =
        new AdminServer(
            AdminServer.Options.of(
                InetAddress.getLoopbackAddress().getHostAddress(), address.getPort()),
            security,
            "admin-test");
    servers.add(second);
    assertThatThrownBy(second::bind)
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("admin port 127.0.0.1:" + address.getPort() + " can't be opened")
        .hasMessageContaining("admin.port = off");
  }

  @Test
  void backup_outlastsTheDeadlineAndExcludesOthersButNotProbes(@TempDir Path directory)
      throws Exception {
    addOperator(directory);
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> proceed = new CompletableFuture<>();
    backups =
        new FixedBackups() {
          @Override
          public void write(List<Identity> client, OutputStream out) throws IOException {
            begun.complete(true);
            proceed.join();
            super.write(client, out);
          }
        };
    InetSocketAddress address =
        start(new AdminServer.Options(LOOPBACK, 0, 8, Duration.ofSeconds(1)), null);
    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      socket.getOutputStream().write(BACKUP_REQUEST.getBytes(UTF_8));
      begun.get(10, TimeUnit.SECONDS);
      assertThat(exchange(address, BACKUP_REQUEST))
          .startsWith("HTTP/1.1 503 ")
          .contains("another backup");
      assertThat(get(address, "/live")).startsWith("HTTP/1.1 200 ");
      assertThat(exchange(address, "GET /li")).isEmpty(); // returns after the deadline
      proceed.complete(true);
      assertThat(rest(socket)).startsWith("HTTP/1.1 200 ").endsWith("the state\r\n0\r\n\r\n");
    }
  }

  @Test
  void backupThatFails_lacksItsLastChunk(@TempDir Path directory) throws IOException {
    addOperator(directory);
    backups =
        new FixedBackups() {
          @Override
          public void write(List<Identity> client, OutputStream out) throws IOException {
            super.write(client, out);
            throw new IOException("the memory was altered");
          }
        };
    assertThat(exchange(start(), BACKUP_REQUEST)).endsWith("the state\r\n");
  }

  private void addOperator(Path directory) throws IOException {
    Path users = Files.writeString(directory.resolve("users"), Users.tokenLine("ops", "ops"));
    security =
        new Security(ServerConfig.of("auth.users.file", users, "auth.operators", "user:ops"));
  }
}
