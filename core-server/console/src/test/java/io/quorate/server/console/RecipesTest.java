package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Quorate;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.lock.Acquirable;
import io.quorate.recipes.lock.DistributedReadWriteLock;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the console shows what the real recipes do, and its repairs work with them. */
@Tag("slow")
class RecipesTest extends ConsoleFixture {
  @BeforeEach
  void start() {
    start(1);
  }

  private JsonNode requests(String path) {
    return get("recipe?path=" + path).at("/locks/0/requests");
  }

  private <G extends AutoCloseable> CompletableFuture<G> enqueue(String path, Acquirable<G> lock) {
    int before = requests(path).size();
    CompletableFuture<G> grant = lock.acquireAsync();
    Await.until("the request", () -> requests(path).size() > before);
    return grant;
  }

  @Test
  void lockWithManyOtherChildren_isFound() throws InterruptedException {
    Quorate app = connect("app");
    app.client().create("/orders", null);
    for (int i = 0; i < 20; i++) {
      app.client().create("/orders/" + i, null);
    }

    try (Grant all = app.lock("/orders").acquire()) {
      assertThat(each(get("recipes").path("locks"), "/path")).containsExactly("/orders");
    }
  }

  @Test
  void lock_showsItsHolderAndItsPast() {
    Quorate first = connect("first");
    Grant earlier = enqueue("/l", first.lock("/l")).join();
    CompletableFuture<Grant> second = enqueue("/l", connect("second").lock("/l"));
    var unused = enqueue("/l", connect("third").lock("/l"));
    assertThat(each(requests("/l"), "/owner/name")).containsExactly("first", "second", "third");
    assertThat(each(requests("/l"), "/holds")).containsExactly("true", "false", "false");

    first.client().close();
    long token = second.join().fencingToken();

    JsonNode spans = get("recipes").at("/timeline/rows/0/spans");
    assertThat(each(spans, "/owner/name")).containsExactly("second", "first");
    assertThat(each(spans, "/owner/token"))
        .containsExactly(Long.toString(token), Long.toString(earlier.fencingToken()));
    assertThat(spans.at("/0/toMillis").asLong()).isZero();
    assertThat(requests("/l").at("/0/heldSinceMillis"))
        .isEqualTo(spans.at("/1/toMillis"))
        .isEqualTo(spans.at("/0/fromMillis"));
  }

  /** The numbers of the requests begin anew when the directory of an idle lock is deleted. */
  @Test
  void requestsWithTheSameName_keepTheirOwnersInTheTimeline() throws InterruptedException {
    List<String> tokens = new ArrayList<>();
    for (String name : List.of("first", "second")) {
      Quorate app = connect(name);
      try (Grant grant = app.lock("/l").acquire()) {
        tokens.add(0, Long.toString(grant.fencingToken()));
      }
      try {
        app.client().delete("/l");
      } catch (NoNodeException expected) {
        // the servers were faster
      }
    }

    try (Grant grant = connect("third").lock("/l").acquire()) {
      tokens.add(0, Long.toString(grant.fencingToken()));
      JsonNode spans = get("recipes").at("/timeline/rows/0/spans");
      assertThat(each(spans, "/owner/name")).containsExactly("third", "second", "first");
      assertThat(each(spans, "/owner/token")).isEqualTo(tokens);
    }
  }

  @Test
  void duringALockDelay_nobodyHolds() throws InterruptedException {
    Quorate first = connect("first");
    enqueue("/l", first.lock("/l").lockDelay(Duration.ofHours(1))).join();
    var unused = enqueue("/l", connect("second").lock("/l").lockDelay(Duration.ofHours(1)));
    first.client().delete("/l/lock-0000000000");
    Await.until(
        "the delay", () -> get("recipe?path=/l").at("/locks/0/pauses/0/untilMillis").asLong() > 0);

    assertThat(each(requests("/l"), "/holds")).containsExactly("false");
    assertThat(get("recipe?path=/l").at("/locks/0/waiters").asInt()).isOne();
    assertThat(each(get("recipes").at("/timeline/rows/0/spans"), "/owner/name"))
        .containsExactly("first");
    assertThat(each(get("changes?traffic=hidden").path("rows"), "/path"))
        .noneMatch(path -> path.contains("lock-") || path.contains("zk."));
  }

