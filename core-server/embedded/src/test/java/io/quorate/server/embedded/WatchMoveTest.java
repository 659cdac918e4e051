package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.server.transport.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: when a client moves to another server, its watches receive every change exactly once or get
 * a RESYNC. No client receives an event for a znode that it may not read.
 *
 * <p>Method: the server that holds the watches is killed during writes. Or it is cut off during the
 * writes, so that it certainly misses all of them.
 */
@Tag("slow")
class WatchMoveTest extends ServerFixture {
  private static final int CHANGES = 200;

  /** The one server that holds watches. */
  private int holder() {
    Await.until(() -> "one holder of watches; found " + holders(), () -> holders().size() == 1);
    return holders().get(0);
  }

  private List<Integer> holders() {
    return IntStream.rangeClosed(1, VOTERS).filter(id -> status(id).watches() > 0).boxed().toList();
  }

  /** Sends that many changes of a znode, pipelined. */
  private static List<CompletableFuture<ZnodeStat>> set(QuorateClient writer, String path, int n) {
    List<CompletableFuture<ZnodeStat>> sets = new ArrayList<>();
    for (int i = 0; i < n; i++) {
      sets.add(writer.setAsync(path, new byte[] {(byte) i}));
    }
    return sets;
  }

  private static List<Long> zxids(QuorateClient writer, List<CompletableFuture<ZnodeStat>> sets)
      throws InterruptedException {
    List<Long> zxids = new ArrayList<>();
    for (CompletableFuture<ZnodeStat> set : sets) {
      zxids.add(writer.join(set).mzxid());
    }
    return zxids;
  }

  private static List<Long> zxidsOf(List<ZnodeEvent> events) {
    return events.stream().map(ZnodeEvent::zxid).toList();
  }

  // --- no change missed --------------------------------------------------------------------------

  /** Checks all kinds of watches at once, while {@code fault} hits their server. */
  private void everyChangeIsHeardOnce(IntConsumer fault) throws InterruptedException {
    QuorateClient watcher = client();
    watcher.create("/a", null);
    watcher.create("/a/b", null);
    List<ZnodeEvent> persistent = new CopyOnWriteArrayList<>();
    List<ZnodeEvent> recursive = new CopyOnWriteArrayList<>();
    List<ZnodeEvent> data = new CopyOnWriteArrayList<>();
    List<ZnodeEvent> exist = new CopyOnWriteArrayList<>();
    List<ZnodeEvent> children = new CopyOnWriteArrayList<>();
    List<ZnodeEvent> untouched = new CopyOnWriteArrayList<>();
    watcher.watch("/a/b", persistent::add).await();
    watcher.watch("/a", WatchScope.RECURSIVE, recursive::add).await();
    watcher.get("/a/b", data::add);
    watcher.exists("/a/new", exist::add);
    watcher.children("/a", children::add);
    watcher.get("/a", untouched::add);
    int at = holder();
    QuorateClient writer = clientOf(at % VOTERS + 1);
    writer.sync();

    List<CompletableFuture<ZnodeStat>> sets = set(writer, "/a/b", CHANGES);
    fault.accept(at);
    sets.addAll(set(writer, "/a/b", CHANGES));
    List<Long> changes = zxids(writer, sets);
    long made = writer.create("/a/new", null).stat().czxid();
    long last = writer.set("/a/b", null).mzxid();

    List<Long> ofZnode = new ArrayList<>(changes);
    ofZnode.add(last);
    List<Long> ofAll = new ArrayList<>(changes);
    ofAll.add(made);
    ofAll.add(last);
    Await.until(
        () -> "the last change; found " + persistent.size() + " and " + recursive.size(),
        () -> zxidsOf(persistent).contains(last) && zxidsOf(recursive).contains(last));
    watcher.sync();
    assertThat(zxidsOf(persistent)).isEqualTo(ofZnode);
    assertThat(zxidsOf(recursive)).isEqualTo(ofAll);
    assertThat(recursive)
        .extracting(ZnodeEvent::type)
        .doesNotContain(ZnodeEvent.Type.CHILDREN_CHANGED, ZnodeEvent.Type.RESYNC);
    // An event has its znode only if it happened after the reconnect.
    assertThat(data)
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("znode")
        .containsExactly(new ZnodeEvent(ZnodeEvent.Type.DATA_CHANGED, "/a/b", changes.get(0)));
    assertThat(exist)
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("znode")
        .containsExactly(new ZnodeEvent(ZnodeEvent.Type.CREATED, "/a/new", made));
    assertThat(children)
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("znode")
        .containsExactly(new ZnodeEvent(ZnodeEvent.Type.CHILDREN_CHANGED, "/a", made));
    assertThat(untouched).isEmpty();

    // The remaining watches keep working on the new server.
    long touched = writer.set("/a", null).mzxid();
    Await.until(() -> "the watch that was left; found " + untouched, () -> untouched.size() == 1);
    assertThat(untouched.get(0).zxid()).isEqualTo(touched);
  }

  @Tag("smoke")
  @Test
  void serverOfTheWatchesKilled_everyChangeIsHeardOnce() throws InterruptedException {
    start(0);
    everyChangeIsHeardOnce(ensemble::kill);
  }

  @Test
  void serverOfTheWatchesCutOff_everyChangeIsHeardOnce() throws InterruptedException {
    start(0);
    everyChangeIsHeardOnce(ensemble::isolate);
    ensemble.heal();
  }

  // --- where the history does not reach back -----------------------------------------------------

