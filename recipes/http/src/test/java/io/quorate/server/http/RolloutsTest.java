package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Stages;
import io.quorate.server.http.Caller.Reply;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** HTTP clients as readers and as writers of rollouts. */
@Tag("slow")
class RolloutsTest extends HttpFixture {
  private static final String PATH = "/c/max";

  /** A reader whose test performs each task. */
  private static final class Reader {
    final Caller http;
    final String id;
    JsonNode task = Contract.parse("{}");

    Reader(Caller http, Object... more) {
      this.http = http;
      id =
          http.post("config/readers/open", join(more, "paths", List.of("/c"), "ttlMillis", 60_000))
              .text("reader");
    }

    Reply poll(int waitMillis) {
      return http.post(
          "config/readers/poll",
          "reader",
          id,
          "afterTask",
          task.path("id").asInt(),
          "waitMillis",
          waitMillis);
    }

    /** Returns whether a new task has come. */
    boolean fetch() {
      JsonNode next = poll(20).ok().path("task");
      task = next.isObject() ? next : task;
      return next.isObject();
    }

    String describe() {
      return (task.has("stored") ? "candidate" : task.path("kind").asText())
          + " "
          + task.path("values").path(PATH).path("value").asText();
    }

    /** Accepts each check until a task comes. No other values may come before it. */
    Reader until(String wanted) {
      Await.until(
          wanted,
          () -> {
            if (!fetch()) {
              return false;
            }
            if (!describe().strip().equals(wanted)) {
              assertThat(describe()).matches("(check|health).*");
              answer();
            }
            return describe().strip().equals(wanted);
          });
      return this;
    }

    /** Accepts all tasks until a condition holds, and returns those that had values to use. */
    List<String> serve(BooleanSupplier done) {
      List<String> used = new ArrayList<>();
      Await.until(
          "the end of the work",
          () -> {
            while (fetch()) {
              used.add(describe());
              answer();
            }
            return done.getAsBoolean();
          });
      return used.stream().filter(it -> it.matches("(apply|candidate).*")).toList();
    }

    Reply answer(Object... more) {
      return http.post("config/readers/answer", join(more, "reader", id, "task", task.path("id")));
    }
  }

  private static Object[] join(Object[] more, Object... fields) {
    return Stream.concat(Stream.of(fields), Stream.of(more)).toArray();
  }

  private static CompletableFuture<Reply> set(Caller http, String value, Object... more) {
    return http.postAsync(
        "config/set",
        join(
            more,
            "path",
            PATH,
            "value",
            value,
            "deadlineMillis",
            LONG_WAIT,
            "waitMillis",
            LONG_WAIT));
  }

  private CompletableFuture<Reply> stage(String value, Object... more) {
    return set(at(1), value, join(more, "stages", "1", "observeMillis", 0));
  }

  private String status(String pointer) {
    return at(1).get("config/status?path=/c").ok().at(pointer).asText();
  }

  private void awaitState(String state) {
    Await.until(state, () -> status("/readers/0/state").equals(state));
  }

  private String stored() {
    return at(1).get("config?path=" + PATH).text("value");
  }

  private Reader running(Caller http, Object... more) {
    set(http, "1").join().ok();
    Reader reader = new Reader(http, more);
    reader.until("apply 1").answer();
    awaitState("applied");
    return reader;
  }

  /**
   * apolloconfig/apollo#2933: a received value counted as applied. philchia/agollo#48: a failed
   * fetch lost an update. envoyproxy/go-control-plane#962: a rejected value was sent again and
   * again.
   */
  @Test
  void value_isOfferedUntilItsAnswer_whichTheStatusShows() {
    Caller http = start(1);
    set(http, "password=hunter2").join().ok();
    Reader reader =
        new Reader(http, "name", "one", "labels", Map.of("zone", "a"))
            .until("apply password=hunter2");
    assertThat(status("/readers/0/state")).isIn("", "pending");
    Object[] oldest = {"reader", reader.id, "waitMillis", 0};
    assertThat(http.post("config/readers/poll", oldest).ok().path("task")).isEqualTo(reader.task);

    reader.answer("problem", "the password is weak");

    awaitState("rejected");
    assertThat(status("/readers/0/reason")).isEqualTo("the password is weak");
    assertThat(status("/readers/0/labels/zone")).isEqualTo("a");
    assertThat(http.post("config/readers/poll", oldest).ok().has("task")).isFalse();
  }

