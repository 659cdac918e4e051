package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: keys that are written together are always seen together. Each test covers one known trap.
 */
@Tag("slow")
class ConfigTreeTest extends EnsembleFixture {
  /**
   * The writers create and delete a few thousand znodes per second in total. With many more,
   * loading a snapshot could outlast the test.
   */
  private static final int WRITERS = 4;

  private ConfigTree tree(QuorateClient client) {
    return Quorate.on(client).configTree(path).start();
  }

  @Test
  @Tag("smoke")
  void updateOfSeveralKeys_isSeenAtOnce_andADeletionSoon() throws InterruptedException {
    QuorateClient client = client("a");
    try (ConfigTree tree = tree(client)) {
      tree.update(Map.of("db/url", "x", "db/user", "y", "name", "z"));

      assertThat(tree.get().values())
          .containsExactlyEntriesOf(
              new TreeMap<>(Map.of("db/url", "x", "db/user", "y", "name", "z")));
      client.delete(path + "/db/user");
      await("the deletion", () -> tree.get("db/user").isEmpty());
      tree.update(Map.of("name", "w"));
      assertThat(tree.get().values())
          .containsExactlyEntriesOf(new TreeMap<>(Map.of("db/url", "x", "name", "w")));
    }
  }

  @Test
  void w13_twoKeysOfOneMulti_areNeverSeenHalfApplied_underAStorm() throws InterruptedException {
    QuorateClient writer = client("writer");
    try (ConfigTree tree = tree(client("reader"))) {
      tree.update(Map.of("a", "0", "b/c", "0", "other", "0"));
      List<ConfigSnapshot> seen = Collections.synchronizedList(new ArrayList<>());
      tree.onChange(now -> seen.add(now));
      int last = 1_500;

      List<CompletableFuture<?>> writes = new ArrayList<>();
      for (int i = 1; i <= last; i++) {
        byte[] value = Integer.toString(i).getBytes(UTF_8);
        writes.add(writer.multiAsync(Op.set(path + "/a", value), Op.set(path + "/b/c", value)));
        writes.add(writer.setAsync(path + "/other", value));
        if (i % 50 == 0) {
          get(writes.get(writes.size() - 1));
        }
      }
      await("the last", () -> tree.get("other").orElseThrow().equals("" + last));

      await("the last to be told", () -> seen.contains(tree.get()));
      assertThat(seen).hasSizeGreaterThan(3);
      assertThat(seen)
          .allSatisfy(
              each -> assertThat(each.get("a")).as(each.toString()).isEqualTo(each.get("b/c")));
      assertThat(seen).extracting(ConfigSnapshot::zxid).isSorted();
    }
  }

  @Test
  void w15_loadWhileWritersRun_equalsTheServerAtTheEnd() throws InterruptedException {
    QuorateClient writer = client("writer");
    writer.create("/w15", null);
    path = "/w15/tree";
    writer.create(path, null);
    AtomicBoolean stop = new AtomicBoolean();
    CompletableFuture<Void> running = churn(writer, path, 0, stop);
    try (ConfigTree tree = tree(client("reader"))) {
      tree.await(LONG);
      stop.set(true);
      get(running);
      writer.create(path + "/end", "v".getBytes(UTF_8));

      await("the end", () -> tree.get("end").isPresent());
      List<String> names = writer.children(path).names();
      assertThat(tree.get().values().keySet()).containsExactlyElementsOf(names);
    }
  }

