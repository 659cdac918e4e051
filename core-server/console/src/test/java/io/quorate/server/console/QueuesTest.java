package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.recipes.Codec;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.transport.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the console and the meters show the queues that need attention, and no others. */
@Tag("slow")
class QueuesTest extends ConsoleFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration DAY = Duration.ofDays(1);

  @Test
  void backlog_isOld_onlyIfAConsumerCouldHaveTakenIt() throws InterruptedException {
    earlierMillis = Duration.ofHours(1).toMillis();
    start(1);
    Quorate app = connect("app");
    WorkQueue<String> paused = app.queue("/paused", Codec.TEXT);
    paused.put("a");
    paused.pause();
    WorkQueue<String> delayed = app.queue("/delayed", Codec.TEXT).withKey("k");
    delayed.withDelay(DAY).put("a");
    delayed.put("behind a delayed item");
    WorkQueue<String> blocked = app.queue("/blocked", Codec.TEXT).maxAttempts(1).withKey("k");
    blocked.putAll(List.of("a", "behind a dead letter"));
    take(blocked).retry("planned");

    assertThat(findings()).containsExactly("/blocked has 1 dead letter");
    Await.until("the meters", () -> meter("blocked.keys") == 1);
    assertThat(Stream.of("backlog.age.seconds", "waiting", "dead.letters").map(this::meter))
        .containsExactly(0.0, 4.0, 1.0);

    WorkQueue<String> hot = app.queue("/hot", Codec.TEXT).withKey("k");
    hot.putAll(List.of("a", "behind a running item"));
    take(hot);
    app.queue("/orphan", Codec.TEXT).put("held by the last consumer, which has died");
    String ticket = app.client().children("/orphan/items/ready").names().get(0);
    app.client()
        .multi(
            Op.delete("/orphan/items/ready/" + ticket),
            Op.create("/orphan/held/0123456789abcdef." + ticket, null));
    paused.resume();

    assertThat(findings())
        .hasSize(4)
        .contains(
            "/hot keeps items waiting",
            "/orphan keeps items waiting",
            "/paused keeps items waiting");
    Await.until("the age", () -> meter("backlog.age.seconds") >= 3600);
  }

  @Test
  void operator_readsAndRepairsAQueue() throws InterruptedException {
    Path audit = directory.resolve("audit.log");
    start(1, "audit.file", audit);
    Quorate app = connect("app");
    WorkQueue<String> queue = app.queue("/q", Codec.TEXT).maxAttempts(1);
    for (String id : List.of("a", "b", "c", "d")) {
      queue.withId(id).withKey("key " + id).put("<b>" + id.repeat(100));
      take(queue).retry("cause " + id);
    }
    // A search that looked into the folders of the queue would find this lock.
    app.lock("/q/ids/lock").acquire();

    JsonNode all = get("recipes");
    assertThat(all.path("locks")).isEmpty();
    assertThat(all.at("/queues/0/status/blockedKeys").asInt()).isEqualTo(4);
    JsonNode details = get("recipe?path=/q").at("/queues/0");
    assertThat(each(details.path("consumers"), "/name")).containsExactly("app");
    assertThat(each(details.path("deadLetters"), "/cause")).hasSize(4).contains("cause a");
    assertThat(get("letter?path=/q&id=a").at("/payload/text").asText()).hasSize(103);
    assertThat(each(get("changes?traffic=hidden&path=/q/items").path("rows"), "/path"))
        .isNotEmpty()
        .noneMatch(path -> path.contains("@"));
    assertThat(request("repair", Map.of("action", "DELETE_ALL", "path", "/q")).problem())
        .startsWith("Editing is not enabled");
    assertThat(repair("DELETE", "/q", "other").status()).isEqualTo(404);
    assertThat(repair("PAUSE", "/q/items", "").problem()).contains("no queue");
    assertThat(permitted("repair", Map.of("action", "DELETE", "path", "/q")).get().problem())
        .isEqualTo("Expected an id, found none.");

    assertThat(List.of(count("PAUSE", ""), count("DELETE", "a"), count("RETRY", "b")))
        .containsExactly(0, 1, 1);
    assertThat(get("recipe?path=/q").at("/queues/0/status/isPaused").asBoolean()).isTrue();
    assertThat(List.of(count("RETRY_ALL", ""), count("RESUME", ""))).containsExactly(2, 0);
    take(queue).retry("again");
    assertThat(List.of(count("DELETE_ALL", ""), count("PURGE", ""))).containsExactly(1, 2);
    assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 0, 0, 0));
    Await.until(
        () -> "each deletion and retry in " + contentOf(audit.toFile()),
        () ->
            contentOf(audit.toFile())
                    .lines()
                    .filter(it -> it.contains("\"delete\",\"path\":\"/q/items/dead/"))
                    .count()
                == 5);

    app.client().setAcl("/q", List.of(new Acl(Acl.READ, Identity.ANYONE)));
    assertThat(repair("PAUSE", "/q", "").status()).isEqualTo(403);
  }

  private static <T> Item<T> take(WorkQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(TIMEOUT));
  }

  private Reply repair(String action, String path, String id) {
    return permitted("repair", Map.of("action", action, "path", path, "id", id)).get();
  }

  private int count(String action, String id) {
    Reply reply = repair(action, "/q", id);
    assertThat(reply.problem()).isEmpty();
    return reply.json().path("data").asInt();
  }

  private List<String> findings() {
    List<String> texts = new ArrayList<>();
    get("summary")
        .path("findings")
        .forEach(it -> texts.add(it.path("path").asText() + " " + it.path("text").asText()));
    return texts;
  }

  private double meter(String name) {
    return servers.get(0).options().meters().get("quorate.server.queues." + name).gauge().value();
  }
}
