package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page for configuration. The comments name reports about other products. */
@Tag("slow")
class ConfigurationTest extends ConsoleFixture {
  private String text(String path) {
    return get("value?path=" + path).path("text").asText();
  }

  /** Begins an edit at the present revision. A null text deletes. */
  private ConfigReleases.Edit edited(String path, @Nullable String text) {
    return new ConfigReleases.Edit(
        path,
        get("value?path=" + path).path("revision").asText(),
        text == null ? null : bytes(text));
  }

  private String publish(ConfigReleases.Edit... edits) {
    return published(Map.of("edits", edits, "message", "why")).problem();
  }

  /** A rollback to the first version deleted the value in alibaba/nacos#434 and #7676. */
  @Test
  void rollback_restoresAWholeRelease_asItWasReviewed() throws InterruptedException {
    start(1);
    assertThat(publish(edited("/t/config/a", "1"), edited("/t/config/b", "{cipher}abc"))).isEmpty();
    assertThat(
            publish(
                edited("/t/config/a", "2"), edited("/t/config/b", null), edited("/t/config/c", "")))
        .isEmpty();
    assertThat(each(get("release?root=/t/config&number=2").path("changes"), "/kind"))
        .containsExactly("change", "delete", "create");
    assertThat(each(get("summary").path("configRoots"), "")).containsExactly("/t/config");

    Map<String, Object> rollback = new HashMap<>(Map.of("root", "/t/config", "rollbackTo", 1));
    rollback.put("newest", post("review", rollback).path("newest"));
    connect("plain").client().set("/t/config/a", bytes("3"));
    assertThat(published(rollback).status()).isEqualTo(409);
    assertThat(request("review", Map.of("root", "/t/config", "undo", 2)).status()).isEqualTo(409);
    JsonNode review = post("review", rollback);
    assertThat(each(review.at("/changes/0/difference"), "")).contains("-3", "+1");
    rollback.put("newest", review.path("newest"));
    assertThat(request("publish", rollback).problem()).contains("Editing is not enabled");
    assertThat(published(rollback).problem()).isEmpty();

    assertThat(each(get("configuration?root=/t/config").path("values"), "/key"))
        .map(key -> text("/t/config/" + key))
        .containsExactly("1", "{cipher}abc");
    assertThat(each(get("releases?root=/t/config"), "/isOutside"))
        .containsExactly("false", "true", "false", "false");
    assertThat(each(get("releases?root=/t/config"), "/message"))
        .startsWith("Roll back to release 1");

    assertThat(published(Map.of("root", "/t/config/a", "rollbackTo", 2, "newest", 4)).problem())
        .isEmpty();
    assertThat(text("/t/config/a") + text("/t/config/b")).isEqualTo("2{cipher}abc");
  }

  /** See alibaba/nacos#7945, #10460 and #11776, and apolloconfig/apollo#4885 and #5226. */
  @Test
  void editOfAnOldPage_overwritesNothing() {
    start(1);
    for (String theirs : List.of("created", "changed", "")) {
      ConfigReleases.Edit mine = edited("/config/a", "mine");
      assertThat(publish(edited("/config/a", theirs.isEmpty() ? null : theirs))).isEmpty();
      assertThat(publish(edited("/config/b", "x"), mine))
          .contains("Somebody has changed /config/a");
    }
    assertThat(get("configuration").path("values")).isEmpty();
  }

  /** Wrong indentation passed in alibaba/nacos#2668, and a duplicate key in #10416. */
  @Test
  void noEditor_bypassesTheSyntaxCheckOrTheHistory() throws InterruptedException {
    start(1);
    for (String broken : List.of("a: 1\n  b: 2", "a: 1\na: 2")) {
      assertThat(
              post("check", Map.of("path", "/config/a.yml", "data", bytes(broken)))
                  .at("/0/line")
                  .asInt())
          .isEqualTo(2);
      assertThat(publish(edited("/config/a.yml", broken))).contains("line 2");
    }
    Quorate app = connect("app");
    for (String path : List.of("/config/limits", "/app/limits", "/limits")) {
      app.config(path, Codec.TEXT).set("{\"max\":1}");
      assertThat(edit("SET", path, "{\"max\":200,}")).contains("line 1, column");
      for (String plain : List.of("create", "set", "delete")) {
        assertThat(permitted("v1/znodes/" + plain, Map.of("path", path)).get().problem())
            .contains("only in a release");
      }
      assertThat(edit("SET", path, "{\"max\":2}")).isEmpty();
      assertThat(edit("DELETE", path, "")).isEmpty();
      assertThat(each(get("releases?root=" + path), "/isOutside"))
          .containsExactly("false", "false", "false");
    }
  }

  @Test
  void sources_areListedInTheOrderOfTheirPriority() {
    start(1);
    assertThat(
            publish(
                Stream.of(
                        "application-eu-west.yml",
                        "limits",
                        "shop,prod/db/url",
                        "vets-service.yml",
                        "vets-service-dev.yml",
                        "web-eu-west.yml")
                    .map(key -> edited("/config/" + key, "a: 1"))
                    .toArray(ConfigReleases.Edit[]::new)))
        .isEmpty();

    assertThat(each(get("sources?application=shop&profiles=prod,eu-west").path("values"), "/key"))
        .containsExactly("application-eu-west.yml", "shop,prod/db/url");
  }

  @Test
  void wrongProposal_isNoFaultOfTheServer() {
    start(1);
    List<Map<String, ?>> proposals =
        List.of(
            Map.of(),
            Map.of("undo", 1),
            Map.of("edits", List.of(edited("/a", "")), "staging", Map.of("steps", "%s")),
            Map.of(
                "edits", List.of(edited("/a", "")), "staging", Map.of("steps", "1", "seconds", -1)),
            Map.of("root", "/config", "undo", 7),
            Map.of("root", "/config", "rollbackTo", -1),
            Map.of("edits", List.of(Map.of())),
            Map.of("edits", List.of(edited("/a", ""), edited("/b", ""))),
            Map.of("edits", List.of(edited("/a", "")), "message", "x".repeat(50_000)));
    assertThat(proposals).allSatisfy(it -> assertThat(published(it).status()).isBetween(400, 499));
  }
}
