package io.quorate.recipes;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.recipes.cache.NearCache;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.TestKey;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.group.Group;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.DistributedSemaphore;
import io.quorate.recipes.queue.ItemHandler;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.seeds.SeededTest;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Goal: all recipes follow the rule for options. Method: applies all options and listeners of each
 * recipe in random order, uses the recipe, and checks that each of them took effect. For an option
 * whose effect is slow to show, it reads the field that the working recipe uses.
 */
class OptionsTest extends EnsembleFixture {
  private static final Duration TIME = Duration.ofSeconds(77);
  private static final List<Acl> NO_READERS = List.of(new Acl(Acl.ADMIN, Identity.ANYONE));
  private static final Executor THREADS = task -> new Thread(task).start();

  /** These listeners first receive the current state, so they can be added at any time. */
  private static final Set<String> ANY_TIME = Set.of("onChange", "onProblem", "onPresenceChange");

  /** Types whose methods return their own type, but which are values or work in progress. */
  private static final Set<String> NO_RECIPES =
      Set.of("Draft", "Instances", "MultiGrant", "Strategy");

  @TempDir private Path directory;
  private QuorateClient client;
  private Quorate quorate;
  private TestKey key;
  private int releases;

  private record Size(int size) {}

  private interface Check<R> {
    boolean test(R recipe) throws Exception;
  }

  private record Option<R>(String name, UnaryOperator<R> apply, Check<R> tookEffect) {}

  /** A recipe with all its options. */
  private final class Case<R> {
    private final Class<?> type;
    private final Callable<R> create;
    private final Task<R, Exception> use;
    private final List<Option<R>> options = new ArrayList<>();

    Case(Class<?> type, Callable<R> create, Task<R, Exception> use) {
      this.type = type;
      this.create = create;
      this.use = use;
    }

    Case<R> option(String name, UnaryOperator<R> apply, Check<R> tookEffect) {
      options.add(new Option<>(name, apply, tookEffect));
      return this;
    }

    /** Adds an option that must set a field, such as {@code options.maxHold}. */
    <V> Case<R> stored(String name, BiFunction<R, V, R> apply, V value, String field) {
      return option(name, it -> apply.apply(it, value), it -> value.equals(read(it, field)));
    }

    Case<R> time(String name, BiFunction<R, Duration, R> apply, String owner) {
      return stored(name, apply, TIME.plusSeconds(options.size()), owner + name);
    }

    Case<R> flag(String name, UnaryOperator<R> apply, String field, boolean value) {
      return stored(name, (it, any) -> apply.apply(it), value, field);
    }

    /** Adds an option twice, with callbacks that the recipe must both call. */
    Case<R> called(String name, BiFunction<R, Consumer<Object>, R> apply) {
      return calledWith(name, apply, any -> true).calledWith(name, apply, any -> true);
    }

    Case<R> calledWith(
        String name, BiFunction<R, Consumer<Object>, R> apply, Predicate<Object> expected) {
      AtomicBoolean heard = new AtomicBoolean();
      return option(
          name,
          it -> apply.apply(it, value -> heard.compareAndSet(false, expected.test(value))),
          it -> heard.get());
    }

    void run(Random random) throws Exception {
      Collections.shuffle(options, random);
      R recipe = create.call();
      for (Option<R> option : options) {
        // So it makes no difference whether the caller uses the result.
        assertThat(option.apply().apply(recipe)).as(describe(option)).isSameAs(recipe);
      }
      use.run(recipe);
      for (Option<R> option : options) {
        await("the effect of " + describe(option), () -> option.tookEffect().test(recipe));
      }
      for (Option<R> late : options) {
        if (ANY_TIME.contains(late.name())) {
          assertThat(late.apply().apply(recipe)).isSameAs(recipe);
        } else {
          assertThatIllegalStateException()
              .as(describe(late))
              .isThrownBy(() -> late.apply().apply(recipe))
              .withMessageContaining(late.name() + "()");
        }
      }
      for (Method start : type.getMethods()) {
        if (start.getName().equals("start")) {
          assertThatThrownBy(() -> start.invoke(recipe))
              .hasCauseInstanceOf(IllegalStateException.class);
        }
      }
      if (recipe instanceof AutoCloseable running) {
        running.close();
      }
    }

    private String describe(Option<R> option) {
      return type.getSimpleName() + "." + option.name();
    }
  }

  @BeforeEach
  void connect() throws IOException {
    key = TestKey.in(directory, "key");
    client = client("app");
    quorate = Quorate.on(client);
  }

