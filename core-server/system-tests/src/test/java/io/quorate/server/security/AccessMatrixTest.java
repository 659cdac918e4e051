package io.quorate.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.QuorateException;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.cache.LiveCopy;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.internal.JobFailures;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.CommandTree;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.FourLetterWord;
import io.quorate.server.http.Call;
import io.quorate.server.http.Operation;
import io.quorate.server.http.RawConnection;
import io.quorate.server.http.RawConnection.Answer;
import io.quorate.server.transport.Await;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/security.md}, and then lets each kind of client try every recipe, command,
 * HTTP operation, console view and four-letter word on the data of the application billing. This
 * test fails if one of them has no row. Needs bash and OpenSSL.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class AccessMatrixTest {
  /** Appears in billing's data and in the names of its znodes, but in no request of the others. */
  private static final String SECRET = "s3cr3t";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Pattern REFUSAL =
      Pattern.compile("not permitted|requires an identity|needs the role");

  private enum Actor {
    OWNER("billing"),
    READER("reports"),
    NEIGHBOUR("shipping"),
    VIEWER("ca.crt"),
    ANONYMOUS("ca.crt"),
    ADMIN("ops");

    private final String tls;

    Actor(String tls) {
      this.tls = tls;
    }
  }

  /** The clients that are allowed to perform an operation. All connect over loopback. */
  private enum Allowed {
    ALL,
    IDENTIFIED,
    READERS,
    OWNER,
    ADMIN;

    boolean includes(Actor actor) {
      return switch (actor) {
        case ADMIN -> true;
        case OWNER -> this != ADMIN;
        case READER -> compareTo(READERS) <= 0;
        case NEIGHBOUR, VIEWER -> compareTo(IDENTIFIED) <= 0;
        case ANONYMOUS -> this == ALL;
      };
    }
  }

  private record Outcome(boolean succeeded, String text) {}

  private interface Attempt {
    Outcome make(Actor actor, Duration maxWait) throws Exception;
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<Actor, Quorate> clients = new EnumMap<>(Actor.class);
  private final Map<Actor, SocketFactory> sockets = new ConcurrentHashMap<>();
  private Path directory;
  private SecuredServer server;
  private Quorate owner;
  private Grant held;

  @BeforeAll
  void followThePage(@TempDir Path temporary) throws Exception {
    directory = temporary;
    server = new SecuredServer(directory);
    for (Actor actor : Actor.values()) {
      QuorateClientBuilder builder =
          QuorateClient.builder(server.connectString())
              .tls(directory.resolve(actor.tls))
              .clientName("client-" + actor)
              .sessionTimeout(Duration.ofSeconds(40))
              .requestTimeout(actor == Actor.ANONYMOUS ? Duration.ofMillis(50) : TIMEOUT);
      clients.put(
          actor,
          Quorate.on((actor == Actor.VIEWER ? builder.tokenFile(token()) : builder).build()));
    }
    owner = clients.get(Actor.OWNER);
    owner.config("/billing/config", Codec.TEXT).set(SECRET + "-old");
    owner.config("/billing/config", Codec.TEXT).set(SECRET);
    owner.config("/billing/leaked", Codec.TEXT).set(SECRET);
    owner
        .config("/billing/" + SECRET + "-watched", Codec.TEXT)
        .initially("")
        .start()
        .await(TIMEOUT);
    owner.config("/billing/config", Codec.TEXT).start().await(TIMEOUT);
    owner.register("billing", Instance.at(SECRET, 80).id("one")).start().await(TIMEOUT);
    owner.leader("/billing/election", SECRET).start().await(TIMEOUT);
    held = owner.lock("/billing/lock").acquire(TIMEOUT);
    owner.lock("/billing/" + SECRET).acquire(TIMEOUT);
    var unused = owner.readWriteLock("/billing/" + SECRET).writeLock().acquireAsync();
    Await.until("a waiter", () -> owner.requestsAsync("/billing/" + SECRET).join().size() == 2);
  }

  @AfterAll
  void closeAndCheckThatOthersHaveChangedNothing() throws IOException {
    threads.shutdownNow();
    clients.values().forEach(Quorate::close);
    server.close();
    assertThat(Files.readAllLines(directory.resolve("audit.log")))
        .filteredOn(line -> line.matches(".*\"operation\":\"(create|set\\w*|delete)\".*"))
        .filteredOn(
            line ->
                line.contains("\"address\"")
                    && !line.matches(".*CN=(billing|ops)\"],\"operation.*"))
        .filteredOn(line -> !line.contains("super:"))
        .isNotEmpty()
        // The page lets the reader write its reports, and nothing else.
        .filteredOn(
            line ->
                !(line.contains("\"identities\":[\"x509:CN=reports\"]")
                    && Stream.of(
                            Topics.CALLERS.entry("/services/billing", ""),
                            Topics.READERS.folder("/billing") + "/")
                        .anyMatch(report -> line.contains("\"path\":\"" + report))))
        .noneMatch(line -> line.contains("\"result\":\"ok\""));
  }

  private Path token() {
    return directory.resolve("prometheus.token");
  }

  private List<String> tree() {
    QuorateClient admin = clients.get(Actor.ADMIN).client();
    List<String> paths = new ArrayList<>(List.of(ZnodePath.ROOT));
    for (int i = 0; i < paths.size(); i++) {
      String parent = paths.get(i);
      Futures.names(admin.childrenAsync(parent))
          .join()
          .forEach(name -> paths.add(ZnodePath.child(parent, name)));
    }
    return paths;
  }

  /** Checks that all other clients are refused and learn nothing. */
  private void assertRefusesOthers(Allowed allowed, Attempt attempt) throws Exception {
    Map<Actor, Future<Outcome>> outcomes = new EnumMap<>(Actor.class);
    for (Actor actor : Actor.values()) {
      if (!allowed.includes(actor)) {
        outcomes.put(actor, threads.submit(() -> untilAnswered(actor, attempt)));
      }
    }
    for (Actor actor : outcomes.keySet()) {
      Outcome outcome = outcomes.get(actor).get();
      assertThat(outcome.succeeded()).as("%s: %s", actor, outcome.text()).isFalse();
      assertThat(outcome.text()).as("%s", actor).containsPattern(REFUSAL);
      if (!Allowed.READERS.includes(actor)) {
        assertThat(outcome.text()).as("%s", actor).doesNotContain(SECRET);
      }
    }
  }

  /** Some refusals are retried until a timeout, so this begins with a short one. */
  private static Outcome untilAnswered(Actor actor, Attempt attempt) throws Exception {
    for (Duration maxWait = Duration.ofMillis(150); ; maxWait = maxWait.multipliedBy(3)) {
      Outcome outcome = attempt.make(actor, maxWait);
      if (outcome.succeeded()
          || REFUSAL.matcher(outcome.text()).find()
          || maxWait.compareTo(Duration.ofSeconds(10)) > 0) {
        return outcome;
      }
    }
  }

  /** The admin takes part only where nobody else may succeed. */
  private static void assertAdmits(Allowed allowed, Attempt attempt) throws Exception {
    for (Actor actor : Actor.values()) {
      if (allowed.includes(actor) && (actor == Actor.ADMIN) == (allowed == Allowed.ADMIN)) {
        Outcome outcome = attempt.make(actor, TIMEOUT);
        assertThat(outcome.succeeded()).as("%s: %s", actor, outcome.text()).isTrue();
      }
    }
  }

  // ---- the attacks that once worked

  @Test
  void monitoring_canNeitherOverwriteAConfigurationNorDeleteALock() throws Exception {
    Quorate prometheus = clients.get(Actor.VIEWER);
    String holder = "/billing/lock/" + owner.client().children("/billing/lock").names().get(0);

    assertThatThrownBy(() -> prometheus.config("/billing/config", Codec.TEXT).set("overwritten"))
        .isInstanceOf(NoAuthException.class);
    assertThatThrownBy(() -> prometheus.client().delete(holder))
        .isInstanceOf(NoAuthException.class);
    assertThat(owner.client().exists(holder)).isPresent();
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void nobodyElse_canChangeARegisteredInstance() throws Exception {
    assertRefusesOthers(
        Allowed.OWNER,
        use("/services/billing/one", (q, path, time) -> q.client().set(path, new byte[1])));
  }

  @Test
  void reader_reportsAsACaller_andStrangersCannot() throws Exception {
    String login = " [x509:CN=reports]";
    try (var caller = clients.get(Actor.READER).discover("billing").start()) {
      ask(Actor.READER, Operation.of("getInstances").with(Map.of("service", "billing")));
      Await.until(
          "both reports",
          () ->
              RemoteTree.read(owner.client(), tree -> Callers.read(tree, caller.path(), 100))
                  .join()
                  .stream()
                  .map(Callers.Caller::name)
                  .toList()
                  .containsAll(
                      List.of("client-READER" + login, "HTTP client x509:CN=reports" + login)));
    }
    assertRefusesOthers(
        Allowed.READERS,
        use(
            Topics.CALLERS.entry("/services/billing", "x"),
            (q, path, time) -> q.client().create(path, null, CreateMode.EPHEMERAL)));
  }

  // ---- recipes

  private interface Use {
    void run(Quorate quorate, String path, Duration maxWait) throws Exception;
  }

  /**
   * @param name the name of the method in {@link Quorate}
   * @param uses the operations to try. The first one leaves the owner's znodes in place for the
   *     others to attack.
   */
  private record Recipe(String name, List<Map.Entry<Allowed, Use>> uses) {}

  @SafeVarargs
  @SuppressWarnings("varargs") // List.of copies the array
  private static Recipe recipe(String name, Map.Entry<Allowed, Use>... uses) {
    return new Recipe(name, List.of(uses));
  }

  private static Map.Entry<Allowed, Use> write(Use use) {
    return Map.entry(Allowed.OWNER, use);
  }

  private static Map.Entry<Allowed, Use> read(Use use) {
    return Map.entry(Allowed.READERS, use);
  }

  private interface Wait {
    void run() throws Exception;
  }

  /** Keeps a recipe open if it gets ready. */
  private static void keep(AutoCloseable recipe, Wait ready) throws Exception {
    try {
      ready.run();
    } catch (QuorateException e) {
      recipe.close();
      throw e;
    }
  }

  private static void load(LiveCopy copy, Duration maxWait) throws InterruptedException {
    try (copy) {
      copy.await(maxWait);
    }
  }

  private static void publish(PersistentNode<?> node, Duration maxWait) throws Exception {
    keep(node, () -> node.await(maxWait));
  }

  private static void createKey(Quorate quorate, String path, Duration maxWait) throws Exception {
    quorate
        .client()
        .create(path + "/key", SECRET.getBytes(UTF_8), CreateOptions.DEFAULT.withParents());
  }

  private static List<Recipe> recipes() {
    return List.of(
        recipe(
            "lock",
            write((q, path, time) -> q.lock(path + "/a/b").acquire(time)),
            read((q, path, time) -> q.lock(path + "/a/b").holder()),
            write((q, path, time) -> q.lock(path + "/a/b").recall())),
        recipe(
            "lockAll", write((q, path, time) -> q.lockAll(path + "/a", path + "/b").acquire(time))),
        recipe(
            "readWriteLock",
            write((q, path, time) -> q.readWriteLock(path).readLock().acquire(time)),
            write((q, path, time) -> q.readWriteLock(path + "/w").writeLock().acquire(time))),
        recipe(
            "semaphore",
            write((q, path, time) -> q.semaphore(path, 2).acquire(time)),
            read((q, path, time) -> q.semaphore(path, 2).available()),
            write((q, path, time) -> q.semaphore(path, 2).setLimit(3))),
        recipe("requests", read((q, path, time) -> q.requests("/billing/lock"))),
        recipe(
            "leader",
            write(
                (q, path, time) -> {
                  LeaderLatch latch = q.leader(path, "one").start();
                  keep(latch, () -> latch.await(time));
                }),
            read((q, path, time) -> q.leader(path, "two").participants())),
        recipe(
            "config",
            write((q, path, time) -> q.config(path, Codec.TEXT).set("one")),
            write((q, path, time) -> q.config(path, Codec.TEXT).set("two")),
            read((q, path, time) -> load(q.config(path, Codec.TEXT).start(), time))),
        recipe(
            "releases",
            write(
                (q, path, time) ->
                    q.releases(path).draft().put("a", SECRET.getBytes(UTF_8)).publish()),
            read((q, path, time) -> q.releases(path).list()),
            read((q, path, time) -> q.releases(path).values()),
            write((q, path, time) -> q.releases(path).undo(q.releases(path).newest()).publish())),
        recipe(
            "configTree",
            write((q, path, time) -> q.configTree(path).update(Map.of("a", SECRET))),
            read((q, path, time) -> load(q.configTree(path).start(), time))),
        recipe(
            "treeCache",
            write(AccessMatrixTest::createKey),
            read((q, path, time) -> load(q.treeCache(path).start(), time))),
        recipe(
            "register",
            write(
                (q, path, time) ->
                    publish(q.register("billing", Instance.at("host", 80)).start(), time))),
        recipe("discover", read((q, path, time) -> load(q.discover("billing").start(), time))),
        recipe("services", Map.entry(Allowed.IDENTIFIED, (q, path, time) -> q.services())),
        recipe(
            "persistentNode",
            write(
                (q, path, time) -> publish(q.persistentNode(path, Codec.TEXT, "").start(), time))),
        recipe(
            "job",
            write(
                (q, path, time) -> {
                  CompletableFuture<Boolean> ran = new CompletableFuture<>();
                  try (var job =
                      q.job(
                              path,
                              Duration.ofMillis(50),
                              ForkJoinPool.commonPool(),
                              run -> ran.complete(true))
                          .onProblem(ran::completeExceptionally)
                          .start()) {
                    job.await(time);
                    q.client().join(ran.orTimeout(30, TimeUnit.SECONDS));
                  }
                })),
        recipe(
            "queue",
            write((q, path, time) -> q.queue(path, Codec.TEXT).withKey("k").put(SECRET)),
            read((q, path, time) -> q.queue(path, Codec.TEXT).oldest()),
            write((q, path, time) -> q.queue(path, Codec.TEXT).purge())),
        recipe(
            "nearCache",
            write(AccessMatrixTest::createKey),
            read(
                (q, path, time) -> {
                  try (var cache = q.nearCache(path, Codec.TEXT).start()) {
                    assertThat(cache.get("key")).contains(SECRET);
                  }
                })),
        recipe(
            "group",
            write(
                (q, path, time) -> {
                  var member = q.group(path, Codec.TEXT).join("one", SECRET).start();
                  keep(member, () -> member.await(time));
                }),
            read((q, path, time) -> load(q.group(path, Codec.TEXT).start(), time))),
        recipe(
            "atomicLong",
            write((q, path, time) -> q.atomicLong(path).incrementAndGet()),
            read((q, path, time) -> q.atomicLong(path).get())),
        recipe(
            "atomicValue",
            write((q, path, time) -> q.atomicValue(path, Codec.TEXT, "").set(SECRET)),
            read((q, path, time) -> q.atomicValue(path, Codec.TEXT, "").get())),
        recipe("ids", write((q, path, time) -> q.ids(path, 10).next())),
        recipe(
            "countDownLatch",
            write((q, path, time) -> q.countDownLatch(path, 1).countDown(SECRET)),
            read((q, path, time) -> q.countDownLatch(path, 1).counted()),
            read((q, path, time) -> q.countDownLatch(path, 1).await(time))),
        recipe(
            "barrier",
            write((q, path, time) -> q.barrier(path).set()),
            write((q, path, time) -> q.barrier(path).remove()),
            read((q, path, time) -> q.barrier(path).await(time))),
        recipe("doubleBarrier", write((q, path, time) -> q.doubleBarrier(path, 1).enter(time))),
        recipe(
            "partitioner",
            write(
                (q, path, time) -> {
                  SetPartitioner member = q.partitioner(path, "one");
                  member.setItems(List.of("a"));
                  keep(member.start(), () -> member.await(time));
                  Await.until("the item", () -> !member.owned().isEmpty());
                })));
  }

  private Attempt use(String path, Use use) {
    return (actor, maxWait) -> {
      try {
        use.run(clients.get(actor), path, maxWait);
        return new Outcome(true, "");
      } catch (QuorateException | ExecutionException | TimeoutException e) {
        // Some recipes only say that they have no connection.
        return new Outcome(false, e + " " + clients.get(actor).client().describeConnection());
      }
    };
  }

  @TestFactory
  Stream<DynamicTest> everyRecipe() {
    Set<String> local =
        Set.of(
            "client",
            "close",
            "countRequests",
            "decryptWith",
            "grants",
            "health",
            "identify",
            "isReady",
            "keepLocalCopy",
            "onGrantLost");
    assertThat(recipes())
        .extracting(Recipe::name)
        .hasSameElementsAs(
            Stream.of(Quorate.class.getDeclaredMethods())
                .filter(each -> Modifier.isPublic(each.getModifiers()))
                .filter(each -> !Modifier.isStatic(each.getModifiers()))
                .map(Method::getName)
                .filter(name -> !name.endsWith("Async") && !local.contains(name))
                .toList());
    return recipes().stream().map(recipe -> dynamicTest(recipe.name(), () -> check(recipe)));
  }

  private void check(Recipe recipe) throws Exception {
    List<String> existing = tree();
    for (Map.Entry<Allowed, Use> use : recipe.uses()) {
      Attempt attempt = use("/billing/recipes/" + recipe.name(), use.getValue());
      assertRefusesOthers(use.getKey(), attempt);
      assertAdmits(use.getKey(), attempt);
    }
    for (String created : tree()) {
      if (!existing.contains(created)) {
        assertProtected(created);
      }
    }
  }

  /** Attacks a znode with the plain client, which ignores the rules of its recipe. */
  private void assertProtected(String znode) throws Exception {
    String root = znode.startsWith("/services/") ? "/services/billing" : "/billing";
    assertThat(owner.client().getAcl(znode).acl())
        .as(znode)
        .isEqualTo(owner.client().getAcl(root).acl());
    for (Actor actor : EnumSet.of(Actor.READER, Actor.NEIGHBOUR, Actor.VIEWER)) {
      QuorateClient client = clients.get(actor).client();
      List<Future<?>> attacks =
          List.of(
              client.setAsync(znode, new byte[1]),
              client.deleteAsync(znode),
              client.createAsync(znode + "/child", null),
              client.setAclAsync(znode, Acl.OPEN),
              client.setExpiryAsync(znode, Duration.ofMillis(1)));
      for (Future<?> attack : attacks) {
        assertThatThrownBy(attack::get, "%s at %s", actor, znode)
            .hasCauseInstanceOf(NoAuthException.class);
      }
    }
  }

  // ---- commands

  /**
   * The rows run in this order. A row with ! is not run for the allowed clients. No upgrade is
   * pending here, so finalizing only reads; {@code FinalizeTest} checks the rights for a real one.
   */
  private static final String COMMANDS =
      """
      ALL        status
      ALL        upgrade list
      IDENTIFIED whoami
      IDENTIFIED sync
      IDENTIFIED member list
      IDENTIFIED upgrade finalize
      OWNER      create -p /billing/cli/a data
      OWNER      set /billing/cli/a new
      READERS    get /billing/config
      READERS    list -R /billing
      READERS    stat /billing/config
      READERS    list --count /billing
      READERS    get-acl /billing/config
      READERS    watch -R /billing
      OWNER      set-acl /billing/cli/a x509:CN=billing:cdrwa
      OWNER      delete -r /billing/cli
      OWNER      lock /billing/job -- true
      OWNER      elect /billing/leader -- true
      READERS    who /billing/lock
      READERS    locks /billing
      READERS    config list /billing
      OWNER    ! recall /billing/lock
      OWNER      break /billing/broken --token $TOKEN
      READERS    job list /billing/job
      READERS    job show /billing/job
      OWNER      job pause /billing/job
      OWNER      job resume /billing/job
      OWNER      job run /billing/job
      OWNER    ! job cancel /billing/failed
      OWNER    ! job dismiss /billing/failed
      OWNER      queue add /billing/cli-queue item --create
      READERS    queue list /billing/cli-queue
      READERS    queue show /billing/cli-queue
      READERS    queue dead /billing/cli-queue
      OWNER      queue pause /billing/cli-queue
      OWNER      queue resume /billing/cli-queue
      OWNER      queue purge /billing/cli-queue --all
      OWNER      queue retry /billing/retried --all
      OWNER      queue delete /billing/deleted --all
      READERS    partition list /billing/shards
      OWNER      register billing --port $PORT --host 127.0.0.1 --drain 0s -- sleep 600
      READERS    service list billing
      OWNER      service weight billing one 1 --reason test
      OWNER      service drain billing one --reason test --wait 0s
      OWNER      service resume billing one
      READERS    config get /billing/config
      READERS    config history /billing/config
      READERS    config show /billing/config
      READERS    config watch /billing/config --file $COPY
      OWNER      config set /billing/limit 1
      OWNER      config set /billing/limit 2
      OWNER      config rollback /billing/limit 0
      OWNER      config apply $FOLDER --root /billing/applied
      READERS    config apply $FOLDER --root /billing/applied --dry-run
      READERS  ! config export $FOLDER --root /billing/applied
      OWNER      config delete /billing/applied/a
      OWNER      config purge /billing/applied/a
      OWNER      config adopt /billing/applied
      OWNER      config policy /billing/limit --stages 1
      READERS    config policy /billing
      OWNER      config set /billing/limit 3 --force
      OWNER      config policy /billing/limit --remove
      READERS    config status /billing/staged
      OWNER      config approve /billing/staged
      OWNER      config abort /billing/staged
      ADMIN      tenant add guest --owner user:guest
      ADMIN      tenant list
      ADMIN      tenant show billing
      ADMIN      tenant delete guest
      ADMIN      member add 2@127.0.0.1:1:observer
      ADMIN    ! member promote 2
      ADMIN    ! member replace 2 3@127.0.0.1:2
      ADMIN      member remove 2
      ADMIN      backup $URL $BACKUP
      """;

  @TestFactory
  Stream<DynamicTest> everyCommand() throws Exception {
    assertThat(CommandTree.commands())
        .filteredOn(
            command -> command.subcommands().isEmpty() && command.findOption("--auth") != null)
        .map(CommandTree::nameOf)
        .filteredOn(name -> !name.matches("config (keygen|encrypt|reencrypt)")) // need no server
        .isNotEmpty()
        .allSatisfy(name -> assertThat(COMMANDS).containsPattern("(?m)^.{11}" + name + "( |$)"));

    try (var job =
        owner.job("/billing/job", after -> null, ForkJoinPool.commonPool(), run -> {}).start()) {
      Await.until(
          "the job", () -> owner.client().existsAsync("/billing/job/job-state").join().isPresent());
    }
    storeFailedJob("/billing/failed");
    makeDeadLetter("/billing/retried");
    makeDeadLetter("/billing/deleted");
    owner.partitioner("/billing/shards", "one").setItems(List.of("a"));
    Path folder = Files.createDirectory(directory.resolve("folder"));
    Files.writeString(folder.resolve("a"), "1");
    awaitApproval("/billing/staged");
    return COMMANDS
        .replace("$FOLDER", folder.toString())
        .replace("$TOKEN", "" + owner.lock("/billing/broken").acquire(TIMEOUT).fencingToken())
        .replace("$BACKUP", directory.resolve("backup").toString())
        .replace("$COPY", directory.resolve("copy").toString())
        .replace("$PORT", String.valueOf(server.adminPort()))
        .replace("$URL", "https://127.0.0.1:" + server.adminPort())
        .lines()
        .map(row -> dynamicTest(row, () -> checkCommand(row)));
  }

  /** One period has failed, and the next one waits for a retry. */
  private void storeFailedJob(String path) throws InterruptedException {
    JobState state =
        JobState.first(0, 1_000)
            .beginPeriod(1_000, 2_000, "a")
            .failed(1_000, 1_000, "IOException", null)
            .beginPeriod(2_000, JobState.NEVER, "a")
            .failed(2_000, 2_000, "IOException", Duration.ofHours(1));
    owner
        .client()
        .create(
            path + "/" + JobZnodes.STATE,
            JobZnodes.CODEC.encode(state),
            CreateOptions.DEFAULT.withParents());
    JobFailures.store(
            owner.client(), path, new JobFailures.Cause(1_000, 1, 1_000, "a", "for owners"))
        .join();
  }

  private void makeDeadLetter(String path) throws InterruptedException {
    WorkQueue<String> queue = owner.queue(path, Codec.TEXT).maxAttempts(1);
    queue.withId("dead").put(SECRET);
    Objects.requireNonNull(queue.poll(TIMEOUT)).retry(SECRET);
  }

  /** Starts a rollout that waits in its first stage, and will wait again in its second. */
  private void awaitApproval(String path) throws InterruptedException {
    owner.config(path, Codec.TEXT).start().set("old");
    clients.get(Actor.READER).config(path, Codec.TEXT).start().await(TIMEOUT);
    Releases releases = owner.releases(path);
    Await.until("both readers", () -> releases.readersAsync().join().size() == 2);
    Rollout rollout = releases.draft().message(SECRET).put("", SECRET.getBytes(UTF_8)).rollout();
    rollout
        .stages(Stages.parse("1,2").observe(Duration.ZERO).withApproval())
        .deadline(TIMEOUT)
        .start();
    Await.until(
        () -> "a wait: " + rollout.status(),
        () -> rollout.status().phase() == RolloutStatus.Phase.WAITING);
  }

  private void checkCommand(String row) throws Exception {
    Allowed allowed = Allowed.valueOf(row.split(" ", 2)[0]);
    String line = row.substring(11);
    if (line.startsWith("watch")) {
      checkEndlessCommand(allowed, line);
      return;
    }
    boolean keepsRunning = line.startsWith("register") || line.startsWith("config watch");
    Attempt attempt = keepsRunning ? untilItWorks(line) : command(line);
    assertRefusesOthers(allowed, attempt);
    if (row.charAt(9) != '!') {
      assertAdmits(allowed, attempt);
    }
  }

  /** Runs a command until it fails, registers its instance or writes its file. */
  private Attempt untilItWorks(String line) {
    return (actor, maxWait) -> {
      Duration timeout = actor == Actor.ANONYMOUS ? maxWait : TIMEOUT;
      CommandRun run = CommandRun.begin(server.connectString(), arguments(actor, line, timeout));
      Pattern success = Pattern.compile(": (registered|wrote) ");
      Await.until(run::err, () -> run.exitCode() >= 0 || success.matcher(run.err()).find());
      run.stop();
      boolean wrote = Files.deleteIfExists(directory.resolve("copy"));
      return new Outcome(wrote || run.exitCode() == ExitCodes.OK, run.out() + run.err());
    };
  }

  private String[] arguments(Actor actor, String line, Duration maxWait) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    List<String> options =
        new ArrayList<>(List.of("--tls", directory.resolve(actor.tls).toString()));
    options.addAll(List.of("--timeout", maxWait.toMillis() + "ms"));
    if (actor == Actor.VIEWER) {
      options.addAll(List.of("--token-file", token().toString()));
    }
    words.addAll(words.contains("--") ? words.indexOf("--") : words.size(), options);
    return words.toArray(String[]::new);
  }

  private Attempt command(String line) {
    return (actor, maxWait) -> {
      // Only an anonymous client has to wait for its refusal.
      Duration timeout = actor == Actor.ANONYMOUS ? maxWait : TIMEOUT;
      CommandRun run = CommandRun.of(server.connectString(), arguments(actor, line, timeout));
      return new Outcome(run.exitCode() == ExitCodes.OK, run.out() + run.err());
    };
  }

  /** Changes a znode until the allowed clients have printed something. */
  private void checkEndlessCommand(Allowed allowed, String line) throws Exception {
    String expected = SECRET;
    Map<Actor, CommandRun> runs = new EnumMap<>(Actor.class);
    for (Actor actor : Actor.values()) {
      Duration timeout = allowed.includes(actor) ? TIMEOUT : Duration.ofSeconds(1);
      runs.put(actor, CommandRun.begin(server.connectString(), arguments(actor, line, timeout)));
    }
    for (Actor actor : Actor.values()) {
      Await.until(
          () -> actor + " to print " + expected + ": " + runs.get(actor).err(),
          () -> {
            owner.client().setAsync("/billing/" + SECRET, null).join();
            return !allowed.includes(actor) || runs.get(actor).out().contains(expected);
          });
    }
    for (Actor actor : Actor.values()) {
      assertThat(runs.get(actor).stop().out().contains(expected))
          .as("%s", actor)
          .isEqualTo(allowed.includes(actor));
    }
  }

  // ---- the HTTP API

  private Socket connect(Actor actor, int port) throws IOException {
    return sockets
        .computeIfAbsent(
            actor,
            it -> TlsFiles.at(directory.resolve(it.tls)).load().get().context().getSocketFactory())
        .createSocket("127.0.0.1", port);
  }

  private Answer ask(Actor actor, int port, Call call) throws IOException {
    try (RawConnection connection = new RawConnection(connect(actor, port))) {
      String login = "Bearer " + Files.readString(token()).strip();
      connection.send((actor == Actor.VIEWER ? call.header("Authorization", login) : call).bytes());
      return connection.read();
    }
  }

  private Answer ask(Actor actor, Call call) throws IOException {
    return ask(actor, server.clientPort(), call).checkedFor(call);
  }

  @TestFactory
  Stream<DynamicTest> everyHttpOperation() throws Exception {
    Map<Actor, Map<String, Object>> fields = new EnumMap<>(Actor.class);
    for (Actor actor : EnumSet.complementOf(EnumSet.of(Actor.ADMIN))) {
      String text = actor == Actor.OWNER ? SECRET : "other";
      Map<String, Object> own =
          new HashMap<>(Map.of("value", text, "owner", text, "host", text, "fencingToken", "1"));
      own.putAll(newLease(actor));
      fields.put(actor, own);
    }
    return HttpAccessMatrix.rows("/billing/http/stuck").stream()
        .map(row -> dynamicTest(row.operation().id(), () -> checkOperation(row, fields)));
  }

  private Map<String, Object> newLease(Actor actor) throws IOException {
    Call create = Operation.of("createLease").with(Map.of("ttlMillis", 600_000));
    // Even a valid lease does not replace a login.
    Answer lease = ask(actor == Actor.ANONYMOUS ? Actor.OWNER : actor, create);
    return Map.of("lease", lease.text("lease"), "sessionId", lease.text("sessionId"));
  }

  private Map<String, Object> waitingRollout(String path) throws IOException {
    Call set =
        Operation.of("setConfig")
            .with(
                Map.of(
                    "path",
                    path,
                    "value",
                    SECRET,
                    "stages",
                    "1",
                    "observeMillis",
                    0,
                    "approval",
                    true,
                    "withoutEvidence",
                    List.of(path),
                    "waitMillis",
                    0));
    var run = ask(Actor.OWNER, set).json();
    Call wait =
        Operation.of("awaitRollout").with(Map.of("ticket", run.path("ticket"), "waitMillis", 10));
    while (!run.required("rollout").path("phase").asText().equals("waiting")) {
      run = ask(Actor.OWNER, wait).json();
    }
    return Map.of("ticket", run.path("ticket"), "rollout", run.at("/rollout/id"));
  }

  private void checkOperation(HttpAccessMatrix.Row row, Map<Actor, Map<String, Object>> fields)
      throws Exception {
    if (row.operation().takes("rollout")) {
      Map<String, Object> waiting = waitingRollout(row.path());
      fields.values().forEach(each -> each.putAll(waiting));
    }
    for (Actor actor : EnumSet.complementOf(EnumSet.of(Actor.OWNER, Actor.ADMIN))) {
      String expected =
          switch (actor) {
            case ANONYMOUS -> "login-required";
            case READER -> row.reader();
            default -> row.stranger();
          };
      Map<String, Object> own = Objects.requireNonNull(fields.get(actor));
      for (int i = 0; i < row.calls(own).size(); i++) {
        if (actor != Actor.ANONYMOUS && row.operation().takes("lease")) {
          own.putAll(newLease(actor));
        }
        Call call = row.calls(own).get(i);
        Answer answer = ask(actor, call);
        assertThat(outcomeOf(answer)).as("%s: %s: %s", actor, call, answer).isEqualTo(expected);
        if (actor != Actor.READER) {
          assertThat(answer.body()).as("%s", actor).doesNotContain(SECRET);
        }
      }
    }
    int audited = auditLog().size();
    Map<String, Object> ofOwner = new HashMap<>(Objects.requireNonNull(fields.get(Actor.OWNER)));
    List<Call> calls = row.calls(ofOwner);
    for (Call call : calls) {
      Answer answer = ask(Actor.OWNER, call);
      assertThat(outcomeOf(answer)).as("%s: %s", call, answer).isEqualTo("ok");
      for (String name : List.of("fencingToken", "reader", "consumer")) {
        if (answer.json().has(name)) {
          fields.values().forEach(each -> each.put(name, answer.text(name)));
        }
      }
    }
    if (row.effect().equals("closeSession")) {
      // The line of a session's end has no identity. The line of its beginning has.
      String session = "\"session\":\"" + ofOwner.get("sessionId") + "\",";
      awaitAudit(audited, session + "\"operation\":\"closeSession\"");
      awaitAudit(0, session + auditOf(Actor.OWNER, "connect", "-"));
      Objects.requireNonNull(fields.get(Actor.OWNER)).putAll(newLease(Actor.OWNER));
    } else if (!row.effect().equals("-")) {
      awaitAudit(audited, auditOf(Actor.OWNER, row.effect(), row.path()));
    }
  }

  private static String outcomeOf(Answer answer) {
    if (answer.status() != 200) {
      return answer.code();
    }
    return answer.json().path("ended").asBoolean(true) ? "ok" : "no-op";
  }

  private List<String> auditLog() {
    try {
      return Files.readAllLines(directory.resolve("audit.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String auditOf(Actor actor, String operation, String path) {
    return "\"address\":\"127.0.0.1\",\"identities\":[\"x509:CN=%s\"%s],\"operation\":\"%s\"%s"
        .formatted(
            actor.tls,
            actor == Actor.ADMIN ? ",\"super:\"" : "",
            operation,
            path.equals("-") ? "" : ",\"path\":\"" + path);
  }

  /** Waits for a line about a successful operation. */
  private void awaitAudit(int skippedLines, String text) {
    Await.until(
        () -> text + " in " + auditLog().stream().skip(skippedLines).toList(),
        () ->
            auditLog().stream()
                .skip(skippedLines)
                .anyMatch(it -> it.contains(text) && it.contains("\"result\":\"ok\"")));
  }

  @Test
  void prometheusTargets_omitTheServicesThatAClientMayNotRead() throws IOException {
    Call all = Operation.of("getTargets").with(Map.of());
    assertThat(ask(Actor.READER, all).body()).contains(SECRET);
    assertThat(ask(Actor.NEIGHBOUR, all).body().strip()).isEqualTo("[]");
  }

  @Test
  void plainHttp_isRefusedWithAReason() throws IOException {
    for (Operation operation : Operation.all()) {
      try (RawConnection plain = new RawConnection(server.clientPort())) {
        assertThat(plain.ask(operation.with(Map.of())).body()).contains("requires TLS");
      }
    }
  }

  /** The admin port can be open to other networks, so it must not offer the rest of the API. */
  @Test
  void console_forwardsOnlyItsEdits_andOnlyForOperators() throws Exception {
    Call enable =
        new Call("POST", "/console/api/editing", "Content-Type: application/json\r\n", "{}");
    String permit = ask(Actor.ADMIN, server.adminPort(), enable).json().at("/data/permit").asText();
    Set<String> edits =
        Set.of(
            "createZnode",
            "setZnode",
            "deleteZnode",
            "recallLock",
            "breakLock",
            "drainTraffic",
            "resumeTraffic",
            "setWeight");
    Grant stuck = owner.lock("/billing/stuck").acquire(TIMEOUT);
    for (HttpAccessMatrix.Row row : HttpAccessMatrix.rows(stuck.path())) {
      Call direct =
          row.calls(Map.of("value", SECRET, "fencingToken", "" + stuck.fencingToken())).get(0);
      Call call =
          new Call(
                  direct.method(),
                  "/console/api" + direct.target(),
                  enable.headers(),
                  direct.body())
              .header("Quorate-Permit", permit);
      for (Actor actor : EnumSet.complementOf(EnumSet.of(Actor.ADMIN))) {
        Answer answer = ask(actor, server.adminPort(), call);
        assertThat(answer.status()).as("%s: %s", actor, answer).isIn(refusalOf(actor), 404);
        assertThat(answer.body()).doesNotContain(SECRET);
      }
      int audited = auditLog().size();
      Answer answer = ask(Actor.ADMIN, server.adminPort(), call);
      if (direct.target().matches("/v1/config/rollouts/(approve|abort)")) {
        // No rollout runs here, so the HTTP API refuses them.
        assertThat(answer.body()).contains("Expected 'rollout' in the request");
        continue;
      }
      boolean isEdit = edits.contains(row.operation().id());
      assertThat(answer.status()).as("%s: %s", call, answer).isEqualTo(isEdit ? 200 : 404);
      if (isEdit) {
        answer.checkedFor(direct);
        awaitAudit(audited, auditOf(Actor.ADMIN, row.effect(), row.path()));
      }
    }
  }

  // ---- the admin port and the console

  private String exchange(Actor actor, int port, String request) throws IOException {
    try (Socket socket = connect(actor, port)) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /**
   * @param remote whether the console takes the client for one on another machine
   * @param body empty for GET
   */
  private String http(Actor actor, boolean remote, String path, String body) throws IOException {
    String token = "Authorization: Bearer " + Files.readString(token()).strip() + "\r\n";
    return exchange(
        actor,
        server.adminPort(),
        (body.isEmpty() ? "GET " : "POST ")
            + path
            + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
            + (actor == Actor.VIEWER ? token : "")
            + (remote ? "X-Forwarded-For: 10.0.0.7\r\n" : "")
            + "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body));
  }

  @TestFactory
  Stream<DynamicTest> everyConsoleView() throws Exception {
    long changed = owner.client().get("/billing/config").stat().mzxid();
    // A job with a damaged state is a finding for the summary.
    String state = "/billing/job-" + SECRET + "/" + JobZnodes.STATE;
    owner.client().create(state, "damaged".getBytes(UTF_8), CreateOptions.DEFAULT.withParents());
    // The query of each view, and a text that only the readers of /billing may see.
    Map<String, List<String>> views = new TreeMap<>();
    views.put("me", List.of("", ""));
    views.put("overview", List.of("", ""));
    views.put("sessions", List.of("", ""));
    views.put("session", List.of("id=" + owner.client().sessionId(), SECRET));
    views.put("summary", List.of("", SECRET));
    views.put("recipes", List.of("", SECRET));
    views.put("recipe", List.of("path=/billing/election", SECRET));
    makeDeadLetter("/billing/shown-queue");
    views.put("letter", List.of("path=/billing/shown-queue&id=dead", SECRET));
    storeFailedJob("/billing/shown-job");
    views.put("failures", List.of("path=/billing/shown-job", ""));
    for (Actor actor : List.of(Actor.OWNER, Actor.READER, Actor.VIEWER)) {
      String causes = http(actor, false, "/console/api/failures?path=/billing/shown-job", "");
      assertThat(causes.contains("for owners")).as("%s", actor).isEqualTo(actor == Actor.OWNER);
    }
    views.put("znode", List.of("path=/billing/config", SECRET));
    views.put("children", List.of("path=/billing", SECRET));
    views.put("search", List.of("q=s3c", SECRET));
    views.put("changes", List.of("path=/billing/config", SECRET));
    views.put("change", List.of("path=/billing/config&zxid=" + changed, SECRET));
    views.put("configuration", List.of("root=/billing/config", "modifiedMillis"));
    views.put("value", List.of("path=/billing/config", SECRET));
    views.put("releases", List.of("root=/billing/config", "timeMillis"));
    long release =
        owner
            .releases("/billing")
            .draft()
            .put("shown.yml", ("a: " + SECRET).getBytes(UTF_8))
            .publish()
            .orElseThrow()
            .number();
    views.put("release", List.of("root=/billing&number=" + release, SECRET));
    views.put("sources", List.of("root=/billing&application=shown", "shown.yml"));
    String rollout = startWaitingRollout("/billing/shown.yml");
    views.put("processes", List.of("root=/billing", "client-OWNER"));
    Stream.of("rollouts", "rollout", "proposed")
        .forEach(view -> views.put(view, List.of("root=/billing&id=" + rollout, SECRET)));
    views.put("applications", List.of("", ""));
    views.put("application", List.of("id=" + owner.client().sessionId(), SECRET));
    views.put("comparison", List.of("root=/billing&with=/nothing", SECRET));
    List<String> edits =
        List.of(
            "editing", "preview", "check", "difference", "review", "publish", "repair", "order");
    String api =
        Files.readString(Path.of("../console/src/main/java/io/quorate/server/console/Api.java"));
    assertThat(
            Pattern.compile("(?:case |method\\.equals\\()\"(\\w+)\"")
                .matcher(api)
                .results()
                .map(name -> name.group(1)))
        .hasSameElementsAs(Stream.concat(views.keySet().stream(), edits.stream()).toList());
    return Stream.concat(
        views.entrySet().stream()
            .map(
                view ->
                    dynamicTest(view.getKey(), () -> checkView(view.getKey(), view.getValue()))),
        Stream.concat(edits.stream(), Stream.of("v1/znodes/set"))
            .map(edit -> dynamicTest(edit, () -> checkEdit(edit))));
  }

  /** Starts a rollout that waits for approval, and returns its id. */
  private String startWaitingRollout(String path) throws InterruptedException {
    var unused = owner.config(path, Codec.TEXT).start();
    Releases releases = owner.releases(path);
    Await.until("a reader", () -> !releases.readersAsync().join().isEmpty());
    Draft draft = releases.draft().message(SECRET).put("", "a: 1".getBytes(UTF_8));
    String id = draft.rollout().stages(Stages.parse("1").withApproval()).start().id();
    Await.until("a rollout", () -> !releases.rolloutsAsync().join().isEmpty());
    return id;
  }

  private void checkView(String name, List<String> row) throws IOException {
    String path = "/console/api/" + name + "?" + row.get(0);
    String confidential = row.get(1);
    for (Actor actor : EnumSet.complementOf(EnumSet.of(Actor.ADMIN))) {
      for (boolean remote : List.of(false, true)) {
        String answer = http(actor, remote, path, "");
        boolean signedIn = remote ? actor == Actor.VIEWER : actor != Actor.ANONYMOUS;
        var assertion = assertThat(answer).as("%s, remote: %s", actor, remote);
        if (!signedIn && !name.equals("me")) {
          assertion.startsWith("HTTP/1.1 " + refusalOf(actor)).doesNotContain(SECRET);
        } else if (confidential.isEmpty()) {
          assertion.startsWith("HTTP/1.1 200").doesNotContain(SECRET);
        } else if (Allowed.READERS.includes(actor)) {
          assertion.contains(confidential);
        } else {
          assertion.doesNotContain(SECRET, confidential);
        }
      }
    }
  }

  private static int refusalOf(Actor actor) {
    return actor == Actor.ANONYMOUS ? 401 : 403;
  }

  private void checkEdit(String name) throws IOException {
    String edit = "{\"action\":\"SET\",\"path\":\"/billing/config\"}";
    for (Actor actor : Actor.values()) {
      String answer = http(actor, false, "/console/api/" + name, edit);
      assertThat(
              answer.matches("(?s)HTTP/1.1 " + refusalOf(actor) + ".*the role (operator|viewer).*"))
          .as("%s: %s", actor, answer)
          .isEqualTo(actor != Actor.ADMIN);
    }
  }

  @Test
  void pagesForMonitoring_showNoZnodes() throws IOException {
    for (String page : List.of("/live", "/ready", "/metrics", "/status")) {
      assertThat(http(Actor.VIEWER, false, page, ""))
          .startsWith("HTTP/1.1 200")
          .doesNotContain(SECRET);
    }
  }

  @Test
  void adminCommandsOfZooKeeper_showZnodesOnlyToOperators() throws IOException {
    List<String> showingZnodes = new ArrayList<>();
    for (MatchResult link :
        Pattern.compile("href=\"(.*?)\"")
            .matcher(http(Actor.ADMIN, false, "/commands", ""))
            .results()
            .toList()) {
      if (http(Actor.ADMIN, false, link.group(1), "").contains(SECRET)) {
        showingZnodes.add(link.group(1));
        for (Actor actor : EnumSet.complementOf(EnumSet.of(Actor.ADMIN))) {
          assertThat(http(actor, false, link.group(1), ""))
              .as("%s", actor)
              .matches("(?s)HTTP/1.1 40[13].*");
        }
      }
    }
    assertThat(showingZnodes)
        .containsExactlyInAnyOrder(
            "/commands/dump", "/commands/watches", "/commands/watches_by_path");
  }

  // ---- four-letter words

  @TestFactory
  Stream<DynamicTest> everyFourLetterWord() {
    return Stream.of(FourLetterWord.values())
        .map(word -> dynamicTest(word.text(), () -> checkWord(word)));
  }

  private void checkWord(FourLetterWord word) throws Exception {
    Allowed allowed =
        switch (word) {
          case RUOK, ISRO, CONF, CONS, DIRS, ENVI, GTMK, HASH, MNTR, SRVR, STAT, WCHS ->
              Allowed.ALL;
          case DUMP, WCHC, WCHP, CRST, SRST, STMK -> Allowed.ADMIN;
        };
    String request = word.text() + (word == FourLetterWord.STMK ? "\0".repeat(Long.BYTES) : "");
    Attempt attempt =
        (actor, maxWait) -> {
          String answer = exchange(actor, server.clientPort(), request);
          if (!Allowed.READERS.includes(actor)) {
            assertThat(answer).as("%s", actor).doesNotContain(SECRET);
          }
          return new Outcome(!answer.isEmpty() && !answer.contains("is not executed"), answer);
        };
    assertRefusesOthers(allowed, attempt);
    assertAdmits(allowed, attempt);
  }
}