  private String intervene(String action, Map<String, ?> body) {
    String permit = post("editing", Map.of()).path("permit").asText();
    return send(
            "POST /console/api/v1/locks/" + action,
            "Content-Type: application/json\r\nQuorate-Permit: " + permit + "\r\n",
            new String(ConsoleJson.write(body), UTF_8))
        .problem();
  }

  @Test
  void breaks_appearInTheTimeline() {
    CompletableFuture<Boolean> recalled = new CompletableFuture<>();
    Grant grant =
        enqueue("/l", connect("first").lock("/l")).join().onRecall(() -> recalled.complete(true));
    CompletableFuture<Grant> second = enqueue("/l", connect("second").lock("/l"));
    Map<String, String> seen = Map.of("path", "/l", "fencingToken", "" + grant.fencingToken());

    assertThat(intervene("recall", seen)).isEmpty();
    Await.until("the recall", recalled::isDone);
    assertThat(intervene("break", seen)).isEmpty();
    assertThat(get("recipe?path=/l").at("/locks/0/pauses/0/kind").asText()).isEqualTo("BROKEN");
    assertThat(second).isNotDone();
    assertThat(intervene("break", Map.of("path", "/l", "unsafe", true))).isEmpty();
    Await.until("the next holder", second::isDone);
    assertThat(intervene("break", seen)).startsWith("No holder");

    JsonNode row = get("recipes").at("/timeline/rows/0");
    assertThat(each(row.path("spans"), "/owner/name")).containsExactly("second", "first");
    assertThat(each(row.path("breaks"), "/unsafe")).containsExactly("true", "false");
    assertThat(each(row.path("pauses"), "/kind")).containsExactly("BROKEN");
    assertThat(row.at("/pauses/0/fromMillis")).isEqualTo(row.at("/spans/1/toMillis"));
    assertThat(row.at("/pauses/0/toMillis")).isEqualTo(row.at("/spans/0/fromMillis"));
  }

  @Test
  void timeline_ignoresNestedLocksAndTokens_butNotUnknownRequests() throws InterruptedException {
    Quorate app = connect("app");
    app.client().create("/l", null);
    app.client().create("/l/INV0000000000", null);
    app.client()
        .delete(
            app.client().create("/l/x-", bytes("other"), CreateMode.EPHEMERAL_SEQUENTIAL).path());
    app.lock("/l").lockDelay(Duration.ofHours(1)).acquire().close();
    app.client().delete("/l/INV0000000000");
    for (int i = 0; i < 100; i++) {
      app.lock("/l").cached().acquire().close();
    }

    JsonNode row = get("recipe?path=/l").at("/timeline/rows/0");
    assertThat(each(row.path("spans"), "/owner/name")).containsExactly("app", "app", "other");
    assertThat(row.path("pauses")).isEmpty();
    assertThat(each(get("changes").path("rows"), "/operation")).doesNotContain("check");
  }

  @Test
  void sharedLocks_haveSeveralHolders() {
    Quorate quorate = connect("app");
    DistributedReadWriteLock lock = quorate.readWriteLock("/rw");
    for (Acquirable<?> each :
        List.of(lock.readLock(), lock.readLock(), lock.writeLock(), lock.readLock())) {
      var unused = enqueue("/rw", each);
    }
    for (int i = 0; i < 3; i++) {
      var unused = quorate.semaphore("/s", 2).acquireAsync();
    }
    Await.until("three requests", () -> requests("/s").size() == 3);

    assertThat(each(requests("/rw"), "/holds")).containsExactly("true", "true", "false", "false");
    assertThat(each(requests("/s"), "/holds")).containsExactly("true", "true", "false");
    JsonNode rows = get("recipes").at("/timeline/rows");
    assertThat(each(rows.at("/0/spans"), "/mode")).containsExactly("read", "read");
    assertThat(each(rows.at("/1/spans"), "/mode")).containsExactly("1", "1");
    assertThat(each(get("recipes").path("locks"), "/holders")).containsExactly("2", "2");
  }

  private CuratorFramework curator() {
    CuratorFramework curator = CuratorFrameworkFactory.newClient(addressOf(1), new RetryOneTime(1));
    clients.add(curator);
    curator.start();
    return curator;
  }