  @Test
  void registration_keepsAListenerBeforeAnOption() throws InterruptedException {
    CompletableFuture<Boolean> present = new CompletableFuture<>();

    try (Registration registration =
        quorate
            .register(path, "pay", Instance.at("h", 1))
            .onPresenceChange(
                now -> {
                  if (now) {
                    present.complete(true);
                  }
                })
            .drainTimeout(TIME)
            .start()) {
      assertThat(get(present)).isTrue();
    }
  }

  @SeededTest(8)
  void options_inAnyOrder_allTakeEffect_andFailWhenLate(long seed) throws Exception {
    Random random = new Random(seed);
    path += "/" + seed;
    for (Case<?> each : cases()) {
      each.run(random);
    }
  }

  @Test
  void everyOptionOfEveryRecipe_hasACase() throws Exception {
    Set<String> covered = cases().stream().flatMap(OptionsTest::names).collect(toSet());

    Set<String> existing =
        ApiSignaturesTest.api().stream()
            .filter(type -> !type.getPackageName().startsWith("io.quorate.client"))
            .filter(type -> !type.isRecord())
            .filter(
                type -> type == PersistentNode.class || !Modifier.isAbstract(type.getModifiers()))
            .filter(type -> !Grant.class.isAssignableFrom(type))
            .filter(type -> !Throwable.class.isAssignableFrom(type))
            .filter(type -> !NO_RECIPES.contains(type.getSimpleName()))
            .flatMap(
                type ->
                    Stream.of(type.getMethods())
                        .filter(method -> isOption(type, method))
                        .map(method -> type.getSimpleName() + "." + method.getName()))
            .collect(toSet());

    assertThat(covered).containsExactlyInAnyOrderElementsOf(existing);
  }

  private static <R> Stream<String> names(Case<R> each) {
    return each.options.stream().map(each::describe);
  }

  /** An option returns its recipe. A listener that returns nothing counts too, and has no case. */
  private static boolean isOption(Class<?> type, Method method) {
    Class<?> result = method.getReturnType();
    return !Modifier.isStatic(method.getModifiers())
        && !method.getName().matches("start|with[A-Z].*")
        && (result == void.class
            ? method.getName().matches("on[A-Z].*")
            : result.getName().startsWith("io.quorate.") && result.isAssignableFrom(type));
  }

  @Test
  void views_leaveTheirRecipeUnchanged() throws InterruptedException {
    DistributedSemaphore pool = quorate.semaphore(path + "/pool", 5);

    pool.withPermits(3).acquire(LONG);
    pool.acquire(LONG);

    assertThat(pool.available()).isEqualTo(1);
  }

  private List<Case<?>> cases() {
    return Stream.of(grants(), configuration(), services(), groups(), caches(), queues())
        .flatMap(List::stream)
        .toList();
  }

  private List<Case<?>> grants() {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:" + directory.resolve("fence"));
    String election = path + "/election";
    return List.of(
        // A lock cannot have both maxHold and cached.
        lock("/limited").time("maxHold", DistributedLock::maxHold, "options."),
        lock("/cached").flag("cached", DistributedLock::cached, "options.cached", true),
        new Case<DistributedSemaphore>(
                DistributedSemaphore.class,
                () -> quorate.semaphore(path + "/semaphore", 2),
                it -> it.withPermits(2).acquire(LONG))
            .time("maxHold", DistributedSemaphore::maxHold, ""),
        new Case<FencedTransactions>(
                FencedTransactions.class,
                () -> FencedTransactions.on(database),
                it -> quorate.lock(path + "/row").run(LONG, grant -> it.run(grant, sql -> {})))
            .stored("idleTimeout", FencedTransactions::idleTimeout, TIME, "fence.idle.time"),
        new Case<LeaderLatch>(
                LeaderLatch.class,
                () -> quorate.leader(election),
                it -> {
                  client.create(
                      election, null, CreateOptions.of(CreateMode.EPHEMERAL).withParents());
                  it.start();
                  await("a refusal", () -> it.problem().isPresent());
                  client.delete(election);
                })
            .called("onElected", LeaderLatch::onElected)
            .called("onDeposed", LeaderLatch::onDeposed)
            .called("onProblem", LeaderLatch::onProblem)
            .calledWith(
                "whileLeading", (it, task) -> it.whileLeading(THREADS, task::accept), any -> true)
            .time("handOver", LeaderLatch::handOver, "")
            .time("minAge", LeaderLatch::minAge, "")
            .stored("rank", LeaderLatch::rank, 3, "rank")
            .time("lockDelay", LeaderLatch::lockDelay, ""),
        new Case<RecurringJob>(
                RecurringJob.class,
                () -> quorate.job(path + "/job", after -> after, THREADS, run -> {}),
                RecurringJob::start)
            .called("onProblem", RecurringJob::onProblem)
            .stored("catchUp", RecurringJob::catchUp, 4, "catchUp")
            .stored("maxAttempts", RecurringJob::maxAttempts, 3, "attempts.maxAttempts")
            .stored("backoff", (it, time) -> it.backoff(time, time), TIME, "attempts.firstPause")
            .stored("timeout", RecurringJob::timeout, TIME, "attempts.timeout")
            .time("handOver", RecurringJob::handOver, ""),
        new Case<RecurringJob>(
                RecurringJob.class,
                () -> quorate.job(path + "/retried", after -> null, THREADS, run -> {}),
                RecurringJob::start)
            .stored("retries", (it, time) -> it.retries(2, time), TIME, "attempts.longestPause"));
  }

