package io.quorate.server.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.internal.protocol.Places;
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
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goal: no writer leaves a tenant's document shared, whichever of the two comes first. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantDocumentsTest {
  private static final String ADD = "tenant add billing --owner user:billing";
  private static final String SECRET = "sesame";

  enum Writer {
    CONFIG_SET,
    CONFIG_APPLY,
    CREATE,
    SET,
    DRAFT,
    CONFIG,
    CONFIG_TREE,
    HTTP_CONFIG_SET,
    HTTP_CREATE
  }

  private Path directory;
  private EmbeddedEnsemble ensemble;
  private int environments;
  private String namespace;
  private QuorateClient admin;
  private QuorateClient billing;
  private QuorateClient shipping;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    List<String> users =
        Stream.of("admin", "billing", "shipping").map(it -> Users.tokenLine(it, it)).toList();
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .setting("auth.users.file", Files.write(directory.resolve("users"), users).toString())
            .setting("auth.required", "on")
            .setting("auth.admins", "user:admin")
            .start();
  }

  @AfterAll
  void stop() {
    ensemble.close();
  }

  @BeforeEach
  void newEnvironment() {
    namespace = "/environment" + ++environments;
    succeed("tenant add shipping --owner user:shipping");
    admin = client("admin");
    billing = client("billing");
    shipping = client("shipping");
  }

  @AfterEach
  void closeClients() {
    List.of(admin, billing, shipping).forEach(QuorateClient::close);
  }

  private QuorateClient client(String user) {
    return ensemble.clientBuilder(user).credential("token", user).namespace(namespace).build();
  }

  private CommandRun run(String line) {
    return CommandRun.of(
        ensemble.connectString() + namespace, (line + " --auth token:admin").split(" "));
  }

  private String succeed(String line) {
    CommandRun run = run(line);
    assertThat(run.exitCode()).as("%s: %s%s", line, run.out(), run.err()).isZero();
    return run.out();
  }

  /** Returns the reason for a refusal, or else an empty text. */
  private String write(Writer writer, String key) throws Exception {
    String path = "/config/" + key;
    Quorate quorate = Quorate.on(admin);
    try {
      switch (writer) {
        case CONFIG_SET, CREATE, SET, CONFIG_APPLY -> {
          CommandRun run = run(commandOf(writer, key));
          return run.exitCode() == 0 ? "" : run.err();
        }
        case DRAFT ->
            quorate.releases("/config").draft().put(key, SECRET.getBytes(UTF_8)).publish();
        case CONFIG -> quorate.config(path, Codec.TEXT).set(SECRET);
        case CONFIG_TREE -> quorate.configTree("/config").update(Map.of(key, SECRET));
        case HTTP_CONFIG_SET -> {
          return post("config/set", path, "");
        }
        case HTTP_CREATE -> {
          return post("znodes/create", path, ", \"parents\": true");
        }
      }
      return "";
    } catch (QuorateException e) {
      return e.getMessage();
    }
  }

  private String commandOf(Writer writer, String key) throws IOException {
    Path folder = directory.resolve("repository" + environments);
    Files.createDirectories(folder.resolve(key).getParent());
    Files.writeString(folder.resolve(key), SECRET);
    String arguments = " /config/" + key + " " + SECRET;
    return switch (writer) {
      case CONFIG_SET -> "config set" + arguments;
      case CREATE -> "create -p" + arguments;
      case SET -> "set -p" + arguments;
      default -> "config apply " + folder;
    };
  }

  private String post(String endpoint, String path, String more) throws Exception {
    String body =
        "{\"path\": \"%s\", \"value\": \"%s\"%s}".formatted(namespace + path, SECRET, more);
    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(
                        URI.create("http://" + ensemble.connectString() + "/v1/" + endpoint))
                    .version(HttpClient.Version.HTTP_1_1)
                    .header("Authorization", "Bearer admin")
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build(),
                HttpResponse.BodyHandlers.ofString());
    return response.statusCode() == 200 ? "" : response.body();
  }

  private void assertPrivate(String key) throws InterruptedException {
    String path = "/config/" + key;
    billing.sync();
    assertThat(billing.get(path).data()).isEqualTo(SECRET.getBytes(UTF_8));
    assertThatThrownBy(() -> shipping.get(path)).isInstanceOf(NoAuthException.class);
    assertThat(Quorate.on(shipping).releases("/config").list())
        .noneMatch(release -> release.keys().contains(key));
  }

  @ParameterizedTest
  @EnumSource
  void documentAfterItsTenant_isPrivate_orRefusedUntilTheProfilesAreKnown(Writer writer)
      throws Exception {
    succeed(ADD);
    for (String key : List.of("billing.yml", "billing,prod/application.yml")) {
      assertThat(write(writer, key)).isEmpty();
      assertPrivate(key);
    }
    assertThat(write(writer, "billing-prod.yml")).contains("tenant billing", "--profiles");
    assertThat(admin.exists("/config/billing-prod.yml")).isEmpty();

    succeed(ADD + " --profiles prod,staging");

    assertThat(write(writer, "billing-prod.yml")).isEmpty();
    assertPrivate("billing-prod.yml");
    assertThat(write(writer, "billing-api.yml")).isEmpty();
    assertThat(shipping.get("/config/billing-api.yml").data()).isNotEmpty();
  }

  @Test
  void tenantAfterItsDocuments_isRefusedUntilTheirOwnersAreKnown() throws Exception {
    for (String key : List.of("billing.yml", "billing-prod.yml", "billing-api.yml")) {
      write(Writer.DRAFT, key);
    }
    assertThat(run(ADD).err()).contains("billing-api.yml", "--profiles", "Nothing was changed");
    succeed("tenant add billing-api --owner user:shipping");
    assertThat(run(ADD).err()).contains("billing-prod.yml");

    assertThat(succeed(ADD + " --profiles prod")).containsPattern("profile +prod");

    assertPrivate("billing.yml");
    assertPrivate("billing-prod.yml");
    assertThatThrownBy(() -> billing.get("/config/billing-api.yml"))
        .isInstanceOf(NoAuthException.class);
    succeed("tenant delete billing");
    assertThatThrownBy(() -> billing.get("/config/billing-prod.yml"))
        .isInstanceOf(NoAuthException.class);
  }

  @Test
  void deletedDocument_hidesItsHistory_andReturnsPrivate() throws Exception {
    write(Writer.DRAFT, "billing.yml");
    Releases releases = Quorate.on(admin).releases("/config");
    long stored = releases.newest();
    long deleted = releases.draft().delete("billing.yml").publish().orElseThrow().number();

    succeed(ADD);

    assertThatThrownBy(
            () -> Quorate.on(shipping).releases("/config").valueAt("billing.yml", stored))
        .isInstanceOf(NoAuthException.class);
    releases.undo(deleted).publish();
    assertPrivate("billing.yml");
  }

  @Test
  void proposalOfANewDocument_isPrivate_alsoUnderAPolicy() throws Exception {
    succeed("config set /config/application.yml {}");
    succeed("config adopt /config");
    succeed("config policy /config --stages 1 --observe 0s --approval");
    succeed(ADD + " --profiles prod");
    Releases releases = Quorate.on(admin).releases("/config");

    Rollout rollout =
        releases
            .draft()
            .put("billing-prod.yml", SECRET.getBytes(UTF_8))
            .rollout()
            .withoutEvidence("/config/billing-prod.yml")
            .start();
    ensemble.await(
        "the first stage",
        () ->
            List.of(RolloutStatus.Phase.WAITING, RolloutStatus.Phase.ENDED)
                .contains(rollout.status().phase()));

    String proposal =
        new Places(namespace).entry("/config/billing-prod.yml", rollout.status().id());
    assertThat(billing.get(proposal).data()).endsWith(SECRET.getBytes(UTF_8));
    assertThatThrownBy(() -> shipping.get(proposal)).isInstanceOf(NoAuthException.class);
    rollout.abort();
  }

  @Test
  void valueThatWasDeletedBeforeTheTenantCame_isPrivateAfterARollback() throws Exception {
    succeed("config set /config/billing/db/password sesame");
    succeed("config delete /config/billing/db/password");
    succeed(ADD);
    Releases releases = Quorate.on(admin).releases("/config");

    succeed("config rollback /config " + releases.list().get(0).number() + " --undo");

    assertThat(billing.get("/config/billing/db/password").data()).asString().isEqualTo("sesame");
    assertThatThrownBy(() -> shipping.get("/config/billing/db/password"))
        .isInstanceOf(NoAuthException.class);
  }

  @Test
  void documentsInOtherFormats_arePrivateToo() throws Exception {
    succeed(ADD);

    for (String path :
        List.of("/config/billing.json", "/config/billing.YML", "/config/billing.env")) {
      succeed("config set " + path + " {}");
      assertThatThrownBy(() -> shipping.get(path)).isInstanceOf(NoAuthException.class);
    }
  }

  @Test
  void folderOfATenant_cannotBeDeletedWithoutIt() {
    succeed(ADD);

    for (String path : List.of("/config/billing", "/config")) {
      assertThat(run("delete -r " + path).err())
          .contains("the tenant billing private, and nothing");
    }
    succeed("tenant remove billing");
    succeed("config set /config/billing/key value");
    succeed("delete -r /config/billing");
  }

  /** An older build, or a client of ZooKeeper, has stored these. */
  @Test
  void sharedDocuments_areListed_andGetNoNewValue_untilTheTenantIsAddedAgain() throws Exception {
    succeed(ADD);
    admin.create("/config/billing.yml", new byte[1]);
    admin.create("/config/billing-prod.yml", new byte[1]);

    for (String command : List.of("status", "config status")) {
      assertThat(succeed(command))
          .contains(
              "Shared: /config/billing.yml belongs", "Shared: /config/billing-prod.yml can be");
    }
    assertThat(write(Writer.CONFIG_SET, "billing.yml")).contains("tenant add billing");

    succeed(ADD + " --profiles prod");
    assertThat(succeed("status") + succeed("config status")).doesNotContain("Shared");
    assertThat(write(Writer.CONFIG_SET, "billing.yml")).isEmpty();
    assertPrivate("billing.yml");
  }
}
