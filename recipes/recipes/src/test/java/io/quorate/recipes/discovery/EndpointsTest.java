package io.quorate.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.ZnodeStat;
import io.quorate.recipes.discovery.internal.Pick;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Goal: checks which instance is picked, which instances are avoided, and which calls count as
 * open. Method: tests only the logic, with a fake clock and fixed random numbers.
 */
class EndpointsTest {
  private static final Duration REST = Endpoints.REST_FIRST;
  private static final Duration REST_MAX = Endpoints.REST_LONGEST;

  private final SplittableRandom random = new SplittableRandom(7);
  private final Map<String, Instances.Entry> entries = new TreeMap<>();
  private long now;

  private Endpoints endpoints(Strategy strategy, Instance... instances) {
    Endpoints endpoints =
        new Endpoints(() -> List.copyOf(entries.values()), () -> now, random::nextLong, () -> {});
    endpoints.use(strategy);
    replace(endpoints, 1, instances);
    return endpoints;
  }

  private void put(Endpoints endpoints, String id, Instances.@Nullable Entry entry) {
    entries.compute(id, (same, was) -> entry);
    endpoints.changed(id, entry);
  }

  private void replace(Endpoints endpoints, long czxid, Instance... instances) {
    for (String id : List.of("a", "b", "c", "d")) {
      put(
          endpoints,
          id,
          Stream.of(instances)
              .filter(it -> it.id().equals(id))
              .findAny()
              .map(it -> entry(it, czxid, false))
              .orElse(null));
    }
  }

  private static Instances.Entry entry(Instance instance, long czxid, boolean missing) {
    ZnodeStat stat = new ZnodeStat(czxid, czxid, czxid, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    return new Instances.Entry(instance, stat, "", "", missing, null, 0);
  }

  private static Instance instance(String id) {
    return Instance.at("h", 1).id(id);
  }

  private static String pickAndClose(Endpoints endpoints) {
    try (Pick pick = endpoints.pick("s")) {
      pick.succeeded();
      return pick.instance().id();
    }
  }

  private static Map<String, Integer> counts(Endpoints endpoints, int picks) {
    Map<String, Integer> counts = new TreeMap<>();
    for (int i = 0; i < picks; i++) {
      counts.merge(pickAndClose(endpoints), 1, Integer::sum);
    }
    return counts;
  }

  private static void fail(Endpoints endpoints) {
    try (Pick pick = endpoints.pick("s")) {
      pick.failed();
    }
  }

  private void pass(Duration time) {
    now += time.toNanos();
  }

  // ---- strategies

  @Test
  void d16_eachStrategy_withOneInstance_picksIt() {
    for (Strategy strategy :
        List.of(
            Strategy.random(),
            Strategy.roundRobin(),
            Strategy.weighted(),
            Strategy.leastOutstanding(),
            Strategy.sticky(),
            Strategy.random().preferZone("x"))) {
      for (Instance only : List.of(instance("a"), instance("a").weight(0))) {
        assertThat(counts(endpoints(strategy, only), 3)).containsOnly(Map.entry("a", 3));
      }
    }
  }

  @Test
  void d16_noInstance_orNoneThatTakesWork_saysWhich() {
    assertThatThrownBy(() -> endpoints(Strategy.random()).pick("pay"))
        .isInstanceOf(NoInstanceException.class)
        .hasMessageContaining("service pay")
        .hasMessageContaining("it has none");
    assertThatThrownBy(
            () ->
                endpoints(
                        Strategy.random(),
                        instance("a").health(Health.DOWN),
                        instance("b").draining(true),
                        instance("c").draining(true).health(Health.DOWN))
                    .pick("pay"))
        .isInstanceOf(NoInstanceException.class)
        .hasMessageContaining("2 draining, 1 DOWN");
  }

  @Test
  void random_picksAllAlike() {
    assertThat(counts(endpoints(Strategy.random(), instance("a"), instance("b")), 1_000).values())
        .hasSize(2)
        .allSatisfy(count -> assertThat(count).isBetween(400, 600));
  }

  @Test
  void weighted_picksInProportion_andZeroNever() {
    Map<String, Integer> counts =
        counts(
            endpoints(
                Strategy.weighted(),
                instance("a").weight(1),
                instance("b").weight(3),
                instance("c").weight(0)),
            4_000);

    assertThat(counts).containsOnlyKeys("a", "b");
    assertThat(counts.get("b")).isBetween(2_850, 3_150);
  }

  @Test
  void roundRobin_goesInOrder_alsoWhenInstancesComeAndGo() {
    Endpoints endpoints =
        endpoints(Strategy.roundRobin(), instance("a"), instance("b"), instance("d"));
    assertThat(pickAndClose(endpoints)).isEqualTo("a");
    assertThat(pickAndClose(endpoints)).isEqualTo("b");

    replace(endpoints, 1, instance("a"), instance("c"), instance("d"));

    assertThat(pickAndClose(endpoints)).isEqualTo("c");
    assertThat(pickAndClose(endpoints)).isEqualTo("d");
    assertThat(pickAndClose(endpoints)).isEqualTo("a");
  }

  @Test
  void sticky_stays_untilItsInstanceIsGone() {
    Endpoints endpoints =
        endpoints(Strategy.sticky(Strategy.roundRobin()), instance("a"), instance("b"));
    assertThat(counts(endpoints, 5)).containsOnly(Map.entry("a", 5));

    replace(endpoints, 1, instance("b"), instance("c"));

    assertThat(counts(endpoints, 5)).containsOnly(Map.entry("b", 5));
  }

  @Test
  void leastOutstanding_countsOpenPicks_byWeight() {
    Endpoints endpoints =
        endpoints(Strategy.leastOutstanding(), instance("a").weight(1), instance("b").weight(2));
    List<Pick> open = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      open.add(endpoints.pick("s"));
    }
    assertThat(endpoints.outstanding("a")).isEqualTo(2);
    assertThat(endpoints.outstanding("b")).isEqualTo(4);

    open.stream().filter(pick -> pick.instance().id().equals("a")).forEach(Pick::close);

    assertThat(endpoints.outstanding("a")).isZero();
    assertThat(endpoints.pick("s").instance().id()).isEqualTo("a");
  }

