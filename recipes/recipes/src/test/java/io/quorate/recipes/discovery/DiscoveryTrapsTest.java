package io.quorate.recipes.discovery;

import static io.quorate.recipes.discovery.DiscoveryFixture.LONG;
import static io.quorate.recipes.discovery.DiscoveryFixture.SHORT;
import static io.quorate.recipes.discovery.DiscoveryFixture.data;
import static io.quorate.recipes.discovery.DiscoveryFixture.ids;
import static io.quorate.recipes.discovery.DiscoveryFixture.stat;
import static io.quorate.recipes.discovery.DiscoveryFixture.take;
import static io.quorate.recipes.internal.EnsembleFixture.STEADY_SESSION;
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
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.group.ZnodeTakenException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

/**
 * Goal: discovery avoids the traps D1 to D18. Method: real clients on three real servers, checked
 * against the servers' data.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class DiscoveryTrapsTest {
  /** The number of instances in the rolling restart. */
  private static final int MANY = Boolean.getBoolean("quorate.long") ? 1_000 : 10;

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

  private ZnodeStat found(QuorateClient client, String id) {
    return stat(client, path(id)).orElseThrow();
  }

  /** Has the id of an {@link #instance}, but another address. */
  private static Instance stranger(String id, int port) {
    return Instance.at("10.0.0.8", port).id(id);
  }

  private static Instance instance(String id) {
    return Instance.at("10.0.0.7", 8080).id(id);
  }

  /** Collects every list that a listener receives. */
  private static BlockingQueue<List<String>> changesOf(Discovery discovery) {
    BlockingQueue<List<String>> changes = new LinkedBlockingQueue<>();
    discovery.onChange(
        instances -> changes.add(instances.list().stream().map(Instance::id).toList()));
    return changes;
  }

  @Test
  @Tag("smoke")
  void d1_blipShorterThanTheSession_noObserverSeesARemoval() throws InterruptedException {
    QuorateClient registrant = fixture.client("registrant");
    QuorateClient observer = fixture.client("observer");
    Registration me = fixture.register(registrant, service, instance("a"));
    Discovery discovery = fixture.discover(observer, service);
    ZnodeStat before = found(observer, "a");
    BlockingQueue<List<String>> changes = changesOf(discovery);

    fixture.ensemble.restart(fixture.ensemble.killLeader());
    get(me.updateAsync(instance -> instance.with("after", "the blip")));

    fixture.ensemble.await(
        "the observer to see the update",
        () -> discovery.instances().find("a").orElseThrow().attributes().containsKey("after"));
    assertThat(found(observer, "a").czxid()).isEqualTo(before.czxid());
    assertThat(changes).allSatisfy(seen -> assertThat(seen).containsExactly("a"));
    assertThat(me.isPresent()).isTrue();
  }

  @Test
  void d2_sessionExpires_isRegisteredAgain_andObserversSeeAtMostOneRemoval()
      throws InterruptedException {
    QuorateClient registrant = fixture.client("registrant");
    Registration me = fixture.register(registrant, service, instance("a"));
    QuorateClient observer = fixture.client("observer");
    Discovery discovery = fixture.discover(observer, service);
    BlockingQueue<List<String>> changes = changesOf(discovery);
    long before = registrant.sessionId();

    fixture.ensemble.expireSession(registrant);
    fixture.ensemble.await(
        "the znode of the next session",
        () -> stat(observer, path("a")).filter(it -> it.ephemeralOwner() != before).isPresent());
    get(me.updateAsync(instance -> instance.with("after", "the loss")));
    fixture.ensemble.await(
        "the observer to see it",
        () ->
            discovery
                .instances()
                .find("a")
                .filter(it -> it.attributes().containsKey("after"))
                .isPresent());

    assertThat(found(observer, "a").ephemeralOwner()).isEqualTo(registrant.sessionId());
    assertThat(changes.stream().filter(List::isEmpty).count()).isLessThanOrEqualTo(1);
  }

  @Test
  void d3_ownZnodeOfAnotherSession_isReplacedInOneStep_andOutlivesThatSession()
      throws InterruptedException {
    QuorateClient registrant = fixture.client("registrant");
    Registration me = fixture.register(registrant, service, instance("a"));
    QuorateClient observer = fixture.client("observer");
    Discovery discovery = fixture.discover(observer, service);
    BlockingQueue<List<String>> changes = changesOf(discovery);
    // Simulates an earlier session of the registrant that has not expired yet.
    QuorateClient dying = fixture.client("dying");
    byte[] payload = data(observer, path("a")).getBytes(UTF_8);

    dying.multi(Op.delete(path("a")), Op.create(path("a"), payload, CreateMode.EPHEMERAL));
    fixture.ensemble.await(
        "the registrant to own it",
        () ->
            stat(observer, path("a"))
                .filter(it -> it.ephemeralOwner() == registrant.sessionId())
                .isPresent());
    fixture.ensemble.expireSession(dying);
    get(me.updateAsync(instance -> instance.with("after", "all")));

    fixture.ensemble.await(
        "the observer to see it",
        () -> discovery.instances().find("a").orElseThrow().attributes().containsKey("after"));
    assertThat(found(observer, "a").ephemeralOwner()).isEqualTo(registrant.sessionId());
    assertThat(changes).allSatisfy(seen -> assertThat(seen).containsExactly("a"));
  }

  @Test
  void d3_dyingZnodeOfACrashedProcess_isTakenOverWhenItsSessionEnds() throws InterruptedException {
    QuorateClient crashed = fixture.client("crashed");
    fixture.register(crashed, service, instance("a"));
    Subscription frozen = fixture.ensemble.freeze(crashed);
    QuorateClient restarted = fixture.client("restarted");

    Registration me =
        fixture.keep(Quorate.on(restarted).register(service, stranger("a", 1)).start());
    fixture.awaitTaken(me);
    assertThat(me.problem().orElseThrow())
        .isInstanceOfSatisfying(
            ZnodeTakenException.class,
            e -> assertThat(e.ownerSession()).isEqualTo(crashed.sessionId()));
    fixture.ensemble.advance(STEADY_SESSION);
    me.await(LONG);

    assertThat(found(restarted, "a").ephemeralOwner()).isEqualTo(restarted.sessionId());
    frozen.close();
  }

  @Test
  void d4_refusedTwice_isTriedUntilItIsAllowed_andSaysWhy() throws InterruptedException {
    QuorateClient operator = fixture.client("operator");
    lockedFolder(operator);
    MeterRegistry meters = new SimpleMeterRegistry();
    QuorateClient registrant =
        fixture.keep(
            fixture.ensemble.client(fixture.ensemble.clientBuilder("registrant").meters(meters)));
    Registration me = fixture.keep(Quorate.on(registrant).register(service, instance("a")).start());

    fixture.ensemble.await("two refusals", () -> requests(meters, "multi") >= 2);
    QuorateException problem = me.problem().orElseThrow();
    assertThat(problem).isInstanceOf(NoAuthException.class);
    assertThatThrownBy(() -> me.await(SHORT))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining(problem.getMessage());
    operator.setAcl("/services/" + service, Acl.OPEN);

    me.await(LONG);
    assertThat(me.isPresent()).isTrue();
    assertThat(me.problem()).isEmpty();
  }

  /** A folder that only the operator may create in. */
  private void lockedFolder(QuorateClient operator) throws InterruptedException {
    operator.addCredential("digest", "op:secret");
    fixture.register(fixture.client("first"), "any", instance("a"));
    operator.create(
        "/services/" + service,
        null,
        CreateOptions.DEFAULT.withAcl(
            List.of(
                new Acl(Acl.ALL, Identity.digest("op", "secret")),
                new Acl(Acl.READ, Identity.ANYONE))));
  }

  @Test
  void d5_oneOfSeveralIsRefused_theOthersAreRegistered() throws InterruptedException {
    QuorateClient operator = fixture.client("operator");
    lockedFolder(operator);
    QuorateClient registrant = fixture.client("registrant");

    Registration refused =
        fixture.keep(Quorate.on(registrant).register(service, instance("a")).start());
    Registration one = fixture.register(registrant, service + "-other", instance("a"));
    Registration two = fixture.register(registrant, service + "-other", instance("b"));
    fixture.ensemble.await("a refusal", () -> refused.problem().isPresent());
    long before = registrant.sessionId();
    fixture.ensemble.expireSession(registrant);

    for (String id : List.of("a", "b")) {
      fixture.ensemble.await(
          id + " to be registered again",
          () ->
              stat(operator, "/services/" + service + "-other/" + id)
                  .filter(it -> it.ephemeralOwner() != before)
                  .isPresent());
    }
    fixture.awaitPresent(one);
    fixture.awaitPresent(two);
    assertThat(refused.problem()).isPresent();
  }

  @Test
  void d6_ownZnodeDeletedByAnOperator_isRegisteredAgain_withItsDrainFlag()
      throws InterruptedException {
    QuorateClient registrant = fixture.client("registrant");
    QuorateClient operator = fixture.client("operator");
    Registration me = fixture.register(registrant, service, instance("a"));
    get(me.drainAsync());
    long before = found(operator, "a").czxid();

    operator.delete(path("a"));

    fixture.ensemble.await(
        "another incarnation of the znode",
        () -> stat(operator, path("a")).filter(it -> it.czxid() != before).isPresent());
    assertThat(data(operator, path("a"))).contains("\"draining\":true");
    fixture.awaitPresent(me);
  }

  @Test
  void d7_updatedThenSessionLost_theNewestPayloadIsRegistered() throws InterruptedException {
    QuorateClient registrant = fixture.client("registrant");
    QuorateClient operator = fixture.client("operator");
    Registration me = fixture.register(registrant, service, instance("a").with("n", "1"));
    ZnodeStat first = found(operator, "a");
    get(me.updateAsync(instance -> instance.with("n", "2")));
    ZnodeStat second = found(operator, "a");
    assertThat(second.czxid()).as("in place").isEqualTo(first.czxid());
    assertThat(second.version()).isEqualTo(first.version() + 1);

    fixture.ensemble.expireSession(registrant);
    CompletableFuture<Void> third = me.updateAsync(instance -> instance.with("n", "3"));
    get(third);

    fixture.ensemble.await(
        "the newest payload",
        () ->
            stat(operator, path("a")).isPresent()
                && data(operator, path("a")).contains("\"n\":\"3\""));
  }

  @Test
  void d8_sameIdAtAnotherAddress_isRefusedVisibly_andNeverFlipFlops() throws InterruptedException {
    QuorateClient first = fixture.client("first");
    QuorateClient second = fixture.client("second");
    Registration owner = fixture.register(first, service, instance("a").with("who", "owner"));
    ZnodeStat before = found(first, "a");

    Registration sameProcess =
        fixture.keep(
            Quorate.on(first).register(service, stranger("a", 1).with("who", "twin")).start());
    Registration otherProcess =
        fixture.keep(
            Quorate.on(second).register(service, stranger("a", 2).with("who", "other")).start());
    fixture.awaitTaken(sameProcess);
    fixture.awaitTaken(otherProcess);
    CompletableFuture<Void> blocked = sameProcess.updateAsync(it -> it.with("more", "x"));
    get(owner.updateAsync(it -> it.with("more", "y")));

    assertThatThrownBy(() -> otherProcess.await(SHORT))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining("belongs to session");
    assertThat(found(first, "a").czxid()).isEqualTo(before.czxid());
    assertThat(data(first, path("a"))).contains("owner").contains("\"y\"");
    assertThat(blocked).isNotDone();

    get(owner.closeAsync());
    fixture.ensemble.await(
        "one of the two to own it", () -> sameProcess.isPresent() != otherProcess.isPresent());
    assertThat(stat(first, path("a"))).isPresent();
  }

  @Test
  void d9_closedWhileBeingRegistered_orWhileNoServerAnswers_isGoneAtTheEnd()
      throws InterruptedException {
    int server = fixture.ensemble.followers().get(0);
    QuorateClient registrant =
        fixture.keep(
            fixture.ensemble.client(
                QuorateClient.builder(fixture.ensemble.connectString(server))
                    .clientName("registrant")
                    .sessionTimeout(LONG)));
    QuorateClient operator = fixture.client("operator");
    for (int i = 0; i < 20; i++) {
      get(Quorate.on(registrant).register(service, instance("quick-" + i)).start().closeAsync());
    }
    Registration me = fixture.register(registrant, service, instance("a"));
    long session = registrant.sessionId();

    fixture.ensemble.kill(server);
    CompletableFuture<Void> gone = me.closeAsync();
    assertThat(stat(operator, path("a"))).isPresent();
    fixture.ensemble.restart(server);
    get(gone);

    assertThat(registrant.sessionId()).as("not by the end of its session").isEqualTo(session);
    get(operator.syncAsync());
    assertThat(get(operator.childrenAsync("/services/" + service)).names()).isEmpty();
  }

  @Test
  void d10_closing_removesExactlyItsOwnZnode() throws InterruptedException {
    QuorateClient registrant = fixture.client("registrant");
    QuorateClient operator = fixture.client("operator");
    Registration a = fixture.register(registrant, service, instance("a"));
    Registration b = fixture.register(registrant, service, instance("a0000000001"));

    get(a.closeAsync());
    assertThat(stat(operator, path("a"))).isEmpty();
    assertThat(stat(operator, path("a0000000001"))).isPresent();

    // A recreated znode that belongs to another client survives.
    QuorateClient other = fixture.client("other");
    QuorateClient frozen = registrant;
    Subscription thaw = fixture.ensemble.freeze(frozen);
    fixture.ensemble.expireSession(frozen);
    other.create(path("a0000000001"), new byte[0], CreateMode.EPHEMERAL);
    thaw.close();
    get(b.closeAsync());
    assertThat(found(operator, "a0000000001").ephemeralOwner()).isEqualTo(other.sessionId());
  }

  @Test
  void d11_corruptAndStrangePayloads_othersAreServed_andTheProblemIsTold()
      throws InterruptedException {
    QuorateClient writer = fixture.client("writer");
    fixture.register(writer, service, instance("good"));
    Discovery discovery = fixture.discover(fixture.client("observer"), service);
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    discovery.onProblem(problems::add);

    writer.create(path("empty"), new byte[0], CreateMode.EPHEMERAL);
    assertThat(pathOf(take(problems))).isEqualTo(path("empty"));
    writer.create(path("nothing"), null, CreateMode.EPHEMERAL);
    assertThat(pathOf(take(problems))).isEqualTo(path("nothing"));
    writer.create(path("corrupt"), "{\"address\":".getBytes(UTF_8), CreateMode.EPHEMERAL);
    assertThat(pathOf(take(problems))).isEqualTo(path("corrupt"));
    writer.create(
        path("newer"),
        "{\"address\":\"h\",\"port\":1,\"health\":\"WARMING\",\"quota\":{\"x\":[1]}}"
            .getBytes(UTF_8),
        CreateMode.EPHEMERAL);
    writer.create(path("older"), "{\"address\":\"h\"}".getBytes(UTF_8), CreateMode.EPHEMERAL);

    fixture.awaitIds(discovery, "good", "newer", "older");
    assertThat(discovery.problem()).isPresent();
    assertThat(discovery.instances().find("newer").orElseThrow().health())
        .isEqualTo(Health.DEGRADED);
    assertThat(discovery.instances().find("older").orElseThrow().weight()).isEqualTo(1);
    assertThat(discovery.call(Instance::isAvailable)).isTrue();

    // A new reader cannot know the last valid data, and all readers must agree.
    writer.set(path("older"), "]".getBytes(UTF_8));
    assertThat(pathOf(take(problems))).isEqualTo(path("older"));
    fixture.awaitIds(discovery, "good", "newer");
    writer.set(path("older"), "{\"address\":\"h\",\"weight\":7}".getBytes(UTF_8));
    fixture.ensemble.await(
        "the next good payload",
        () -> discovery.instances().find("older").filter(it -> it.weight() == 7).isPresent());
    for (String each : List.of("empty", "nothing", "corrupt")) {
      assertThat(discovery.problem()).isPresent();
      writer.delete(path(each));
    }
    fixture.ensemble.await("no problem to be left", () -> discovery.problem().isEmpty());
  }

  private static String pathOf(QuorateException problem) {
    return ((InvalidValueException) problem).path();
  }

  @Test
  void d12_payloadThatNamesAClass_isDataAndNothingElse() throws InterruptedException {
    QuorateClient writer = fixture.client("writer");
    fixture.register(writer, service, instance("good"));
    Discovery discovery = fixture.discover(fixture.client("observer"), service);

    writer.create(
        path("evil"),
        ("{\"@class\":\""
                + Instantiated.class.getName()
                + "\",\"address\":\"h\","
                + "\"attributes\":{\"@class\":\""
                + Instantiated.class.getName()
                + "\"}}")
            .getBytes(UTF_8),
        CreateMode.EPHEMERAL);

    fixture.awaitIds(discovery, "evil", "good");
    assertThat(discovery.instances().find("evil").orElseThrow().attributes())
        .containsEntry("@class", Instantiated.class.getName());
    assertThat(Instantiated.COUNT).isEmpty();
  }

  /** Detects whether this class is ever instantiated. */
  static final class Instantiated {
    static final BlockingQueue<Object> COUNT = new LinkedBlockingQueue<>();

    Instantiated() {
      COUNT.add(this);
    }
  }

  @Test
  void d13_cutOffObserver_saysHowOldItsViewIs_andServesIt() throws InterruptedException {
    int cutOff = fixture.ensemble.followers().get(0);
    QuorateClient observer =
        fixture.keep(
            fixture.ensemble.client(
                QuorateClient.builder(fixture.ensemble.connectString(cutOff))
                    .clientName("observer")
                    .sessionTimeout(DiscoveryFixture.SESSION)));
    int elsewhere =
        fixture.ensemble.ids().stream().filter(id -> id != cutOff).findFirst().orElseThrow();
    QuorateClient registrant = fixture.keep(fixture.ensemble.clientOf(elsewhere, "registrant"));
    fixture.register(registrant, service, instance("a"));
    Duration bound = Duration.ofMillis(700);
    Discovery discovery = fixture.discover(observer, service);
    awaitFresh(discovery);

    fixture.ensemble.isolate(cutOff);
    fixture.ensemble.await("an age beyond the bound", () -> discovery.age().compareTo(bound) > 0);

    assertThat(ids(discovery)).containsExactly("a");
    assertThat(DiscoveryFixture.called(discovery)).isEqualTo("a");

    fixture.register(registrant, service, instance("b"));
    fixture.ensemble.heal();
    fixture.awaitIds(discovery, "a", "b");
    awaitFresh(discovery);
    assertThat(discovery.instances().zxid()).isGreaterThanOrEqualTo(found(registrant, "b").czxid());
  }

  private void awaitFresh(Discovery discovery) {
    fixture.ensemble.await(
        "a contact lately",
        () -> discovery.age().compareTo(DiscoveryFixture.SESSION.dividedBy(2)) < 0);
  }

  @Test
  void d14_noServer_startsAreBounded_andPicksSayWhy() throws InterruptedException {
    QuorateClient lonely =
        fixture.keep(
            QuorateClient.builder("127.0.0.1:1")
                .clientName("lonely")
                .requestTimeout(SHORT)
                .build());
    Registration me = Quorate.on(lonely).register(service, instance("a")).start();
    Discovery discovery = fixture.keep(Quorate.on(lonely).discover(service).start());

    assertThatThrownBy(() -> me.await(SHORT))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("200 ms")
        .hasMessageContaining("SUSPENDED");
    assertThatThrownBy(() -> discovery.await(SHORT))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("200 ms");
    assertThatThrownBy(discovery::instances).isInstanceOf(UnavailableException.class);
    assertThat(discovery.age()).isGreaterThanOrEqualTo(SHORT);
    assertThatThrownBy(() -> discovery.call(Instance::id))
        .isInstanceOf(NoInstanceException.class)
        .hasMessageContaining("not loaded yet");
    CompletableFuture<Void> gone = me.closeAsync();
    lonely.close();
    get(gone);
  }

  @Test
  void d15_rollingRestartOfManyInstances_loadIsBounded_andTheListNeverEmpty()
      throws InterruptedException {
    MeterRegistry meters = new SimpleMeterRegistry();
    QuorateClient observer =
        fixture.keep(
            fixture.ensemble.client(fixture.ensemble.clientBuilder("observer").meters(meters)));
    QuorateClient registrant = fixture.client("registrant");
    List<Registration> all = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      all.add(Quorate.on(registrant).register(service, instance("i%04d".formatted(i))).start());
    }
    for (Registration each : all) {
      each.await(LONG);
    }
    Discovery discovery = fixture.discover(observer, service);
    assertThat(ids(discovery)).hasSize(MANY);
    BlockingQueue<List<String>> changes = changesOf(discovery);
    double listsBefore = requests(meters, "children");
    double readsBefore = requests(meters, "get");

    for (int i = 0; i < MANY; i++) {
      get(all.get(i).closeAsync());
      Registration again =
          Quorate.on(registrant)
              .register(service, instance("i%04d".formatted(i)).with("generation", "2"))
              .start();
      again.await(LONG);
      all.set(i, fixture.keep(again));
    }
    fixture.ensemble.await(
        "all of the second generation",
        () ->
            discovery.instances().list().stream()
                    .filter(it -> it.attributes().containsKey("generation"))
                    .count()
                == MANY);

    assertThat(changes)
        .isNotEmpty()
        .allSatisfy(seen -> assertThat(seen).hasSizeGreaterThanOrEqualTo(MANY - 2));
    assertThat(requests(meters, "children") - listsBefore).as("never listed again").isZero();
    assertThat(requests(meters, "get") - readsBefore).as("the events carry the instances").isZero();
  }

  private static double requests(MeterRegistry meters, String op) {
    return meters.find("quorate.client.requests").tag("op", op).timers().stream()
        .mapToDouble(Timer::count)
        .sum();
  }

  @Test
  void d16_noneOneAndSeveralInstances_drainingAndDown_haveDefinedResults()
      throws InterruptedException {
    QuorateClient client = fixture.client("client");
    Discovery discovery = fixture.discover(client, service);
    assertThatThrownBy(() -> discovery.call(Instance::id))
        .isInstanceOf(NoInstanceException.class)
        .hasMessageContaining("it has none");

    Registration a = fixture.register(client, service, instance("a"));
    fixture.awaitIds(discovery, "a");
    Registration b = fixture.register(client, service, instance("b"));
    fixture.awaitIds(discovery, "a", "b");
    get(a.drainAsync());
    fixture.ensemble.await(
        "a to drain", () -> discovery.instances().find("a").orElseThrow().draining());
    for (int i = 0; i < 10; i++) {
      assertThat(DiscoveryFixture.called(discovery)).isEqualTo("b");
    }
    get(b.updateAsync(it -> it.health(Health.DOWN)));
    fixture.ensemble.await("b to be down", () -> discovery.instances().preferred().isEmpty());
    assertThatThrownBy(() -> discovery.call(Instance::id))
        .isInstanceOf(NoInstanceException.class)
        .hasMessageContaining("1 draining, 1 DOWN");
    get(a.resumeAsync());
    fixture.ensemble.await("a to be back", () -> !discovery.instances().preferred().isEmpty());
    assertThat(DiscoveryFixture.called(discovery)).isEqualTo("a");
  }

  @Test
  void d17_emptyFolderSwept_watchersAndRegistrationsGoOn() throws InterruptedException {
    QuorateClient client = fixture.client("client");
    Discovery discovery = fixture.discover(client, service);
    Registration me = fixture.register(client, service, instance("a"));
    fixture.awaitIds(discovery, "a");
    assertThat(Quorate.on(client).services()).contains(service);

    long before = discovery.instances().zxid();
    get(me.closeAsync());
    fixture.awaitIds(discovery);
    fixture.ensemble.await("the zxid of the end", () -> discovery.instances().zxid() > before);
    assertThat(Quorate.on(client).services()).doesNotContain(service);
    client.delete("/services/" + service);
    fixture.register(client, service, instance("b"));

    fixture.awaitIds(discovery, "b");
    assertThat(Quorate.on(client).services()).contains(service);
  }

  @Test
  void valueAtThePathOfTheService_addsNoInstance() throws InterruptedException {
    QuorateClient client = fixture.client("client");
    Discovery discovery = fixture.discover(client, service);
    Registration first = fixture.register(client, service, instance("a"));
    Quorate.on(client).config("/services/" + service, Codec.TEXT).set("settings");
    Registration last = fixture.register(client, service, instance("b"));

    fixture.awaitIds(discovery, "a", "b");
    assertThat(discovery.problem()).isEmpty();
    assertThat(fixture.discover(client, service).problem()).isEmpty();
    get(first.closeAsync());
    get(last.closeAsync());
    assertThat(Quorate.on(client).services()).doesNotContain(service);
  }

  @Test
  void d18_frozenProcess_dropsOut_andComesBack() throws InterruptedException {
    QuorateClient registrant = fixture.client("registrant");
    Registration me = fixture.register(registrant, service, instance("a"));
    Discovery discovery = fixture.discover(fixture.client("observer"), service);
    List<Boolean> told = Collections.synchronizedList(new ArrayList<>());
    me.onPresenceChange(told::add);

    Subscription frozen = fixture.ensemble.freeze(registrant);
    fixture.ensemble.advance(STEADY_SESSION);
    fixture.awaitIds(discovery);
    frozen.close();

    fixture.awaitIds(discovery, "a");
    fixture.awaitPresent(me);
    fixture.ensemble.await("both changes to be told", () -> told.size() == 3);
    assertThat(told).containsExactly(true, false, true);
  }
}