  @Test
  void w15_loadWhileManyWritersCreateAndDelete_endsWhileTheyDo() throws InterruptedException {
    QuorateClient writer = client("writer");
    writer.create("/w15-many", null);
    AtomicBoolean stop = new AtomicBoolean();
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      path = "/w15-many/" + i;
      writer.create(path, null);
      running.add(churn(writer, path, 0, stop));
    }
    path = "/w15-many";
    try (ConfigTree tree = tree(client("reader"))) {
      tree.await(LONG);
      for (CompletableFuture<Void> each : running) {
        assertThat(each).as("still under way").isNotDone();
      }
      stop.set(true);
      for (CompletableFuture<Void> each : running) {
        get(each);
      }
      writer.create(path + "/end", "v".getBytes(UTF_8));
      await("the end", () -> tree.get("end").isPresent());
      for (int i = 0; i < WRITERS; i++) {
        String folder = i + "/";
        assertThat(tree.get().values().keySet().stream().filter(it -> it.startsWith(folder)))
            .containsExactlyElementsOf(
                writer.children(path + "/" + i).names().stream()
                    .map(name -> folder + name)
                    .toList());
      }
    }
  }

  @Test
  void afterEachBurstOfCreationsAndDeletions_theTreeIsEmptyAtOnce() throws InterruptedException {
    QuorateClient writer = client("writer");
    writer.create("/bursts", null);
    path = "/bursts";
    try (ConfigTree tree = tree(client("reader"))) {
      tree.await(LONG);
      for (int round = 0; round < 60; round++) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
          String key = path + "/k" + i % 8;
          writes.add(writer.createAsync(key, "v".getBytes(UTF_8)));
          writes.add(writer.deleteAsync(key));
        }
        get(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
        long end = writer.get(path).stat().pzxid();

        await("a picture of the end", () -> tree.get().zxid() >= end);
        assertThat(tree.get().values()).isEmpty();
      }
    }
  }

  private static CompletableFuture<Void> churn(
      QuorateClient writer, String below, int i, AtomicBoolean stop) {
    if (stop.get() && i > 200) {
      return CompletableFuture.completedFuture(null);
    }
    String added = "%s/k%05d".formatted(below, i);
    CompletableFuture<?> done = writer.createAsync(added, "v".getBytes(UTF_8));
    if (i % 3 == 2) {
      done = writer.deleteAsync("%s/k%05d".formatted(below, i - 2));
    }
    return done.thenCompose(each -> churn(writer, below, i + 1, stop));
  }

  @Test
  void w4_treeDeletedAndCreatedAnewWhileDisconnected_isReadAgain() throws InterruptedException {
    QuorateClient writer = client("writer");
    QuorateClient reader = client("reader");
    try (ConfigTree tree = tree(reader);
        ConfigTree writing = tree(writer)) {
      writing.update(Map.of("a", "1", "b", "2"));
      tree.await(LONG);
      await("both", () -> tree.get().values().size() == 2);

      try (Subscription frozen = ensemble.freeze(reader)) {
        assertThat(frozen).isNotNull();
        writer.multi(Op.delete(path + "/a"), Op.delete(path + "/b"), Op.delete(path));
        writing.update(Map.of("a", "1", "c", "3"));
      }

      await("the new incarnation", () -> tree.get().values().keySet().equals(Set.of("a", "c")));
    }
  }

  @Test
  void w2_w9_absentRoot_thenExpiry_endWithTheNewestPicture() throws InterruptedException {
    QuorateClient reader = client("reader");
    try (ConfigTree tree = tree(reader);
        ConfigTree writing = tree(client("writer"))) {
      tree.await(LONG);
      assertThat(tree.get().values()).isEmpty();
      writing.update(Map.of("a", "1"));
      await("a", () -> tree.get("a").isPresent());
      assertThat(tree.problem()).isEmpty();

      ensemble.expireSession(reader);
      writing.update(Map.of("a", "2"));

      await("a = 2", () -> tree.get("a").equals(Optional.of("2")));
      assertThat(tree.age()).isLessThan(LONG);
    }
  }

  @Test
  void w16_c15_keyThatMayNotBeRead_isToldAndTheOthersGoOn() throws InterruptedException {
    QuorateClient writer = client("writer");
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    try (ConfigTree tree = tree(client("reader"))) {
      tree.update(Map.of("a", "1", "b", "1"));
      tree.onProblem(problems::add);

      writer.setAcl(path + "/a", List.of(new Acl(Acl.ADMIN | Acl.WRITE, Identity.ANYONE)));

      ensemble.advance(Duration.ofMinutes(2));
      assertThat(take(problems))
          .isInstanceOfSatisfying(
              NoAuthException.class, it -> assertThat(it.path()).isEqualTo(path + "/a"));
      writer.set(path + "/b", "2".getBytes(UTF_8));
      await("b", () -> tree.get("b").equals(Optional.of("2")));
      assertThat(tree.get("a")).contains("1");
      writer.set(path + "/a", "2".getBytes(UTF_8));
      writer.setAcl(path + "/a", Acl.OPEN);
      await("a", () -> tree.get("a").equals(Optional.of("2")));
    }
  }

  @Test
  void w10_w11_manyKeys_areReadWithABoundedNumberAtATime() throws InterruptedException {
    QuorateClient writer = client("writer");
    int keys = 3_000;
    writer.create("/w10", null);
    path = "/w10/tree";
    writer.create(path, null);
    for (int at = 0; at < keys; at += 500) {
      List<Op> ops = new ArrayList<>();
      for (int i = at; i < at + 500; i++) {
        ops.add(Op.create("%s/k%05d".formatted(path, i), Integer.toString(i).getBytes(UTF_8)));
      }
      writer.multi(ops);
    }
    QuorateClient reader = client("reader");
    try (ConfigTree tree = tree(reader)) {
      tree.await(LONG);
      assertThat(tree.get().values()).hasSize(keys);

      ensemble.expireSession(reader);
      writer.set(path + "/k00042", "changed".getBytes(UTF_8));

      await("the change", () -> tree.get("k00042").equals(Optional.of("changed")));
      assertThat(tree.get().values()).hasSize(keys);
    }
  }

  @Test
  void w12_c12_c19_closing_inEveryWay() throws InterruptedException {
    QuorateClient client = client("a");
    for (int i = 0; i < 20; i++) {
      ConfigTree tree = tree(client);
      tree.close();
      tree.close();
    }
    ConfigTree own = tree(client);
    BlockingQueue<ConfigSnapshot> seen = new LinkedBlockingQueue<>();
    own.onChange(
        now -> {
          own.close();
          seen.add(now);
        });
    take(seen);
    try (ConfigTree other = tree(client)) {
      other.update(Map.of("a", "1"));
    }
    assertThat(seen).isEmpty();
    assertThat(own.get().values()).isEmpty();
  }

  @Test
  void keysThatCantBe_areRefusedAtOnce() {
    try (ConfigTree tree = tree(client("a"))) {
      for (String key : List.of("", "/a", "a//b", ".a", "a/.b", "a/")) {
        assertThatThrownBy(() -> tree.update(Map.of(key, "x")))
            .as(key)
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("'" + key + "'");
      }
      assertThatThrownBy(() -> tree.update(Map.of())).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