  @Test
  void preferredZone_isUsedWhileItHasAnInstanceThatTakesWork_andComposes() {
    Strategy strategy = Strategy.roundRobin().preferZone("east");
    Endpoints endpoints =
        endpoints(
            strategy,
            instance("a").zone("west"),
            instance("b").zone("east"),
            instance("c").zone("east"));
    assertThat(counts(endpoints, 4)).containsOnly(Map.entry("b", 2), Map.entry("c", 2));

    replace(endpoints, 1, instance("a").zone("west"), instance("b").draining(true));

    assertThat(counts(endpoints, 2)).containsOnly(Map.entry("a", 2));
  }

  @Test
  void oneStrategyForTwoHandles_sharesNothing() {
    Strategy strategy = Strategy.roundRobin();
    Endpoints one = endpoints(strategy, instance("a"), instance("b"));
    Endpoints other = endpoints(strategy, instance("a"), instance("b"));

    assertThat(pickAndClose(one)).isEqualTo("a");
    assertThat(pickAndClose(other)).isEqualTo("a");
  }

  @Test
  void degraded_isPickedOnlyIfFewerThanHalfAreUp() {
    Endpoints endpoints =
        endpoints(Strategy.random(), instance("a").health(Health.DEGRADED), instance("b"));
    assertThat(counts(endpoints, 20)).containsOnlyKeys("b");

    put(endpoints, "c", entry(instance("c").health(Health.DEGRADED), 1, false));
    assertThat(counts(endpoints, 50)).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void missing_isPickedOnlyIfFewerThanHalfRemain() {
    Endpoints endpoints = endpoints(Strategy.roundRobin(), instance("a"));
    put(endpoints, "b", entry(instance("b"), 2, true));
    put(endpoints, "d", entry(instance("d").draining(true), 2, true));
    assertThat(counts(endpoints, 9)).containsOnlyKeys("a");

    put(endpoints, "c", entry(instance("c"), 2, true));
    assertThat(counts(endpoints, 9)).containsOnlyKeys("a", "b", "c");
  }

  /** Callers retried dead addresses for ever in apache/dubbo#9623. */
  @Test
  void missingInstanceThatKeepsFailing_isTriedRarely_andOnlyIfThereIsNoOther() {
    Endpoints endpoints = endpoints(Strategy.random());
    put(endpoints, "a", entry(instance("a"), 2, true));
    fail(endpoints);
    fail(endpoints);
    pass(REST);
    fail(endpoints);
    assertThatThrownBy(() -> endpoints.pick("s")).hasMessageContaining("1 missing and unreachable");

    pass(REST_MAX);
    assertThat(endpoints.usable()).containsExactly(instance("a"));
    put(endpoints, "b", entry(instance("b"), 2, true));
    assertThat(endpoints.usable()).containsExactly(instance("b"));
  }

  @Test
  void failureOfTheSurvivor_sendsOnlyRetriesToACrashedInstance() {
    Endpoints endpoints = endpoints(Strategy.random(), instance("a"));
    put(endpoints, "b", entry(instance("b"), 2, true));
    fail(endpoints);
    assertThat(endpoints.usable()).containsExactly(instance("a"));
    assertThat(endpoints.pickExcept(Set.of("a"))).isPresent();
  }

  @Test
  void openPick_countsAgain_whenItsInstanceReturns() {
    Endpoints endpoints = endpoints(Strategy.random(), instance("a"));
    Pick open = endpoints.pick("s");
    replace(endpoints, 2);
    replace(endpoints, 3, instance("a").draining(true));
    assertThat(endpoints.busy()).containsExactly("a");
    open.close();
    assertThat(endpoints.busy()).isEmpty();
  }

  @Test
  void onlyThreeRefusalsInARow_restAnInstance() {
    Endpoints endpoints = endpoints(Strategy.random(), instance("a"));
    for (int status : List.of(503, 503, 500, 503, 503, 200, 502, 503, 504)) {
      assertThat(endpoints.resting()).isEmpty();
      try (Pick pick = endpoints.pick("s")) {
        pick.answered(status);
      }
    }
    assertThat(endpoints.resting()).containsExactly("a");
  }

  @Test
  void warmth_reducesTheShare() {
    Endpoints endpoints = endpoints(Strategy.weighted(), instance("a").warmth(10), instance("b"));
    assertThat(counts(endpoints, 1_100).get("a")).isBetween(70, 130);
  }

  // ---- failures

  @Test
  void failedInstance_restsForAWhile_thenGetsOneTryAtATime() {
    Endpoints endpoints = endpoints(Strategy.roundRobin(), instance("a"), instance("b"));
    fail(endpoints);
    assertThat(endpoints.resting()).containsExactly("a");
    assertThat(counts(endpoints, 5)).containsOnlyKeys("b");

    pass(REST);
    Pick probe = endpoints.pick("s");
    assertThat(probe.instance().id()).isEqualTo("a");
    assertThat(counts(endpoints, 5)).as("while it is tried").containsOnlyKeys("b");
    probe.succeeded();
    probe.close();

    assertThat(endpoints.resting()).isEmpty();
    assertThat(counts(endpoints, 4)).containsOnlyKeys("a", "b");
  }

  @Test
  void tryWithoutAnOutcome_isNoSuccess() {
    Endpoints endpoints = endpoints(Strategy.random(), instance("a"));
    fail(endpoints);
    pass(REST);

    endpoints.pick("s").close();

    try (Pick next = endpoints.pick("s")) {
      assertThat(endpoints.resting()).as("the next pick is a trial again").containsExactly("a");
    }
  }

  @Test
  void instanceThatFailsItsTry_restsLongerEachTime_upToAMost() {
    Endpoints endpoints =
        endpoints(
            Strategy.roundRobin().prefer(it -> it.id().equals("a")), instance("a"), instance("b"));
    List<Long> rests = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      fail(endpoints);
      long begin = now;
      while (endpoints.resting().contains("a")) {
        pass(Duration.ofMillis(100));
      }
      rests.add((now - begin) / 1_000_000);
    }

    for (int i = 0; i < rests.size(); i++) {
      long most = Math.min(REST.toMillis() << i, REST_MAX.toMillis());
      assertThat(rests.get(i)).as("rest " + i).isBetween(most / 2, most + 100);
    }
  }

