package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.WriteOp;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;

/** Work queues over HTTP. The cases share one server, and each has its own queue. */
@Tag("slow")
class QueuesTest extends HttpFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Caller http = new Caller(0, Map.of());
  private String path = "";

  public record Mail(String to) {}

  /** Remembers its cursor. */
  private final class Consumer {
    final String handle;
    long cursor;

    Consumer(Object... options) {
      handle = onQueue("consumers/open", options).text("consumer");
    }

    CompletableFuture<Caller.Reply> send(String action, Object... fields) {
      return http.postAsync("queues/consumers/" + action, joined("consumer", handle, fields));
    }

    JsonNode poll(Object... fields) {
      JsonNode answer = send("poll", joined("cursor", cursor, fields)).join().ok();
      cursor = answer.path("cursor").asLong();
      return answer;
    }

    /** Polls until an answer has an entry in a list, and returns the first one. */
    JsonNode await(String list) {
      JsonNode found = poll().path(list);
      return found.isEmpty() ? await(list) : found.get(0);
    }

    /** Returns the reason of a refusal; empty after a success. */
    String settle(JsonNode item, String outcome) {
      Caller.Reply reply = send("settle", "results", List.of(result(item, outcome))).join();
      return reply.ok().at("/refused/0/reason").asText();
    }

    boolean holds(JsonNode item) {
      return send("confirm", "delivery", item.path("delivery")).join().text("held").equals("true");
    }
  }

  private static Object[] joined(String name, Object value, Object... more) {
    return Stream.concat(Stream.of(name, value), Stream.of(more)).toArray();
  }

  private static Map<String, Object> result(JsonNode item, String outcome) {
    return Map.of("delivery", item.path("delivery"), "outcome", outcome, "cause", "no mailbox");
  }

  private Caller.Reply onQueue(String action, Object... fields) {
    return http.post("queues/" + action, joined("path", path, fields));
  }

  private Caller.Reply put(Map<String, ?> item, Object... fields) {
    return onQueue("put", joined("items", List.of(item), fields));
  }

  private void put(String value) {
    put(Map.of("value", value)).ok();
  }

  private long count(String kind) {
    return http.get("queues?path=" + path).ok().path(kind).asLong();
  }

  private boolean isFinished(JsonNode item) {
    List<JsonNode> identities = List.of(item.path("identity"));
    return !onQueue("finished", "identities", identities).ok().path("finished").isEmpty();
  }

  @TestFactory
  Stream<DynamicTest> queue() {
    http = start(1, "session.timeout.min", "1s", "election.timeout", "300ms");
    Quorate java = java("java");
    return Map.<String, Executable>of(
            "javaReadsWhatHttpPuts_andTheReverse", () -> sharesItemsWith(java),
            "optionsOfAnItem_reachTheRecipe", this::options,
            "lostAnswer_isRepeated_andNothingIsAcknowledgedUnseen", this::lostAnswer,
            "failedItems_becomeDeadLetters", this::deadLetters,
            "silentClient_losesItsItems_butAClosingOneKeepsTheAttempt", this::ends,
            "lossOfAnItem_reachesTheClient", () -> losses(java.client()),
            "idleConsumer_writesNothing", () -> idle(java.client()),
            "badPuts_getClearProblems", this::refusals,
            "largeItems_waitForRoom", this::largeItems)
        .entrySet()
        .stream()
        .map(
            each ->
                DynamicTest.dynamicTest(
                    each.getKey(),
                    () -> {
                      path = "/" + each.getKey();
                      each.getValue().execute();
                    }));
  }

  private void sharesItemsWith(Quorate java) throws InterruptedException {
    WorkQueue<Mail> mails = java.queue(path, Mail.class);
    put("{\"to\": \"änn\"}");
    try (Item<Mail> item = Objects.requireNonNull(mails.poll(TIMEOUT))) {
      assertThat(item.value()).isEqualTo(new Mail("änn"));
      item.ack();
    }

    Consumer consumer = new Consumer();
    String id = mails.put(new Mail("bob"));
    java.queue(path, byte[].class).put(new byte[] {-1});
    JsonNode first = consumer.await("items");
    assertThat(first.path("id").asText()).isEqualTo(id);
    assertThat(first.path("value").asText()).isEqualTo("{\"to\":\"bob\"}");
    JsonNode next = consumer.poll("results", List.of(result(first, "ack")), "waitMillis", 0);
    assertThat(next.at("/items/0/valueBase64").asText()).isEqualTo("/w==");
    assertThat(isFinished(first)).isTrue();
  }

  private void options() {
    List<Map<String, ?>> items =
        List.of(
            Map.of("value", "next month", "delayMillis", Duration.ofDays(30).toMillis()),
            Map.of("value", "in 2100", "timeMillis", 4_102_444_800_000L),
            Map.of("value", "first", "key", "k", "id", "i"),
            Map.of("value", "duplicate", "id", "i"),
            Map.of("value", "second", "key", "k"),
            Map.of("value", "urgent", "priority", 9));
    assertThat(onQueue("put", "items", items).ok().at("/ids/3").asText()).isEqualTo("i");

    JsonNode taken = new Consumer().poll("limit", 10, "waitMillis", 0);

    assertThat(taken.findValuesAsText("value")).containsExactly("urgent", "first");
    assertThat(taken.findValuesAsText("key")).containsExactly("k");
    assertThat(Stream.of("delayed", "behindKey", "inFlight").map(this::count))
        .containsExactly(2L, 1L, 2L);
  }

  private void lostAnswer() {
    Consumer consumer = new Consumer();
    put("a");
    assertThat(consumer.settle(Contract.parse("{\"delivery\": 1}"), "ack")).contains("no delivery");
    assertThat(consumer.send("poll", "cursor", 1).join().code()).isEqualTo("invalid-request");
    JsonNode item = consumer.await("items");

    consumer.cursor = 0;
    assertThat(consumer.await("items")).isEqualTo(item);
    assertThat(consumer.poll("waitMillis", 0).path("items")).isEmpty();
    assertThat(consumer.holds(item)).isTrue();
    assertThat(isFinished(item)).isFalse();

    assertThat(consumer.settle(item, "ack")).isEmpty();
    assertThat(consumer.settle(item, "ack")).isEmpty();
    assertThat(consumer.settle(item, "fail")).contains("has sent a result");
    assertThat(consumer.holds(item)).isFalse();
    assertThat(count("inFlight") + count("ready")).isZero();
  }

  private void deadLetters() {
    Consumer consumer =
        new Consumer("maxAttempts", 2, "backoff", Map.of("firstMillis", 2, "longestMillis", 2));
    put(Map.of("value", "a", "id", "mail")).ok();
    List<Integer> attempts = new ArrayList<>();
    for (String outcome : List.of("release", "fail", "fail")) {
      JsonNode item = consumer.await("items");
      attempts.add(item.path("attempt").asInt());
      assertThat(consumer.settle(item, outcome)).isEmpty();
      assertThat(isFinished(item)).isFalse();
    }
    assertThat(attempts).containsExactly(1, 1, 2);
    String list = "queues/dead-letters?path=" + path;
    JsonNode letter = http.get(list).ok().at("/deadLetters/0");
    assertThat(Stream.of("id", "value", "cause").map(it -> letter.path(it).asText()))
        .containsExactly("mail", "a", "no mailbox");

    onQueue("dead-letters/requeue", "id", "mail").ok();
    assertThat(consumer.settle(consumer.await("items"), "reject")).isEmpty();
    assertThat(http.get(list).ok().at("/deadLetters/0/cause").asText())
        .isEqualTo("It cannot be decoded: no mailbox");
    onQueue("dead-letters/delete", "id", "mail").ok();
    assertThat(onQueue("dead-letters/delete", "id", "mail").code()).isEqualTo("not-found");
  }

  private void ends() {
    put("a");
    Consumer closing = new Consumer();
    closing.await("items");
    assertThat(closing.send("close").join().text("ended")).isEqualTo("true");
    assertThat(closing.send("close").join().text("ended")).isEqualTo("false");

    Consumer silent = new Consumer("ttlMillis", 1_000);
    JsonNode first = silent.await("items");
    JsonNode second = new Consumer().await("items");

    assertThat(Stream.of(first, second).map(it -> it.path("attempt").asInt()))
        .containsExactly(1, 2);
    assertThat(second.path("identity")).isEqualTo(first.path("identity"));
    assertThat(second.path("fencingToken").asLong())
        .isGreaterThan(first.path("fencingToken").asLong());
    assertThat(silent.send("poll").join().code()).isEqualTo("lease-ended");
    assertThat(put(Map.of("value", "b"), "guard", guardOf(first)).code()).isEqualTo("grant-lost");
    put(Map.of("value", "b"), "guard", guardOf(second)).ok();
  }

  private static Map<String, JsonNode> guardOf(JsonNode item) {
    return Map.of("znode", item.path("znode"), "fencingToken", item.path("fencingToken"));
  }

  private void losses(QuorateClient client) throws InterruptedException {
    put("slow");
    Consumer hasty = new Consumer("maxHoldMillis", 1_000, "maxAttempts", 1);
    JsonNode slow = hasty.await("items");
    assertThat(slow.has("holdMillis")).isTrue();
    assertThat(hasty.await("lost").path("reason").asText()).contains("maxHold");
    assertThat(hasty.settle(slow, "ack")).contains("maxHold");
    hasty.send("close").join().ok();

    put("deleted");
    Consumer consumer = new Consumer();
    JsonNode item = consumer.await("items");
    client.multi(deletionOf(client, path));
    assertThat(consumer.await("lost").path("reason").asText()).contains("has deleted queue");
    assertThat(consumer.holds(item)).isFalse();
    assertThat(http.get("queues?path=" + path).code()).isEqualTo("not-found");
    assertThat(consumer.settle(item, "release")).isEmpty();
    put("anew");
    assertThat(consumer.await("items").path("value").asText()).isEqualTo("anew");
  }

  private static List<Op> deletionOf(QuorateClient client, String root) {
    return Stream.concat(
            client.childrenAsync(root).join().names().stream()
                .flatMap(name -> deletionOf(client, root + "/" + name).stream()),
            Stream.of(Op.delete(root)))
        .toList();
  }

  /** Other cases leave consumers behind, whose ends are writes. So one quiet round suffices. */
  private void idle(QuorateClient client) {
    Consumer consumer = new Consumer();
    Await.until(
        "three polls without a write",
        () -> {
          long before = client.setAsync(path, null).join().mzxid();
          for (int i = 0; i < 3; i++) {
            consumer.poll("limit", 4, "waitMillis", 10);
          }
          return client.setAsync(path, null).join().mzxid() == before + 1;
        });
    CompletableFuture<Caller.Reply> waiting = consumer.send("poll", "limit", 4);
    put("a");
    waiting.join().ok();
    assertThat(consumer.await("items").path("value").asText()).isEqualTo("a");
  }

  private void refusals() {
    Caller.Reply large = put(Map.of("value", "a".repeat(1 << 20)));
    assertThat(large.status()).isEqualTo(413);
    assertThat(large.detail()).contains("at most 1000000 bytes");
    List<?> together = Collections.nCopies(2, Map.of("value", "a".repeat(900_000)));
    assertThat(onQueue("put", "items", together).code()).isEqualTo("too-large");
    assertThat(put(Map.of("id", "i")).detail()).contains("Expected value or valueBase64");

    put("a");
    for (String limit : List.of("capacity", "capacityBytes")) {
      Caller.Reply full = put(Map.of("value", "b"), limit, 1);
      assertThat(full.code()).isEqualTo("queue-full");
      assertThat(full.detail()).contains("raise " + limit + ".");
    }
    assertThat(count("ready")).isOne();
  }

  /** All items together exceed the memory for the consumers of one user. */
  private void largeItems() {
    int items = 12;
    for (int i = 0; i < items; i++) {
      put(Map.of("value", "a".repeat(1_000_000)), "capacityBytes", 1 << 30).ok();
    }
    Consumer consumer = new Consumer();
    for (int done = 0; done < items; ) {
      List<JsonNode> taken = new ArrayList<>();
      JsonNode answer;
      do {
        answer = consumer.poll("limit", items, "waitMillis", 0).path("items");
        answer.forEach(taken::add);
      } while (!answer.isEmpty());
      assertThat(taken).hasSizeLessThan(items);
      for (JsonNode item : taken) {
        assertThat(item.path("attempt").asInt()).isOne();
        assertThat(consumer.settle(item, "ack")).isEmpty();
        done++;
      }
    }
    assertThat(count("inFlight") + count("ready")).isZero();
  }

  @Test
  void queue_isRefusedUntilTheUpgradeIsFinalized() {
    versions = new StateVersions(1, WriteOp::stateVersion);
    http = start(1);
    path = "/early";
    for (Caller.Reply reply : List.of(put(Map.of("value", "a")), onQueue("consumers/open"))) {
      assertThat(reply.code()).isEqualTo("conflict");
      assertThat(reply.detail()).contains("quorate upgrade finalize");
    }
  }
}
