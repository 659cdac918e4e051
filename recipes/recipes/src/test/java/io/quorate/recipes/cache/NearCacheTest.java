package io.quorate.recipes.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.Json;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the cache returns the same values as the ensemble. Each test covers one known trap. */
@Tag("slow")
class NearCacheTest extends EnsembleFixture {
  private SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @BeforeEach
  void countAnew() {
    registry = new SimpleMeterRegistry();
  }

  private QuorateClient metered(String name) {
    return client(ensemble.clientBuilder(name).meters(registry));
  }

  private long reads() {
    return registry.find("quorate.client.requests").tag("op", "get").timers().stream()
        .mapToLong(Timer::count)
        .sum();
  }

  private QuorateClient writer(int values) throws InterruptedException {
    QuorateClient writer = client("writer");
    writer.create(ZnodePath.parent(path), null);
    writer.create(path, null);
    for (int i = 0; i < values; i++) {
      writer.create(path + "/" + i, bytes("v" + i));
    }
    return writer;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private NearCache<String> cache(QuorateClient client) {
    return Quorate.on(client).nearCache(path, Codec.TEXT).start();
  }

  private NearCache<String> bounded(int size) {
    return Quorate.on(client("reader")).nearCache(path, Codec.TEXT).maximumSize(size).start();
  }

  @Test
  void value_isLoadedOnce_andReplacedByTheEventOfAChange() throws InterruptedException {
    QuorateClient writer = writer(1);
    try (NearCache<String> cache = cache(metered("reader"))) {
      List<CompletableFuture<Optional<String>>> asked = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        asked.add(cache.getAsync("0"));
      }
      for (CompletableFuture<Optional<String>> each : asked) {
        assertThat(get(each)).contains("v0");
      }
      cache.get("0");
      assertThat(reads()).isEqualTo(1);

      writer.set(path + "/0", bytes("w"));

      await("the change", () -> cache.get("0").orElseThrow().equals("w"));
      assertThat(cache.get("0")).contains("w");
      assertThat(reads()).isEqualTo(1);

      String large = "x".repeat(100_000);
      writer.set(path + "/0", bytes(large));

      await("the large value", () -> cache.get("0").orElseThrow().equals(large));
      assertThat(reads()).isEqualTo(2);
    }
  }

  @Test
  @Tag("smoke")
  void ownWrites_areSeenAtOnce() throws InterruptedException {
    writer(1);
    QuorateClient client = client("reader");
    try (NearCache<String> cache = cache(client)) {
      for (int i = 0; i < 200; i++) {
        client.set(path + "/0", bytes("n" + i));
        assertThat(cache.get("0")).contains("n" + i);
      }
    }
  }

  @Test
  void w2_absence_isCached_untilItIsCreated() throws InterruptedException {
    QuorateClient writer = writer(0);
    try (NearCache<String> cache = cache(metered("reader"))) {
      assertThat(cache.get("x/y")).isEmpty();
      assertThat(cache.get("x/y")).isEmpty();
      assertThat(reads()).isEqualTo(1);

      writer.create(path + "/x", null);
      writer.create(path + "/x/y", bytes("1"));

      await("the creation", () -> cache.get("x/y").isPresent());
      writer.delete(path + "/x/y");
      await("the deletion", () -> cache.get("x/y").isEmpty());
    }
  }

  @Test
  void w3_w9_recreatedWhileDisconnected_andAfterExpiry_isLoadedAgain() throws InterruptedException {
    QuorateClient writer = writer(1);
    QuorateClient reader = client("reader");
    try (NearCache<String> cache = cache(reader)) {
      assertThat(cache.get("0")).contains("v0");
      try (Subscription frozen = ensemble.freeze(reader)) {
        assertThat(frozen).isNotNull();
        writer.delete(path + "/0");
        writer.create(path + "/0", bytes("anew"));
      }
      await("the new incarnation", () -> cache.get("0").orElseThrow().equals("anew"));

      ensemble.expireSession(reader);
      writer.set(path + "/0", bytes("late"));

      await("the new session", () -> cache.get("0").orElseThrow().equals("late"));
    }
  }

