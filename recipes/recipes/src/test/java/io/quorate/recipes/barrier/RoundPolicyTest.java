package io.quorate.recipes.barrier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Op;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.barrier.RoundPolicy.Range;
import io.quorate.recipes.lock.internal.Decision;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.QueueListing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Goal: a round begins with exactly the members that are present. */
class RoundPolicyTest {
  private static final long CZXID = 5;

  /** The operations with which the member started a round for the others. */
  private static final List<Op> begun = new ArrayList<>();

  /** Returns the decision for member {@code own} when the given members are present. */
  private static Decision decide(String stored, int own, int... numbers) {
    return decide(policy(0), stored, own, numbers);
  }

  /** Returns a policy that finds this version in the znode of its member. */
  private static RoundPolicy policy(int version) {
    Optional<ZnodeStat> found = Optional.of(statOf(CZXID, version));
    return new RoundPolicy(
        "/b", 3, RoundPolicyTest::begin, path -> CompletableFuture.completedFuture(found));
  }

  private static ZnodeStat statOf(long czxid, int version) {
    return new ZnodeStat(czxid, czxid, 0, 0, 0, version, 0, 0, 0, 0, 0, 0);
  }

  private static Ephemeral znodeOf(int member) {
    return new Ephemeral("/b/" + name(member), CZXID, 6);
  }

  private static Decision decide(RoundPolicy policy, String stored, int own, int... numbers) {
    begun.clear();
    List<String> names = IntStream.of(numbers).mapToObj(RoundPolicyTest::name).toList();
    Znode barrier = new Znode(stored.getBytes(UTF_8), statOf(1, 9), 7);
    return policy.decide(new QueueListing(names, barrier, false), znodeOf(own)).join();
  }

  private static CompletableFuture<?> begin(List<Op> ops) {
    begun.addAll(ops);
    return CompletableFuture.completedFuture(null);
  }

  /** Numbers that differ by 100 belong to one call. */
  private static String name(int number) {
    return RoundPolicy.prefixOf(number % 100) + "%010d".formatted(number);
  }

  private static final Decision WAITS = Decision.waitFor(name(4));

  @Test
  void tooFew_wait_alsoWhenAnEarlierRoundIsStillInside() {
    assertThat(decide("3", 4, 3, 4)).isEqualTo(WAITS);
    assertThat(decide("3 2", 4, 0, 1, 2, 4)).isEqualTo(WAITS);
    assertThat(decide("3 2", 4, 1, 3, 4)).isEqualTo(WAITS);
  }

  @Test
  void enough_beginWithTheFirstOfThem() {
    Decision.Granted granted = (Decision.Granted) decide("3 2", 4, 1, 3, 4, 7, 8);

    assertThat(granted.ops())
        .extracting(Object::toString)
        .containsExactly("set /b", "set /b/" + name(3), "set /b/" + name(4), "set /b/" + name(7));
  }

  @Test
  void oneTooMany_beginsTheRoundOfTheOthers_andIsNotInIt() {
    assertThat(decide("3", 4, 1, 2, 3, 4)).isEqualTo(WAITS);
    assertThat(begun)
        .extracting(Object::toString)
        .containsExactly("set /b", "set /b/" + name(1), "set /b/" + name(2), "set /b/" + name(3));
  }

  @Test
  void callThatHasEnteredAgain_countsOnce_withItsNewestZnode() {
    assertThat(decide("3", 4, 3, 4, 103)).isEqualTo(WAITS);
    assertThat(decide("3", 4, 3, 4, 104)).isEqualTo(new Decision.Passed());
    assertThat(((Decision.Granted) decide("3", 4, 3, 4, 5, 103)).ops())
        .extracting(Object::toString)
        .containsExactly("set /b", "set /b/" + name(4), "set /b/" + name(5), "set /b/" + name(103));
  }

  @Test
  void takenMember_isIn_whateverHappenedSince() {
    assertThat(decide("3 4", 4, 4)).isEqualTo(Decision.grant());
    assertThat(decide("3 90", 4, 4, 91)).isEqualTo(Decision.grant());
  }

  @Test
  void waiter_readsTheOthersAgain_onlyIfItIsMarkedOrHasBegunTheirRound() {
    RoundPolicy unmarked = policy(0);
    assertThat(decide(unmarked, "3", 4, 3, 4)).isEqualTo(WAITS);
    assertThat(unmarked.confirmWait().join()).isTrue();
    assertThat(decide(unmarked, "3", 4, 1, 2, 3, 4)).isEqualTo(WAITS);
    assertThat(unmarked.confirmWait().join()).isFalse();

    RoundPolicy marked = policy(1);
    assertThat(decide(marked, "3", 4, 3, 4)).isEqualTo(WAITS);
    assertThat(marked.confirmWait().join()).isFalse();
  }

  @Test
  void event_admitsAMember_onlyWithTheMarkOfItsRound() {
    assertThat(afterWrite("3 7", CZXID)).isEqualTo(Decision.grant());
    assertThat(afterWrite("5 7", CZXID)).isNull();
    assertThat(afterWrite("client", CZXID)).isNull();
    assertThat(afterWrite("3 7", CZXID + 1)).isNull();
    ZnodeEvent bare = new ZnodeEvent(ZnodeEvent.Type.DATA_CHANGED, znodeOf(4).path(), 9);
    assertThat(policy(1).decideAfter(bare, znodeOf(4))).isNull();
  }

  private static Decision afterWrite(String data, long czxid) {
    Znode znode = new Znode(data.getBytes(UTF_8), statOf(czxid, 1), 9);
    ZnodeEvent event =
        new ZnodeEvent(ZnodeEvent.Type.DATA_CHANGED, znodeOf(4).path(), 9, znode, null);
    return policy(1).decideAfter(event, znodeOf(4));
  }

  @Test
  void numbersThatWrap_keepTheirOrder() {
    int last = Integer.MAX_VALUE;
    int next = Integer.MIN_VALUE;
    assertThat(decide("3 " + last, next, last, next)).isInstanceOf(Decision.Wait.class);
    assertThat(decide("3 " + next, last, last)).isEqualTo(Decision.grant());
    Range round = new Range(last - 1, next);
    assertThat(round.contains(last)).isTrue();
    assertThat(round.contains(next)).isTrue();
    assertThat(round.contains(next + 1)).isFalse();
    assertThat(round.contains(last - 2)).isFalse();
    assertThat(Range.parse(round.bytes())).isEqualTo(round);
  }

  @Test
  void anotherNumber_orNone_isRefused() {
    for (String stored : new String[] {"", "2", "4 1", "3 x", "three"}) {
      assertThat(decide(stored, 4, 4)).as(stored).isInstanceOf(Decision.Refused.class);
    }
    assertThat(Range.parse("client".getBytes(UTF_8))).isNull();
    assertThat(Range.parse("a b".getBytes(UTF_8))).isNull();
  }
}