  private Case<DistributedLock> lock(String name) {
    return new Case<DistributedLock>(
            DistributedLock.class, () -> quorate.lock(path + name), it -> it.acquire(LONG))
        .time("minHold", DistributedLock::minHold, "")
        .time("lockDelay", DistributedLock::lockDelay, "options.");
  }

  private List<Case<?>> configuration() {
    String value = path + "/config/value";
    String tree = path + "/config/tree";
    return List.of(
        new Case<Quorate>(
                Quorate.class, () -> Quorate.on(client("other")), it -> it.configTree(tree))
            .option(
                "keepLocalCopy",
                it -> it.keepLocalCopy(directory.resolve("copy")),
                it -> CopyDirectory.of(it.client()).isPresent())
            .option(
                "decryptWith",
                it -> it.decryptWith(Secrets.read(key.file())),
                it -> decrypts(it, path + "/config/secret"))
            .option(
                "identify",
                it -> it.identify("shop", Map.of()),
                it -> ThisProcess.of(it.client()).application().equals("shop"))
            .option(
                "countRequests",
                it -> it.countRequests(() -> new RequestCounts(1, 0)),
                it -> ThisProcess.of(it.client()).requests() != null)
            .option(
                "health",
                it -> it.health(() -> completedFuture(Map.of())),
                it -> ThisProcess.of(it.client()).health() != null),
        new Case<Config<Size>>(
                Config.class,
                () -> quorate.config(value, Size.class),
                it -> {
                  it.start().update(was -> new Size(was.size() + 1));
                  quorate.config(value, String.class).set("invalid");
                  ((Callable<?>) read(it, "followed.isHealthy")).call();
                })
            .option("initially", it -> it.initially(new Size(7)), it -> it.get().size() == 8)
            .called("validate", Config::validate)
            .called("onChange", Config::onChange)
            .called("onProblem", Config::onProblem)
            .called("health", (it, check) -> it.health(healthy(check)))
            .flag("passive", Config::passive, "followed.reader.passive", true)
            .flag("withoutDecryption", Config::withoutDecryption, "followed.decrypts", false),
        new Case<ConfigTree>(
                ConfigTree.class,
                () -> quorate.configTree(tree),
                it -> {
                  it.start().update(Map.of("size", "1"));
                  quorate.configTree(tree).update(Map.of("size", "invalid"));
                  ((Callable<?>) read(it, "followed.isHealthy")).call();
                })
            .option("validate", it -> it.validate(Size.class), it -> it.problem().isPresent())
            .called("validate", ConfigTree::validate)
            .called("onChange", ConfigTree::onChange)
            .called("onProblem", ConfigTree::onProblem)
            .called("health", (it, check) -> it.health(healthy(check)))
            .flag("passive", ConfigTree::passive, "followed.reader.passive", true)
            .flag("withoutDecryption", ConfigTree::withoutDecryption, "followed.decrypts", false),
        rolloutWithAReader()
            .stored(
                "stages",
                Rollout::stages,
                Stages.parse("100%").observe(Duration.ofMillis(1)),
                "stages")
            .called(
                "check",
                (it, check) ->
                    it.check(now -> CompletableFuture.runAsync(() -> check.accept(now)))),
        rollout()
            .flag("force", Rollout::force, "forced", true)
            .option("dryRun", Rollout::dryRun, it -> it.release().isEmpty()));
  }

