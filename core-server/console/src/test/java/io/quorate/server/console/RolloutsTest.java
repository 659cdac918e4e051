package io.quorate.server.console;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Protection;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readers and rollouts in the console. The comments name reports about other products. */
@Tag("slow")
class RolloutsTest extends ConsoleFixture {
  private static final String ROOT = "/team/config";
  private static final String PATH = ROOT + "/pool";
  private static final Stages APPROVED = Stages.parse("1,2").observe(Duration.ZERO).withApproval();

  private final List<Config<String>> fleet = new ArrayList<>();

  private Releases startFleet() throws InterruptedException {
    start(1);
    Releases releases = connect("deploy").releases(ROOT);
    releases.draft().put("pool", bytes("10")).publish();
    for (int i = 0; i < 3; i++) {
      fleet.add(reader(connect("app-" + i)));
    }
    await("processes?", "/counts/applied", "3");
    return releases;
  }

  private static Config<String> reader(Quorate process) {
    return process
        .config(PATH, Codec.TEXT)
        .validate(
            text -> {
              if (text.equals("ten")) {
                throw new IllegalArgumentException("not a number");
              }
            })
        .start();
  }

  @Test
  void unreadablePolicy_isShown_andRefusesTheRelease() throws InterruptedException {
    start(1);
    Quorate deploy = connect("deploy");
    deploy.releases(ROOT).draft().put("pool", bytes("10")).publish();
    Protection newer = new Protection(true, ReleaseLabel.UNDER_POLICY, "{\"formatVersion\":2}");
    deploy.client().create(Protection.pathOf(ROOT), newer.encode());
    String problem = "The policy of " + ROOT + " has version 2";

    assertThat(view("rollouts?").at("/problems/0").asText()).startsWith(problem);
    assertThat(post("review", proposal("20", Map.of())).at("/problems/0").asText())
        .startsWith(problem);
    assertThat(published(proposal("20", Map.of())).problem()).contains(problem);
  }

  private JsonNode view(String method) {
    return get(method + "&root=" + ROOT);
  }

  private void await(String method, String pointer, String text) {
    Await.until(
        () -> text + " in " + view(method), () -> view(method).at(pointer).asText().equals(text));
  }

  private Map<String, Object> proposal(String text, Map<String, ?> options) {
    Map<String, Object> all = new HashMap<>(options);
    String revision = get("value?path=" + PATH).path("revision").asText();
    all.put("edits", List.of(new ConfigReleases.Edit(PATH, revision, bytes(text))));
    return all;
  }

  private String outcome(Map<String, ?> proposal) {
    return published(proposal).json().at("/data/outcome").asText();
  }

  private int decide(String method, String id, int stage) {
    Map<String, ?> body =
        method.equals("abort")
            ? Map.of("path", ROOT, "rollout", id)
            : Map.of("path", ROOT, "rollout", id, "stage", stage);
    return permitted("v1/config/rollouts/" + method, body).get().status();
  }

  private double gauge(String name) {
    return servers.get(0).options().meters().get("quorate.server.config." + name).gauge().value();
  }

  /**
   * Received counted as applied in apolloconfig/apollo#2933. Dead processes stayed listed in #861,
   * #1312 and #3452.
   */
  @Test
  void typo_isRefused_andIfForced_showsInListFindingAndMeter() throws InterruptedException {
    startFleet();
    Quorate twice = connect("twice");
    fleet.addAll(List.of(reader(twice), reader(twice)));
    Verdict restart = Verdict.VALID.with(Use.START, Set.of(new Key(PATH, "port")));
    clients.add(
        0,
        new ConfigReader(
                connect("old").client(),
                new Application() {
                  @Override
                  public CompletableFuture<Verdict> check(Values values) {
                    return completedFuture(restart);
                  }

                  @Override
                  public CompletableFuture<Verdict> apply(Values values) {
                    return completedFuture(restart);
                  }
                })
            .follow(ROOT));
    Await.until("all reports", () -> view("processes?").path("readers").size() == 6);

    assertThat(outcome(proposal("11", Map.of("dryRun", true)))).isEqualTo("checked");
    assertThat(outcome(proposal("ten", Map.of()))).isEqualTo("refused");
    assertThat(outcome(proposal("ten", Map.of("force", true)))).isEqualTo("failed");

    assertThat(each(view("releases?"), "/isForced")).containsExactly("true", "false");
    Await.until("the meters", () -> gauge("rejecting") == 4);
    await("processes?", "/counts/unproven", "1");
    assertThat(each(get("summary").path("findings"), "/text"))
        .containsExactly("is rejected by 4 processes");
    JsonNode row = view("processes?q=twice").at("/readers/0");
    assertThat(row.path("reason").asText()).contains("is invalid");
    assertThat(row.path("release").asInt()).isEqualTo(1);
    assertThat(row.path("sessionId").textValue())
        .isEqualTo("0x" + Long.toHexString(twice.client().sessionId()));
    twice.close();
    await("processes?", "/counts/rejected", "3");
  }

