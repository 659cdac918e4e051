package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.storage.Disk;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Real servers with the HTTP API. */
abstract class HttpFixture {
  static final int LONG_WAIT = 50_000;

  @TempDir Path directory = Path.of("");
  final List<QuorateServer> servers = new ArrayList<>();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final List<String> faults = new CopyOnWriteArrayList<>();

  StateVersions versions = StateVersions.OF_THIS_BUILD;

  /** Added to the monotonic clock of the servers. */
  final AtomicLong skippedNanos = new AtomicLong();

  private final NodeClock clock =
      new NodeClock() {
        @Override
        public long monotonicNanos() {
          return System.nanoTime() + skippedNanos.get();
        }

        @Override
        public long wallMillis() {
          return System.currentTimeMillis();
        }
      };

  /** Starts servers, and returns a client of the first one. */
  Caller start(int count, Object... settings) {
    List<Integer> ports = FreePorts.find(count);
    String members =
        IntStream.rangeClosed(1, count)
            .mapToObj(id -> id + "@127.0.0.1:" + ports.get(id - 1))
            .collect(Collectors.joining(","));
    for (int id = 1; id <= count; id++) {
      ServerConfig config =
          ServerConfig.of("server.id", id, "data.dir", directory.resolve("server-" + id))
              .with(
                  "peer.port",
                  ports.get(id - 1),
                  "ensemble.servers",
                  members,
                  "client.port",
                  0,
                  "admin.port",
                  "off")
              .with(settings);
      QuorateServer server =
          QuorateServer.start(
              config,
              new ServerOptions(
                  (where, cause) -> faults.add(where + ": " + cause),
                  newMeters(),
                  new NodeObserver() {},
                  this::wrap,
                  clock,
                  true,
                  versions));
      servers.add(server);
    }
    Await.until("all servers to serve", () -> servers.stream().allMatch(QuorateServer::serves));
    return at(1);
  }

  Disk wrap(Disk disk) {
    return disk;
  }

  MeterRegistry newMeters() {
    return new SimpleMeterRegistry();
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
    servers.forEach(QuorateServer::close);
    assertThat(faults).isEmpty();
  }

  <T extends AutoCloseable> T closing(T resource) {
    opened.add(resource);
    return resource;
  }

  Caller at(int server) {
    return new Caller(servers.get(server - 1).clientAddress().getPort(), Map.of());
  }

  /** Returns a Java client of the first server. */
  Quorate java(String name) {
    return Quorate.on(
        closing(QuorateClient.builder("127.0.0.1:" + at(1).port).clientName(name).build()));
  }

  /** Ends a lease as if its time were over. */
  void expire(String lease) {
    servers.forEach(
        server -> server.post(node -> node.expireSession(new LeaseId(lease).sessionId())));
  }

  void awaitWaiters(Caller http, String path, int count) {
    Await.until(
        count + " waiters",
        () -> http.get("locks?path=" + path).json().path("waiters").asInt(-1) == count);
  }

  /** Sends bytes on a new connection, and leaves it open. */
  Socket raw(int server, String text) throws IOException {
    Socket socket = closing(new Socket(InetAddress.getLoopbackAddress(), at(server).port));
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  /** Sends bytes, and returns everything until the server closes the connection. */
  String exchange(String text) throws IOException {
    return new String(raw(1, text).getInputStream().readAllBytes(), UTF_8);
  }

  static String rawPost(String target, String headers, String body) {
    return "POST /v1/%s HTTP/1.1\r\nHost: localhost\r\n%sContent-Length: %d\r\n\r\n%s"
        .formatted(target, headers, body.getBytes(UTF_8).length, body);
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
