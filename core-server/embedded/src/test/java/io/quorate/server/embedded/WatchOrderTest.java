package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.WatchListener;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/**
 * Goal: a client receives the event for a change before any read shows that change (D8), on the
 * leader and on a follower.
 *
 * <p>Method: one client pipelines changes of a znode through another server. A second client
 * pipelines reads, and records events and answers in their order of arrival.
 */
@QuorateEnsemble(servers = 3)
class WatchOrderTest {
  private static final int CHANGES = 600;
  private static final int BURST = 50;
  private static final int ROUNDS = 40;
  private static final int READS_PER_ROUND = 6;

  /** An odd number, so that alternating changes do not restore the original state. */
  private static final int CHANGES_PER_ROUND = 3;

  private final EmbeddedEnsemble ensemble;

  WatchOrderTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  /** An event or an answer that a client has received. */
  private sealed interface Told {
    /** The event for the change at this zxid. */
    record Event(ZnodeEvent.Type type, long zxid) implements Told {}

    /** An answer, which shows everything up to this zxid. */
    record Answer(long shownZxid) implements Told {}
  }

  private static void await(QuorateClient client, List<? extends CompletableFuture<?>> futures)
      throws InterruptedException {
    for (CompletableFuture<?> future : futures) {
      client.join(future);
    }
  }

  /**
   * Checks that no answer showed a change before its event. Returns the zxids of the events, in
   * order.
   */
  private static List<Long> assertEventsFirst(List<Told> told, long knownZxid) {
    List<Long> changes = new ArrayList<>();
    long heard = knownZxid;
    for (Told one : told) {
      if (one instanceof Told.Event event) {
        assertThat(event.zxid()).isGreaterThan(heard);
        heard = event.zxid();
        changes.add(heard);
      } else if (one instanceof Told.Answer answer) {
        assertThat(answer.shownZxid())
            .as("an answer shows a change that no event had told")
            .isLessThanOrEqualTo(heard);
      }
    }
    return changes;
  }

  // --- persistent watches ------------------------------------------------------------------------

  private void readerHearsFirst(int reading, int writing, String path) throws InterruptedException {
    QuorateClient writer = ensemble.clientOf(writing, "writer");
    QuorateClient reader = ensemble.clientOf(reading, "reader");
    long knownZxid = writer.create(path, null).stat().mzxid();
    List<Told> told = new CopyOnWriteArrayList<>();
    reader.sync();
    reader.watch(path, event -> told.add(new Told.Event(event.type(), event.zxid()))).await();

    List<CompletableFuture<ZnodeStat>> sets = new ArrayList<>();
    List<CompletableFuture<Void>> gets = new ArrayList<>();
    for (int i = 0; i < CHANGES; i++) {
      sets.add(writer.setAsync(path, new byte[] {(byte) i}));
      gets.add(reader.getAsync(path).thenAccept(z -> told.add(new Told.Answer(z.stat().mzxid()))));
      if (i % BURST == BURST - 1) {
        // Wait until the reader's server has this burst, so that some answers fall between the
        // bursts.
        await(writer, sets.subList(i, i + 1));
        reader.sync();
      }
    }
    // Reads go on as long as changes do.
    while (!sets.get(CHANGES - 1).isDone()) {
      Znode last = reader.get(path);
      told.add(new Told.Answer(last.stat().mzxid()));
    }
    await(writer, sets);
    await(reader, gets);
    reader.sync();

    List<Long> written = new ArrayList<>();
    for (CompletableFuture<ZnodeStat> set : sets) {
      written.add(set.join().mzxid());
    }
    assertThat(assertEventsFirst(told, knownZxid)).isEqualTo(written);
    long between =
        told.stream().filter(o -> o instanceof Told.Answer a && isBetween(a, written)).count();
    assertThat(between).as("answers given while changes came in").isPositive();
  }

  private static boolean isBetween(Told.Answer answer, List<Long> written) {
    return answer.shownZxid() >= written.get(0)
        && answer.shownZxid() < written.get(written.size() - 1);
  }

  @Test
  void eventOfAPersistentWatch_precedesTheAnswerThatShowsIt_onAFollower()
      throws InterruptedException {
    readerHearsFirst(ensemble.followers().get(0), ensemble.leader(), "/on-follower");
  }