  /** A client repeats {@code open} at another server if the first one is slow. */
  @Test
  void readerThatNobodyPolls_takesNoPartInARollout() {
    Caller http = start(1);
    set(http, "1").join().ok();
    new Reader(http, "name", "repeated");
    Reader reader = new Reader(http, "name", "used", "validates", true).until("apply 1");
    reader.answer();
    Await.until(
        "the report",
        () -> http.get("config/status?path=/c").ok().findValuesAsText("state").contains("applied"));

    CompletableFuture<Reply> release = set(http, "2", "ask", true);
    reader.until("apply 2").answer();

    release.join().ok();
    assertThat(http.get("config/status?path=/c").ok().path("readers")).hasSize(1);
  }

  /** A worker that its server has just forked gets both tasks at once. */
  @Test
  void checkThatIsAnsweredBeforeTheStoredValues_needsNoRestart() {
    Caller http = start(1);
    set(http, "1").join().ok();
    Reader reader = new Reader(http, "validates", true).until("apply 1");
    JsonNode firstApply = reader.task.path("id");
    awaitState("pending");
    CompletableFuture<Reply> release = stage("2");
    reader.until("check 2").answer();

    http.post("config/readers/answer", "reader", reader.id, "task", firstApply).ok();

    assertThat(reader.serve(release::isDone)).contains("candidate 2");
    assertThat(stored()).isEqualTo("2");
  }

  @Test
  void refusal_stopsEachKindOfWrite_butNotAForcedOne() {
    Caller http = start(1);
    set(http, "x").join().ok();
    Reader reader = running(http);
    Object[] patient = {"path", "/c", "deadlineMillis", LONG_WAIT, "waitMillis", LONG_WAIT};
    Object[] publish = join(patient, "values", Map.of("max", Map.of("value", "x")));
    List<Supplier<CompletableFuture<Reply>>> writes =
        List.of(
            () -> set(http, "x", "ask", true),
            () -> set(http, "x", "dryRun", true, "force", true),
            () -> stage("x"),
            () -> http.postAsync("config/publish", publish),
            () -> http.postAsync("config/rollback", join(patient, "release", 1)));
    for (Supplier<CompletableFuture<Reply>> write : writes) {
      CompletableFuture<Reply> result = write.get();
      reader.until("check x").answer("problem", "not a number");
      assertThat(result.join().code()).isEqualTo("not-released");
      assertThat(result.join().detail()).contains("not a number");
    }
    assertThat(stored()).isEqualTo("1");

    CompletableFuture<Reply> forced =
        http.postAsync("config/publish", join(publish, "force", true));
    reader.until("apply x").answer("problem", "not a number");

    assertThat(forced.join().code()).isEqualTo("release-failed");
    assertThat(http.get("config/releases?path=/c").ok().at("/releases/0/isForced").asBoolean())
        .isTrue();
  }

  record Pool(int size) {}

  @Test
  void unknownKey_isStoredOnlyIfTheRequestAllowsIt() {
    Caller http = start(1);
    set(http, "{\"size\": 1}").join().ok();
    java("shop").config(PATH, Json.of(Pool.class)).start();
    awaitState("applied");
    String next = "{\"size\": 1, \"idle\": 2}";

    assertThat(set(http, next, "ask", true).join().detail()).contains("the new key idle");
    assertThat(
            set(http, next, "ask", true, "withoutEvidence", List.of("idle"))
                .join()
                .ok()
                .at("/release/withoutEvidence/0")
                .asText())
        .isEqualTo("idle");
    assertThat(stored()).isEqualTo(next);
  }

