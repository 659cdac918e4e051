package io.quorate.recipes.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.recipes.Codec;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Goal: the cache copies a whole subtree and reports all its changes. Method: real clients on a
 * real ensemble, compared with what another client reads or writes.
 */
class TreeCacheTest extends EnsembleFixture {
  private QuorateClient writer;

  /** With two znodes below: {@code a} and {@code b/c}. */
  @BeforeEach
  void makeTree(TestInfo test) throws InterruptedException {
    writer = client("writer");
    path = "/" + test.getTestMethod().orElseThrow().getName();
    writer.create(path, null);
    writer.multi(
        Op.create(path + "/a", bytes("0")),
        Op.create(path + "/b", null),
        Op.create(path + "/b/c", bytes("0")));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(Znode znode) {
    return new String(znode.data(), UTF_8);
  }

  private TreeCache cache(QuorateClient client) {
    return Quorate.on(client).treeCache(path);
  }

  /** A listener that applies each change to its own copy and checks every step. */
  private final class Mirror {
    final TreeMap<String, Znode> znodes = new TreeMap<>();
    final BlockingQueue<TreeChange> told = new LinkedBlockingQueue<>();
    final List<String> problems = new ArrayList<>();
    long zxid;

    synchronized void apply(TreeChange change) {
      if (change.zxid() < zxid) {
        problems.add("back to " + change);
      }
      zxid = change.zxid();
      for (ZnodeChange each : change.changes()) {
        Znode before =
            each.now() == null ? znodes.remove(each.path()) : znodes.put(each.path(), each.now());
        if (ZnodeChange.isOne(before, each.was())) {
          problems.add("was not " + each);
        }
      }
      Znode a = znodes.get(path + "/a");
      Znode c = znodes.get(path + "/b/c");
      if (a != null && c != null && !text(a).equals(text(c))) {
        problems.add("half of a multi in " + change);
      }
      told.add(change);
    }

    synchronized List<String> paths() {
      return List.copyOf(znodes.keySet());
    }

    synchronized String value(String of) {
      Znode znode = znodes.get(of);
      return znode == null ? "" : text(znode);
    }
  }

  @Test
  void w13_w15_whoAppliesTheChanges_hasTheTree_alwaysAsOfOneZxid() throws InterruptedException {
    List<CompletableFuture<?>> writes = new ArrayList<>();
    Mirror mirror = new Mirror();
    try (TreeCache cache = cache(client("reader")).start()) {
      cache.onChange(mirror::apply);
      for (int i = 1; i <= 800; i++) {
        writes.add(
            writer.multiAsync(
                Op.set(path + "/a", bytes("" + i)), Op.set(path + "/b/c", bytes("" + i))));
        String come = path + "/b/n" + i;
        writes.add(writer.createAsync(come, null));
        if (i % 3 != 0) {
          writes.add(writer.deleteAsync(come));
        }
        if (i % 50 == 0) {
          get(writes.get(writes.size() - 1));
          cache.await(LONG);
          TreeSnapshot now = cache.snapshot();
          assertThat(text(now.get(path + "/a").orElseThrow()))
              .isEqualTo(text(now.get(path + "/b/c").orElseThrow()));
          String last = "" + i;
          await("write " + i, () -> last.equals(mirror.value(path + "/a")));
        }
      }
      get(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
      writer.create(path + "/end", null);

      await("the end", () -> mirror.paths().contains(path + "/end"));
      assertThat(mirror.problems).isEmpty();
      assertThat(mirror.told).hasSizeGreaterThanOrEqualTo(16);
      assertThat(mirror.paths()).containsExactlyElementsOf(cache.snapshot().znodes().keySet());
      assertThat(cache.children(path)).containsExactly("a", "b", "end");
      assertThat(cache.children(path + "/b"))
          .containsExactlyElementsOf(writer.children(path + "/b").names());
      assertThat(text(cache.get(path + "/a").orElseThrow())).isEqualTo("800");
    }
  }

  @Test
  void newListener_hearsWhatThereIs_thenOldAndNew() throws InterruptedException {
    try (TreeCache cache = cache(client("reader")).start()) {
      cache.await(LONG);
      BlockingQueue<TreeChange> told = new LinkedBlockingQueue<>();
      cache.onChange(told::add);

      TreeChange first = take(told);
      assertThat(first.changes())
          .extracting(ZnodeChange::path)
          .containsExactly(path, path + "/a", path + "/b", path + "/b/c");
      assertThat(first.changes())
          .extracting(ZnodeChange::type)
          .containsOnly(ZnodeEvent.Type.CREATED);

      writer.multi(Op.set(path + "/a", bytes("1")), Op.delete(path + "/b/c"));

      TreeChange second = take(told);
      assertThat(second.changes()).hasSize(2);
      ZnodeChange a = second.changes().get(0);
      assertThat(a.type()).isEqualTo(ZnodeEvent.Type.DATA_CHANGED);
      assertThat(text(a.was())).isEqualTo("0");
      assertThat(text(a.now())).isEqualTo("1");
      assertThat(second.changes().get(1).type()).isEqualTo(ZnodeEvent.Type.DELETED);
    }
  }

  @Test
  void w1_w6_listenerThatIsBusy_hearsOneChangeForEachZnode_othersGoOn()
      throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    BlockingQueue<TreeChange> slow = new LinkedBlockingQueue<>();
    BlockingQueue<TreeChange> quick = new LinkedBlockingQueue<>();
    try (TreeCache cache = cache(client("reader")).start()) {
      cache.await(LONG);
      cache.onChange(
          change -> {
            throw new IllegalStateException("of the user");
          });
      cache.onChange(
          change -> {
            slow.add(change);
            waitFor(release);
          });
      cache.onChange(quick::add);
      take(slow);
      for (int i = 1; i <= 20; i++) {
        writer.set(path + "/a", bytes("" + i));
        writer.create(path + "/gone", null);
        writer.delete(path + "/gone");
      }
      writer.delete(path + "/b/c");
      await("the last", () -> cache.get(path + "/b/c").isEmpty());
      await("another listener", () -> quick.stream().anyMatch(TreeCacheTest::deletesC));

      release.countDown();

      TreeChange all = take(slow);
      assertThat(all.changes())
          .extracting(ZnodeChange::path)
          .containsExactly(path + "/a", path + "/b/c");
      assertThat(text(all.changes().get(0).was())).isEqualTo("0");
      assertThat(text(all.changes().get(0).now())).isEqualTo("20");
    }
  }

  private static boolean deletesC(TreeChange change) {
    return change.changes().stream()
        .anyMatch(each -> each.path().endsWith("/c") && each.now() == null);
  }

  private static void waitFor(CountDownLatch latch) {
    try {
      assertThat(latch.await(LONG.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void w3_w8_createdAnewWhileCutOff_isToldWithAnotherIncarnation_andTheAgeGrowsMeanwhile()
      throws InterruptedException {
    QuorateClient reader = client("reader");
    try (TreeCache cache = cache(reader).start()) {
      cache.await(LONG);
      long before = cache.get(path + "/a").orElseThrow().stat().czxid();
      BlockingQueue<TreeChange> told = new LinkedBlockingQueue<>();
      cache.onChange(told::add);
      take(told);
      try (Subscription frozen = ensemble.freeze(reader)) {
        assertThat(frozen).isNotNull();
        writer.delete(path + "/a");
        writer.create(path + "/a", bytes("0"));
        Duration age = cache.age();
        await("it to grow old", () -> cache.age().compareTo(age) > 0);
      }

      await(
          "the new incarnation",
          () -> cache.get(path + "/a").filter(it -> it.stat().czxid() != before).isPresent());
      TreeChange change = take(told);
      assertThat(change.changes()).extracting(ZnodeChange::path).containsExactly(path + "/a");
      assertThat(change.changes().get(0).was().stat().czxid()).isEqualTo(before);
    }
  }

  @Test
  void w9_w17_afterALostSession_onlyTheDifferenceIsTold_andItsEphemeralIsDeletedOnce()
      throws InterruptedException {
    QuorateClient reader = client("reader");
    reader.create(path + "/own", null, CreateMode.EPHEMERAL);
    try (TreeCache cache = cache(reader).start()) {
      cache.await(LONG);
      BlockingQueue<TreeChange> told = new LinkedBlockingQueue<>();
      cache.onChange(told::add);
      take(told);

      ensemble.expireSession(reader);
      await("the deletion", () -> cache.get(path + "/own").isEmpty());
      writer.create(path + "/end", null);

      List<String> changes = new ArrayList<>();
      while (!changes.contains("CREATED " + path + "/end")) {
        take(told).changes().forEach(each -> changes.add(each.type() + " " + each.path()));
      }
      assertThat(changes).containsExactly("DELETED " + path + "/own", "CREATED " + path + "/end");
    }
  }

  @Test
  void w2_absentRoot_isAnEmptyTree_untilItIsCreated() throws InterruptedException {
    path += "/later";
    try (TreeCache cache = cache(client("reader")).start()) {
      cache.await(LONG);
      assertThat(cache.snapshot().znodes()).isEmpty();
      assertThat(cache.get(path)).isEmpty();
      assertThat(cache.children(path)).isEmpty();

      writer.create(path, bytes("1"));

      await("the root", () -> cache.get(path).isPresent());
    }
  }

  @Test
  void w16_znodeThatMayNotBeReadAnyMore_isTold_andItsLastDataStays() throws InterruptedException {
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    try (TreeCache cache = cache(client("reader")).start()) {
      cache.onProblem(problems::add);
      cache.await(LONG);

      writer.setAcl(path + "/a", List.of(new Acl(Acl.ADMIN | Acl.WRITE, Identity.ANYONE)));
      ensemble.advance(Duration.ofMinutes(2));

      assertThat(take(problems)).isInstanceOf(NoAuthException.class).hasMessageContaining("/a");
      assertThat(cache.problem()).isPresent();
      assertThat(text(cache.get(path + "/a").orElseThrow())).isEqualTo("0");
      writer.setAcl(path + "/a", Acl.OPEN);
      await("it to be well", () -> cache.problem().isEmpty());
      assertThat(problems).isEmpty();
    }
  }

  @Test
  void depth_bounds_whatIsFollowed() throws InterruptedException {
    try (TreeCache one = cache(client("one")).depth(0).start();
        TreeCache two = cache(client("two")).depth(1).start()) {
      one.await(LONG);
      two.await(LONG);
      assertThat(one.snapshot().znodes()).containsOnlyKeys(path);
      assertThat(two.snapshot().znodes()).containsOnlyKeys(path, path + "/a", path + "/b");
      BlockingQueue<TreeChange> told = new LinkedBlockingQueue<>();
      one.onChange(told::add);
      take(told);

      writer.set(path + "/b/c", bytes("1"));
      writer.create(path + "/d", null);
      writer.set(path, bytes("1"));

      await("the new child", () -> two.children(path).equals(List.of("a", "b", "d")));
      assertThat(take(told).changes()).extracting(ZnodeChange::path).containsExactly(path);
      assertThat(two.get(path + "/b/c")).isEmpty();
    }
  }

  @Test
  void childThatKeepsAValue_isOmitted() throws InterruptedException {
    Quorate quorate = Quorate.on(writer);
    quorate.config(path + "/b", Codec.TEXT).set("value");
    assertThat(writer.children(path + "/b").names()).contains(".kept");

    try (TreeCache cache = quorate.treeCache(path).start()) {
      cache.await(LONG);

      assertThat(cache.children(path + "/b")).containsExactly("c");
    }
  }

  @Test
  void wholeTree_canBeCached() throws InterruptedException {
    String made = path;
    path = "/";
    try (TreeCache cache = cache(client("reader")).depth(1).start()) {
      cache.await(LONG);
      TreeSnapshot picture = cache.snapshot();

      assertThat(picture.children("/")).contains(made.substring(1)).doesNotContain("");
      assertThat(picture.get("/")).isPresent();
    }
  }

  @Test
  void w12_closedInEveryWay_tellsNothingAnyMore() throws InterruptedException {
    QuorateClient client = client("reader");
    for (int i = 0; i < 20; i++) {
      TreeCache brief = cache(client);
      // Otherwise it could load the tree before it is closed.
      try (Subscription frozen = ensemble.freeze(client)) {
        brief.start().close();
      }
      brief.close();
      assertThatThrownBy(brief::snapshot).isInstanceOf(UnavailableException.class);
    }
    TreeCache own = cache(client).start();
    BlockingQueue<TreeChange> told = new LinkedBlockingQueue<>();
    own.onChange(
        change -> {
          own.close();
          told.add(change);
        });
    take(told);
    writer.set(path + "/a", bytes("1"));
    client.sync();
    try (TreeCache other = cache(client).start()) {
      other.await(LONG);
      assertThat(text(other.get(path + "/a").orElseThrow())).isEqualTo("1");
    }
    assertThat(told).isEmpty();
  }
}