  /** Checks the console and {@code Quorate.requests}, whose result {@code quorate who} prints. */
  private void assertRequests(String path, String... expected) throws InterruptedException {
    Await.until("the requests", () -> requests(path).size() == expected.length);
    List<LockRequest> who = connect("who").requests(path);

    assertThat(who)
        .map(request -> (request.granted() ? "holds " : "waits ") + request.kind())
        .containsExactlyInAnyOrder(expected);
    assertThat(each(requests(path), "/holds"))
        .isEqualTo(who.stream().map(request -> String.valueOf(request.granted())).toList());
    assertThat(each(requests(path), "/owner/token"))
        .isEqualTo(who.stream().map(each -> Long.toString(each.client().fencingToken())).toList());
  }

  @Test
  void idleHolderOfACachedLock_isShown_andYieldsToCurator() throws Exception {
    connect("app").lock("/l").cached().acquire().close();

    Await.until("the idle holder", () -> each(requests("/l"), "/idle").equals(List.of("true")));
    assertThat(each(requests("/l"), "/owner/name")).containsExactly("app");

    assertThat(new InterProcessMutex(curator(), "/l").acquire(20, TimeUnit.SECONDS)).isTrue();
    assertThat(each(requests("/l"), "/idle")).containsExactly("false");
  }

  @Test
  void mutexOfCurator_looksTheSameToWho() throws Exception {
    new InterProcessMutex(curator(), "/l").acquire();
    CompletableFuture<Grant> ours = enqueue("/l", connect("app").lock("/l"));

    assertRequests("/l", "holds lock", "waits lock");
    assertThat(each(requests("/l"), "/holds")).containsExactly("true", "false");
    assertThat(ours).isNotDone();
  }

  @Test
  void lockOnThePathOfAnElection_isShownAsTheHolder() throws Exception {
    Grant script = enqueue("/e", connect("script").lock("/e")).join();
    var unused = connect("app").leader("/e", "a").start();

    assertRequests("/e", "holds lock", "waits leadership");
    assertThat(each(requests("/e"), "/mode")).containsExactly("", "leadership");
    assertThat(get("recipe?path=/e").at("/locks/0/kind").asText()).isEqualTo("LOCK");
    assertThat(get("recipe?path=/e").at("/locks/0/warnings")).isEmpty();

    script.close();
    assertRequests("/e", "holds leadership");
  }

  @Test
  void lockWaiterOnThePathOfAnElection_isNoCandidate() throws Exception {
    connect("app").leader("/e", "a").start().await(Duration.ofSeconds(30));
    var unused = enqueue("/e", connect("script").lock("/e"));

    assertThat(each(requests("/e"), "/candidate")).containsExactly("true", "false");
    assertThat(each(requests("/e"), "/owner/session"))
        .map(id -> each(get("application?id=" + id).at("/processes/0/roles"), "/role"))
        .containsExactly(List.of("leads"), List.of("waits for"));
  }

  @Test
  void aliases_appearOnlyWhereTheUserAsksForThem() throws InterruptedException {
    Quorate app = connect("app");
    app.lock("/l").acquire();

    assertThat(
            List.of(
                "changes", "search?q=0", "search?q=/l/", "session?id=" + app.client().sessionId()))
        .allSatisfy(
            view -> assertThat(get(view).toString()).contains("/l/lock-").doesNotContain("zk."));

    assertThat(each(get("children?path=/l").path("rows"), "/alias"))
        .containsExactly("false", "true", "true");
  }

  @Test
  void requestOfAnUnknownLibrary_isShownWithAWarning() throws Exception {
    curator()
        .create()
        .creatingParentsIfNeeded()
        .withMode(org.apache.zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL)
        .forPath("/l/x-7-");
    var unused = enqueue("/l", connect("app").lock("/l"));

    assertRequests("/l", "holds lock", "waits lock");
    assertThat(each(requests("/l"), "/library")).containsExactly("unknown", "Quorate");
    assertThat(get("recipe?path=/l").at("/locks/0/warnings/0").asText())
        .contains("may not wait for Quorate's lock");
  }

  @Test
  void readWriteLockOfCurator_looksTheSameToWho() throws Exception {
    InterProcessReadWriteLock lock = new InterProcessReadWriteLock(curator(), "/rw");
    lock.writeLock().acquire();
    assertRequests("/rw", "holds write");
    lock.readLock().acquire();
    assertRequests("/rw", "holds write", "holds read");
    lock.writeLock().release();
    new InterProcessReadWriteLock(curator(), "/rw").readLock().acquire();
    assertRequests("/rw", "holds read", "holds read");
  }