  @Test
  void w5_corruptValue_failsAndIsNotCached() throws InterruptedException {
    QuorateClient writer = writer(1);
    try (NearCache<Integer> cache =
        Quorate.on(client("reader")).nearCache(path, Json.of(Integer.class)).start()) {
      assertThatThrownBy(() -> cache.get("0")).isInstanceOf(CodecException.class);
      writer.set(path + "/0", bytes("7"));
      await(
          "a good value",
          () -> {
            try {
              return cache.get("0").orElseThrow() == 7;
            } catch (CodecException e) {
              return false;
            }
          });
    }
  }

  @Test
  void w8_d13_partition_servesStaleWithItsAge() throws InterruptedException {
    writer(1);
    int follower = ensemble.followers().get(0);
    QuorateClient reader =
        kept(
            ensemble.client(
                QuorateClient.builder(ensemble.connectString(follower))
                    .clientName("reader")
                    .sessionTimeout(SESSION)));
    try (NearCache<String> stale = cache(reader)) {
      stale.get("0");

      ensemble.isolate(follower);
      await("age", () -> stale.age().compareTo(SESSION.multipliedBy(2)) > 0);

      assertThat(stale.get("0")).contains("v0");
      ensemble.heal();
      await("freshness", () -> stale.age().compareTo(SESSION) < 0);
    }
  }

  @Test
  void size_isBounded() throws InterruptedException {
    writer(60);
    try (NearCache<String> cache = bounded(20)) {
      for (int i = 0; i < 60; i++) {
        assertThat(cache.get("" + i)).contains("v" + i);
      }
      assertThat(cache.size()).isBetween(1L, 20L);
    }
  }

  @Test
  void w15_readsAmongWrites_neverGoBack_andEndRight() throws InterruptedException {
    QuorateClient writer = writer(8);
    Random random = new Random(7);
    Map<String, Integer> newest = new HashMap<>();
    List<CompletableFuture<?>> writes = new ArrayList<>();
    try (NearCache<String> cache = bounded(5)) {
      for (int i = 0; i < 2_000; i++) {
        String key = "" + random.nextInt(8);
        if (random.nextInt(3) == 0) {
          writes.add(writer.setAsync(path + "/" + key, bytes("n" + i)));
        }
        String read = cache.get(key).orElseThrow();
        int number = read.startsWith("n") ? Integer.parseInt(read.substring(1)) : -1;
        assertThat(number).isGreaterThanOrEqualTo(newest.getOrDefault(key, -1));
        newest.put(key, number);
      }
      get(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
      for (int i = 0; i < 8; i++) {
        String key = "" + i;
        String last = new String(writer.get(path + "/" + key).data(), UTF_8);
        await("the last of " + key, () -> cache.get(key).orElseThrow().equals(last));
      }
    }
  }

  @Test
  void w16_entryIsReadAgainAfterTenMinutes_becauseNoEventTellsALostPermission()
      throws InterruptedException {
    writer(1);
    try (NearCache<String> cache = cache(metered("reader"))) {
      cache.get("0");
      assertThat(reads()).isEqualTo(1);

      ensemble.advance(Duration.ofMinutes(10));

      assertThat(cache.get("0")).contains("v0");
      assertThat(reads()).isEqualTo(2);
    }
  }

  @Test
  void w12_closedCache_saysSo_andBadKeysAreRefused() throws InterruptedException {
    writer(1);
    NearCache<String> cache = cache(client("reader"));
    cache.get("0");
    for (String key : List.of("", "/0", "a//b", "..")) {
      assertThatThrownBy(() -> cache.get(key))
          .as(key)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("'" + key + "'");
    }

    cache.close();
    cache.close();

    assertThat(cache.size()).isZero();
    assertThatThrownBy(() -> cache.get("0"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
  }
}
