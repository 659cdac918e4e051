package io.quorate.recipes.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.GrantHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: each item has one owner at a time, and in the end each has one. */
class SetPartitionerTest extends EnsembleFixture {

  private static List<String> items(int count) {
    return IntStream.range(0, count).mapToObj("shard-%02d"::formatted).toList();
  }

  private SetPartitioner member(QuorateClient client, String id, int items) {
    SetPartitioner member = Quorate.on(client).partitioner(path, id);
    get(member.setItemsAsync(items(items)));
    return member.rebalanceAfter(Duration.ZERO);
  }

  private static List<String> names(SetPartitioner member) {
    return member.owned().stream().map(OwnedItem::name).toList();
  }

  @Test
  void oneJoinsAndLeaves_onlyWhatItGetsMoves_andTheOthersKeepTheirGrants()
      throws InterruptedException {
    Queue<String> told = new ConcurrentLinkedQueue<>();
    SetPartitioner a =
        member(client("a"), "a", 10)
            .onTaken(item -> told.add("+" + item.name()))
            .onGivenUp(item -> told.add("-" + item.name() + (item.isHeld() ? "" : " too late")))
            .start();
    a.await(LONG);
    assertThat(names(a)).isEqualTo(items(10));
    Map<String, Long> before = tokens(a);

    SetPartitioner b = member(client("b"), "b", 10).start();
    b.await(LONG);
    SetPartitioner c = member(client("c"), "c", 10).start();
    c.await(LONG);

    await("all to see it", () -> a.owners().members().size() == 3 && a.owners().free().isEmpty());
    assertThat(List.of(a.owned().size(), b.owned().size(), c.owned().size()))
        .containsExactly(4, 3, 3);
    assertThat(before).containsAllEntriesOf(tokens(a));
    assertThat(told).hasSize(16).noneMatch(each -> each.endsWith("too late"));

    Map<String, Long> kept = tokens(a);
    b.close();
    await("it to be divided anew", () -> a.owned().size() == 5 && c.owned().size() == 5);
    assertThat(tokens(a)).containsAllEntriesOf(kept);
    await(
        "a to see it",
        () ->
            a.owners().free().isEmpty()
                && Set.copyOf(a.owners().byItem().values()).equals(Set.of("a", "c")));
  }

  private static Map<String, Long> tokens(SetPartitioner member) {
    Map<String, Long> tokens = new TreeMap<>();
    member.owned().forEach(item -> tokens.put(item.name(), item.fencingToken()));
    return tokens;
  }

  /** A process that takes part, and notes what it owns. */
  private final class Participant {
    private final QuorateClient client;
    private final SetPartitioner member;
    private final Map<String, GrantHistory.End> open = new ConcurrentHashMap<>();

    Participant(String id, Map<String, GrantHistory> histories) {
      client = client(id);
      member =
          member(client, id, 7)
              .onTaken(
                  item ->
                      open.put(
                          item.name(), histories.get(item.name()).granted(id, item.fencingToken())))
              .onGivenUp(item -> open.get(item.name()).now())
              .start();
    }

    /** Ends the session without releasing any item. */
    void die() {
      open.values().forEach(GrantHistory.End::now);
      client.close();
    }
  }

  @Test
  void g4_membersJoinLeaveAndDie_noItemIsOwnedTwice_andAllAreOwnedInTheEnd()
      throws InterruptedException {
    SplittableRandom dice = new SplittableRandom(4);
    Map<String, GrantHistory> histories = new TreeMap<>();
    items(7).forEach(item -> histories.put(item, new GrantHistory()));
    List<Participant> there = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      if (there.size() > 3 || (there.size() > 1 && dice.nextInt(3) == 0)) {
        Participant leaving = there.remove(dice.nextInt(there.size()));
        if (dice.nextBoolean()) {
          leaving.die();
        } else {
          leaving.member.close();
        }
      } else {
        there.add(new Participant("m" + i, histories));
      }
      there.get(dice.nextInt(there.size())).member.await(LONG);
    }

