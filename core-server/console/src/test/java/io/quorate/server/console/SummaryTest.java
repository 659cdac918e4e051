package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.Gauge;
import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the overview names every recipe that needs attention, or says that it may miss some. */
@Tag("slow")
class SummaryTest extends ConsoleFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private List<String> findings() {
    List<String> texts = new ArrayList<>();
    for (JsonNode each : get("summary").path("findings")) {
      texts.add(each.path("path").asText() + " " + each.path("text").asText());
    }
    return texts;
  }

  @Test
  void oldRecipes_needAttentionOnlyIfSomethingIsWrong() throws InterruptedException {
    earlierMillis = Duration.ofHours(1).toMillis();
    start(1);
    Quorate app = connect("app");
    app.lock("/l").acquire();
    app.leader("/e", "a").start().await(TIMEOUT);
    app.leader("/e", "b").start();
    app.register("pay", Instance.at("a", 80)).start().await(TIMEOUT);
    app.config("/config/a", Codec.TEXT).set("{\"a\": 1}");
    app.config("/config/b", Codec.TEXT).set("{no: json}");
    Await.until("a candidate", () -> get("recipe?path=/e").at("/locks/0/waiters").asInt() == 1);

    assertThat(findings()).isEmpty();
    assertThat(get("summary").path("gaps")).isEmpty();
    assertThat(List.of("LOCK", "ELECTION", "SERVICE", "CONFIG"))
        .map(kind -> get("summary").at("/tallies/" + kind + "/recipes").asInt())
        .containsExactly(1, 1, 1, 2);

    var unused = connect("waiter").lock("/l").acquireAsync();
    Await.until("a waiter", () -> get("recipe?path=/l").at("/locks/0/blocks").asBoolean());
    app.register("pay", Instance.at("b", 80).health(Health.DEGRADED)).start().await(TIMEOUT);
    app.register("mail", Instance.at("c", 80).health(Health.DOWN)).start().await(TIMEOUT);
    app.client().create("/services/gone", null);
    app.client().set("/config/a", bytes("{\"a\": 1,"));
    app.client().create("/e/x-7-", null, CreateMode.EPHEMERAL_SEQUENTIAL);

    assertThat(findings())
        .startsWith("/config/a has a syntax error", "/e can have two holders at once")
        .contains(
            "/l keeps a client waiting",
            "/services/pay has 1 unhealthy instance",
            "/services/mail has no available instance",
            "/services/gone has no available instance");
  }

  @Test
  void jobWithoutAProcess_isOverdue_unlessItIsPaused() throws InterruptedException {
    earlierMillis = Duration.ofHours(1).toMillis();
    start(1);
    Quorate app = connect("app");
    try (RecurringJob job =
        app.job("/j", Duration.ofMillis(50), ForkJoinPool.commonPool(), run -> {}).start()) {
      Await.until(
          "a run",
          () ->
              get("recipe?path=/j")
                  .at("/jobs/0/state/history/0/ending")
                  .asText()
                  .equals("SUCCEEDED"));
    }
    Gauge overdue = servers.get(0).options().meters().get("quorate.server.jobs.overdue").gauge();

    assertThat(findings()).containsExactly("/j is overdue");
    Await.until("the meter", () -> overdue.value() == 1);

    app.client().set("/j/job-switch", bytes("paused"));
    assertThat(findings()).isEmpty();
    Await.until("the meter to fall", () -> overdue.value() == 0);
    app.client().set("/j/job-state", bytes("{\"formatVersion\": 2}"));
    assertThat(findings()).containsExactly("/j needs a newer build");
    app.client().set("/j/job-state", bytes("{\"history\": [null], \"open\": {}}"));
    for (int i = 0; i < 9; i++) {
      app.client().create("/a" + i, null);
      app.client().create("/a" + i + "/job-state", new byte[1_000_000]);
    }
    assertThat(findings())
        .hasSize(10)
        .contains("/j has a damaged state", "/a0 needs a newer build");
    Await.until("all unreadable jobs", () -> overdue.value() == 10);
  }

  @Test
  void jobWhoseLastRunHasFailed_needsAttention() throws InterruptedException {
    start(1);
    Quorate app = connect("app");
    try (RecurringJob job =
        app.job(
                "/j",
                after -> null,
                ForkJoinPool.commonPool(),
                run -> {
                  throw new IOException("planned");
                })
            .maxAttempts(1)
            .start()) {
      Await.until("the job", () -> get("recipes").path("jobs").size() == 1);

      app.client().create("/j/job-request", null);

      Await.until("the finding", () -> findings().contains("/j has failed"));
      Gauge failed = servers.get(0).options().meters().get("quorate.server.jobs.failed").gauge();
      Await.until("the meter", () -> failed.value() == 1);
    }
  }

  @Test
  void partitioner_showsItsOwners() throws InterruptedException {
    start(1);
    SetPartitioner member = connect("app").partitioner("/p", "one").start();
    member.setItems(List.of("a", "b"));
    member.await(TIMEOUT);

    assertThat(get("recipe?path=/p").at("/partitioners/0/owners/b").asText()).isEqualTo("one");
    assertThat(get("recipes").at("/partitioners/0/free").asInt(-1)).isZero();
  }

  @Test
  void callsInsideTheHolder_countAsWaiters() throws InterruptedException {
    earlierMillis = Duration.ofHours(1).toMillis();
    start(1);
    Quorate app = connect("app");
    app.lock("/l").acquire();
    for (int i = 0; i < 3; i++) {
      var unused = app.lock("/l").acquireAsync();
    }

    Await.until("the finding", () -> findings().contains("/l keeps 3 calls waiting"));
    JsonNode lock = get("recipe?path=/l").at("/locks/0");
    assertThat(lock.path("waiters").asInt()).isEqualTo(3);
    assertThat(each(lock.path("requests"), "/waiting")).containsExactly("3");
    assertThat(each(lock.path("requests"), "/owner/name")).containsExactly("app");
  }

  @Test
  void serviceWithAStrayZnode_isStillChecked() throws InterruptedException {
    start(1);
    Quorate app = connect("app");
    app.register("pay", Instance.at("b", 80).id("b").health(Health.DOWN)).start().await(TIMEOUT);
    app.client().create("/services/pay/a", bytes("a note"));

    assertThat(findings()).containsExactly("/services/pay has no available instance");
  }

  @Test
  void longLists_sayThatTheyAreCut_andKeepTheSevereFindings() throws InterruptedException {
    start(1);
    Quorate app = connect("app");
    QuorateClient client = app.client();
    client.create("/services", null);
    client.multi(IntStream.range(0, 150).mapToObj(i -> Op.create("/services/" + i, null)).toList());
    app.config("/z", Codec.TEXT).set("{}");
    client.set("/z", bytes("{\"a\""));

    assertThat(findings()).hasSize(100).startsWith("/z has a syntax error");
    assertThat(get("summary").path("gaps").toString()).contains("first 100 findings");
    assertThat(get("recipes?kind=SERVICE").path("gaps").toString()).contains("100 of 150");
  }

  @Test
  void search_findsRecipesClientsAndZnodes() throws InterruptedException {
    start(1);
    connect("payroll").register("Pay", Instance.at("a", 80)).start().await(TIMEOUT);
    connect("payroll").client().sync();
    connect("other").client().sync();

    JsonNode found = get("search?q=pay");
    assertThat(each(found.path("recipes"), "/kind")).containsExactly("SERVICE");
    assertThat(each(found.path("clients"), "/sessions")).containsExactly("2");
    assertThat(each(found.path("znodes"), "/path")).containsExactly("/services/Pay");
    assertThat(found.path("gaps")).isEmpty();
  }
}
