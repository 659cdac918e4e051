package io.quorate.spring.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A registered HTTP server that answers with its id. The ids "breaks" and "busy" fail instead. */
final class Backend implements AutoCloseable {
  final List<String> requests = new CopyOnWriteArrayList<>();

  /** The response to a path that ends in /stream is incomplete until this future completes. */
  final CompletableFuture<Boolean> endOfStream = new CompletableFuture<>();

  final Registration registration;
  private final HttpServer server;
  private final String id;

  Backend(QuorateClient client, String service, String id) throws IOException {
    this.id = id;
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::answer);
    server.start();
    int port = id.equals("dead") ? 1 : server.getAddress().getPort();
    registration =
        Quorate.on(client)
            .register(service, Instance.at("127.0.0.1", port).id(id).with("version", id))
            .start();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.add(
          exchange.getRequestMethod()
              + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      if (id.equals("breaks")) {
        return;
      }
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(id.equals("busy") ? 503 : 200, 0);
      exchange.getResponseBody().write(id.getBytes(UTF_8));
      if (exchange.getRequestURI().getPath().endsWith("/stream")) {
        exchange.getResponseBody().flush();
        endOfStream.join();
      }
    }
  }

  @Override
  public void close() {
    endOfStream.complete(true);
    registration.close();
    server.stop(0);
  }
}
