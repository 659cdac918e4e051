package io.quorate.samples.tour.app;

import com.sun.net.httpserver.HttpServer;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** One instance of a service that takes payments by HTTP. */
final class PayService implements Part {
  private static final String LOOPBACK = "127.0.0.1";

  @Override
  public void play(App app) throws InterruptedException {
    HttpServer server = serve(app.name());
    try (Registration me =
        app.recipes()
            .register(
                Checkout.SERVICE,
                Instance.at(LOOPBACK, server.getAddress().getPort()).id(app.name()))
            .start()) {
      app.awaitStop();
    } finally {
      server.stop(0);
    }
  }

  private static HttpServer serve(String name) {
    try {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getByName(LOOPBACK), 0), 0);
      byte[] answer = name.getBytes(StandardCharsets.UTF_8);
      server.createContext(
          "/",
          exchange -> {
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
          });
      server.start();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException("can't listen", e);
    }
  }
}
