package io.quorate.recipes.discovery;

import static io.quorate.recipes.discovery.DiscoveryFixture.LONG;
import static io.quorate.recipes.discovery.DiscoveryFixture.SHORT;
import static io.quorate.recipes.discovery.DiscoveryFixture.stat;
import static io.quorate.recipes.discovery.DiscoveryFixture.take;
import static io.quorate.recipes.internal.EnsembleFixture.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.data.Acl;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

/**
 * Goal: discovery avoids the traps that are common to all recipes. D1 covers C5, and D6 covers C13.
 * C20 and the ordering by name in C23 do not apply. Method: as in {@link DiscoveryTrapsTest}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class DiscoveryCommonTrapsTest {
  /** The number of cycles of registering, discovering and closing. */
  private static final int CYCLES = Boolean.getBoolean("quorate.long") ? 10_000 : 100;

  private DiscoveryFixture fixture;
  private String service = "";

  @BeforeAll
  void startEnsemble() {
    fixture = new DiscoveryFixture();
  }

  @AfterAll
  void stopEnsemble() {
    fixture.close();
  }

  @BeforeEach
  void chooseService(TestInfo test) {
    service = test.getTestMethod().orElseThrow().getName();
  }

  @AfterEach
  void clean() throws Exception {
    fixture.clean();
  }

  private String path(String id) {
    return "/services/" + service + "/" + id;
  }

  /** Has the id of an {@link #instance}, but another address. */
  private static Instance stranger(String id, int port) {
    return Instance.at("10.0.0.8", port).id(id);
  }

  private static Instance instance(String id) {
    return Instance.at("10.0.0.7", 8080).id(id);
  }

  @Test
  void c6_sessionLost_isToldOnce() throws InterruptedException {
    QuorateClient client = fixture.client("a");
    QuorateClient operator = fixture.client("operator");
    Registration me = fixture.register(client, service, instance("a"));
    List<Boolean> told = Collections.synchronizedList(new ArrayList<>());
    me.onPresenceChange(told::add);
    long before = client.sessionId();

    fixture.ensemble.expireSession(client);
    fixture.ensemble.await(
        "the next session to own it",
        () -> stat(operator, path("a")).filter(it -> it.ephemeralOwner() != before).isPresent());
    get(me.updateAsync(it -> it.weight(2)));

    fixture.ensemble.await("both changes to be told", () -> told.size() >= 3);
    assertThat(told).containsExactly(true, false, true);
  }

  @Test
  void c7_updateWhileTheSessionEnds_isWrittenInTheNext_once() throws InterruptedException {
    QuorateClient client = fixture.client("a");
    QuorateClient operator = fixture.client("operator");
    Registration me = fixture.register(client, service, instance("a"));
    Subscription frozen = fixture.ensemble.freeze(client);
    CompletableFuture<Void> updated = me.updateAsync(it -> it.weight(2));

    fixture.ensemble.expireSession(client);
    frozen.close();
    get(updated);

    fixture.ensemble.await(
        "the next session to own it",
        () ->
            stat(operator, path("a"))
                .filter(it -> it.ephemeralOwner() == client.sessionId())
                .isPresent());
    assertThat(DiscoveryFixture.data(operator, path("a"))).contains("\"weight\":2");
  }

  @Test
  void c11_interruptedWaiter_stopsWaiting_andTheHandleGoesOn() throws InterruptedException {
    QuorateClient lonely =
        fixture.keep(
            QuorateClient.builder("127.0.0.1:1").clientName("l").requestTimeout(SHORT).build());
    Registration me = Quorate.on(lonely).register(service, instance("a")).start();
    Discovery discovery = fixture.keep(Quorate.on(lonely).discover(service).start());
    for (Waiter waiter : List.<Waiter>of(() -> me.await(LONG), () -> discovery.await(LONG))) {
      BlockingQueue<Throwable> thrown = new LinkedBlockingQueue<>();
      Thread thread =
          new Thread(
              () -> {
                try {
                  waiter.await();
                } catch (InterruptedException e) {
                  thrown.add(e);
                }
              });
      thread.start();
      thread.interrupt();
      assertThat(take(thrown)).isInstanceOf(InterruptedException.class);
    }
    assertThat(me.problem()).isEmpty();
    assertThat(me.isPresent()).isFalse();
  }

  /** A call that waits. */
  private interface Waiter {
    void await() throws InterruptedException;
  }

  @Test
  void c12_closedTwice_early_lateOrWithItsClient_endsEverythingThatWaits()
      throws InterruptedException {
    QuorateClient client = fixture.client("a");
    Registration registered = fixture.register(client, service, instance("a"));
    Registration waiting = Quorate.on(client).register(service, stranger("a", 1)).start();
    fixture.awaitTaken(waiting);
    CompletableFuture<Void> blocked = waiting.updateAsync(it -> it.weight(2));
    CompletableFuture<Void> never = waiting.awaitAsync();

    waiting.close();
    waiting.close();

    for (CompletableFuture<Void> each :
        List.of(blocked, never, waiting.updateAsync(it -> it.weight(3)))) {
      assertThatThrownBy(() -> get(each)).isInstanceOf(IllegalStateException.class);
    }
    assertThat(stat(client, path("a"))).as("of the other registration").isPresent();

    Discovery discovery = fixture.discover(client, service);
    List<Instances> late = Collections.synchronizedList(new ArrayList<>());
    discovery.close();
    discovery.onChange(late::add);
    discovery.close();
    get(registered.closeAsync());
    assertThatThrownBy(() -> discovery.call(Instance::id)).isInstanceOf(NoInstanceException.class);
    assertThat(late).as("after the close").isEmpty();

    Registration withClient = fixture.register(client, service, instance("b"));
    Discovery unloaded = Quorate.on(client).discover(service).start();
    client.close();
    get(withClient.closeAsync());
    unloaded.close();
    QuorateClient other = fixture.client("other");
    assertThat(stat(other, path("b"))).isEmpty();
    Registration afterwards = Quorate.on(client).register(service, instance("c")).start();
    get(afterwards.closeAsync());
  }

  @Test
  void c14_parentsDeletedWhileIdle_areMadeAgain() throws InterruptedException {
    QuorateClient client = fixture.client("a");
    String root = "/apps/" + service;
    Discovery discovery = fixture.keep(Quorate.on(client).discover(root, "s").start());
    discovery.await(LONG);
    Registration first =
        fixture.keep(Quorate.on(client).register(root, "s", instance("a")).start());
    first.await(LONG);
    fixture.awaitIds(discovery, "a");
    get(first.closeAsync());
    client.delete(root + "/s");
    client.delete(root);

    fixture.keep(Quorate.on(client).register(root, "s", instance("b")).start()).await(LONG);

    fixture.awaitIds(discovery, "b");
  }

  @Test
  void c15_notPermitted_isToldToBoth_withoutAHotLoop() throws InterruptedException {
    MeterRegistry meters = new SimpleMeterRegistry();
    QuorateClient client =
        fixture.keep(
            fixture.ensemble.client(fixture.ensemble.clientBuilder("shut out").meters(meters)));
    QuorateClient operator = fixture.client("operator");
    fixture.register(operator, "any", instance("a"));
    operator.addCredential("digest", "op:secret");
    operator.create("/services/" + service, null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));

    Registration me = Quorate.on(client).register(service, instance("a")).start();
    Discovery discovery = fixture.keep(Quorate.on(client).discover(service).start());
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    discovery.onProblem(problems::add);
    long begin = System.nanoTime();
    fixture.ensemble.await("four refusals", () -> multis(meters) >= 4);
    double requests = requests(meters);
    double seconds = (System.nanoTime() - begin) / 1e9;

    assertThat(take(problems))
        .isInstanceOfSatisfying(
            NoAuthException.class, it -> assertThat(it.path()).isEqualTo("/services/" + service));
    assertThatThrownBy(discovery::instances).isInstanceOf(NoAuthException.class);
    assertThatThrownBy(() -> discovery.call(Instance::id)).hasMessageContaining("not permitted");
    assertThat(requests).isLessThan(30 + 40 * seconds);
    me.close();
  }

  @Test
  void c15_oneInstanceMayNotBeRead_othersAreServed_andItIsFoundWhenItMay()
      throws InterruptedException {
    MeterRegistry meters = new SimpleMeterRegistry();
    QuorateClient client =
        fixture.keep(
            fixture.ensemble.client(fixture.ensemble.clientBuilder("reader").meters(meters)));
    QuorateClient operator = fixture.client("operator");
    fixture.register(operator, service, instance("a"));
    operator.addCredential("digest", "op:secret");
    byte[] payload = DiscoveryFixture.data(operator, path("a")).getBytes(UTF_8);
    operator.create(path("b"), payload, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));
    Discovery discovery = fixture.discover(client, service);
    fixture.ensemble.await("b is met", () -> discovery.problem().isPresent());
    fixture.awaitIds(discovery, "a");
    assertThat(discovery.problem().orElseThrow())
        .isInstanceOfSatisfying(
            NoAuthException.class, it -> assertThat(it.path()).isEqualTo(path("b")));

    fixture.ensemble.await(
        "the report",
        () ->
            !get(RemoteTree.read(operator, tree -> Callers.read(tree, discovery.path(), 1)))
                .isEmpty());
    client.sync();
    double before = requests(meters);
    long begin = System.nanoTime();
    fixture.ensemble.await("four more reads", () -> requests(meters) >= before + 4);
    double seconds = (System.nanoTime() - begin) / 1e9;
    assertThat(seconds).as("0.1 s, doubling").isGreaterThan(0.3);
    operator.setAcl(path("b"), Acl.OPEN);

    fixture.awaitIds(discovery, "a", "b");
    assertThat(discovery.problem()).isEmpty();
    operator.delete(path("b"));
  }

  private static double multis(MeterRegistry meters) {
    return meters.find("quorate.client.requests").tag("op", "multi").timers().stream()
        .mapToDouble(Timer::count)
        .sum();
  }

  private static double requests(MeterRegistry meters) {
    return meters.find("quorate.client.requests").timers().stream().mapToDouble(Timer::count).sum();
  }

  @Test
  void c16_manyCyclesOfRegisteringAndFinding_leaveNoWatchBehind() throws InterruptedException {
    QuorateClient client = fixture.client("a");
    fixture.register(client, service, instance("stays"));
    int before = watches();
    for (int i = 0; i < CYCLES; i++) {
      Registration registration = Quorate.on(client).register(service, instance("a")).start();
      Discovery discovery = Quorate.on(client).discover(service).start();
      if (i % 3 == 0) {
        registration.await(LONG);
        discovery.await(LONG);
      }
      get(registration.closeAsync());
      discovery.close();
    }
    client.sync();

    fixture.ensemble.await("the watches of before", () -> watches() == before);
    assertThat(get(client.childrenAsync("/services/" + service)).names()).containsExactly("stays");
  }

  /** Counts the watches on all servers. */
  private int watches() {
    int sum = 0;
    for (int id : fixture.ensemble.ids()) {
      sum +=
          get(BuilderSpi.statusAsync(fixture.ensemble.connectString(id), Duration.ofSeconds(5)))
              .watches();
    }
    return sum;
  }

  @Test
  void meters_countWhoIsRegistered_whoWaits_andWhatWasLost() throws InterruptedException {
    MeterRegistry meters = new SimpleMeterRegistry();
    QuorateClient client =
        fixture.keep(fixture.ensemble.client(fixture.ensemble.clientBuilder("m").meters(meters)));
    Registration held = fixture.register(client, service, instance("a"));
    Registration waits =
        fixture.keep(Quorate.on(client).register(service, stranger("a", 1)).start());
    fixture.awaitTaken(waits);
    assertThat(meters.get("quorate.recipes.held").longTaskTimer().activeTasks()).isEqualTo(1);
    assertThat(meters.get("quorate.recipes.waiting").longTaskTimer().activeTasks()).isEqualTo(1);

    fixture.ensemble.expireSession(client);
    fixture.ensemble.await(
        "the loss to be counted", () -> meters.get("quorate.recipes.lost").counter().count() == 1);
    fixture.ensemble.await(
        "one of them to hold it again", () -> held.isPresent() != waits.isPresent());
    get(held.closeAsync());
    get(waits.closeAsync());

    assertThat(meters.get("quorate.recipes.held").longTaskTimer().activeTasks()).isZero();
    assertThat(meters.get("quorate.recipes.waiting").longTaskTimer().activeTasks()).isZero();
    assertThat(
            meters
                .get("quorate.recipes.attempts")
                .tag("recipe", "discovery")
                .tag("outcome", "granted")
                .timer()
                .count())
        .isGreaterThanOrEqualTo(2);
  }

  @Test
  void c18_listenerThatThrowsOrBlocks_hurtsNobodyElse() throws InterruptedException {
    QuorateClient client = fixture.client("a");
    CountDownLatch release = new CountDownLatch(1);
    Discovery slow = fixture.discover(client, service);
    slow.onChange(
        instances -> {
          try {
            boolean released = release.await(LONG.toMillis(), TimeUnit.MILLISECONDS);
            assertThat(released).isTrue();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    Discovery other = fixture.discover(client, service);
    BlockingQueue<Instances> heard = new LinkedBlockingQueue<>();
    other.onChange(
        instances -> {
          throw new IllegalStateException("of the user");
        });
    other.onChange(heard::add);

    Registration me = fixture.register(client, service, instance("a"));
    me.onPresenceChange(
        present -> {
          throw new IllegalStateException("of the user");
        });

    fixture.ensemble.await(
        "the change", () -> heard.stream().anyMatch(it -> it.list().size() == 1));
    fixture.awaitIds(slow, "a");
    get(me.updateAsync(it -> it.weight(5)));
    fixture.ensemble.await(
        "the next change as well",
        () -> heard.stream().flatMap(it -> it.list().stream()).anyMatch(it -> it.weight() == 5));
    release.countDown();
  }

  @Test
  void c19_callbacksThatCloseAndWait_neitherHangNorDeadlock() throws InterruptedException {
    QuorateClient client = fixture.client("a");
    Registration me = Quorate.on(client).register(service, instance("a")).start();
    Discovery discovery = fixture.discover(client, service);
    BlockingQueue<Object> outcomes = new LinkedBlockingQueue<>();
    Registration unregistered =
        fixture.keep(
            Quorate.on(fixture.client("b")).register(service + "-other", instance("b")).start());
    unregistered.await(LONG);
    discovery.onChange(
        instances -> {
          try {
            Discovery unloaded = Quorate.on(client).discover("x").start();
            unloaded.await(LONG);
          } catch (IllegalStateException | InterruptedException e) {
            outcomes.add(e);
          }
          discovery.close();
          me.close();
          outcomes.add("closed");
        });
    CompletableFuture<Void> updated = me.updateAsync(it -> it.weight(3));

    assertThat(take(outcomes)).isInstanceOf(IllegalStateException.class);
    assertThat(take(outcomes)).isEqualTo("closed");
    get(me.closeAsync());
    assertThat(stat(client, path("a"))).isEmpty();
    fixture.ensemble.await("the update to settle", updated::isDone);
  }

  @Test
  void c21_waitsWithoutAServer_endInTime() throws InterruptedException {
    int server = fixture.ensemble.followers().get(0);
    QuorateClient client = fixture.keep(fixture.ensemble.clientOf(server, "a"));
    fixture.register(client, service, instance("a"));
    fixture.ensemble.kill(server);

    Registration late = fixture.keep(Quorate.on(client).register(service, instance("b")).start());
    Discovery discovery = fixture.keep(Quorate.on(client).discover(service).start());

    assertThatThrownBy(() -> late.await(SHORT)).isInstanceOf(UnavailableException.class);
    assertThatThrownBy(() -> discovery.await(SHORT))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("200 ms");
    fixture.ensemble.restart(server);
    late.await(LONG);
    discovery.await(LONG);
  }

  @Test
  void c23_namesOfAllKinds_inANamespace() throws InterruptedException {
    QuorateClient client =
        fixture.keep(
            fixture.ensemble.client(fixture.ensemble.clientBuilder("n").namespace("/caf\u00e9")));
    QuorateClient outside = fixture.client("outside");
    String name = "zahlung \u00fc %2F \u4e2d";
    String id = "[fd00::7]:8080 " + "x".repeat(200);

    Registration me = fixture.register(client, name, instance(id));
    Discovery discovery = fixture.discover(client, name);

    fixture.awaitIds(discovery, id);
    assertThat(stat(outside, "/caf\u00e9/services/" + name + "/" + id)).isPresent();
    assertThat(Quorate.on(client).services()).containsExactly(name);
    get(me.closeAsync());
    fixture.awaitIds(discovery);
  }

  @Test
  void c25_rollingRestartOfTheServers_nobodyIsMissingAtTheEnd() throws InterruptedException {
    QuorateClient observer = fixture.client("observer");
    List<Registration> all = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      all.add(fixture.register(fixture.client("r" + i), service, instance("i" + i)));
    }
    Discovery discovery = fixture.discover(observer, service);

    for (int id : fixture.ensemble.ids()) {
      fixture.ensemble.restart(id);
      fixture.ensemble.awaitServing(id);
    }
    for (Registration each : all) {
      get(each.updateAsync(it -> it.with("after", "all")));
    }

    fixture.ensemble.await(
        "all five, as they are now",
        () ->
            discovery.instances().list().stream()
                    .filter(it -> it.attributes().containsKey("after"))
                    .count()
                == all.size());
  }

  @Test
  void c26_hundredHandlesOnOneClient_startNoThreads() throws InterruptedException {
    QuorateClient client = fixture.client("a");
    fixture.register(client, service, instance("stays"));
    int before = Thread.activeCount();

    for (int i = 0; i < 50; i++) {
      fixture.register(client, service, instance("i" + i));
      fixture.discover(client, service);
    }

    // On a busy machine, delayed callbacks may use a few threads, but not one per object.
    assertThat(Thread.activeCount()).isLessThan(before + 50);
  }
}
