package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the recipes do while no server can be reached. */
@Tag("slow")
final class OutageTest {
  private static final Duration SOON = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofSeconds(50);

  @Test
  void waitThatFailsWithoutServers_namesTheServerAndItsError() throws IOException {
    String nobody = "127.0.0.1:" + freePort();
    try (QuorateClient client =
        QuorateClient.builder(nobody).requestTimeout(Duration.ofMillis(200)).build()) {
      while (!client.describeConnection().contains("refused")) {
        LockSupport.parkNanos(1_000_000);
      }
      waits(Quorate.on(client), SOON)
          .forEach(
              (what, wait) ->
                  assertThatThrownBy(wait)
                      .as(what)
                      .hasMessageContaining(nobody)
                      .hasMessageContaining("refused"));
    }
  }

  /** Calls of all recipes that wait for a server. */
  static Map<String, ThrowingCallable> waits(Quorate quorate, Duration timeout) {
    Map<String, ThrowingCallable> waits = new LinkedHashMap<>();
    waits.put("lock", () -> quorate.lock("/l").acquire(timeout));
    waits.put("write lock", () -> quorate.readWriteLock("/rw").writeLock().acquire(timeout));
    waits.put("locks", () -> quorate.lockAll("/a", "/b").acquire(timeout));
    waits.put("semaphore", () -> quorate.semaphore("/s", 2).acquire(timeout));
    waits.put("leader", () -> quorate.leader("/e", "me").start().await(timeout));
    waits.put("config", () -> quorate.config("/c", Codec.TEXT).start().await(timeout));
    waits.put("config tree", () -> quorate.configTree("/t").start().await(timeout));
    waits.put("tree cache", () -> quorate.treeCache("/tc").start().await(timeout));
    waits.put(
        "registration", () -> quorate.register("pay", Instance.at("h", 1)).start().await(timeout));
    waits.put(
        "discovery",
        () -> quorate.discover("pay").strategy(Strategy.leastOutstanding()).start().await(timeout));
    waits.put("member", () -> quorate.persistentNode("/m", Codec.TEXT, "x").start().await(timeout));
    waits.put("partitioner", () -> quorate.partitioner("/p", "me").start().await(timeout));
    waits.put("group", () -> quorate.group("/g", Codec.TEXT).start().awaitMembers(1, timeout));
    waits.put("latch", () -> quorate.countDownLatch("/cdl", 2).await(timeout));
    waits.put("barrier", () -> quorate.barrier("/b").await(timeout));
    waits.put("double barrier", () -> quorate.doubleBarrier("/db", 2).enter(timeout));
    waits.put("counter", () -> quorate.atomicLong("/n").incrementAndGet());
    return waits;
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Test
  void handlesAndClient_closeWithoutWaitingForTheEndOfTheSession() throws Exception {
    EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
    QuorateClient client =
        QuorateClient.builder(ensemble.connectString())
            .sessionTimeout(Duration.ofSeconds(60))
            .requestTimeout(Duration.ofSeconds(60))
            .build();
    Quorate quorate = Quorate.on(client);
    Map<String, AutoCloseable> handles = new LinkedHashMap<>();
    handles.put("lock", quorate.lock("/l").acquire(TIMEOUT));
    handles.put("locks", quorate.lockAll("/a", "/b").acquire(TIMEOUT));
    handles.put("permits", quorate.semaphore("/s", 2).acquire(TIMEOUT));
    var leader = quorate.leader("/e", "me").start();
    leader.await(TIMEOUT);
    handles.put("leader", leader);
    var partitioner = quorate.partitioner("/p", "me").start();
    partitioner.setItems(List.of("s0"));
    partitioner.await(TIMEOUT);
    handles.put("partitioner", partitioner);
    var registration = quorate.register("pay", Instance.at("h", 1)).start();
    registration.await(TIMEOUT);
    handles.put("registration", registration);
    var member = quorate.persistentNode("/m", Codec.TEXT, "x").start();
    member.await(TIMEOUT);
    handles.put("member", member);

    ensemble.close();

    for (Map.Entry<String, AutoCloseable> handle : handles.entrySet()) {
      handle.getValue().close();
      assertThat(client.sessionId()).as("session after close of %s", handle.getKey()).isNotZero();
    }
    boolean alive = !client.safeUntil().hasPassed();
    client.close();
    assertThat(alive).isTrue();
  }
}