  private boolean decrypts(Quorate reader, String secret) throws InterruptedException {
    quorate.config(secret, String.class).set(key.encrypt("plain"));
    try (Config<String> config = reader.config(secret, String.class).start()) {
      config.await(LONG);
      return config.get().equals("plain");
    }
  }

  private static Callable<Boolean> healthy(Consumer<Object> check) {
    return () -> {
      check.accept(true);
      return true;
    };
  }

  /** A stage needs a process. */
  private Case<Rollout> rolloutWithAReader() {
    Quorate reader = Quorate.on(client("reader"));
    reader.config(path + "/config/key", Codec.TEXT).initially("").onChange(now -> {}).start();
    await("the report", () -> !quorate.releases(path + "/config/key").readers().isEmpty());
    return rollout();
  }

  private Case<Rollout> rollout() {
    return new Case<Rollout>(
            Rollout.class,
            () ->
                quorate
                    .releases(path + "/config")
                    .draft()
                    .put("key", Codec.TEXT.encode("" + ++releases))
                    .rollout(),
            it -> it.start().await())
        .called("onProgress", Rollout::onProgress)
        .time("deadline", Rollout::deadline, "")
        .time("restartTimeout", Rollout::restartTimeout, "")
        .stored(
            "withoutEvidence", (it, any) -> it.withoutEvidence("a"), Set.of("a"), "withoutEvidence")
        .stored("overrule", (it, any) -> it.overrule("b"), Set.of("b"), "overruled")
        .stored(
            "restart",
            (it, any) -> it.restart(process -> completedFuture(true), "c"),
            Set.of("c"),
            "restartable")
        .flag("restartOnlyInstance", Rollout::restartOnlyInstance, "restartsOnlyInstance", true);
  }

  private List<Case<?>> services() {
    String root = path + "/services";
    return List.of(
        new Case<Registration>(
                Registration.class,
                () -> quorate.register(root, "shop", Instance.at("h", 1)),
                it -> startWhileTaken(it.path(), it::start, () -> it.problem().isPresent()))
            .calledWith(
                "onPresenceChange",
                (it, listener) -> it.onPresenceChange(listener::accept),
                Boolean.TRUE::equals)
            .called("onProblem", Registration::onProblem)
            .option("warmUp", it -> it.warmUp(TIME), it -> it.get().warmth() < 100)
            .stored("leaderOf", (it, any) -> it.leaderOf("/e"), Set.of("/e"), "elections")
            .time("keepIfMissing", Registration::keepIfMissing, "")
            .time("drainTimeout", Registration::drainTimeout, "")
            .time("minDrainTime", Registration::minDrainTime, ""),
        new Case<Discovery>(
                Discovery.class,
                () -> quorate.discover(root, "pay"),
                it -> {
                  for (int port = 1; port <= 4; port++) {
                    quorate.register(root, "pay", Instance.at("h", port)).start().await(LONG);
                  }
                  client.create(root + "/pay/invalid", new byte[] {'{'});
                  it.start().await(LONG);
                  it.run(instance -> {});
                })
            // Without a condition or the strategy, another instance would get the call.
            .option("only", it -> it.only(each -> each.port() != 1), OptionsTest::callsThird)
            .option("only", it -> it.only(each -> each.port() != 2), OptionsTest::callsThird)
            .calledWith(
                "strategy",
                (it, listener) ->
                    it.strategy(
                        dice ->
                            all -> {
                              listener.accept(all);
                              return all.get(0);
                            }),
                any -> true)
            .called("onChange", Discovery::onChange)
            .called("onProblem", Discovery::onProblem)
            .stored("delayDrains", Discovery::delayDrains, TIME, "drainDelay")
            .flag("passive", Discovery::passive, "reporting", false),
        new Case<Discovery>(Discovery.class, () -> quorate.discover(root, "pay"), Discovery::start)
            .stored("leader", (it, time) -> it.leader("/e", time), TIME, "leaderTimeout"));
  }

  private static boolean callsThird(Discovery discovery) throws InterruptedException {
    return discovery.call(Instance::port) == 3;
  }

