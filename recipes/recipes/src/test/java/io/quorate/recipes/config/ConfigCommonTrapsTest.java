package io.quorate.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.recipes.Codec;
import io.quorate.recipes.cache.NearCache;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the traps that every recipe has to stand, for config and config tree. */
@Tag("slow")
class ConfigCommonTrapsTest extends EnsembleFixture {

  private Config<String> config(QuorateClient client) {
    return Quorate.on(client).config(path, Codec.TEXT).start();
  }

  @Test
  void c5_w9_reconnectWithinTheSession_tellsNothing_andMissesNothing() throws InterruptedException {
    QuorateClient reader = client("reader");
    try (Config<String> config = config(reader);
        Config<String> writing = config(client("writer"));
        ConfigTree tree = Quorate.on(reader).configTree("/c5").start()) {
      config.set("1");
      tree.update(Map.of("a", "1"));
      BlockingQueue<String> values = new LinkedBlockingQueue<>();
      BlockingQueue<ConfigSnapshot> snapshots = new LinkedBlockingQueue<>();
      config.onChange(now -> values.add(now));
      tree.onChange(now -> snapshots.add(now));
      take(values);
      take(snapshots);
      BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
      try (Subscription listening = reader.onStateChange(states::add)) {
        assertThat(listening).isNotNull();
        for (int id : ensemble.ids()) {
          if (states.isEmpty()) {
            ensemble.stop(id);
            ensemble.restart(id);
            ensemble.awaitServing();
          }
        }
        await("the reconnect", () -> reader.state() == ConnectionState.CONNECTED);
      }

      writing.set("2");
      tree.update(Map.of("a", "2"));

      assertThat(take(values)).isEqualTo("2");
      assertThat(take(snapshots).get("a")).contains("2");
    }
  }

  @Test
  void c10_freezeLongerThanTheSession_showsInTheAge_andIsCaughtUpWith()
      throws InterruptedException {
    QuorateClient reader = client("reader");
    try (Config<String> config = config(reader);
        Config<String> writing = config(client("writer"))) {
      writing.set("1");
      config.await(LONG);
      try (Subscription frozen = ensemble.freeze(reader)) {
        assertThat(frozen).isNotNull();
        ensemble.expireSession(reader.sessionId());
        writing.set("2");
        await("age", () -> config.age().compareTo(SESSION) > 0);
        assertThat(config.get()).isEqualTo("1");
      }
      await("the next value", () -> config.get().equals("2"));
    }
  }

