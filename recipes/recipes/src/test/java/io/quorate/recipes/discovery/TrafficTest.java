package io.quorate.recipes.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.Pick;
import io.quorate.recipes.discovery.internal.ServiceNames;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Goal: calls continue through lost sessions, and stop when an instance or an operator asks for it.
 */
class TrafficTest extends EnsembleFixture {
  private String service() {
    return path + "/pay";
  }

  private Registration instance(QuorateClient client, String id) {
    return Quorate.on(client)
        .register(path, "pay", Instance.at("h", 1).id(id))
        .drainTimeout(LONG.multipliedBy(9));
  }

  private static Registration started(Registration registration) throws InterruptedException {
    registration.start().await(LONG);
    return registration;
  }

  private Discovery caller(QuorateClient client) throws InterruptedException {
    Discovery discovery = Quorate.on(client).discover(path, "pay").start();
    discovery.await(LONG);
    ensemble.await(
        "the report",
        () ->
            get(RemoteTree.read(client, tree -> Callers.read(tree, service(), 9))).stream()
                .anyMatch(it -> it.name().equals(client.clientName())));
    return discovery;
  }

  private Subscription cutOff(QuorateClient client) throws InterruptedException {
    Subscription frozen = ensemble.freeze(client);
    ensemble.expireSession(client.sessionId());
    return frozen;
  }

  private static Balancer balancer(Discovery discovery) {
    return discovery.unwrap(Balancer.class);
  }

  @Test
  void instancesWithoutContact_getTheCallsOfOldAndNewCallers_untilTheyLeave() throws Exception {
    QuorateClient host = client("host");
    started(instance(host, "a"));
    started(instance(host, "b"));
    started(instance(host, "unprotected").keepIfMissing(Duration.ZERO));
    Discovery old = caller(client("old"));
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    old.onChange(now -> sizes.add(now.preferred().size()));

    try (Subscription cut = cutOff(host)) {
      ensemble.await("the expiry", () -> old.instances().list().isEmpty());
      QuorateClient late = client("late");
      assertThat(balancer(old).usable()).extracting(Instance::id).containsExactly("a", "b");
      assertThat(balancer(caller(late)).usable()).isEqualTo(balancer(old).usable());
      assertThat(get(ServiceNames.list(late, path))).containsExactly("pay");
    }
    ensemble.await("their return", () -> old.instances().list().size() == 3);
    assertThat(sizes).doesNotContain(0);

    host.close();
    ensemble.await("their departure", () -> old.instances().list().isEmpty());
    assertThatThrownBy(() -> old.call(Instance::id)).hasMessageContaining("it has none");
  }

  @Test
  void missingInstance_isForgottenAfterItsTime() throws Exception {
    QuorateClient host = client("host");
    started(instance(host, "a").keepIfMissing(Duration.ofMillis(1)));
    Discovery discovery = caller(client("caller"));
    try (Subscription cut = cutOff(host)) {
      ensemble.await("no instance", () -> discovery.instances().entries().isEmpty());
    }
  }

  /** The reports are alibaba/nacos#1814, #13131 and #14606, and Netflix/eureka#955. */
  @Test
  void override_survivesALostSession_changesOneField_andEndsWithTheProcess() throws Exception {
    QuorateClient host = client("host");
    Registration first = started(instance(host, "a"));
    Discovery discovery = caller(client("caller"));
    Traffic traffic = new Traffic(client("operator"), service(), "ann");
    try (Subscription cut = cutOff(host)) {
      ensemble.await("the expiry", () -> discovery.instances().list().isEmpty());
      get(traffic.weight("a", 5, "large host"));
      assertThat(
              get(traffic.awaitCallers("a", get(traffic.drain("a", "bad disk")), LONG)).confirmed())
          .isOne();
      assertThat(balancer(discovery).usable()).isEmpty();
    }
    first.update(it -> it.zone("east"));
    awaitOnly(discovery, first.get().draining(true).weight(5));
    assertThat(discovery.instances().entries().get(0).override())
        .extracting("author", "reason")
        .containsExactly("ann", "bad disk");

    get(traffic.resume("a", ""));
    awaitOnly(discovery, first.get().weight(5));
    get(traffic.weight("a", null, ""));
    awaitOnly(discovery, first.get());

    get(traffic.drain("a", "restart"));
    first.close();
    awaitOnly(discovery, started(instance(host, "a")).get());
    assertThatThrownBy(() -> traffic.drain("typo", "").join())
        .hasCauseInstanceOf(NoInstanceException.class);
  }

  private void awaitOnly(Discovery discovery, Instance expected) {
    ensemble.await(
        "only " + expected, () -> discovery.instances().list().equals(List.of(expected)));
  }

  @Test
  void drain_waitsForOpenPicks_listeners_andFrozenCallers() throws Exception {
    Registration hurried =
        started(instance(client("host"), "a").drainTimeout(Duration.ofMillis(300)));
    Pick open = balancer(caller(client("busy"))).pick();
    CompletableFuture<Boolean> proceed = new CompletableFuture<>();
    Discovery listening = caller(client("listening"));
    listening.onChange(now -> proceed.join());
    QuorateClient stopped = client("frozen");
    caller(stopped);
    try (Subscription frozen = ensemble.freeze(stopped)) {
      // On a busy machine, a short drain can end before it has read the reports.
      ensemble.await(
          "three late callers", () -> get(hurried.drainAsync()).unconfirmed().size() == 3);
    } finally {
      proceed.complete(true);
    }
    open.close();

    ensemble.await("three confirmations", () -> get(hurried.drainAsync()).confirmed() == 3);
  }