  @Test
  void moreMissedThanRemembered_lastingWatchesSayResyncAndOneShotsFireOnce()
      throws InterruptedException {
    start(0, "watch.history.changes.max", "10");
    QuorateClient watcher = client();
    watcher.create("/a", null);
    List<ZnodeEvent> persistent = new CopyOnWriteArrayList<>();
    List<ZnodeEvent> recursive = new CopyOnWriteArrayList<>();
    List<ZnodeEvent> data = new CopyOnWriteArrayList<>();
    watcher.watch("/a", persistent::add).await();
    watcher.watch("/", WatchScope.RECURSIVE, recursive::add).await();
    watcher.get("/a", data::add);
    int at = holder();
    QuorateClient writer = clientOf(at % VOTERS + 1);
    writer.sync();

    // The watcher moves only after all changes, however long the election takes.
    try (Subscription frozen = ClientFreeze.freeze(watcher)) {
      assertThat(frozen).isNotNull();
      ensemble.isolate(at);
      zxids(writer, set(writer, "/a", CHANGES));
    }

    Await.until(
        () -> "three tellings; found " + persistent + recursive + data,
        () -> !persistent.isEmpty() && !recursive.isEmpty() && !data.isEmpty());
    ZnodeStat stat = writer.set("/a", null);
    long after = stat.mzxid();
    ZnodeEvent change =
        new ZnodeEvent(
            ZnodeEvent.Type.DATA_CHANGED, "/a", after, new Znode(null, stat, after), null);
    Await.until(
        () -> "the change after it; found " + persistent + recursive,
        () -> persistent.contains(change) && recursive.contains(change));
    assertThat(persistent).containsExactly(new ZnodeEvent(ZnodeEvent.Type.RESYNC, "/a", 0), change);
    assertThat(recursive).containsExactly(new ZnodeEvent(ZnodeEvent.Type.RESYNC, "/", 0), change);
    assertThat(data).extracting(ZnodeEvent::type).containsExactly(ZnodeEvent.Type.DATA_CHANGED);
    ensemble.heal();
  }

  // --- who may hear ------------------------------------------------------------------------------

  @Test
  void eventsOfAnUnreadableZnode_areHeardByItsReaderOnly_beforeAndAfterAMove()
      throws InterruptedException {
    start(0);
    QuorateClient bob = client();
    bob.addCredential("digest", "bob:b");
    List<ZnodeEvent> bobs = new CopyOnWriteArrayList<>();
    bob.watch("/", WatchScope.RECURSIVE, bobs::add).await();
    int at = holder();
    QuorateClient ann = clientOf(at % VOTERS + 1);
    ann.addCredential("digest", "ann:a");
    List<ZnodeEvent> anns = new CopyOnWriteArrayList<>();
    ann.watch("/", WatchScope.RECURSIVE, anns::add).await();

    List<Long> open = new ArrayList<>();
    List<Long> all = new ArrayList<>();
    changeBoth(ann, "1", open, all);
    Await.until(() -> "the open changes; found " + bobs, () -> zxidsOf(bobs).equals(open));

    ensemble.isolate(at);
    changeBoth(ann, "2", open, all);
    Await.until(() -> "what bob missed; found " + bobs, () -> zxidsOf(bobs).equals(open));

    ensemble.heal();
    Await.until(() -> "what ann may read; found " + anns, () -> zxidsOf(anns).equals(all));
    assertThat(bobs).noneMatch(event -> event.path().startsWith("/hers"));
  }

  @Test
  void changesThatMayNotBeRead_useUpNoOneShotWatch_beforeAndAfterAMove()
      throws InterruptedException {
    start(0);
    QuorateClient bob = client();
    bob.create("/a", null);
    List<ZnodeEvent> moved = new CopyOnWriteArrayList<>();
    List<ZnodeEvent> stayed = new CopyOnWriteArrayList<>();
    bob.get("/a", stayed::add);
    int at = holder();
    QuorateClient ann = clientOf(at % VOTERS + 1);
    ann.addCredential("digest", "ann:a");
    ann.sync();

    ann.setAcl("/a", Acl.CREATOR_ALL);
    ann.set("/a", null);
    ann.setAcl("/a", Acl.OPEN);
    long first = ann.set("/a", null).mzxid();
    Await.until(() -> "what bob may read; found " + stayed, () -> zxidsOf(stayed).contains(first));

    bob.get("/a", moved::add);
    ann.setAcl("/a", Acl.CREATOR_ALL);
    ann.set("/a", null);
    bob.sync();
    ensemble.isolate(at);
    ann.set("/a", null);
    ann.setAcl("/a", Acl.OPEN);
    long second = ann.set("/a", null).mzxid();
    Await.until(() -> "what bob may read; found " + moved, () -> !moved.isEmpty());
    ensemble.heal();
    ann.set("/a", null);
    bob.sync();
    assertThat(zxidsOf(stayed)).containsExactly(first);
    assertThat(zxidsOf(moved)).containsExactly(second);
  }

  /** Creates and changes Ann's private znode, and then a public one. */
  private static void changeBoth(QuorateClient ann, String name, List<Long> open, List<Long> all)
      throws InterruptedException {
    String hers = "/hers" + name;
    String ours = "/ours" + name;
    all.add(ann.create(hers, null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL)).stat().czxid());
    all.add(ann.set(hers, null).mzxid());
    long created = ann.create(ours, null).stat().czxid();
    long changed = ann.set(ours, null).mzxid();
    open.addAll(List.of(created, changed));
    all.addAll(List.of(created, changed));
  }
}