  /**
   * alibaba/nacos#10033: a blocked callback held up later values. envoyproxy/envoy#10363: answers
   * cross with newer values.
   */
  @Test
  void silence_isARefusal_anOpenCheckDelaysNoValue_andALateAnswerIsIgnored() {
    Reader reader = running(start(1));
    assertThat(set(at(1), "2", "dryRun", true, "deadlineMillis", 1).join().detail())
        .contains("No process has answered");
    CompletableFuture<Reply> asked = set(at(1), "3", "dryRun", true);
    JsonNode check = reader.until("check 3").task.path("id");

    set(at(1), "4").join().ok();
    JsonNode replaced = reader.until("apply 4").task.path("id");
    set(at(1), "5").join().ok();
    reader.until("apply 5").answer();

    assertThat(reader.answer("task", replaced, "problem", "late").text("counted"))
        .isEqualTo("false");
    reader.answer("task", check);
    reader.until("check 3").answer("effect", "restart", "unprovenKeys", List.of("pool"));
    assertThat(asked.join().ok().at("/rollout/unprovenKeys").toString()).contains("pool");
    assertThat(asked.join().ok().at("/rollout/unvalidatedKeys/0").asText()).isEqualTo(PATH);
    assertThat(stored()).isEqualTo("5");
  }

  @Test
  void policy_stagesAPlainWrite_whoseRepetitionChangesNothing() throws InterruptedException {
    Caller http = start(1);
    Reader reader = running(http, "labels", Map.of("zone", "a"));
    java("admin")
        .releases("/c")
        .setPolicy("", Stages.parse("zone=a").observe(Duration.ZERO).withApproval());
    assertThat(status("/policy/stages")).isEqualTo("zone=a,100%");
    String before = http.get("config?path=" + PATH).text("revision");
    Object[] once = {"waitMillis", 0, "ifRevision", before};

    Reply begun = set(http, "2", once).join();
    assertThat(begun.status()).isEqualTo(202);
    assertThat(reader.serve(() -> status("/rollouts/0/phase").equals("waiting")))
        .containsExactly("candidate 2");
    assertThat(stored()).isEqualTo("1");
    Object[] approval = {"path", "/c", "rollout", begun.json().at("/rollout/id"), "stage", 1};
    http.post("config/rollouts/approve", approval).ok();
    Object[] ticket = {"ticket", begun.json().path("ticket"), "waitMillis", LONG_WAIT};
    assertThat(reader.serve(http.postAsync("config/rollouts/wait", ticket)::isDone))
        .containsExactly("apply 2");

    assertThat(http.post("config/rollouts/wait", ticket).text("revision")).isNotEmpty();
    assertThat(set(http, "2", once).join().code()).isEqualTo("revision-mismatch");
    assertThat(stage("3").join().code()).isEqualTo("invalid-request");
    assertThat(set(http, "3", "ifRevision", "0").join().code()).isEqualTo("revision-mismatch");
    assertThat(
            stage("3", "stages", "zone=a", "guard", Map.of("znode", "/gone", "fencingToken", "1"))
                .join()
                .code())
        .isEqualTo("grant-lost");
    assertThat(http.post("znodes/set", "path", PATH, "value", "3").code()).isEqualTo("conflict");
    set(http, "3", "force", true).join().ok();
    http.post("config/rollback", "path", "/c", "release", 1, "ask", false).ok();
    assertThat(set(http, "2", once).join().code()).isEqualTo("revision-mismatch");
    assertThat(stored()).isEqualTo("1");
  }

