package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.Secrets;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.faults.CapturedLog;
import io.quorate.server.security.Users;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.util.Throwables;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: a secret is readable only in the application. Method: stores, reads, rejects, changes and
 * rolls back a secret, and then searches every copy and answer. The same run without encryption
 * shows that the search works.
 */
@Tag("slow")
class SecretLeakTest {
  private static final String SECRET = "correctHorseBattery";
  private static final String TOKEN = "token-of-ops";
  private static final String DOCUMENT = "/config/shop/db.json";
  private static final String VALUE = "/config/shop/password";
  private static final Path CONSOLE_API =
      Path.of("../console/src/main/java/io/quorate/server/console/Api.java");

  record Database(String password) {}

  record Mistyped(int password) {}

  record Strict(String password) {
    Strict {
      if (!password.isEmpty()) {
        throw new IllegalArgumentException("weak: " + password);
      }
    }
  }

  @TempDir Path directory;
  private final Map<String, String> places = new ConcurrentHashMap<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private String address = "127.0.0.1:1";

  @BeforeEach
  void createKeyAndUser() throws IOException {
    Files.writeString(directory.resolve("token"), TOKEN);
    Files.writeString(directory.resolve("users"), Users.tokenLine("ops", TOKEN));
    run("config", "keygen", file("key"));
  }

  @Test
  void encryptedSecret_isNowhere() throws Exception {
    CommandRun encrypt =
        CommandRun.withInput(SECRET, address, "config", "encrypt", "--to", file("key.pub"));
    assertThat(leaksOf(encrypt.out().strip())).isEmpty();
  }

  /** alibaba/nacos#13323: the local copy had the plain text. The audit log never has values. */
  @Test
  void plainSecret_isFound() throws Exception {
    assertThat(leaksOf(SECRET))
        .containsExactlyInAnyOrder(
            "data", "backup", "export", "copy", "log", "errors", "commands", "http", "console");
  }

