package io.quorate.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Pick;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.internal.EnsembleFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Goal: processes behind one port are one instance, which stays while any of them serves. */
class WorkersTest extends EnsembleFixture {
  private static final Instance ADDRESS = Instance.at("h", 1);

  private Registration worker(QuorateClient client) {
    return Quorate.on(client)
        .register(path, "pay", ADDRESS)
        .drainTimeout(LONG.multipliedBy(9))
        .start();
  }

  private Registration started(String name) throws InterruptedException {
    QuorateClient client = client(name);
    client.sync();
    Registration worker = worker(client);
    worker.await(LONG);
    return worker;
  }

  private Discovery caller() throws InterruptedException {
    QuorateClient client = client("caller");
    client.sync();
    Discovery discovery = Quorate.on(client).discover(path, "pay").start();
    discovery.await(LONG);
    return discovery;
  }

  private Instances stored() throws InterruptedException {
    QuorateClient reader = client("reader");
    reader.sync();
    return get(Roster.load(reader, path + "/pay"));
  }

  @Test
  void workersThatStartTogether_areOneInstance() throws Exception {
    List<Registration> all =
        List.of(client("a"), client("b"), client("c")).stream().map(this::worker).toList();
    for (Registration each : all) {
      each.await(LONG);
    }

    assertThat(stored().list()).containsExactly(ADDRESS);
  }

  @Test
  void anotherAddress_waitsForAFurtherWorker_althoughThePlainIdIsFree() throws Exception {
    Registration first = started("first");
    Registration further = started("further");
    first.close();
    QuorateClient client = client("other");
    client.sync();
    Instance other = Instance.at("other", 1).id(ADDRESS.id());

    Registration waiting = Quorate.on(client).register(path, "pay", other).start();

    ensemble.await("the conflict", () -> waiting.problem().isPresent());
    assertThat(stored().list()).containsExactly(ADDRESS);
    further.close();
    waiting.await(LONG);
    assertThat(stored().list()).containsExactly(other);
  }

  @Test
  void replacingEachWorker_neverDrainsTheInstance_andOnlyTheLastOneWaitsForACall()
      throws Exception {
    List<Registration> running = new ArrayList<>(List.of(started("a"), started("b")));
    Discovery discovery = caller();
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    discovery.onChange(now -> sizes.add(now.preferred().size()));
    Pick call = discovery.unwrap(Balancer.class).pickExcept(Set.of()).orElseThrow();

    for (String name : List.of("c", "d", "e", "")) {
      Registration old = running.remove(0);
      assertThat(get(old.drainAsync()).unconfirmed()).isEmpty();
      old.close();
      if (!name.isEmpty()) {
        running.add(started(name));
      }
    }
    assertThat(sizes).containsOnly(1);

    CompletableFuture<DrainResult> last = running.get(0).drainAsync();
    ensemble.await("the drain", () -> discovery.instances().preferred().isEmpty());
    assertThat(last).isNotDone();
    call.close();
    assertThat(get(last).unconfirmed()).isEmpty();
  }

  @Test
  void instance_hasTheHealthOfItsFittestWorker_andTheDataOfTheNewest() throws Exception {
    Registration old = started("old");
    Registration young = started("young");
    young.update(it -> it.with("version", "2"));
    assertThat(stored().list()).containsExactly(ADDRESS.with("version", "2"));

    young.update(it -> it.health(Health.DOWN));
    assertThat(stored().list()).containsExactly(ADDRESS);
    old.update(it -> it.health(Health.DOWN));
    assertThat(stored().preferred()).isEmpty();
  }

  @Test
  void override_outlastsTheReplacementOfEachWorker_andEndsWithTheLastOne() throws Exception {
    Registration running = started("a");
    Traffic traffic = new Traffic(client("operator"), path + "/pay", "ann");
    get(traffic.drain(ADDRESS.id(), "disk"));
    for (String name : List.of("b", "c", "d")) {
      Registration next = started(name);
      running.close();
      running = next;
      assertThat(stored().list()).containsExactly(ADDRESS.draining(true));
    }
    get(traffic.weight(ADDRESS.id(), 5, "a further worker is found too"));

    running.close();
    started("e");
    assertThat(stored().list()).containsExactly(ADDRESS);
  }

  @Test
  void override_returnsWithAWorkerThatHadLostItsSession() throws Exception {
    Registration first = started("first");
    QuorateClient host = client("further");
    host.sync();
    Registration further = worker(host);
    further.await(LONG);
    first.close();
    get(new Traffic(client("operator"), path + "/pay", "ann").drain(ADDRESS.id(), "disk"));
    Discovery discovery = caller();

    try (Subscription frozen = ensemble.freeze(host)) {
      ensemble.expireSession(host.sessionId());
      started("new");
      assertThat(stored().list()).containsExactly(ADDRESS);
    }
    ensemble.await(
        "the override", () -> discovery.instances().list().equals(List.of(ADDRESS.draining(true))));
  }

  @Test
  void restartAfterACrash_registersAtOnce_andLeavesNoMissingInstance() throws Exception {
    QuorateClient crashed = client("crashed");
    worker(crashed).await(LONG);
    Discovery discovery = caller();
    try (Subscription frozen = ensemble.freeze(crashed)) {
      Registration restarted = started("restarted");
      ensemble.expireSession(crashed.sessionId());
      assertThat(stored().entries()).singleElement().matches(it -> !it.missing());

      restarted.close();
      ensemble.await("no instance", () -> discovery.instances().entries().isEmpty());
    }
  }

  @Test
  void drainOfTheLastServingWorker_waitsForACall_untilASuccessorServes() throws Exception {
    Registration old = started("old");
    Registration young = started("young");
    young.update(it -> it.health(Health.DOWN));
    Discovery discovery = caller();
    try (Pick call = discovery.unwrap(Balancer.class).pickExcept(Set.of()).orElseThrow()) {
      CompletableFuture<DrainResult> drain = old.drainAsync();
      ensemble.await("the drain", () -> discovery.instances().list().get(0).draining());
      assertThat(drain).isNotDone();

      young.update(it -> it.health(Health.UP));
      assertThat(get(drain).unconfirmed()).isEmpty();
    }
  }

  @Test
  void anotherAddress_waitsUntilTheLastWorkerHasLeft() throws Exception {
    Registration first = started("a");
    Registration further = started("b");
    first.close();
    Instance moved = Instance.at("other", 1).id(ADDRESS.id());
    QuorateClient client = client("stranger");
    client.sync();
    Registration stranger = Quorate.on(client).register(path, "pay", moved).start();
    ensemble.await("its problem", () -> stranger.problem().isPresent());
    assertThat(stored().list()).containsExactly(ADDRESS);

    further.close();
    stranger.await(LONG);
    assertThat(stored().list()).containsExactly(moved);
  }

  @Test
  void idThatLooksLikeAWorker_isRefused() {
    Quorate quorate = Quorate.on(client("a"));
    assertThatThrownBy(() -> quorate.register(path, "pay", ADDRESS.id("a@worker-1")))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