  @Test
  void manyPicksThatFailAtOnce_countAsOneFailure() {
    Endpoints endpoints = endpoints(Strategy.random(), instance("a"));
    List<Pick> open = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      open.add(endpoints.pick("s"));
    }
    for (Pick pick : open) {
      pick.failed();
      pick.failed();
      pick.close();
      pick.close();
    }

    assertThat(endpoints.outstanding("a")).isZero();
    pass(REST);
    assertThat(endpoints.resting()).isEmpty();
  }

  @Test
  void allRest_theOneWithTheOldestFailureIsPicked() {
    Endpoints endpoints = endpoints(Strategy.roundRobin(), instance("a"), instance("b"));
    fail(endpoints);
    pass(REST.multipliedBy(3).dividedBy(5));
    fail(endpoints);
    assertThat(endpoints.resting()).contains("b");

    String picked = pickAndClose(endpoints);

    assertThat(picked).isEqualTo("a");
    assertThat(endpoints.resting()).as("a works").containsExactly("b");
  }

  @Test
  void newIncarnationOfAnInstance_beginsWithoutFailures_andKeepsItsOpenPicks() {
    Endpoints endpoints = endpoints(Strategy.random(), instance("a"));
    Pick open = endpoints.pick("s");
    fail(endpoints);
    assertThat(endpoints.resting()).containsExactly("a");

    replace(endpoints, 2, instance("a"));

    assertThat(endpoints.resting()).isEmpty();
    assertThat(endpoints.outstanding("a")).isEqualTo(1);
    open.close();
    assertThat(endpoints.outstanding("a")).isZero();
  }

  @Test
  void failureAfterTheClose_countsNothing() {
    Endpoints endpoints = endpoints(Strategy.random(), instance("a"));
    Pick pick = endpoints.pick("s");
    pick.close();

    pick.failed();

    assertThat(endpoints.resting()).isEmpty();
  }

  @Test
  void strategyThatChoosesAStranger_isABugOfItsOwn() {
    record Stranger(Instance instance, int outstanding) implements Candidate {}
    Strategy strange = dice -> candidates -> new Stranger(instance("x"), 0);

    assertThatThrownBy(() -> endpoints(strange, instance("a")).pick("s"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("x");
  }

  @Test
  void tryThatIsAnswered_endsTheRest_whileItsStreamStaysOpen() {
    Endpoints endpoints = endpoints(Strategy.random(), instance("a"));
    fail(endpoints);
    pass(REST);
    endpoints.pick("s").answered(200);
    assertThat(endpoints.resting()).isEmpty();
  }
}
