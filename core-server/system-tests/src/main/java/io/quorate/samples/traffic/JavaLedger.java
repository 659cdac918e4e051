package io.quorate.samples.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.RequestCounts;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The ledger in plain Java. {@link EvidenceMain} has its rules. */
final class JavaLedger {
  private final AtomicLong served = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final Quorate quorate;
  private final ConfigTree own;
  private final Config<String> shared;

  private JavaLedger(Quorate quorate, String application) {
    this.quorate = quorate.countRequests(() -> new RequestCounts(served.get(), failed.get()));
    this.own = quorate.configTree("/config/" + application);
    this.shared = quorate.config("/config/application.properties", Codec.TEXT).start();
    own.validate(values -> parseNumber(values.get("limit").orElseThrow()))
        .health(() -> limit() >= 0)
        .start();
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    String host = System.getenv("HOST");
    QuorateClient client =
        QuorateClient.builder(System.getenv("QUORATE_CONNECT"))
            .tokenFile(Path.of(System.getenv("QUORATE_TOKEN_FILE")))
            .clientName(host)
            .build();
    Quorate quorate =
        Quorate.on(client).identify(System.getenv("APPLICATION"), Map.of("host", host));
    JavaLedger ledger = new JavaLedger(quorate, System.getenv("APPLICATION"));
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  quorate.close();
                  client.close();
                }));
    ledger.own.await(Duration.ofMinutes(1));
    ledger.shared.await(Duration.ofMinutes(1));
    String[] database = ledger.own.get("database").orElseThrow().split(":", -1);
    new Socket(database[0], Integer.parseInt(database[1])).close();
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 0);
    server.createContext("/", ledger::answer);
    server.start();
  }

  private static int parseNumber(String text) {
    if (text.equals("666")) {
      System.out.println("DIES");
      Runtime.getRuntime().halt(3);
    }
    return Integer.parseInt(text);
  }

  private int limit() {
    return parseNumber(own.get("limit").orElseThrow());
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    if (path.equals("/ready")) {
      send(exchange, quorate.isReady() ? 200 : 503, "");
      return;
    }
    served.incrementAndGet();
    if (path.equals("/export")) {
      send(exchange, 200, own.get("export").orElseThrow());
      return;
    }
    int limit = limit();
    failed.addAndGet(limit > 0 ? 0 : 1);
    send(
        exchange,
        limit > 0 ? 200 : 500,
        "limit=%d banner=%s %s".formatted(limit, own.get("banner").orElse("none"), shared.get()));
  }

  private static void send(HttpExchange exchange, int status, String body) throws IOException {
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.close();
  }
}