  @Test
  void processThatStaysUnhealthyAfterARollback_showsInFindingAndMeter()
      throws InterruptedException {
    start(1);
    Releases releases = connect("deploy").releases(ROOT);
    releases.draft().put("pool", bytes("10")).publish();
    AtomicBoolean broken = new AtomicBoolean();
    Config<String> config = connect("app").config(PATH, Codec.TEXT);
    config.onChange(now -> broken.compareAndSet(false, now.equals("0")));
    config.health(() -> !broken.get()).start();
    await("processes?", "/counts/applied", "1");

    releases.draft().put("pool", bytes("0")).rollout().stages(APPROVED).start().await();

    Await.until("the meter", () -> gauge("needing.restart") == 1);
    assertThat(each(get("summary").path("findings"), "/text"))
        .contains("needs a restart of 1 process");
  }

  /**
   * The page could only skip all stages in argoproj/argo-cd#19105, and offered to promote an
   * aborted rollout in skyhook-io/radar#1380.
   */
  @Test
  void policy_cannotBeWeakened_andEachApprovalPassesOneStage() throws InterruptedException {
    startFleet().setPolicy("", APPROVED);
    assertThat(post("review", proposal("20", Map.of())).at("/policies/0/steps").asText())
        .isEqualTo("1,2,100%");
    assertThat(published(proposal("20", Map.of("staging", Map.of("steps", "50%")))).problem())
        .contains("A policy requires");

    String id =
        permitted("publish", proposal("20", Map.of("staging", Map.of("steps", "100%"))))
            .get()
            .json()
            .path("data")
            .asText();
    for (int stage = 1; stage <= 2; stage++) {
      await("rollouts?", "/running/0/stage", "" + stage);
      await("rollouts?", "/running/0/phase", "waiting");
      assertThat(decide("approve", id, 3 - stage)).isEqualTo(409);
      assertThat(fleet).filteredOn(it -> it.get().equals("20")).hasSize(stage);
      assertThat(each(get("summary").path("findings"), "/view")).containsExactly("rollouts");
      assertThat(decide("approve", id, stage)).isEqualTo(200);
    }
    await("rollout?id=" + id, "/outcome", "released");
    assertThat(each(view("rollout?id=" + id).path("processes"), "/state")).containsOnly("applied");
    assertThat(decide("approve", id, 2)).isEqualTo(404);
    assertThat(outcome(Map.of("root", ROOT, "undo", 2))).isEqualTo("released");
  }

  /**
   * A rollout could not be stopped in another namespace in alibaba/nacos#1569, from a new page in
   * #13474, and during a stage in argoproj/argo-rollouts#1669.
   */
  @Test
  void rolloutOfAnotherWriter_canBeAborted_andEndsWithItsWriter() throws InterruptedException {
    startFleet();
    Quorate writer = connect(QuorateClient.builder(addressOf(1) + "/team"));
    for (boolean writerStops : List.of(false, true)) {
      Rollout rollout =
          writer
              .releases("/config")
              .draft()
              .put("pool", bytes("20"))
              .rollout()
              .stages(APPROVED.observe(Duration.ofHours(1)))
              .start();
      String id = rollout.id();
      await("rollouts?", "/running/0/phase", "observing");
      assertThat(each(view("rollout?id=" + id).path("processes"), "/state"))
          .containsExactlyInAnyOrder("chosen", "accepted", "accepted");
      assertThat(each(view("proposed?id=" + id).at("/0/difference"), "")).contains("-10", "+20");
      if (writerStops) {
        writer.client().close();
      } else {
        assertThat(
                request("v1/config/rollouts/abort", Map.of("path", ROOT, "rollout", id)).problem())
            .contains("not enabled");
        assertThat(decide("abort", id, 0)).isEqualTo(200);
        assertThat(rollout.await().outcome()).isEqualTo(RolloutStatus.Outcome.ROLLED_BACK);
      }
      Await.until("its end", () -> view("rollouts?").path("running").isEmpty());
      Reply ended = request("rollout?id=" + id + "&root=" + ROOT, null);
      assertThat(ended.status()).isEqualTo(404);
      assertThat(ended.problem()).contains("The releases show whether it was stored");
      Await.until("the old value", () -> fleet.stream().allMatch(it -> it.get().equals("10")));
    }
  }
}