  private List<Case<?>> groups() {
    String group = path + "/group";
    String shards = path + "/shards";
    return List.of(
        new Case<PersistentNode<String>>(
                PersistentNode.class,
                () -> quorate.persistentNode(path + "/node", String.class, "up"),
                it -> startWhileTaken(it.path(), it::start, () -> it.problem().isPresent()))
            .calledWith(
                "onPresenceChange",
                (it, listener) -> it.onPresenceChange(listener::accept),
                Boolean.TRUE::equals)
            .called("onProblem", PersistentNode::onProblem),
        new Case<Group<String>>(
                Group.class,
                () -> quorate.group(group, String.class),
                it -> startWhileTaken(group + "/me", it::start, () -> it.problem().isPresent()))
            .option(
                "join",
                it -> it.join("me", "up"),
                it -> {
                  it.await(LONG); // the problem can be known before the members
                  return it.members().find("me").filter(me -> "up".equals(me.value())).isPresent();
                })
            .called("onChange", Group::onChange)
            .called("onProblem", Group::onProblem),
        new Case<SetPartitioner>(
                SetPartitioner.class,
                () -> quorate.partitioner(shards, "me"),
                it -> {
                  it.setItems(List.of("a"));
                  startWhileTaken(shards + "/member-me", it::start, () -> it.problem().isPresent());
                  it.await(LONG);
                  it.close();
                })
            .called("onTaken", SetPartitioner::onTaken)
            .called("onGivenUp", SetPartitioner::onGivenUp)
            .called("onProblem", SetPartitioner::onProblem)
            .time("handOver", SetPartitioner::handOver, "")
            .stored(
                "rebalanceAfter",
                SetPartitioner::rebalanceAfter,
                Duration.ofMillis(1),
                "rebalanceAfter"));
  }

  /** Starts a recipe while another client has its znode, so that it has a problem at first. */
  private void startWhileTaken(String znode, Runnable start, Callable<Boolean> hasProblem) {
    try (PersistentNode<String> rival =
        Quorate.on(client("rival")).persistentNode(znode, String.class, "").start()) {
      get(rival.awaitAsync());
      start.run();
      await("the problem of " + znode, hasProblem);
    }
  }

  private List<Case<?>> caches() {
    String tree = path + "/tree";
    return List.of(
        new Case<NearCache<String>>(
                NearCache.class,
                () -> quorate.nearCache(path + "/near", String.class),
                it -> {
                  it.start().get("a");
                  it.get("b");
                })
            .option("maximumSize", it -> it.maximumSize(1), it -> it.size() == 1),
        new Case<TreeCache>(
                TreeCache.class,
                () -> quorate.treeCache(tree),
                it -> {
                  client.create(
                      tree + "/a/b", null, CreateOptions.of(CreateMode.PERSISTENT).withParents());
                  client.create(
                      tree + "/secret",
                      null,
                      CreateOptions.of(CreateMode.PERSISTENT).withAcl(NO_READERS));
                  it.start().await(LONG);
                })
            .option(
                "depth",
                it -> it.depth(1),
                it -> it.get(tree + "/a").isPresent() && it.children(tree + "/a").isEmpty())
            .called("onChange", TreeCache::onChange)
            .called("onProblem", TreeCache::onProblem));
  }

  private List<Case<?>> queues() {
    WorkQueue<String> failing = quorate.queue(path + "/failing", String.class);
    ItemHandler<String> refusal =
        item -> {
          throw new IllegalStateException("planned");
        };
    return List.of(
        new Case<WorkQueue<String>>(
                WorkQueue.class,
                () -> quorate.queue(path + "/queue", String.class),
                it -> it.put("x"))
            .stored("maxAttempts", WorkQueue::maxAttempts, 3, "core.attempts.maxAttempts")
            .stored(
                "backoff", (it, time) -> it.backoff(time, time), TIME, "core.attempts.firstPause")
            .stored("maxHold", WorkQueue::maxHold, TIME, "core.attempts.timeout")
            .stored("capacity", WorkQueue::capacity, 5L, "core.limits.items")
            .stored("capacityBytes", WorkQueue::capacityBytes, 5_000L, "core.limits.bytes")
            .stored("rememberIds", WorkQueue::rememberIds, TIME, "core.limits.idMemory"),
        new Case<QueueConsumer>(
                QueueConsumer.class,
                () -> failing.consumer(THREADS, refusal),
                it -> {
                  failing.put("x");
                  it.start();
                })
            .stored("concurrency", QueueConsumer::concurrency, 3, "concurrency")
            .called("onProblem", QueueConsumer::onProblem));
  }

  private static Object read(Object owner, String fields) throws ReflectiveOperationException {
    Object value = owner;
    for (String name : fields.split("\\.", -1)) {
      Field field =
          ReflectionSupport.findFields(
                  value.getClass(),
                  it -> it.getName().equals(name),
                  HierarchyTraversalMode.BOTTOM_UP)
              .get(0);
      field.setAccessible(true);
      value = field.get(value);
    }
    return value;
  }
}