  /**
   * alibaba/nacos#13057: clients kept a stopped candidate. apolloconfig/apollo#1677: a write during
   * a rollout mixed with it. alibaba/nacos#5384: a closed client still got values.
   */
  @Test
  void candidate_endsWithAnAbort_badHealth_anotherWrite_orItsReader() {
    Caller http = start(1);
    Reader reader = running(http, "checksHealth", true);
    CompletableFuture<Reply> aborted = stage("2");
    assertThat(reader.until("candidate 2").task.path("stored").findValuesAsText("value"))
        .containsExactly("1");
    Await.until("the progress", () -> !status("/rollouts/0/id").isEmpty());
    http.post("config/rollouts/abort", "path", "/c", "rollout", status("/rollouts/0/id")).ok();
    reader.until("apply 1").answer();
    assertThat(aborted.join().detail()).contains("aborted");

    CompletableFuture<Reply> harmful = stage("3");
    reader.until("candidate 3").answer();
    reader.until("health");
    // The first question can still belong to the aborted trial.
    while (reader.describe().startsWith("health")) {
      reader.answer("problem", "no connection");
      Await.until("the next task", reader::fetch);
    }
    assertThat(reader.describe()).isEqualTo("apply 1");
    reader.answer();
    assertThat(harmful.join().detail()).contains("no connection");

    CompletableFuture<Reply> overtaken = stage("4");
    reader.until("candidate 4");
    set(http, "5").join().ok();
    reader.until("apply 5").answer();
    assertThat(overtaken.join().code()).isEqualTo("not-released");

    CompletableFuture<Reply> deserted = stage("6");
    reader.until("candidate 6").answer();
    http.post("config/readers/close", "reader", reader.id).ok();
    assertThat(deserted.join().code()).isEqualTo("not-released");
    assertThat(reader.poll(0).code()).isEqualTo("lease-ended");
    assertThat(stored()).isEqualTo("5");
  }

  /** apolloconfig/apollo#3452: dead processes stayed in the list. */
  @Test
  void deadClientWithoutAHealthCheck_failsItsStage_andLeavesTheStatus() {
    Reader reader = running(start(1), "ttlMillis", 10_000);
    CompletableFuture<Reply> result = stage("2");

    reader.until("candidate 2").answer();

    assertThat(result.join().code()).isEqualTo("not-released");
    assertThat(at(1).get("config/releases?path=/c").text("newest")).isEqualTo("1");
    awaitState("");
  }

  /** envoyproxy/envoy#15767: answers for one server were sent to the next. */
  @Test
  void otherServer_takesNoAnswer_andTheEndOfTheWritersServerEndsItsCandidate() {
    start(3);
    Reader reader = running(at(1));
    JsonNode ticket = set(at(2), "2", "stages", "1", "waitMillis", 0).join().json().path("ticket");
    reader.until("candidate 2");
    assertThat(at(3).post("config/readers/answer", "reader", reader.id, "task", 1).code())
        .isEqualTo("other-server");
    assertThat(at(3).post("config/rollouts/wait", "ticket", ticket).code())
        .isEqualTo("other-server");
    new Reader(at(3)).until("apply 1");

    servers.get(1).close();

    reader.until("apply 1");
  }

  @Test
  void userAtItsLimit_stillGetsValues_andHindersNobodyElse() throws InterruptedException {
    Caller http = start(1);
    QuorateClient client = java("writer").client();
    client.create(PATH, bytes("a".repeat(1_000_000)), CreateOptions.DEFAULT.withParents());
    List<Reader> readers =
        Stream.generate(() -> new Reader(http))
            .limit(10)
            .takeWhile(it -> !it.id.isEmpty())
            .toList();

    Reply limited = http.post("config/readers/open", "paths", List.of("/c"));
    assertThat(limited.text("warning")).contains("no memory for more readers");
    assertThat(limited.ok().path("values").has(PATH)).isTrue();
    assertThat(new Reader(http.with("Via", "another user")).id).isNotEmpty();
    set(http, "1", "path", "/other", "ask", true).join().ok();

    readers.forEach(it -> http.post("config/readers/close", "reader", it.id).ok());
    Reader growing = new Reader(http);
    growing.poll(0).ok();
    for (int i = 0; i < 17; i++) {
      client.create("/c/" + i, new byte[1_000_000]);
    }
    Await.until(
        "the end of the reader", () -> growing.answer("task", 1).code().equals("lease-ended"));
  }

  @Test
  void rolloutsOfAUser_areLimited_butAForcedWritePasses() {
    start(1);
    String large = "a".repeat(900_000);
    assertThat(
            IntStream.range(0, 20)
                .mapToObj(
                    i ->
                        stage(
                                large,
                                "path",
                                "/c/" + i,
                                "approval",
                                true,
                                "waitMillis",
                                0,
                                "withoutEvidence",
                                List.of("/c/" + i))
                            .join())
                .anyMatch(it -> it.code().equals("limit-reached")))
        .isTrue();
    set(at(1), "2", "force", true).join().ok();
  }
}
