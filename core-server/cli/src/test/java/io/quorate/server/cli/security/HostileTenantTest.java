package io.quorate.server.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuotaExceededException;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Attachments;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a tenant pays for its reports, and cannot write them in the name of another.
 *
 * <p>Method: the tenant shop attacks the tenant billing at a secured server with little memory.
 */
@Tag("slow")
class HostileTenantTest {
  private static final String LIMIT = "/config/billing/limit";
  private static final String CALLER =
      "{\"name\":\"billing\",\"zxid\":0,\"busy\":[%s1],\"delayMillis\":0}";
  private static final String READER =
      "{\"name\":\"%s\",\"application\":\"a\",\"labels\":{},\"keys\":[\"\"],\"deep\":true,\"host\":\"\",\"condition\":{\"release\":0,\"state\":\"applied\",\"reason\":\"\",\"unprovenKeys\":[]},\"rollout\":\"\",\"answers\":[]}";

  private EmbeddedEnsemble ensemble;
  private QuorateClient shop;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    List<String> users =
        Stream.of("admin", "shop", "billing").map(it -> Users.tokenLine(it, it)).toList();
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .setting("auth.users.file", Files.write(directory.resolve("users"), users).toString())
            .setting("auth.required", "on")
            .setting("auth.admins", "user:admin")
            .setting("limits.memory.budget", "128MiB")
            .start();
    run("tenant add shop --owner user:shop --bytes 1MiB");
    run("tenant add billing --owner user:billing");
    run("config set " + LIMIT + " 1");
    shop = connect("shop", "shop");
  }

  @AfterEach
  void stop() {
    ensemble.close();
  }

  private QuorateClient connect(String user, String name) {
    return ensemble.client(ensemble.clientBuilder(name).credential("token", user));
  }

  private CommandRun run(String line) {
    return CommandRun.withInput(
        "", ensemble.connectString(), (line + " --auth token:admin").split(" "));
  }

  /** Files reports until the servers refuse one, and returns the size of their data. */
  private long fill(Attachments topic, String subject, String report) throws InterruptedException {
    byte[] data = report.getBytes(UTF_8);
    long bytes = 0;
    for (int batch : List.of(50, 1)) {
      try {
        while (true) {
          long first = bytes;
          shop.multi(
              IntStream.range(0, batch)
                  .mapToObj(
                      i ->
                          Op.create(
                              topic.entry(subject, first + "-" + i), data, CreateMode.EPHEMERAL))
                  .toList());
          bytes += (long) batch * data.length;
        }
      } catch (QuotaExceededException e) {
        // The next batch is smaller.
      }
    }
    return bytes;
  }

  private void follow(QuorateClient client, String path) {
    Quorate.on(client)
        .config(path, Integer.class)
        .validate(value -> assertThat(value).as("the limit").isPositive())
        .start();
    ensemble.await(
        "the report", () -> client.existsAsync(Topics.READERS.folder(path)).join().isPresent());
  }

  @Test
  void reportsOfATenant_areBounded_andTenantListShowsThem() throws Exception {
    long bytes = 0;
    for (String subject : List.of("/shop", "/config", "/services/shop")) {
      bytes += fill(Topics.CALLERS, subject, "x".repeat(16_000));
      bytes += fill(Topics.READERS, subject, "x".repeat(16_000));
    }

    assertThat(bytes).isBetween(12L << 20, 16L << 20);
    JsonNode shown = new JsonMapper().readTree(run("tenant show shop --json").out());
    assertThat(shown.path("bytes").asLong()).isZero();
    assertThat(shown.path("attachedBytes").asLong()).isBetween(bytes, 16L << 20);
    assertThat(run("tenant list").out())
        .contains("ATTACHED")
        .containsPattern("shop .* " + shown.path("attachedBytes") + " ");
  }

  @Test
  void fullQuota_silencesNoReader() throws Exception {
    run("config set /shop/limit 1");
    run("tenant add shop --owner user:shop --bytes 1");
    assertThatThrownBy(() -> shop.create("/shop/more", new byte[1]))
        .isInstanceOf(QuotaExceededException.class);

    follow(shop, "/shop/limit");

    CommandRun refused = run("config set /shop/limit 0");
    assertThat(refused.out() + refused.err()).contains("shop [user:shop]", "is invalid");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 15_000})
  void fullRoomOfANeighbour_turnsNoRolloutOff(int nameChars) throws Exception {
    fill(Topics.READERS, "/config", READER.formatted("n".repeat(nameChars)));
    QuorateClient billing = connect("billing", "billing-1");
    // The reports of a Spring application are about the whole shared folder too.
    assertThat(
            billing.create(
                Topics.READERS.entry("/config", "own"),
                READER
                    .formatted("n".repeat(15_800))
                    .replace("[\"\"]", "[\"other\"]")
                    .getBytes(UTF_8),
                CreateMode.EPHEMERAL))
        .isNotNull();
    follow(billing, LIMIT);

    CommandRun refused = run("config set " + LIMIT + " 0");
    HttpResponse<String> answer =
        post("admin", "config/set", "{'path':'%s','value':'0','ask':true}".formatted(LIMIT)).join();

    assertThat(refused.out() + refused.err()).contains("billing-1 [user:billing]", "is invalid");
    assertThat(answer.body()).contains("billing-1 [user:billing]", "is invalid");
    assertThat(run("config get " + LIMIT).out()).isEqualTo("1\n");
  }

  @Test
  void fullRoomOfANeighbour_turnsNoConfirmedDrainOff() throws Exception {
    String confirmed =
        CALLER.formatted("1,".repeat(7_950)).replace("\"zxid\":0", "\"zxid\":" + Long.MAX_VALUE);
    fill(Topics.CALLERS, "/services/billing", confirmed);
    fill(Topics.CALLERS, "/services", "x");
    QuorateClient billing = connect("billing", "billing-1");
    billing.create(
        "/services/billing/i",
        "{\"address\":\"h\",\"port\":1}".getBytes(UTF_8),
        CreateMode.EPHEMERAL);
    billing.create(
        Topics.CALLERS.entry("/services/billing", "own"),
        CALLER.formatted("").getBytes(UTF_8),
        CreateMode.EPHEMERAL);

    HttpResponse<String> answer =
        post(
                "billing",
                "services/traffic/drain",
                "{'service':'billing','id':'i','reason':'r','waitMillis':5000}")
            .join();

    assertThat(answer.body()).contains("\"unconfirmed\":[\"billing [user:billing]\"]");
  }

  @Test
  void refusal_namesTheLoginOfItsAuthor() throws Exception {
    run("config set /config/shared 1");
    follow(connect("shop", "billing [user:billing]"), "/config/shared");

    CommandRun refused = run("config set /config/shared 0");

    assertThat(refused.out() + refused.err())
        .contains("[user:shop]")
        .doesNotContain("[user:billing]");
    assertThat(run("config status /config/shared").out()).contains("[user:shop]");
  }

  private CompletableFuture<HttpResponse<String>> post(String user, String operation, String json) {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://" + ensemble.connectString() + "/v1/" + operation))
            .header("Authorization", "Bearer " + user)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
            .build();
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .build()
        .sendAsync(request, HttpResponse.BodyHandlers.ofString());
  }
}