  private List<String> leaksOf(String stored) throws Exception {
    int port = FreePorts.find(1).get(0);
    ServerConfig config =
        ServerConfig.of("server.id", 1, "data.dir", file("data"), "peer.port", port)
            .with("ensemble.servers", "1@127.0.0.1:" + port, "client.port", 0, "admin.port", 0)
            .with("auth.users.file", file("users"), "auth.operators", "user:ops")
            .with("audit.file", file("audit"), "audit.reads", "on");
    try (CapturedLog log = new CapturedLog()) {
      try (QuorateServer server =
          QuorateServer.start(
              config, ServerOptions.of((where, cause) -> note(cause), new SimpleMeterRegistry()))) {
        Await.until("the server", server::serves);
        address = "127.0.0.1:" + server.clientAddress().getPort();
        String admin =
            "http://127.0.0.1:" + Objects.requireNonNull(server.adminAddress()).getPort();
        try (Quorate quorate = Quorate.connect(address)) {
          quorate
              .keepLocalCopy(directory.resolve("copy"))
              .decryptWith(Secrets.read(directory.resolve("key")));
          use(quorate, stored);
          for (String path : List.of("/config", DOCUMENT, VALUE)) {
            ask(
                admin,
                Map.of(
                    "path",
                    path,
                    "root",
                    "/config",
                    "release",
                    "1",
                    "application",
                    "shop",
                    "service",
                    "shop",
                    "q",
                    "shop",
                    "zxid",
                    String.valueOf(quorate.client().get(path).stat().mzxid())));
          }
        }
        write(admin, stored);
        run("config", "get", DOCUMENT);
        run("config", "history");
        run("config", "show", "/config", "1");
        run("config", "export", file("export"));
        run("get", DOCUMENT);
        run("get", VALUE);
        run("backup", admin, file("backup"), "--token-file", file("token"));
      }
      note("log", log.text());
    }
    for (String place : List.of("data", "backup", "export", "copy", "audit")) {
      assertThat(contentOf(place)).as(place).contains("password");
      note(place, contentOf(place));
    }
    return places.entrySet().stream()
        .filter(place -> encodings().anyMatch(place.getValue()::contains))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void use(Quorate quorate, String stored) throws InterruptedException {
    run("config", "set", DOCUMENT, "{\"password\": \"" + stored + "\"}");
    run("config", "set", VALUE, stored);
    Config<Database> config = quorate.config(DOCUMENT, Json.of(Database.class)).start();
    ConfigTree tree = quorate.configTree("/config/shop").start();
    config.await(EmbeddedEnsemble.WAIT_TIMEOUT);
    tree.await(EmbeddedEnsemble.WAIT_TIMEOUT);
    assertThat(List.of(config.get(), tree.bind(Database.class))).containsOnly(new Database(SECRET));
    note("errors", config + " " + tree + " " + tree.get());

    for (Config<?> rejecting :
        List.of(
            quorate.config(DOCUMENT, Json.of(Mistyped.class)),
            quorate.config(VALUE, Json.of(Database.class)),
            quorate.config(VALUE, Codec.TEXT).validate(Strict::new))) {
      rejecting.start();
      Await.until("a problem", () -> rejecting.problem().isPresent());
      note(catchThrowable(rejecting::get));
      note(catchThrowable(() -> rejecting.update(same -> same)));
    }
    Await.until(
        "the rejections",
        () ->
            quorate.releases("/config").readersAsync().join().stream()
                    .filter(it -> !it.reason().isEmpty())
                    .count()
                == 3);
    run(ExitCodes.FAILED, "config", "status", "--json");
    note(catchThrowable(() -> tree.bind(Mistyped.class)));
    note(catchThrowable(() -> tree.bind(Strict.class)));
    note(catchThrowable(() -> config.set(config.get())));
    note(catchThrowable(() -> config.update(same -> same)));
    note(catchThrowable(() -> tree.update(tree.get().values())));

    run(ExitCodes.STORED_BUT_FAILED, "config", "set", VALUE, "other", "--force", "--deadline=1m");
    Await.until("the change", () -> tree.get("password").equals(Optional.of("other")));
    run(ExitCodes.FAILED, "config", "rollback", "/config", "2", "--json", "--deadline=1m");
    run(
        ExitCodes.STORED_BUT_FAILED,
        "config",
        "rollback",
        "/config",
        "2",
        "--force",
        "--deadline=1m");
    Await.until("the rollback", () -> tree.get("password").equals(Optional.of(SECRET)));
  }

  /** Takes the endpoints from the description and the source, so that it covers new ones. */
  private void ask(String admin, Map<String, String> parameters) throws Exception {
    JsonNode api = new ObjectMapper().readTree(get("http://" + address + "/v1/openapi.json"));
    for (Map.Entry<String, JsonNode> operation : api.path("paths").properties()) {
      StringJoiner query = new StringJoiner("&", "?", "");
      for (JsonNode parameter : operation.getValue().at("/get/parameters")) {
        String name =
            parameter.path("name").asText(parameter.path("$ref").asText().replaceAll(".*/", ""));
        if (parameters.containsKey(name)) {
          query.add(name + "=" + parameters.get(name));
        }
      }
      note("http", get("http://" + address + operation.getKey() + query));
    }
    note("http", get(admin + "/metrics") + get(admin + "/status") + get(admin + "/ready"));
    String query =
        parameters.entrySet().stream().map(Object::toString).collect(Collectors.joining("&"));
    Matcher method =
        Pattern.compile("(?:case |equals\\()\"([a-z]+)\"").matcher(Files.readString(CONSOLE_API));
    while (method.find()) {
      note("console", get(admin + "/console/api/" + method.group(1) + "?" + query));
    }
  }

  /** Collects the answers to changes, including refused ones. */
  private void write(String admin, String stored) throws Exception {
    String api = "http://" + address + "/v1/config/";
    String broken = "{\"password\": \"" + stored + "\",}";
    assertThat(post("http", api + "set", Map.of("path", DOCUMENT, "value", broken)))
        .contains("column");
    assertThat(
            post(
                "http",
                api + "publish",
                Map.of("path", "/config", "values", Map.of("copy", Map.of("value", stored)))))
        .contains("\"changed\":true");
    assertThat(
            post(
                "console",
                admin + "/console/api/review",
                Map.of("root", "/config", "rollbackTo", 1)))
        .contains("shop/password");
    assertThat(
            post(
                "console",
                admin + "/console/api/check",
                Map.of("path", DOCUMENT, "data", broken.getBytes(UTF_8))))
        .contains("column");
    assertThat(post("http", api + "rollback", Map.of("path", "/config", "release", 2)))
        .contains("\"changed\":true");
  }

  private String post(String place, String url, Map<String, ?> body) throws Exception {
    String answer =
        send(
            HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        new ObjectMapper().writeValueAsString(body))));
    note(place, answer);
    return answer;
  }

  private String get(String url) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(URI.create(url)));
  }

  private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> answer =
        http.send(
            request.header("Authorization", "Bearer " + TOKEN).build(),
            HttpResponse.BodyHandlers.ofString());
    return answer.body() + answer.headers().map();
  }

  /** Returns the secret as text, in hex, and in Base64 at each of the three alignments. */
  private static Stream<String> encodings() {
    byte[] bytes = SECRET.getBytes(UTF_8);
    return Stream.concat(
        Stream.of(SECRET, HexFormat.of().formatHex(bytes)),
        Stream.of(0, 1, 2)
            .map(at -> Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes, at, at + 15))));
  }

  private String contentOf(String name) {
    StringBuilder content = new StringBuilder();
    try (Stream<Path> files = Files.walk(directory.resolve(name))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        content.append(Files.readString(file, ISO_8859_1));
      }
    } catch (IOException | UncheckedIOException e) {
      return ""; // The server has just renamed a file. Each caller expects some content.
    }
    return content.toString();
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private void run(String... words) {
    run(ExitCodes.OK, words);
  }

  private void run(int exitCode, String... words) {
    CommandRun run = CommandRun.of(address, words);
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
    note("commands", run.out() + run.err());
  }

  private void note(@Nullable Throwable failure) {
    if (failure != null) {
      note("errors", Throwables.getStackTrace(failure));
    }
  }

  private void note(String place, String text) {
    places.merge(place, text, String::concat);
  }
}
