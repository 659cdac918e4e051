package io.quorate.server.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.Deadline;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.QuotaExceededException;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.znode.Subtree;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import io.quorate.server.statemachine.QuotaLimits;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Everything that a tenant creates is as protected as its subtree, below a closed root. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final List<Acl> OF_ANN =
      List.of(new Acl(Acl.ALL, user("ann")), new Acl(Acl.READ, user("reader")));

  private interface Use {
    void of(Quorate quorate, String path) throws InterruptedException;
  }

  private static final Map<String, Use> RECIPES =
      Map.ofEntries(
          entry("lock", (q, path) -> q.lock(path).acquire(LONG)),
          entry("lockAll", (q, path) -> q.lockAll(path + "/1", path + "/2").acquire(LONG)),
          entry("readWriteLock", (q, path) -> q.readWriteLock(path).writeLock().acquire(LONG)),
          entry("semaphore", (q, path) -> q.semaphore(path, 2).acquire(LONG)),
          entry("leader", (q, path) -> ready(q.leader(path, "a").lockDelay(LONG).start()::await)),
          entry("config", (q, path) -> setTwice(q.config(path, Codec.TEXT))),
          entry(
              "releases",
              (q, path) -> {
                Releases releases = q.releases(path);
                releases.draft().after(0).put("a/b", new byte[1]).publish();
                releases.draft().delete("a/b").publish();
                releases.undo(releases.newest()).publish();
              }),
          entry("configTree", (q, path) -> q.configTree(path).update(Map.of("a/b", "1"))),
          entry(
              "register",
              (q, path) -> ready(q.register(path, "pay", Instance.at("h", 1)).start()::await)),
          entry(
              "persistentNode",
              (q, path) -> ready(q.persistentNode(path, Codec.TEXT, "a").start()::await)),
          entry(
              "partitioner",
              (q, path) -> {
                SetPartitioner member = q.partitioner(path, "a").start();
                member.setItems(List.of("i"));
                ready(member::await);
              }),
          entry(
              "queue",
              (q, path) -> {
                q.queue(path, String.class).withKey("k").withId("i").put("x");
                q.queue(path, String.class).poll(LONG).retry("once");
              }),
          entry(
              "group", (q, path) -> ready(q.group(path, Codec.TEXT).join("a", "b").start()::await)),
          entry("atomicLong", (q, path) -> q.atomicLong(path).incrementAndGet()),
          entry("atomicValue", (q, path) -> q.atomicValue(path, Codec.TEXT, "a").set("b")),
          entry("ids", (q, path) -> q.ids(path, 10).next()),
          entry("countDownLatch", (q, path) -> q.countDownLatch(path, 2).countDown()),
          entry("barrier", (q, path) -> q.barrier(path).set()),
          entry("doubleBarrier", (q, path) -> q.doubleBarrier(path, 1).enter(LONG)),
          entry(
              "job",
              (q, path) -> {
                CompletableFuture<JobRun> ran = new CompletableFuture<>();
                try (RecurringJob job =
                    q.job(path, Duration.ofMillis(50), ForkJoinPool.commonPool(), ran::complete)
                        .onProblem(ran::completeExceptionally)
                        .start()) {
                  q.client().join(ran.orTimeout(LONG.toSeconds(), TimeUnit.SECONDS));
                }
              }));

  private static final Set<String> CREATE_NOTHING = Set.of("nearCache", "treeCache", "discover");

  private EmbeddedEnsemble ensemble;
  private QuorateClient admin;

  private interface Wait {
    void atMost(Duration timeout) throws InterruptedException;
  }

  /** Waits for a background recipe, or for its first refusal, which it would retry forever. */
  private static void ready(Wait wait) throws InterruptedException {
    Deadline deadline = Deadline.after(LONG, System::nanoTime);
    while (true) {
      try {
        wait.atMost(Duration.ofMillis(50));
        return;
      } catch (QuorateException e) {
        if (deadline.hasPassed() || e.getMessage().contains("not permitted")) {
          throw e;
        }
      }
    }
  }

  private static void setTwice(Config<String> config) throws InterruptedException {
    config.set("a");
    config.set("b");
  }

  private static Identity user(String name) {
    return new Identity(Identity.USER, name);
  }

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    List<String> users =
        Stream.of("admin", "operator", "ann", "bob", "reader")
            .map(name -> Users.tokenLine(name, name))
            .toList();
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .setting("auth.users.file", Files.write(directory.resolve("users"), users).toString())
            .setting("auth.required", "on")
            .setting("auth.admins", "user:admin")
            .setting("auth.operators", "user:operator")
            .start();
    admin = client("admin", "/");
  }

  @AfterAll
  void stop() {
    ensemble.close();
  }

  private QuorateClient client(String user, String namespace) {
    return ensemble.client(
        ensemble.clientBuilder(user).credential("token", user).namespace(namespace));
  }

  private CommandRun run(String user, String line) {
    String[] args = (line + " --auth token:" + user).split(" ");
    return CommandRun.of(ensemble.connectString(), args);
  }

  private void protect(String path, List<Acl> acl) throws InterruptedException {
    admin.create(path, null, CreateOptions.DEFAULT.withAcl(acl));
  }

  private List<String> subtree(String root) throws InterruptedException {
    List<String> paths = new ArrayList<>();
    Subtree.Walk walk = new Subtree(admin, root).walk();
    for (String path = walk.next(); path != null; path = walk.next()) {
      paths.add(path);
    }
    return paths;
  }

  private void assertAllBelongToAnn(String root) throws InterruptedException {
    for (String path : subtree(root)) {
      assertThat(admin.getAcl(path).acl()).as(path).isEqualTo(OF_ANN);
    }
  }

  @Test
  void everyRecipe_isInThisTest() {
    assertThat(
            Stream.of(Quorate.class.getMethods())
                .filter(method -> method.getReturnType().getName().startsWith("io.quorate.recipes"))
                .map(Method::getName))
        .hasSizeGreaterThan(20)
        .allMatch(name -> RECIPES.containsKey(name) || CREATE_NOTHING.contains(name));
  }

  /** The second subtree is below a znode that its owner may not even read. */
  @ParameterizedTest
  @ValueSource(strings = {"/top", "/apps/nested", "/namespace"})
  void everyRecipe_createsItsParents_andInherits(String root) throws InterruptedException {
    if (root.startsWith("/apps")) {
      protect("/apps", List.of(new Acl(Acl.ALL, user("bob"))));
    }
    protect(root, OF_ANN);
    boolean hasNamespace = root.equals("/namespace");
    try (Quorate quorate = Quorate.on(client("ann", hasNamespace ? root + "/x/y" : "/"))) {
      for (Map.Entry<String, Use> recipe : RECIPES.entrySet()) {
        recipe.getValue().of(quorate, (hasNamespace ? "/" : root + "/") + recipe.getKey() + "/a/b");
      }
      assertThat(subtree(root)).hasSizeGreaterThan(3 * RECIPES.size());
      assertAllBelongToAnn(root);
    }
  }

  @Test
  void recipeAtTheTopOfTheSubtree_works_andAMissingSubtreeIsNamed() throws InterruptedException {
    protect("/flat", OF_ANN);
    try (Quorate quorate = Quorate.on(client("ann", "/"))) {
      setTwice(quorate.config("/flat/config", Codec.TEXT));
      quorate.lock("/flat").acquire(LONG).close();

      assertThatThrownBy(() -> quorate.lock("/missing/a/b").acquire(LONG))
          .isInstanceOf(NoAuthException.class)
          .hasMessageContaining("create /missing:");
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("recipes")
  void everyRecipe_namesTheParentThatItMayNotCreate(String recipe) {
    try (Quorate quorate = Quorate.on(client("ann", "/"))) {
      assertThatThrownBy(() -> RECIPES.get(recipe).of(quorate, "/missing/a/b"))
          .hasMessageContaining("create /missing: not permitted");
    }
  }

  static Stream<String> recipes() {
    return RECIPES.keySet().stream().sorted();
  }

  @Test
  void refusedParent_isNamedInsideTheNamespace_andARefusedChildNamesNoParent()
      throws InterruptedException {
    protect("/closed", OF_ANN);
    protect("/closed/there", OF_ANN);
    QuorateClient bob = client("bob", "/closed");
    CreateOptions options = CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL).withParents();

    assertThatThrownBy(() -> bob.create("/there/a/b/", null, options))
        .isInstanceOfSatisfying(
            NoAuthException.class, e -> assertThat(e.path()).isEqualTo("/there/a/b/"))
        .hasMessage("create /there/a/b/: cannot create /there/a: not permitted for this client");
    assertThatThrownBy(() -> bob.create("/there/a", null, options))
        .hasMessage("create /there/a: not permitted for this client");
  }

  @Test
  void commands_inherit() throws InterruptedException {
    protect("/cli", OF_ANN);

    assertThat(
            List.of(run("ann", "create -p /cli/a/b/c x"), run("ann", "config set /cli/config/a 1")))
        .allSatisfy(run -> assertThat(run.exitCode()).as(run.err()).isZero());

    assertAllBelongToAnn("/cli");
  }

  @Test
  void history_isAsProtectedAsItsConfiguration_belowAnOpenParent() throws InterruptedException {
    protect("/open", Acl.OPEN);
    QuorateClient bob = client("bob", "/");
    try (Quorate ann = Quorate.on(client("ann", "/"))) {
      Config<String> config = ann.config("/open/limit", Codec.TEXT);
      setTwice(config);
      config.set("c");
      admin.setAcl("/open/limit", List.of(new Acl(Acl.READ | Acl.WRITE, user("ann"))));
      Releases releases = ann.releases("/open/limit");
      long good = releases.newest();
      config.set("d");

      assertThat(releases.rollbackTo(good).publish().orElseThrow().author()).contains("ann");
      admin.sync();
      assertThat(admin.get("/open/limit").data()).isEqualTo("c".getBytes(UTF_8));
      assertThat(Quorate.on(bob).releases("/open").list()).isEmpty();
      assertThatThrownBy(() -> bob.valueAt("/open/limit", good))
          .isInstanceOf(NoAuthException.class);
    }
  }

  @Test
  void reader_reportsAsACaller_outsideTheQuota() throws InterruptedException {
    run("admin", "tenant add shop --owner user:ann --reader user:reader --znodes 2 --bytes 10KiB");
    QuorateClient ann = client("ann", "/shop");
    try (Quorate reader = Quorate.on(client("reader", "/shop"))) {
      reader.discover("pay").start();
      ensemble.await(
          "the report",
          () -> RemoteTree.read(ann, tree -> Callers.exist(tree, "/services/pay")).join());
      assertThat(ann.children("/").names()).isEmpty();
      assertThatThrownBy(() -> reader.client().create("/a", null))
          .isInstanceOf(NoAuthException.class);
      ann.create("/a", new byte[8 << 10]);
      ann.delete("/a");

      assertThat(run("admin", "tenant remove shop").exitCode()).isZero();
      assertThat(admin.exists("/shop")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/config", "/"})
  void tenant_releasesAFolder_whichItsReaderCanOnlyCompare(String root, @TempDir Path folder)
      throws IOException {
    String name = "team" + root.length();
    String namespace = " --connect " + ensemble.connectString() + "/" + name;
    String apply = "config apply " + folder + " --root " + root + namespace;
    run("admin", "tenant add " + name + " --owner user:ann --reader user:reader");
    for (String text : List.of("a: 1", "a: 2")) {
      Files.writeString(folder.resolve("a.yml"), text);
      assertThat(run("reader", apply + " --dry-run").out()).contains("+" + text);
      assertThat(run("reader", apply).err()).contains("not permitted");
      assertThat(run("ann", apply).err()).isEmpty();
    }

    assertThat(run("ann", "config rollback " + root + " 1" + namespace).err()).isEmpty();
    assertThat(run("reader", "config show " + root + namespace).out())
        .contains("user:ann", "+a: 1");
    assertThat(run("bob", "config show " + root + namespace).err()).contains("not permitted");
    assertThat(run("admin", "tenant remove -r " + name).err()).isEmpty();
    assertThat(run("reader", "config show /" + name).err()).contains("not permitted");
  }

  @Test
  void causeOfAFailedJob_isOnlyForItsOwners_alsoAfterANewReader() {
    run("admin", "tenant add night --owner user:ann --reader user:reader");
    try (Quorate ann = Quorate.on(client("ann", "/night"));
        RecurringJob job =
            ann.job(
                    "/job",
                    Duration.ofMillis(50),
                    ForkJoinPool.commonPool(),
                    run -> {
                      throw new IOException("password=secret");
                    })
                .retries(1, Duration.ofHours(1))
                .start()) {
      ensemble.await("the cause", () -> run("ann", "job show /night/job").out().contains("secret"));

      run("admin", "tenant add night --owner user:ann --reader user:bob");

      assertThat(run("admin", "job show /night/job").out()).contains("secret");
      for (String reader : List.of("reader", "bob")) {
        assertThat(run(reader, "job show /night/job").out())
            .contains("Only the owners")
            .doesNotContain("secret");
        assertThat(run(reader, "job cancel /night/job").err()).contains("not permitted");
      }
    }
    assertThat(run("admin", "tenant remove -r night").err()).isEmpty();
  }

  @Test
  void tenantsOfTwoEnvironments_haveTheSameName_andShareNothing() throws InterruptedException {
    String staging = " --connect " + ensemble.connectString() + "/eu/staging";
    String production = " --connect " + ensemble.connectString() + "/eu/production";
    assertThat(run("admin", "tenant list" + staging).exitCode()).isZero();

    assertThat(run("admin", "tenant add till --owner user:ann" + staging).err()).isEmpty();
    assertThat(run("admin", "tenant add till --owner user:bob" + production).err()).isEmpty();

    assertThat(run("admin", "tenant list" + staging).out())
        .contains("user:ann")
        .doesNotContain("bob");
    assertThat(run("admin", "tenant list").out()).doesNotContain("till", "eu ");
    assertThat(run("ann", "create /till/a" + staging).err()).isEmpty();
    for (String line : List.of("create /till/a", "create /services/till/a", "ls /config/till")) {
      assertThat(run("ann", line + production).err()).contains("not permitted");
    }
    assertThat(run("admin", "tenant add x --owner user:bob" + staging + "/till").err())
        .contains("/eu/staging/till is a tenant");
    assertThat(run("admin", "tenant remove -r till" + staging).err()).isEmpty();
    assertThat(run("admin", "tenant remove till" + production).err()).isEmpty();
    assertThat(admin.exists("/zookeeper/quota/eu")).isEmpty();
  }

  @Test
  void tenant_isAddedShownListedAndRemoved() throws InterruptedException {
    String add = "tenant add billing --owner user:ann --reader user:reader --znodes 4 --bytes 1KiB";
    assertThat(run("ann", add).err()).contains("expected an identity from auth.admins");
    assertThat(run("admin", add).exitCode()).isZero();
    assertThat(run("admin", "tenant add billing --owner user:ann").exitCode()).isZero();

    QuorateClient ann = client("ann", "/billing");
    ann.create("/a", new byte[5]);
    assertAllBelongToAnn("/billing/a");
    assertThatThrownBy(() -> ann.create("/b", new byte[1024]))
        .isInstanceOf(QuotaExceededException.class);
    String limits = "/zookeeper/quota/billing/zookeeper_limits";
    assertThatThrownBy(() -> client("ann", "/").delete(limits)).isInstanceOf(NoAuthException.class);
    assertThat(run("admin", "tenant show billing").out().lines())
        .containsExactly(
            "path      /billing",
            "config    /config/billing",
            "service   /services/billing",
            "owner     user:ann",
            "reader    user:reader",
            "znodes    2 of 4",
            "bytes     5 of 1024",
            "attached  0 of 37748736");
    assertThat(run("admin", "tenant list").out())
        .containsPattern("billing +2 +4 +5 +1024 +0 +37748736 +user:ann");
    assertThat(run("admin", "tenant list --json").out()).contains("\"owners\":[\"user:ann\"]");

    QuorateClient operator = client("operator", "/");
    QuotaLimits raised = new QuotaLimits(QuotaLimits.NONE, QuotaLimits.NONE, 5, 1024);
    operator.set(limits, raised.encode());
    assertThat(QuotaLimits.parse(operator.get(limits).data())).isEqualTo(raised);
    assertThatThrownBy(() -> operator.get("/zookeeper/quota/billing/zookeeper_stats"))
        .isInstanceOf(NoAuthException.class);

    assertThat(run("admin", "tenant remove billing").err()).contains("Use --recursive");
    assertThat(run("admin", "tenant remove billing --recursive").exitCode()).isZero();
    assertThat(admin.exists("/billing")).isEmpty();
    assertThat(admin.children("/zookeeper/quota").names()).isEmpty();
    assertThat(run("admin", "tenant remove open -r").err()).contains("/open is not a tenant");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a/b --owner user:ann",
        "zookeeper --owner user:ann",
        "config --owner user:ann",
        "services --owner user:ann",
        "application --owner user:ann",
        "shop.yml --owner user:ann",
        "shop,prod --owner user:ann",
        "a --owner ann",
        "a --owner user:ann,user:bob",
        "a --owner user:ann --znodes 0",
        "a --owner user:ann --bytes 1MB"
      })
  void invalidTenant_isAUsageError(String arguments) {
    assertThat(run("admin", "tenant add " + arguments).exitCode()).isEqualTo(ExitCodes.USAGE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"auth.viewers", "auth.admins"})
  void newEnsembleWithoutAnAdminWhoCanLogIn_doesNotStart(String role) {
    assertThatThrownBy(
            () ->
                EmbeddedEnsemble.builder()
                    .servers(1)
                    .setting("auth.required", "on")
                    .setting(role, "user:ann")
                    .start()
                    .close())
        .hasStackTraceContaining("nobody could create a znode");
  }

  @ParameterizedTest
  @CsvSource({
    "user:ann, auth.users.file, users, true",
    "user:ann, auth.jwt.keys, keys, false",
    "user:jwt:ann, auth.users.file, users, false",
    "user:jwt:ann, auth.jwt.keys, keys, true",
    "x509:CN=ops, client.tls.auth, optional, false",
    "x509:CN=ops, tls.trust, ca.crt, true"
  })
  void admin_countsOnlyWithTheSourceOfItsIdentity(
      String identity, String setting, String value, boolean counts) {
    ServerConfig config =
        ServerConfig.of("tls.certificate", "tls.crt", "auth.admins", identity, setting, value);

    assertThat(config.hasAdmin()).isEqualTo(counts);
  }

  /** Recipes create their parents as containers, and an upgrade tells admins to protect them. */
  @Test
  void setAcl_warnsIfTheListEndsWithAContainer() throws InterruptedException {
    admin.create("/old", null, CreateMode.CONTAINER);
    admin.create("/old/locks", null, CreateMode.CONTAINER);
    admin.create("/old/locks/plain", null);

    assertThat(run("admin", "set-acl /old user:ann:cdrwa").err())
        .contains("warning: /old is a container", "quorate create /old/.kept");
    assertThat(run("admin", "set-acl /old/locks user:ann:cdrwa").err()).isEmpty();
    assertThat(run("admin", "set-acl /old/locks/plain user:bob:cdrwa").err()).isEmpty();
    // A client that gives its permissions away cannot look at the znode afterwards.
    assertThat(run("ann", "set-acl /old/locks user:bob:cdrwa").exitCode()).isZero();
  }
}