  @Test
  void c11_interruptedWaiting_endsAtOnce() {
    QuorateClient lonely =
        kept(
            QuorateClient.builder("127.0.0.1:1")
                .clientName("lonely")
                .requestTimeout(Duration.ofMillis(100))
                .build());
    try (Config<String> config = config(lonely);
        ConfigTree tree = Quorate.on(lonely).configTree(path).start()) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> config.await(LONG)).isInstanceOf(InterruptedException.class);
      assertThat(Thread.currentThread().isInterrupted()).isFalse();
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> tree.await(LONG)).isInstanceOf(InterruptedException.class);
    }
  }

  @Test
  void c12_closedWhileWaiting_saysSo() throws InterruptedException {
    QuorateClient lonely =
        kept(
            QuorateClient.builder("127.0.0.1:1")
                .clientName("lonely")
                .requestTimeout(Duration.ofMillis(100))
                .build());
    Config<String> config = config(lonely);
    ConfigTree tree = Quorate.on(lonely).configTree(path).start();
    CompletableFuture<Void> waiting =
        CompletableFuture.runAsync(
            () -> {
              try {
                config.await(LONG);
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });

    config.close();
    tree.close();

    assertThatThrownBy(() -> get(waiting))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
    assertThatThrownBy(() -> tree.await(LONG))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
  }

  @Test
  void c12_clientClosed_failsWrites() {
    QuorateClient client = client("a");
    try (Config<String> config = config(client);
        NearCache<String> cache = Quorate.on(client).nearCache("/c12", Codec.TEXT).start()) {
      client.close();
      assertThatThrownBy(() -> config.set("1")).isInstanceOf(ClientClosedException.class);
      assertThatThrownBy(() -> cache.get("x")).isInstanceOf(ClientClosedException.class);
    }
  }

  @Test
  void c16_manyCycles_leaveNoWatchBehind() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate quorate = Quorate.on(client);
    client.create("/c16", null);
    client.create("/c16/x", null);
    long before = watches();
    for (int i = 0; i < 300; i++) {
      Config<String> config = quorate.config("/c16/x", Codec.TEXT).start();
      ConfigTree tree = quorate.configTree("/c16").start();
      NearCache<String> cache = quorate.nearCache("/c16", Codec.TEXT).start();
      if (i % 3 == 0) {
        config.await(LONG);
        tree.await(LONG);
        cache.get("x");
      }
      config.close();
      tree.close();
      cache.close();
    }
    client.sync();
    await("the watches to go", () -> watches() == before);
  }

  private long watches() throws InterruptedException {
    long watches = 0;
    for (int id : ensemble.ids()) {
      watches += get(BuilderSpi.statusAsync(ensemble.connectString(id), LONG)).watches();
    }
    return watches;
  }

  @Test
  void c17b_reconnect_makesNoHandleReadAgain() throws InterruptedException {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    QuorateClient reader =
        kept(
            ensemble.client(
                ensemble
                    .clientBuilder("reader")
                    .sessionTimeout(Duration.ofSeconds(10))
                    .meters(registry)));
    int handles = 50;
    List<Config<String>> configs = new ArrayList<>();
    for (int i = 0; i < handles; i++) {
      Config<String> config =
          Quorate.on(reader).config("/c17b/" + i, Codec.TEXT).initially("").start();
      config.await(LONG);
      configs.add(config);
    }
    long before = reads(registry);
    long session = reader.sessionId();
    BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
    Subscription listening = reader.onStateChange(states::add);
    for (int id : ensemble.ids()) {
      if (states.isEmpty()) {
        ensemble.stop(id);
        ensemble.restart(id);
        ensemble.awaitServing();
      }
    }
    listening.close();

    Quorate writer = Quorate.on(client("writer"));
    for (int i = 0; i < handles; i++) {
      try (Config<String> writing = writer.config("/c17b/" + i, Codec.TEXT)) {
        writing.set("new");
      }
    }
    for (Config<String> config : configs) {
      await("the change", () -> config.get().equals("new"));
    }
    assertThat(reader.sessionId()).isEqualTo(session);
    assertThat(reads(registry) - before).isLessThanOrEqualTo(2L * handles);
    configs.forEach(Config::close);
  }

  private static long reads(SimpleMeterRegistry registry) {
    return registry.find("quorate.client.requests").tag("op", "get").timers().stream()
        .mapToLong(Timer::count)
        .sum();
  }

  @Test
  void c23_namespacesAndNamesOfAnyLetters_areTheSame() throws InterruptedException {
    QuorateClient inside =
        kept(
            ensemble.client(
                ensemble
                    .clientBuilder("a")
                    .sessionTimeout(STEADY_SESSION)
                    .namespace("/räume/b c")));
    path = "/größe %d\u4e2d/wert";
    try (Config<String> config = Quorate.on(inside).config(path, Codec.TEXT).start();
        ConfigTree tree = Quorate.on(inside).configTree("/größe %d\u4e2d").start();
        NearCache<String> cache = Quorate.on(inside).nearCache("/", Codec.TEXT).start()) {
      config.set("1");
      config.set("2");
      Releases releases = Quorate.on(inside).releases("/");
      releases.undo(releases.newest()).publish();
      tree.await(LONG);
      await("the tree", () -> tree.get("wert").equals(Optional.of("1")));
    }
  }

  @Test
  void c25_rollingRestartUnderLoad_losesNoUpdate() throws InterruptedException {
    QuorateClient writer =
        kept(
            ensemble.client(
                ensemble
                    .clientBuilder("writer")
                    .sessionTimeout(Duration.ofSeconds(10))
                    .requestTimeout(LONG)));
    List<Integer> told = Collections.synchronizedList(new ArrayList<>());
    AtomicBoolean stop = new AtomicBoolean();
    try (Config<String> config = config(client("reader"));
        Config<String> writing = config(writer)) {
      config.onChange(now -> told.add(Integer.valueOf(now)));
      writing.set("0");
      CompletableFuture<Integer> load = increments(writing, stop, 0);
      for (int id : ensemble.ids()) {
        ensemble.stop(id);
        ensemble.restart(id);
        ensemble.awaitServing();
      }
      await("some updates", () -> load.isDone() || Integer.parseInt(writing.get()) > 10);
      stop.set(true);
      int written = get(load);

      assertThat(written).isGreaterThan(10);
      await("the last", () -> told.contains(written));
      assertThat(told).isSorted().doesNotHaveDuplicates();
    }
  }

  private static CompletableFuture<Integer> increments(
      Config<String> config, AtomicBoolean stop, int done) {
    if (stop.get()) {
      return CompletableFuture.completedFuture(done);
    }
    return config
        .updateAsync(now -> Integer.toString(Integer.parseInt(now) + 1))
        .thenCompose(value -> increments(config, stop, done + 1));
  }
}