  @Test
  void eventOfAPersistentWatch_precedesTheAnswerThatShowsIt_onTheLeader()
      throws InterruptedException {
    readerHearsFirst(ensemble.leader(), ensemble.followers().get(0), "/on-leader");
  }

  // --- one-shot watches --------------------------------------------------------------------------

  /**
   * A read that sets a one-shot watch unless the watcher is null. It completes with the zxid that
   * it saw.
   */
  private interface Look
      extends BiFunction<QuorateClient, WatchListener, CompletableFuture<Long>> {}

  /**
   * In each round, one read sets a watch, and then changes race with further reads. Exactly one
   * event must arrive, before the first answer that shows a change.
   */
  private void firesOnce(
      Look watching, Look plain, BiFunction<QuorateClient, Integer, CompletableFuture<?>> change)
      throws InterruptedException {
    QuorateClient writer = ensemble.clientOf(ensemble.leader(), "writer");
    QuorateClient reader = ensemble.clientOf(ensemble.followers().get(0), "reader");
    reader.sync();
    for (int round = 0; round < ROUNDS; round++) {
      List<Told> told = new CopyOnWriteArrayList<>();
      long known =
          reader.join(
              watching.apply(
                  reader, event -> told.add(new Told.Event(event.type(), event.zxid()))));
      List<CompletableFuture<?>> pending = new ArrayList<>();
      List<CompletableFuture<?>> changes = new ArrayList<>();
      for (int i = 0; i < CHANGES_PER_ROUND; i++) {
        changes.add(change.apply(writer, round * CHANGES_PER_ROUND + i));
      }
      for (int i = 0; i < READS_PER_ROUND; i++) {
        pending.add(
            plain.apply(reader, event -> {}).thenAccept(shown -> told.add(new Told.Answer(shown))));
      }
      await(writer, changes);
      await(reader, pending);
      reader.sync();
      told.add(new Told.Answer(reader.join(plain.apply(reader, event -> {}))));

      assertThat(told).filteredOn(Told.Event.class::isInstance).hasSize(1);
      int event = told.indexOf(told.stream().filter(Told.Event.class::isInstance).findAny().get());
      for (Told before : told.subList(0, event)) {
        assertThat(before).isEqualTo(new Told.Answer(known));
      }
      Told last = told.get(told.size() - 1);
      assertThat(last).isNotEqualTo(new Told.Answer(known)).isInstanceOf(Told.Answer.class);
    }
  }

  @Test
  void watchOfGet_firesOnceBeforeTheAnswerThatShowsTheChange() throws InterruptedException {
    ensemble.client("maker").create("/get", null);
    firesOnce(
        (client, listener) -> client.getAsync("/get", listener).thenApply(z -> z.stat().mzxid()),
        (client, listener) -> client.getAsync("/get").thenApply(z -> z.stat().mzxid()),
        (client, i) -> client.setAsync("/get", new byte[] {(byte) (int) i}));
  }

  @Test
  void watchOfExists_firesOnceBeforeTheAnswerThatShowsTheChange() throws InterruptedException {
    // The znode is created and deleted in turn. A read returns its czxid, or 0.
    firesOnce(
        (client, listener) ->
            client.existsAsync("/exists", listener).thenApply(WatchOrderTest::czxid),
        (client, listener) -> client.existsAsync("/exists").thenApply(WatchOrderTest::czxid),
        (client, i) ->
            i % 2 == 0 ? client.createAsync("/exists", null) : client.deleteAsync("/exists"));
  }

  private static long czxid(Optional<ZnodeStat> stat) {
    return stat.map(ZnodeStat::czxid).orElse(0L);
  }

  @Test
  void watchOfChildren_firesOnceBeforeTheAnswerThatShowsTheChange() throws InterruptedException {
    ensemble.client("maker").create("/children", null);
    firesOnce(
        (client, listener) ->
            client.childrenAsync("/children", listener).thenApply(c -> c.stat().pzxid()),
        (client, listener) -> client.childrenAsync("/children").thenApply(c -> c.stat().pzxid()),
        (client, i) -> client.createAsync("/children/c-", null, CreateMode.PERSISTENT_SEQUENTIAL));
  }
}