  /** Otherwise a drain between the two would miss a caller that has not seen it. */
  @Test
  void caller_reportsBeforeItLoadsTheInstances() throws InterruptedException {
    started(instance(client("host"), "a"));
    QuorateClient client = client("caller");

    long loadedZxid = caller(client).instances().zxid();

    List<Reports.Filed<Callers.Confirmation>> reports =
        get(RemoteTree.read(client, tree -> Callers.REPORTS.read(tree, service(), 9)));
    assertThat(reports.get(0).stat().czxid()).isLessThanOrEqualTo(loadedZxid);
  }

  @Test
  void massDrain_costsACallerFewWrites_andWaitsOnlyForEachInstancesOwnPicks() throws Exception {
    QuorateClient host = client("host");
    List<Registration> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(started(instance(host, "i" + i)));
    }
    QuorateClient client = client("caller");
    Pick open = balancer(caller(client)).track("i0").orElseThrow();

    List<CompletableFuture<DrainResult>> drains =
        all.stream().map(Registration::drainAsync).toList();

    drains.stream().skip(1).forEach(drain -> assertThat(get(drain).confirmed()).isOne());
    assertThat(drains.get(0)).isNotDone();
    assertThat(
            get(RemoteTree.read(client, tree -> Callers.REPORTS.read(tree, service(), 1)))
                .get(0)
                .stat()
                .version())
        .isLessThan(25);
    open.close();
    assertThat(get(drains.get(0)).unconfirmed()).isEmpty();
  }

  @Test
  void drain_waitsForCallersThatCannotCount_untilItsClientIsClosed() throws Exception {
    QuorateClient host = client("host");
    Registration registration = started(instance(host, "a"));
    Discovery discovery = caller(client("caller"));
    balancer(discovery).delayDrains(Duration.ofHours(1));
    CompletableFuture<DrainResult> drain = registration.drainAsync();
    ensemble.await("the drain", () -> balancer(discovery).usable().isEmpty());
    host.sync();

    host.close();

    assertThat(drain)
        .failsWithin(LONG)
        .withThrowableThat()
        .withCauseInstanceOf(ClientClosedException.class);
  }

  @Test
  void callerThatCannotReport_stillPicks_andATimerEndsTheDrain() throws Exception {
    path += "/too-deep-for-a-report".repeat(32);
    QuorateClient client = client("both");
    Registration registration = started(instance(client, "a").minDrainTime(Duration.ofMillis(1)));
    Discovery discovery = Quorate.on(client).discover(path, "pay").start();
    discovery.await(LONG);

    assertThat(DiscoveryFixture.called(discovery)).isEqualTo("a");
    assertThat(get(registration.drainAsync())).isEqualTo(new DrainResult(0, List.of()));
    assertThat(discovery.problem()).isEmpty();
  }

  @Test
  void warmUp_beginsLow_endsWithTheWholeWeight_andIgnoresOtherInstances() throws Exception {
    QuorateClient host = client("host");
    started(instance(host, "slow").warmUp(Duration.ofHours(1)));
    started(instance(host, "fast").warmUp(Duration.ofMillis(9)));
    Discovery discovery = caller(client("caller"));

    ensemble.await(
        "the weights",
        () ->
            balancer(discovery).usable().stream()
                .map(Instance::effectiveWeight)
                .toList()
                .equals(List.of(100, 10)));
    Discovery some =
        Quorate.on(client("some")).discover(path, "pay").only(it -> it.id().equals("slow")).start();
    some.await(LONG);
    assertThat(balancer(some).usable()).extracting(Instance::id).containsExactly("slow");
  }

  @Test
  void damagedInstance_isRepairedByItsOwner() throws Exception {
    Registration registration = started(instance(client("host"), "a"));
    QuorateClient vandal = client("vandal");
    vandal.set(registration.path(), "{oops".getBytes(UTF_8));

    awaitOnly(caller(vandal), registration.get());
  }

  @Test
  void instanceThatClosesWhileItIsMissing_hasLeft() throws Exception {
    QuorateClient host = client("host");
    Registration registration = started(instance(host, "a"));
    Discovery discovery = caller(client("caller"));
    try (Subscription cut = cutOff(host)) {
      ensemble.await("the expiry", () -> discovery.instances().list().isEmpty());
      var unused = registration.closeAsync();
    }
    ensemble.await("no instance", () -> discovery.instances().entries().isEmpty());
  }

  @Test
  void callerWhoseDelayExceedsTheTimeout_hasNotConfirmed() throws Exception {
    QuorateClient client = client("host");
    Registration hurried = started(instance(client, "a").drainTimeout(Duration.ofMillis(100)));
    try (Subscription dns = Callers.announce(client, service(), "DNS", Duration.ofHours(1))) {
      ensemble.await(
          "a late caller", () -> get(hurried.drainAsync()).unconfirmed().contains("DNS"));
    }
  }
}
