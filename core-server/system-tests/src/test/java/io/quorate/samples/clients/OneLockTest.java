package io.quorate.samples.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.lock.Acquirable;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.DistributedReadWriteLock;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.config.ServerConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: every way to take a lock and every way to inspect it agree. Method: generates queues with
 * foreign names, nested locks, delays and missing aliases, and compares each caller with a model.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OneLockTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final List<String> KEYS =
      List.of("INV0000000001", "0000000000", "1712345678", "lock-0000000003", "held", "a/b");
  private static final List<String> FOREIGN = List.of("_c_7-lock-", "1a__lock__", "x-17-");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Quorate> owners = new ArrayList<>();
  private final List<String> faults = new CopyOnWriteArrayList<>();
  private QuorateServer server;
  private String address;
  private Quorate caller;

  private record Queued(String owner, boolean reads) {}

  /** A generated queue. While it is delayed, nobody holds it. */
  private record Model(boolean isDelayed, List<Queued> queue) {
    List<String> holders() {
      long readers = queue.stream().takeWhile(Queued::reads).count();
      return queue.stream().limit(isDelayed ? 0 : Math.max(1, readers)).map(Queued::owner).toList();
    }

    boolean admits(boolean reader) {
      return !isDelayed && queue.stream().allMatch(each -> reader && each.reads);
    }
  }

  @BeforeAll
  void start(@TempDir Path directory) {
    server =
        QuorateServer.start(
            ServerConfig.of("data.dir", directory, "client.port", 0, "admin.port", 0),
            ServerOptions.of(
                (where, cause) -> faults.add(where + ": " + cause), new SimpleMeterRegistry()));
    address = "127.0.0.1:" + server.clientAddress().getPort();
    caller = connect("caller");
    IntStream.range(0, 4).forEach(i -> owners.add(connect("owner-" + i)));
  }

  private Quorate connect(String name) {
    return Quorate.on(QuorateClient.builder(address).clientName(name).build());
  }

  @AfterAll
  void stop() {
    caller.close();
    owners.forEach(owner -> owner.client().close());
    server.close();
    assertThat(faults).isEmpty();
  }

  static IntStream seeds() {
    return IntStream.range(0, 40);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allCallers_agreeWithTheModel(int seed) throws Exception {
    String path = "/locks/" + seed;
    Model model = generate(path, new SplittableRandom(seed));
    String found = model + " with " + caller.client().children(path).names();

    assertThat(holdersByInspector(path))
        .allSatisfy(
            (way, holders) ->
                assertThat(holders).as("%s in %s", way, found).isEqualTo(model.holders()));
    assertThat(caller.lock(path).holder().map(LockHolder::clientName))
        .as(found)
        .isEqualTo(model.holders().stream().findFirst());
    assertThat(outcomesByWay(path))
        .allSatisfy(
            (way, granted) ->
                assertThat(granted)
                    .as("%s in %s", way, found)
                    .isEqualTo(model.admits(way.equals("reader"))));
  }

  private Model generate(String path, SplittableRandom random) throws Exception {
    QuorateClient client = caller.client();
    client.create(path, null, CreateOptions.DEFAULT.withParents());
    int beginning = random.nextInt(6);
    if (beginning < 2) {
      try (Quorate lost = connect("lost")) {
        DistributedLock lock = lost.lock(path);
        (beginning == 0 ? lock.lockDelay(HOUR) : lock.minHold(HOUR)).acquire(LONG);
      }
    }
    Model model = new Model(beginning < 2, new ArrayList<>());
    // Other libraries ignore a lock delay and each other, which MixedLocksTest covers.
    String foreign = beginning == 0 || beginning == 2 ? null : pick(random, FOREIGN);
    for (Quorate owner : owners) {
      switch (random.nextInt(3)) {
        case 0 -> {
          var unused = owner.lock(path, pick(random, KEYS)).tryAcquire();
        }
        case 1 -> {
          String lookalike = pick(random, List.of("order-", "lock-", "read-", "write-"));
          client.create(path + "/" + lookalike, null, CreateMode.PERSISTENT_SEQUENTIAL);
        }
        default -> enqueue(owner, path, random.nextInt(5), foreign, model);
      }
    }
    if (beginning == 2 && !model.queue.isEmpty()) {
      List<String> names = client.children(path).names();
      client.delete(
          path
              + "/"
              + names.stream()
                  .filter(it -> it.startsWith("zk.__lock__"))
                  .findFirst()
                  .orElseThrow());
    }
    return model;
  }

  private static String pick(SplittableRandom random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static void enqueue(
      Quorate owner, String path, int kind, @Nullable String foreign, Model model)
      throws Exception {
    String name = owner.client().clientName();
    boolean reads = kind < 2;
    if (kind == 2 && foreign != null) {
      owner
          .client()
          .create(path + "/" + foreign, name.getBytes(UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL);
    } else {
      DistributedReadWriteLock both = owner.readWriteLock(path);
      Acquirable<?> lock =
          reads ? both.readLock() : kind == 3 ? both.writeLock() : owner.lock(path).lockDelay(HOUR);
      CompletableFuture<?> grant = lock.acquireAsync();
      if (model.admits(reads)) {
        grant.get(LONG.toSeconds(), TimeUnit.SECONDS);
      }
      owner.client().sync();
    }
    model.queue.add(new Queued(name, reads));
  }

  private Map<String, List<String>> holdersByInspector(String path) throws Exception {
    int adminPort = Objects.requireNonNull(server.adminAddress()).getPort();
    JsonNode console = send(request("127.0.0.1:" + adminPort + "/console/api/recipe?path=" + path));
    JsonNode who = JSON.readTree(CommandRun.of(address, "who", "--json", path).out()).path("lock");
    return Map.of(
        "requests",
            caller.requests(path).stream()
                .filter(LockRequest::granted)
                .map(it -> it.client().clientName())
                .toList(),
        "recall", caller.lock(path).recall().stream().map(LockHolder::clientName).toList(),
        "HTTP",
            send(request(address + "/v1/locks?path=" + path))
                .required("holders")
                .findValuesAsText("owner"),
        "who", holding(who.path("requests"), "/client"),
        "console", holding(console.required("data").at("/locks/0/requests"), "/owner/name"));
  }

  private static List<String> holding(JsonNode requests, String pointerToName) {
    List<String> names = new ArrayList<>();
    for (JsonNode request : requests) {
      if (request.required("holds").asBoolean()) {
        names.add(request.at(pointerToName).asText());
      }
    }
    return names;
  }

  private Map<String, Boolean> outcomesByWay(String path) throws Exception {
    Map<String, Boolean> outcomes = new LinkedHashMap<>();
    outcomes.put("cached", gets(caller.lock(path).cached()));
    outcomes.put("lock", gets(caller.lock(path)));
    outcomes.put("options", gets(caller.lock(path).maxHold(HOUR).lockDelay(HOUR)));
    outcomes.put("lockAll", gets(caller.lockAll(path)));
    outcomes.put("writer", gets(caller.readWriteLock(path).writeLock()));
    outcomes.put("reader", gets(caller.readWriteLock(path).readLock()));
    for (String recipe : List.of("locks", "elections")) {
      List<Long> tokens = new ArrayList<>();
      useOverHttp(recipe, path, Duration.ZERO, tokens);
      outcomes.put("HTTP " + recipe, !tokens.isEmpty());
    }
    return outcomes;
  }

  private boolean gets(Acquirable<?> lock) throws Exception {
    try (AutoCloseable grant = lock.tryAcquire().orElse(null)) {
      caller.client().sync(); // a refused request has left by then
      return grant != null;
    }
  }

  /** Adds the token while it holds the lock, unless the lock is not granted. */
  private void useOverHttp(String recipe, String path, Duration wait, List<Long> tokens)
      throws Exception {
    String lease =
        post("leases/create", Map.of("ttlMillis", LONG.toMillis())).required("lease").asText();
    JsonNode answer =
        post(
            recipe + "/acquire",
            Map.of("path", path, "lease", lease, "owner", "http", "waitMillis", wait.toMillis()));
    if (answer.has("fencingToken")) {
      tokens.add(answer.get("fencingToken").asLong());
    } else {
      assertThat(answer.path("code").asText()).as("%s", answer).isEqualTo("not-granted");
    }
    post("leases/revoke", Map.of("lease", lease));
  }

  @Test
  void tokens_grow_amongBusyThreadsAndHttpAndCurator() throws Exception {
    String path = "/locks/busy";
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    AtomicBoolean stop = new AtomicBoolean();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> loops = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      DistributedLock lock = i < 8 ? caller.lock(path) : owners.get(0).lock(path).cached();
      loops.add(
          threads.submit(
              () -> {
                do {
                  lock.run(LONG, grant -> tokens.add(grant.fencingToken()));
                } while (!stop.get());
                return null;
              }));
    }
    try (CuratorFramework curator =
        CuratorFrameworkFactory.newClient(address, new RetryNTimes(20, 50))) {
      curator.start();
      var mutex =
          new InterProcessMutex(curator, path) {
            long token() throws Exception {
              return curator.checkExists().forPath(getLockPath()).getCzxid();
            }
          };
      for (int i = 0; i < 20; i++) {
        assertThat(mutex.acquire(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        tokens.add(mutex.token());
        mutex.release();
        useOverHttp("locks", path, LONG, tokens);
      }
    } finally {
      stop.set(true);
      threads.shutdown();
    }
    for (Future<?> loop : loops) {
      loop.get();
    }

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  private JsonNode post(String operation, Map<String, ?> body) throws Exception {
    return send(
        request(address + "/v1/" + operation)
            .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))));
  }

  private static HttpRequest.Builder request(String target) {
    return HttpRequest.newBuilder(URI.create("http://" + target));
  }

  private JsonNode send(HttpRequest.Builder request) throws Exception {
    return JSON.readTree(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
  }
}
