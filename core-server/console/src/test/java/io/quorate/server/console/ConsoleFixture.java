package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Real servers with consoles, and the requests that a browser would send to the first one. */
abstract class ConsoleFixture {
  @TempDir Path directory = Path.of("");

  final List<QuorateServer> servers = new ArrayList<>();
  final List<AutoCloseable> clients = new ArrayList<>();
  private final List<String> faults = new CopyOnWriteArrayList<>();
  final AtomicLong skippedNanos = new AtomicLong();

  /** How far the wall clock of the servers is behind, so that their znodes look old. */
  volatile long earlierMillis;

  /** The build of each server, by its id. */
  IntFunction<StateVersions> builds = id -> StateVersions.OF_THIS_BUILD;

  /** Further header lines of each request. */
  String headers = "Host: localhost\r\n";

  record Reply(int status, String head, String body) {
    JsonNode json() {
      return ConsoleJson.read(body.getBytes(UTF_8), JsonNode.class);
    }

    String problem() {
      return json().path("detail").asText("");
    }
  }

  void start(int count, Object... settings) {
    List<Integer> ports = FreePorts.find(count);
    String members =
        IntStream.rangeClosed(1, count)
            .mapToObj(id -> id + "@127.0.0.1:" + ports.get(id - 1))
            .collect(Collectors.joining(","));
    NodeClock clock =
        new NodeClock() {
          @Override
          public long monotonicNanos() {
            return System.nanoTime() + skippedNanos.get();
          }

          @Override
          public long wallMillis() {
            return System.currentTimeMillis() - earlierMillis;
          }
        };
    for (int id = 1; id <= count; id++) {
      ServerConfig config =
          ServerConfig.of(
                  "server.id",
                  id,
                  "data.dir",
                  directory.resolve("server-" + id),
                  "peer.port",
                  ports.get(id - 1),
                  "client.port",
                  0,
                  "admin.port",
                  0,
                  "ensemble.servers",
                  members)
              .with(settings);
      servers.add(
          QuorateServer.start(
              config,
              new ServerOptions(
                  (where, cause) -> faults.add(where + ": " + cause),
                  new SimpleMeterRegistry(),
                  new NodeObserver() {},
                  UnaryOperator.identity(),
                  clock,
                  true,
                  builds.apply(id))));
    }
    Await.until("all servers to serve", () -> servers.stream().allMatch(QuorateServer::serves));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable client : clients) {
      client.close();
    }
    servers.forEach(QuorateServer::close);
    assertThat(faults).isEmpty();
  }

  String addressOf(int server) {
    return "127.0.0.1:" + servers.get(server - 1).clientAddress().getPort();
  }

  Quorate connect(String name) {
    return connect(QuorateClient.builder(addressOf(1)).clientName(name));
  }

  Quorate connect(QuorateClientBuilder builder) {
    Quorate quorate = Quorate.on(builder.build());
    clients.add(quorate.client());
    return quorate;
  }

  /** Returns the data of a request that must succeed. */
  JsonNode get(String method) {
    return dataOf(request(method, null));
  }

  JsonNode post(String method, Map<String, ?> body) {
    return dataOf(request(method, body));
  }

  private static JsonNode dataOf(Reply reply) {
    assertThat(reply.problem()).isEmpty();
    return reply.json().path("data");
  }

  Reply request(String method, @Nullable Map<String, ?> body) {
    String target = "/console/api/" + method;
    return body == null
        ? send("GET " + target, "", "")
        : send(
            "POST " + target,
            "Content-Type: application/json\r\n",
            new String(ConsoleJson.write(body), UTF_8));
  }

  /** Uses a socket, because HTTP clients do not let a test choose the host header. */
  Reply send(String line, String moreHeaders, String body) {
    return send(Objects.requireNonNull(servers.get(0).adminAddress()), line, moreHeaders, body);
  }

  Reply send(InetSocketAddress port, String line, String moreHeaders, String body) {
    try (Socket socket = new Socket(port.getAddress(), port.getPort())) {
      String length = "Content-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n";
      socket
          .getOutputStream()
          .write((line + " HTTP/1.1\r\n" + headers + moreHeaders + length + body).getBytes(UTF_8));
      String[] parts =
          new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      return new Reply(Integer.parseInt(parts[0].split(" ", 3)[1]), parts[0], parts[1]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Previews an edit and applies it. Returns the problem; empty if there is none. */
  String edit(String action, String path, String data) {
    return previewed(action, path, data).get().problem();
  }

  /** Returns the request that a browser sends after the preview. */
  Supplier<Reply> previewed(String action, String path, String data) {
    JsonNode preview = post("preview", Map.of("action", action, "path", path, "data", bytes(data)));
    if (preview.path("needsRelease").asBoolean()) {
      var edit =
          new ConfigReleases.Edit(
              path,
              preview.path("revision").asText(),
              action.equals("DELETE") ? null : bytes(data));
      return () -> published(Map.of("edits", List.of(edit)));
    }
    Map<String, Object> body = new HashMap<>(Map.of("path", path));
    if (action.equals("SET") || action.equals("CREATE")) {
      body.put("value", data);
    }
    if (action.equals("SET") || action.equals("DELETE")) {
      body.put("ifRevision", preview.path("revision").asText());
    }
    return permitted("v1/znodes/" + action.toLowerCase(Locale.ROOT), body);
  }

  /** Publishes, and returns the outcome or the failure. */
  Reply published(Map<String, ?> proposal) {
    Reply started = permitted("publish", proposal).get();
    if (started.status() != 200) {
      return started;
    }
    String status = "rollout?id=" + started.json().path("data").asText();
    Await.until(
        "an outcome",
        () -> !request(status, null).json().at("/data/outcome").asText().equals("running"));
    return request(status, null);
  }

  /** Enables editing, and returns a request with the permit. */
  Supplier<Reply> permitted(String method, Map<String, ?> body) {
    String permit = post("editing", Map.of()).path("permit").asText();
    return () ->
        send(
            "POST /console/api/" + method,
            "Content-Type: application/json\r\nQuorate-Permit: " + permit + "\r\n",
            new String(ConsoleJson.write(body), UTF_8));
  }

  /** Returns one field of each element of an array, such as {@code /owner/name}. */
  static List<String> each(JsonNode array, String pointer) {
    List<String> texts = new ArrayList<>();
    array.forEach(element -> texts.add(element.at(pointer).asText()));
    return texts;
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
