package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.Json;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the promises of a config value, trap by trap. */
@Tag("slow")
class ConfigTrapsTest extends EnsembleFixture {

  record Limits(int max) {
    static final Limits DEFAULT = new Limits(10);

    void check() {
      if (max < 0) {
        throw new IllegalArgumentException("max is 0 or more, found " + max);
      }
    }

    Limits withMax(int changed) {
      return new Limits(changed);
    }
  }

  private Config<Limits> limits(QuorateClient client) {
    return Quorate.on(client)
        .config(path, Json.of(Limits.class))
        .initially(Limits.DEFAULT)
        .validate(Limits::check);
  }

  private static byte[] json(int max) {
    return ("{\"max\":" + max + "}").getBytes(UTF_8);
  }

  private void createParent(QuorateClient client) throws InterruptedException {
    client.create(ZnodePath.parent(path), null);
  }

  // ---- watching
  // ----------------------------------------------------------------------------------

  @Test
  void w1_stormOfWrites_isCoalesced_neverGoesBack_andEndsWithTheLast() throws InterruptedException {
    QuorateClient writer = client("writer");
    createParent(writer);
    writer.create(path, json(0));
    List<Integer> told = Collections.synchronizedList(new ArrayList<>());
    CountDownLatch slow = new CountDownLatch(1);
    try (Config<Limits> config = limits(client("reader")).start()) {
      config.onChange(
          now -> {
            told.add(now.max());
            awaitQuietly(slow);
          });
      int last = 5_000;

      List<CompletableFuture<ZnodeStat>> writes = new ArrayList<>();
      for (int i = 1; i <= last; i++) {
        writes.add(writer.setAsync(path, json(i)));
        if (i % 200 == 0) {
          get(writes.get(i - 1));
        }
      }
      await("the last value", () -> config.get().max() == last);
      slow.countDown();

      await("the last value to be told", () -> told.contains(last));
      assertThat(told).isSorted().doesNotHaveDuplicates().hasSizeLessThan(10);
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      assertThat(latch.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Without an initial value. */
  private Config<Limits> bare(QuorateClient client) {
    return Quorate.on(client).config(path, Json.of(Limits.class));
  }

  @Test
  void w2_missingAtStart_isAProblemWithoutAnInitialValue_thenAValue() throws InterruptedException {
    QuorateClient writer = client("writer");
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    BlockingQueue<Limits> values = new LinkedBlockingQueue<>();
    try (Config<Limits> config = bare(client("reader")).start();
        Config<Limits> defaulted = limits(client("other")).start()) {
      config.onProblem(problems::add);
      config.onChange(now -> values.add(now));

      assertThat(take(problems))
          .isInstanceOf(InvalidValueException.class)
          .hasMessageContaining("does not exist");
      defaulted.await(LONG);
      assertThat(defaulted.get()).isEqualTo(Limits.DEFAULT);
      assertThat(defaulted.problem()).isEmpty();
      ensemble.advance(Duration.ofMinutes(2)); // read again, but reported only once
      createParent(writer);
      writer.create(path, json(3));

      assertThat(take(values).max()).isEqualTo(3);
      assertThat(config.problem()).isEmpty();
      assertThat(problems).isEmpty();
    }
  }

  @Test
  void w2_missingWithoutInitialValue_saysSo() {
    try (Config<Limits> config = bare(client("reader")).start()) {
      await("the answer", () -> config.problem().isPresent());

      assertThatThrownBy(() -> config.await(Duration.ofMillis(1)))
          .isInstanceOf(WaitTimeoutException.class)
          .hasMessageContaining("does not exist")
          .hasMessageContaining(path);
      assertThatThrownBy(config::get).isInstanceOf(InvalidValueException.class);
    }
  }

  @Test
  void w3_recreatedWithTheSameBytes_isTold_connectedOrNot() throws InterruptedException {
    QuorateClient writer = client("writer");
    QuorateClient reader = client("reader");
    createParent(writer);
    writer.create(path, json(7));
    BlockingQueue<Limits> values = new LinkedBlockingQueue<>();
    try (Config<Limits> config = Quorate.on(reader).config(path, Json.of(Limits.class)).start()) {
      config.onChange(now -> values.add(now));
      take(values);

      writer.delete(path);
      writer.create(path, json(7));

      assertThat(take(values).max()).isEqualTo(7);
      assertThat(config.problem()).isEmpty();
      try (Subscription frozen = ensemble.freeze(reader)) {
        writer.delete(path);
        writer.create(path, json(7));
        assertThat(frozen).isNotNull();
      }

      assertThat(take(values).max()).isEqualTo(7);
    }
  }

  @Test
  void w5_badBytes_areToldOneByOne_andTheLastGoodValueStays() throws InterruptedException {
    QuorateClient writer = client("writer");
    createParent(writer);
    writer.create(path, json(1));
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    BlockingQueue<Limits> values = new LinkedBlockingQueue<>();
    try (Config<Limits> config = limits(client("reader")).start()) {
      config.onChange(now -> values.add(now));
      config.onProblem(problems::add);
      take(values);
      String[] bad = {"{\"max\":", "[1,2]", "", "null", "{\"max\":\"many\"}"};

      for (String each : bad) {
        long mzxid = writer.set(path, each.getBytes(UTF_8)).mzxid();

        assertThat(take(problems))
            .as(each)
            .hasCauseInstanceOf(CodecException.class)
            .isInstanceOfSatisfying(
                InvalidValueException.class,
                problem -> assertThat(problem.zxid()).isEqualTo(mzxid));
        assertThat(config.get().max()).isEqualTo(1);
      }
      writer.set(path, json(-5));

      assertThat(take(problems))
          .isInstanceOf(InvalidValueException.class)
          .hasCauseInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("0 or more, found -5");
      assertThat(config.get().max()).isEqualTo(1);
      writer.set(path, json(2));

      assertThat(take(values).max()).isEqualTo(2);
      assertThat(config.problem()).isEmpty();
    }
  }

  @Test
  void w6_c18_listenerThatThrowsOrBlocks_hurtsNobodyElse() throws InterruptedException {
    QuorateClient writer = client("writer");
    createParent(writer);
    writer.create(path, json(1));
    CountDownLatch slow = new CountDownLatch(1);
    BlockingQueue<Limits> values = new LinkedBlockingQueue<>();
    BlockingQueue<Limits> thrown = new LinkedBlockingQueue<>();
    BlockingQueue<Limits> blocked = new LinkedBlockingQueue<>();
    try (Config<Limits> config = limits(client("reader")).start()) {
      config.onChange(
          now -> {
            thrown.add(now);
            throw new IllegalStateException("a listener of the user");
          });
      config.onChange(
          now -> {
            awaitQuietly(slow);
            blocked.add(now);
          });
      config.onChange(now -> values.add(now));
      take(values);

      writer.set(path, json(2));

      assertThat(take(values).max()).isEqualTo(2);
      assertThat(List.of(take(thrown).max(), take(thrown).max())).containsExactly(1, 2);
      slow.countDown();
      assertThat(take(blocked).max()).isEqualTo(1);
      assertThat(take(blocked).max()).isEqualTo(2);
    }
  }

  @Test
  void w7_c20_manyServers_neverGoBack() throws InterruptedException {
    QuorateClient writer = client("writer");
    createParent(writer);
    writer.create(path, json(0));
    List<Integer> told = Collections.synchronizedList(new ArrayList<>());
    try (Config<Limits> config = limits(client("reader")).start()) {
      config.onChange(now -> told.add(now.max()));
      int value = 0;
      for (int id : ensemble.ids()) {
        ensemble.isolate(id);
        for (int i = 0; i < 20; i++) {
          writer.set(path, json(++value));
        }
        int last = value;
        await("value " + last, () -> config.get().max() == last);
        ensemble.heal();
        ensemble.awaitServing();
      }
      int last = value;
      await("the last to be told", () -> told.contains(last));
      assertThat(told).isSorted().doesNotHaveDuplicates();
    }
  }

  @Test
  void w8_w9_partition_showsInTheAge_untilItEnds() throws InterruptedException {
    QuorateClient writer = client("writer");
    createParent(writer);
    writer.create(path, json(1));
    int follower = ensemble.followers().get(0);
    QuorateClient reader =
        kept(
            ensemble.client(
                QuorateClient.builder(ensemble.connectString(follower))
                    .clientName("reader")
                    .sessionTimeout(SESSION)));
    try (Config<Limits> config = limits(reader).start()) {
      await("the value", () -> config.get().max() == 1);
      long readNanos = reader.spi().nanoTime();
      await("a contact after the read", () -> reader.spi().lastContactNanos() > readNanos);
      long contactNanos = reader.spi().lastContactNanos();

      ensemble.isolate(follower);
      await("an age above the session", () -> config.age().compareTo(SESSION.multipliedBy(2)) > 0);

      Duration age = config.age();
      assertThat(reader.spi().nanoTime() - age.toNanos())
          .as("known to be current at the last contact, although that session is over")
          .isGreaterThanOrEqualTo(contactNanos);
      assertThat(config.get().max()).isEqualTo(1);
      ensemble.heal();
      await("a fresh value", () -> config.age().compareTo(SESSION) < 0);
    }
  }

  @Test
  void update_ofNothing_saysWhatToDo() {
    try (Config<Limits> config = bare(client("a")).start()) {
      assertThatThrownBy(() -> config.update(limits -> limits))
          .isInstanceOf(InvalidValueException.class)
          .hasMessageContaining("set(value)");
    }
  }

  @Test
  void w9_c5_c6_expiry_isFollowedByTheNewestValue() throws InterruptedException {
    QuorateClient writer = client("writer");
    QuorateClient reader = client("reader");
    createParent(writer);
    writer.create(path, json(1));
    try (Config<Limits> config = limits(reader).start()) {
      await("the first value", () -> config.get().max() == 1);

      ensemble.expireSession(reader);
      writer.set(path, json(2));

      await("the newest", () -> config.get().max() == 2);
    }
  }

  @Test
  void w12_c12_c19_closing_inEveryWay_endsTheCallbacks() throws InterruptedException {
    QuorateClient writer = client("writer");
    QuorateClient reader = client("reader");
    createParent(writer);
    writer.create(path, json(1));
    BlockingQueue<Limits> values = new LinkedBlockingQueue<>();
    for (int i = 0; i < 20; i++) {
      Config<Limits> config = limits(reader).start();
      config.onChange(now -> values.add(now));
      config.close();
      config.close();
    }
    values.clear();
    Config<Limits> own = limits(reader).start();
    BlockingQueue<Limits> ownValues = new LinkedBlockingQueue<>();
    own.onChange(
        now -> {
          own.close();
          ownValues.add(now);
        });
    take(ownValues);

    writer.set(path, json(2));
    try (Config<Limits> other = limits(reader).start()) {
      BlockingQueue<Limits> others = new LinkedBlockingQueue<>();
      other.onChange(now -> others.add(now));
      // The reader's server may lag behind the writer's, so the value 1 may arrive first.
      while (take(others).max() != 2) {}
    }

    assertThat(values).isEmpty();
    assertThat(ownValues).isEmpty();
    assertThat(own.get().max()).isEqualTo(1);
  }

  @Test
  void w16_c15_permissionTakenAway_isToldAndComesBack() throws InterruptedException {
    QuorateClient writer = client("writer");
    createParent(writer);
    writer.create(path, json(1));
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    try (Config<Limits> config = limits(client("reader")).start()) {
      config.onProblem(problems::add);
      config.await(LONG);

      writer.setAcl(path, List.of(new Acl(Acl.ADMIN | Acl.WRITE, Identity.ANYONE)));

      ensemble.advance(Duration.ofMinutes(2));
      assertThat(take(problems)).isInstanceOf(NoAuthException.class);
      assertThat(config.get().max()).isEqualTo(1);
      writer.set(path, json(2));
      writer.setAcl(path, Acl.OPEN);
      await("the value to come back", () -> config.get().max() == 2);
      assertThat(config.problem()).isEmpty();
    }
  }

  @Test
  void w17_valueOfADyingSession_isAbsentOnce() throws InterruptedException {
    QuorateClient owner = client("owner");
    QuorateClient reader = client("reader");
    createParent(reader);
    owner.create(path, json(1), CreateMode.EPHEMERAL);
    List<QuorateException> problems = Collections.synchronizedList(new ArrayList<>());
    try (Config<Limits> config = bare(reader).start()) {
      await(
          "the first value, which the reader's server may have late",
          () -> config.awaitAsync().isDone());
      config.onProblem(problems::add);

      ensemble.expireSession(owner);

      await("the end of the value", () -> !problems.isEmpty());
      reader.create(path, json(2));
      await("the next value", () -> config.get().max() == 2);
      assertThat(problems).singleElement().isInstanceOf(InvalidValueException.class);
    }
  }

  @Test
  void c14_parentDeletedAndCreatedAnew_isFollowed() throws InterruptedException {
    QuorateClient writer = client("writer");
    createParent(writer);
    writer.create(path, json(1));
    try (Config<Limits> config = limits(client("reader")).start()) {
      config.await(LONG);

      writer.delete(path);
      writer.delete(ZnodePath.parent(path));
      createParent(writer);
      writer.create(path, json(2));

      await("the new value", () -> config.get().max() == 2);
    }
  }

  private QuorateClient lonely() {
    return kept(
        QuorateClient.builder("127.0.0.1:1")
            .clientName("lonely")
            .requestTimeout(Duration.ofMillis(100))
            .build());
  }

  @Test
  void c21_noServer_timesOutInTime() {
    QuorateClient lonely = lonely();
    try (Config<Limits> config = limits(lonely).start()) {
      assertThatThrownBy(() -> config.await(Duration.ofMillis(200)))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("to be loaded");
      assertThat(config.get()).isEqualTo(Limits.DEFAULT);
    }
  }

  @Test
  void c19_waitingOnACallbackThread_isRefused() throws InterruptedException {
    QuorateClient lonely = lonely();
    try (Config<Limits> config = limits(lonely).start()) {
      BlockingQueue<Throwable> thrown = new LinkedBlockingQueue<>();
      lonely
          .spi()
          .executor()
          .execute(
              () -> {
                try {
                  config.await(LONG);
                } catch (IllegalStateException | InterruptedException e) {
                  thrown.add(e);
                }
              });
      assertThat(take(thrown))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("Async");
    }
  }

  @Test
  void c19_writingOnACallbackThread_isRefusedBeforeAnythingIsSent() throws Exception {
    QuorateClient client = client("writer");
    try (Config<Limits> config = limits(client).start()) {
      BlockingQueue<String> changes = new LinkedBlockingQueue<>();
      BlockingQueue<Throwable> thrown = new LinkedBlockingQueue<>();
      client
          .spi()
          .executor()
          .execute(
              () -> {
                try {
                  config.update(
                      old -> {
                        changes.add("on the callback thread");
                        return old;
                      });
                } catch (IllegalStateException | InterruptedException e) {
                  thrown.add(e);
                }
              });
      assertThat(take(thrown))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("suffix Async");
      config.update(
          old -> {
            changes.add("later");
            return old;
          });
      assertThat(changes).containsExactly("later");
    }
  }

  @Test
  void c26_hundredConfigs_needNoThreads() throws InterruptedException {
    QuorateClient client = client("reader");
    List<Config<String>> configs = new ArrayList<>();
    client.create("/c26", null);
    int before = Thread.activeCount();
    for (int i = 0; i < 100; i++) {
      configs.add(Quorate.on(client).config("/c26/" + i, Codec.TEXT).initially("").start());
    }
    for (Config<String> config : configs) {
      config.await(LONG);
    }

    // On a busy machine, delayed callbacks may use a few threads, but not one per object.
    assertThat(Thread.activeCount() - before).isLessThan(50);
    configs.forEach(Config::close);
  }

  // ---- writing
  // -----------------------------------------------------------------------------------

  @Test
  void w14_c1_c3_updatesOfManyThreads_whileTheLeaderDies_countEachOnce()
      throws InterruptedException {
    int each = 60;
    List<Config<Limits>> configs = new ArrayList<>();
    for (String name : List.of("a", "b")) {
      QuorateClient client =
          kept(
              ensemble.client(
                  ensemble
                      .clientBuilder(name)
                      .sessionTimeout(Duration.ofSeconds(10))
                      .requestTimeout(LONG)));
      configs.add(limits(client).start());
    }
    configs.get(0).set(new Limits(0));

    List<CompletableFuture<Void>> chains = new ArrayList<>();
    for (Config<Limits> config : configs) {
      chains.add(increments(config, each));
      chains.add(increments(config, each));
    }
    await("some updates", () -> configs.get(0).get().max() > 20);
    ensemble.killLeader();
    get(CompletableFuture.allOf(chains.toArray(CompletableFuture[]::new)));

    for (Config<Limits> config : configs) {
      await("the sum", () -> config.get().max() == each * chains.size());
    }
    assertThat(storedVersion()).isEqualTo(each * chains.size());
    configs.forEach(Config::close);
  }

  private static CompletableFuture<Void> increments(Config<Limits> config, int count) {
    CompletableFuture<?> all = CompletableFuture.completedFuture(null);
    for (int i = 0; i < count; i++) {
      all = all.thenCompose(done -> config.updateAsync(now -> now.withMax(now.max() + 1)));
    }
    return all.thenAccept(done -> {});
  }

  @Test
  void c18_slowUpdateFunction_holdsUpNobodyElse() throws InterruptedException {
    Quorate other = Quorate.on(client("other"));
    try (Config<Limits> config = limits(client("slow")).start();
        Config<Limits> writing = other.config(path, Json.of(Limits.class)).start()) {
      config.set(new Limits(1));
      CountDownLatch begun = new CountDownLatch(1);
      CountDownLatch slow = new CountDownLatch(1);
      CompletableFuture<Limits> update =
          config.updateAsync(
              now -> {
                begun.countDown();
                awaitQuietly(slow);
                return now.withMax(now.max() * 10);
              });
      awaitQuietly(begun);

      writing.set(new Limits(2));

      await("the value of the other", () -> config.get().max() == 2);
      slow.countDown();
      assertThat(get(update)).isEqualTo(new Limits(20));
      assertThat(config.get().max()).isEqualTo(20);
    }
  }

  @Test
  void writtenValue_isReadAtOnce_andParentsAreCreated() throws InterruptedException {
    try (Config<Limits> config = limits(client("a")).start()) {
      assertThat(config.update(l -> l.withMax(l.max() + 1))).isEqualTo(new Limits(11));
      assertThat(config.get().max()).isEqualTo(11);
      assertThat(config.set(new Limits(5))).isEqualTo(1);
      assertThat(config.get().max()).isEqualTo(5);
    }
  }

  @Test
  void invalidValue_isNotWritten() throws InterruptedException {
    try (Config<Limits> config = limits(client("a")).start()) {
      config.set(new Limits(1));
      assertThatThrownBy(() -> config.update(l -> l.withMax(-1)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("found -1");
      assertThat(storedVersion()).isZero();
    }
  }

  private int storedVersion() throws InterruptedException {
    QuorateClient reader = client("version-reader");
    reader.sync();
    return reader.get(path).stat().version();
  }

  @Test
  void errorsOfTheApplication_endTheWrite_andAreProblems() throws InterruptedException {
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    QuorateClient client = client("a");
    try (Config<Limits> config =
        limits(client)
            .validate(
                limits -> {
                  if (limits.max() == 13) {
                    throw new AssertionError("13");
                  }
                })
            .start()) {
      config.onProblem(problems::add);
      config.set(new Limits(1));
      assertThatThrownBy(() -> config.set(new Limits(13))).hasMessage("13");
      assertThatThrownBy(
              () ->
                  config.update(
                      now -> {
                        throw new NoClassDefFoundError("com/acme/Missing");
                      }))
          .isInstanceOf(NoClassDefFoundError.class);
      client.set(path, json(13));
      assertThat(take(problems))
          .isInstanceOf(InvalidValueException.class)
          .hasMessageContaining("13");
      config.set(new Limits(2));
      assertThat(config.get().max()).isEqualTo(2);
    }
  }

  @Test
  void updateOfADeletedValue_beginsWithTheInitialOne() throws InterruptedException {
    QuorateClient client = client("a");
    try (Config<Limits> config = limits(client).initially(new Limits(1)).start()) {
      config.set(new Limits(40));
      client.delete(path);

      assertThat(config.update(old -> new Limits(old.max() * 2)).max()).isEqualTo(2);
    }
  }
}