  @Test
  void leaderLatchOfCurator_looksTheSameToWho() throws Exception {
    CuratorFramework curator = curator();
    try (LeaderLatch first = new LeaderLatch(curator, "/e", "a");
        LeaderLatch second = new LeaderLatch(curator, "/e", "b")) {
      first.start();
      Await.until("a leader", first::hasLeadership);
      second.start();

      assertRequests("/e", "holds leadership", "waits leadership");
      assertThat(each(requests("/e"), "/owner/name")).containsExactly("a", "b");
    }
  }

  @Test
  void requestBehindManyOtherChildren_isFound() throws InterruptedException {
    QuorateClient kazoo = connect("kazoo").client();
    kazoo.create("/crowded", null);
    kazoo.multi(
        IntStream.range(0, 1_500)
            .mapToObj(i -> Op.create("/crowded/customer-" + i, null))
            .toList());
    kazoo.create("/crowded/faf14c1e__lock__", null, CreateMode.EPHEMERAL_SEQUENTIAL);

    assertRequests("/crowded", "holds lock");
    assertThat(get("summary").at("/tallies/LOCK/recipes").asInt()).isOne();
  }

  @Test
  void readersOfKazoo_shareTheQueueOfItsMutex() throws InterruptedException {
    QuorateClient kazoo = connect("kazoo").client();
    kazoo.create("/rw", null);
    for (String name : List.of("d__rlock__", "c__rlock__", "b__lock__", "a__rlock__")) {
      kazoo.create("/rw/" + name, null, CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    assertRequests("/rw", "holds read", "holds read", "waits lock", "waits read");
  }

  @Test
  void semaphore_hasItsOwnQueue_andAllLocksShareOne() throws InterruptedException {
    Quorate app = connect("app");
    app.semaphore("/x", 2).withPermits(2).acquire();
    app.lock("/x").acquire();
    assertRequests("/x", "holds 2 permits", "holds lock");
    assertThat(get("recipe?path=/x").at("/locks/0/waiters").asInt()).isZero();

    var unused = enqueue("/x", app.readWriteLock("/x").writeLock());

    assertRequests("/x", "holds 2 permits", "holds lock", "waits write");
  }

  @Test
  void service_showsTheInstancesThatDiscoveryFinds() throws InterruptedException {
    Quorate app = connect("app");
    for (String host : List.of("a", "b")) {
      app.register("pay", Instance.at(host, 80)).start().await(Duration.ofSeconds(30));
    }
    app.client().create("/services/pay/notes", bytes("{}"));
    Discovery discovery = app.discover("pay").start();
    discovery.await(Duration.ofSeconds(30));

    assertThat(each(get("recipe?path=/services/pay").at("/services/0/instances"), "/instance/id"))
        .hasSize(2)
        .isEqualTo(discovery.instances().list().stream().map(Instance::id).toList());
  }

  @Test
  void leadersAndServices_areFound() throws InterruptedException {
    Quorate quorate = connect("app");
    quorate.leader("/deep/down/election", "a").start().await(Duration.ofSeconds(30));
    quorate.leader("/deep/down/election", "b").start();
    quorate
        .register("pay", Instance.at("10.0.0.7", 80).health(Health.DEGRADED))
        .start()
        .await(Duration.ofSeconds(30));
    Await.until("a candidate", () -> requests("/deep/down/election").size() == 2);

    assertThat(each(get("recipes").path("locks"), "/kind")).containsExactly("ELECTION");
    assertThat(get("recipes").at("/services/0/instances/0/instance/health").asText())
        .isEqualTo("DEGRADED");
    assertThat(get("recipes?kind=LOCK").path("locks")).isEmpty();
    assertThat(get("recipes?kind=LOCK").at("/timeline/rows")).isEmpty();
    assertThat(get("recipes?kind=ELECTION").at("/timeline/rows")).hasSize(1);
    assertThat(get("znode?path=/services/pay").path("recipe").asText()).isEqualTo("SERVICE");
    assertThat(get("recipes?q=pay").path("locks")).isEmpty();
  }
}