    await(
        "each item to have one owner",
        () ->
            there.stream()
                .flatMap(each -> names(each.member).stream())
                .sorted()
                .toList()
                .equals(items(7)));
    histories.forEach(
        (item, history) -> assertThat(history.problems()).as("of %s", item).isEmpty());
    assertThat(histories.values()).allMatch(history -> history.size() > 1);
  }

  @Test
  void itemThatMoves_waitsForItsListener_butNotForEver() throws InterruptedException {
    CountDownLatch dealtWith = new CountDownLatch(1);
    BlockingQueue<OwnedItem> leaving = new LinkedBlockingQueue<>();
    SetPartitioner a =
        member(client("a"), "a", 2)
            .onGivenUp(
                item -> {
                  leaving.add(item);
                  waitFor(dealtWith);
                })
            .start();
    a.await(LONG);
    BlockingQueue<OwnedItem> taken = new LinkedBlockingQueue<>();
    QuorateClient other = client("b");
    SetPartitioner b = member(other, "b", 2).onTaken(taken::add).start();

    OwnedItem moving = take(leaving);
    await("b to be a member", () -> b.owners().members().size() == 2);
    assertThat(moving.isHeld()).isTrue();
    assertThat(taken).isEmpty();
    dealtWith.countDown();
    OwnedItem moved = take(taken);
    assertThat(moved.name()).isEqualTo(moving.name());
    assertThat(moved.fencingToken()).isGreaterThan(moving.fencingToken());

    // What the old owner still sends is refused.
    other.create(path + "-data", null);
    assertThatThrownBy(() -> other.multi(moving.guard(), Op.set(path + "-data", new byte[1])))
        .isInstanceOf(GrantLostException.class);
    other.multi(moved.guard(), Op.set(path + "-data", new byte[1]));
  }

  @Test
  void slowListener_keepsItsItemsBeyondTheHandOverTime_andBeyondClose()
      throws InterruptedException {
    CountDownLatch mayLeave = new CountDownLatch(1);
    SetPartitioner a =
        member(client("a"), "a", 2)
            .handOver(Duration.ZERO)
            .onGivenUp(item -> waitFor(mayLeave))
            .start();
    a.await(LONG);
    SetPartitioner b = member(client("b"), "b", 2).start();
    await("an item to move", () -> a.owned().size() == 1);

    a.close();

    assertThatThrownBy(() -> b.await(Duration.ofMillis(200)))
        .isInstanceOf(WaitTimeoutException.class);
    assertThat(b.owned()).isEmpty();
    mayLeave.countDown();
    await("both items to move", () -> b.owned().size() == 2);
  }

  private static void waitFor(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void onTakenThrows_theItemIsGivenUp_andTakenAgainAfterAPause() throws InterruptedException {
    AtomicInteger taken = new AtomicInteger();
    AtomicInteger givenUp = new AtomicInteger();
    SetPartitioner a =
        member(client("a"), "a", 1)
            .onTaken(
                item -> {
                  if (taken.incrementAndGet() < 3) {
                    throw new IllegalStateException("of the user");
                  }
                })
            .onGivenUp(item -> givenUp.incrementAndGet())
            .start();

    await("the third time", () -> taken.get() == 3);
    assertThat(givenUp).hasValue(2);
    await("no problem any more", () -> a.problem().isEmpty());
    assertThat(a.owned()).hasSize(1);
  }

  @Tag("slow")
  @Test
  void onlyMemberFailsOnce_itGetsAFullShareLater() throws InterruptedException {
    AtomicInteger taken = new AtomicInteger();
    SetPartitioner a =
        member(client("a"), "a", 1)
            .onTaken(item -> assertThat(taken.incrementAndGet()).isGreaterThan(1))
            .start();
    await("its item", () -> taken.get() == 2);
    QuorateClient observer = client("observer");

    await("the end of its limit", () -> observer.exists(path + "/limit-a").isEmpty());

    assertThat(a.owned()).hasSize(1);
  }

  @Test
  void onTakenThrowsInOneMember_itsItemsMove_andReturnAfterItsRepair() throws InterruptedException {
    AtomicBoolean isBroken = new AtomicBoolean(true);
    SetPartitioner broken =
        member(client("a"), "a", 6)
            .onTaken(
                item -> {
                  if (isBroken.get()) {
                    throw new IllegalStateException("of the user");
                  }
                })
            .start();
    await("the problem", () -> broken.problem().isPresent());
    SetPartitioner sound = member(client("b"), "b", 6).start();

    await("all items", () -> sound.owned().size() == 6);
    assertThat(broken.problem().orElseThrow()).hasRootCauseMessage("of the user");

    isBroken.set(false);
    await("equal shares", () -> broken.owned().size() == 3 && sound.owned().size() == 3);
  }

  @Test
  void itemsChangeAtRunTime_andNoOtherItemMoves() throws InterruptedException {
    SetPartitioner a = member(client("a"), "a", 20).start();
    SetPartitioner b = member(client("b"), "b", 20).start();
    await("the shares", () -> a.owned().size() == 10 && b.owned().size() == 10);
    Map<String, Long> before = tokens(a);
    before.putAll(tokens(b));
    SetPartitioner tool = Quorate.on(client("tool")).partitioner(path, "tool");

    tool.updateItems(all -> all.add("tenant-21"));

    await("its owner", () -> a.find("tenant-21").or(() -> b.find("tenant-21")).isPresent());
    OwnedItem added = a.find("tenant-21").or(() -> b.find("tenant-21")).orElseThrow();
    tool.updateItems(all -> all.remove("tenant-21"));
    await("its end", () -> !added.isHeld());
    Map<String, Long> after = tokens(a);
    after.putAll(tokens(b));
    assertThat(after).isEqualTo(before);
  }

  @Test
  void sameId_waitsForTheFirst_andOwnsNothing() throws InterruptedException {
    SetPartitioner first = member(client("a"), "x", 3).start();
    first.await(LONG);

    SetPartitioner second = member(client("b"), "x", 3).start();
    await("it to be told", () -> second.problem().isPresent());

    assertThat(second.problem().orElseThrow()).isInstanceOf(ZnodeTakenException.class);
    assertThat(second.owned()).isEmpty();
    first.close();
    second.await(LONG);
    assertThat(second.owned()).hasSize(3);
  }

  @Test
  void closed_leavesOnlyTheItems() throws InterruptedException {
    QuorateClient client = client("a");
    SetPartitioner member = member(client, "a", 5).start();
    member.await(LONG);
    assertThat(get(client.getAsync(path + "/item-shard-03")).data()).isEqualTo("a".getBytes(UTF_8));

    member.close();

    assertThat(client.children(path).names()).containsExactly("partition-items");
    assertThatThrownBy(() -> get(member.awaitAsync())).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void membersThatComeOneAfterTheOther_takeTheirSharesAtOnce() throws InterruptedException {
    var unused = member(client("tool"), "tool", 9);
    Queue<String> givenUp = new ConcurrentLinkedQueue<>();
    List<SetPartitioner> members = new ArrayList<>();
    for (String id : List.of("a", "b", "c")) {
      members.add(
          Quorate.on(client(id))
              .partitioner(path, id)
              .rebalanceAfter(Duration.ofMinutes(1))
              .onGivenUp(item -> givenUp.add(item.name()))
              .start());
    }
    for (SetPartitioner member : members) {
      await("all to be seen", () -> member.owners().members().size() == 3);
    }
    // No further, because a jump of the clock can end a claim that is not confirmed yet.
    ensemble.advance(Duration.ofMinutes(1));
    for (SetPartitioner member : members) {
      member.await(LONG);
    }

    assertThat(members).allMatch(member -> member.owned().size() == 3);
    assertThat(givenUp).isEmpty();
  }

  @Test
  void znodeOfAMemberDeleted_itJoinsAgain_andKeepsItsItems() throws InterruptedException {
    QuorateClient operator = client("operator");
    SetPartitioner a = member(client("a"), "a", 4).start();
    a.await(LONG);
    Map<String, Long> before = tokens(a);
    operator.sync(); // the two clients may use different servers
    long oldCzxid = get(operator.getAsync(path + "/member-a")).stat().czxid();

    operator.delete(path + "/member-a");

    await(
        "another incarnation",
        () ->
            get(operator.existsAsync(path + "/member-a"))
                .filter(it -> it.czxid() > oldCzxid)
                .isPresent());
    a.await(LONG);
    assertThat(tokens(a)).isEqualTo(before);
  }

  @Test
  void meters_countWhatIsOwned_andWhatWasLost() throws InterruptedException {
    MeterRegistry meters = new SimpleMeterRegistry();
    QuorateClient client = kept(ensemble.client(ensemble.clientBuilder("m").meters(meters)));
    SetPartitioner member = member(client, "a", 4).start();
    member.await(LONG);
    LongTaskTimer held =
        meters.get("quorate.recipes.held").tag("recipe", "partitioner").longTaskTimer();
    Counter lost = meters.get("quorate.recipes.lost").tag("recipe", "partitioner").counter();
    assertThat(held.activeTasks()).isEqualTo(4);

    ensemble.expireSession(client);

    await("the losses", () -> lost.count() == 4);
    await("the next session", () -> member.owned().size() == 4);
    member.close();
    assertThat(held.activeTasks()).isZero();
  }

  @Test
  void whatCanNotBeDivided_isRefusedAtTheCall() {
    Quorate quorate = Quorate.on(client("a"));

    assertThatThrownBy(() -> quorate.partitioner("/p", "a").setItems(items(10_001)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("10000");
    assertThatThrownBy(() -> quorate.partitioner("/p", "a").setItems(List.of("x/y")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("x/y");
    assertThatThrownBy(() -> quorate.partitioner("/p", "a").awaitAsync())
        .isInstanceOf(IllegalStateException.class);
  }
}
