package io.quorate.samples.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The client for the shell applies no write twice. The server is a proxy that loses the answer to
 * the first write. It reports that with 503, as Envoy does.
 */
@Tag("programs")
class RepeatedWritesTest {
  private static final String ANY_ANSWER =
      """
      {"revision":"1","value":"0","lease":"1","ttlMillis":600000,"znode":"/a","fencingToken":"1",\
      "safeForMillis":600000}\
      """;

  private final List<String> writes = new CopyOnWriteArrayList<>();
  private HttpServer proxy;
  private Examples examples;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", exchange -> answer(exchange, 200, ANY_ANSWER));
    proxy.createContext("/v1/config/set", this::write);
    proxy.start();
    examples = new Examples(directory, "127.0.0.1:" + proxy.getAddress().getPort());
  }

  @AfterEach
  void stop() {
    examples.close();
    proxy.stop(0);
  }

  private void write(HttpExchange exchange) throws IOException {
    writes.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    switch (writes.size()) {
      case 1 -> answer(exchange, 503, "upstream reset");
      case 2 -> answer(exchange, 409, "{\"code\":\"revision-mismatch\",\"detail\":\"\"}");
      default -> answer(exchange, 200, ANY_ANSWER);
    }
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Test
  void repetitionMeetsAConflict_updateDoesNotAddAgain() throws Exception {
    assertThat(examples.start(Language.SHELL, "update").awaitEnd())
        .anyMatch(line -> line.contains("outcome-unknown"));
    assertThat(writes).hasSize(2);
  }

  @Test
  void writeWithoutACondition_isNotRepeated() throws Exception {
    assertThat(
            examples.startCopy(Language.SHELL, "update", ", ifRevision: .revision", "").awaitEnd())
        .anyMatch(line -> line.contains("outcome-unknown"));
    assertThat(writes).singleElement().asString().doesNotContain("ifRevision");
  }

  @Test
  void lockHolder_repeatsItsWriteWithACondition() throws Exception {
    Examples.awaitSuccess(examples.startLock(Language.SHELL, "/lock", 1));

    assertThat(writes).hasSize(3).allMatch(body -> body.contains("ifRevision"));
  }
}
