package io.quorate.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ConnectionState;
import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.server.faults.FaultProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a session's ephemeral znodes are deleted once, when the session ends, and never before its
 * client knows of the loss.
 *
 * <p>Method: one client loses its servers in every possible way and records the times of its
 * events. Another client watches from outside, on the same clock.
 */
@QuorateEnsemble(servers = 3)
@Tag("slow")
class SessionsTest {
  /** Longer than a test, so it elapses only through {@link EmbeddedEnsemble#advance}. */
  private static final Duration LONG = Duration.ofSeconds(8);

  /** Elapses in real time. It is long enough to survive a short pause on a busy machine. */
  private static final Duration SHORT = Duration.ofSeconds(5);

  private final EmbeddedEnsemble ensemble;

  SessionsTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  @BeforeEach
  @AfterEach
  void repair() {
    for (int id : ensemble.ids()) {
      if (!ensemble.isRunning(id)) {
        ensemble.restart(id);
      }
    }
    ensemble.heal();
    ensemble.awaitServing();
  }

  /** Returns a client whose session expires through {@link EmbeddedEnsemble#advance}. */
  private QuorateClient holder() {
    return ensemble.client(ensemble.clientBuilder("holder").sessionTimeout(LONG));
  }

  /** Returns a client whose session expires while the test waits. */
  private QuorateClient holder(String connect) {
    return ensemble.client(
        QuorateClient.builder(connect)
            .clientName("holder")
            .sessionTimeout(SHORT)
            .requestTimeout(Duration.ofSeconds(20)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** An event and its arrival time on the ensemble's clock. */
  private record Seen(ZnodeEvent event, long nanos) {}

  /** Records all events of a client's persistent watches. */
  private final class Eye {
    private final QuorateClient client;
    private final List<Seen> seen = new CopyOnWriteArrayList<>();

    Eye(QuorateClient client, String... paths) throws InterruptedException {
      this.client = client;
      for (String path : paths) {
        client.watch(path, event -> seen.add(new Seen(event, ensemble.clock().nanoTime()))).await();
      }
    }

    List<Seen> of(String path) {
      return seen.stream().filter(one -> one.event().path().equals(path)).toList();
    }

    List<ZnodeEvent.Type> typesOf(String path) {
      return of(path).stream().map(one -> one.event().type()).toList();
    }

    boolean sawTheEndOf(String path) {
      return typesOf(path).contains(ZnodeEvent.Type.DELETED);
    }

    /** Waits until the events of all earlier changes have arrived. */
    void settle() throws InterruptedException {
      client.sync();
    }
  }

  // --- ephemerals --------------------------------------------------------------------------------

  @Test
  void ephemeralsOfASilentClient_vanishOnceAndNotBeforeItsDeadline() throws InterruptedException {
    String[] held = {"/silent-0", "/silent-1", "/silent-2"};
    QuorateClient holder = holder();
    for (String path : held) {
      holder.create(path, null, CreateMode.EPHEMERAL);
    }
    QuorateClient awake = holder();
    awake.create("/awake", null, CreateMode.EPHEMERAL);
    Eye eye = new Eye(ensemble.client("eye"), "/silent-0", "/silent-1", "/silent-2", "/awake");
    long session = holder.sessionId();

    try (Subscription thaw = ensemble.freeze(holder)) {
      assertThat(thaw).isNotNull();
      long safeUntilNanos = safeUntilNanos(holder);
      assertThat(safeUntilNanos).as("relies on its session").isNotEqualTo(Long.MIN_VALUE);
      ensemble.advance(LONG.plusSeconds(1));
      eye.settle();
      for (String path : held) {
        assertThat(eye.typesOf(path)).containsExactly(ZnodeEvent.Type.DELETED);
        assertThat(eye.of(path).get(0).nanos()).isGreaterThan(safeUntilNanos);
      }
      // All events have one zxid, because a session ends atomically.
      assertThat(eye.seen.stream().map(one -> one.event().zxid()).distinct()).hasSize(1);
    }

    ensemble.await("its next session", () -> holder.sessionId() != session);
    holder.create(held[0], null, CreateMode.EPHEMERAL);
    eye.settle();
    assertThat(eye.typesOf(held[0]))
        .containsExactly(ZnodeEvent.Type.DELETED, ZnodeEvent.Type.CREATED);
    assertThat(eye.typesOf(held[1])).containsExactly(ZnodeEvent.Type.DELETED);
    assertThat(eye.typesOf("/awake")).isEmpty();
  }

  @Test
  void ephemeralsOfAPingingClient_stayThroughALeaderChange() throws InterruptedException {
    QuorateClient pinging = holder();
    ZnodeStat created = pinging.create("/pinging", null, CreateMode.EPHEMERAL).stat();
    Eye eye = new Eye(ensemble.client("eye"), "/pinging");
    long session = pinging.sessionId();

    for (int round = 0; round < 2; round++) {
      String control = "/control-" + round;
      QuorateClient silent = holder();
      silent.create(control, null, CreateMode.EPHEMERAL);
      try (Subscription thaw = ensemble.freeze(silent)) {
        assertThat(thaw).isNotNull();
        if (round == 0) {
          ensemble.killLeader();
          ensemble.leader();
          ensemble.awaitServing();
        }
        // The next leader gives both sessions a full timeout, and another one to a client that must
        // reattach.
        ensemble.advance(LONG.multipliedBy(2).plusSeconds(1));
        assertThat(isGone(eye.client, control)).as("the control has ended").isTrue();
      }
    }
    eye.settle();
    // The watcher may have moved too and report that. The stat proves that it missed nothing.
    assertThat(eye.typesOf("/pinging")).doesNotContain(ZnodeEvent.Type.DELETED);
    assertThat(eye.client.exists("/pinging")).contains(created);
    assertThat(pinging.sessionId()).isEqualTo(session);
  }

  private static boolean isGone(QuorateClient client, String path) {
    return client.existsAsync(path, Consistency.LINEARIZABLE).join().isEmpty();
  }

  // --- moving ------------------------------------------------------------------------------------

  @Tag("smoke")
  @Test
  void sessionThatLosesItsServer_movesAndItsWritesHappenOnce() throws InterruptedException {
    QuorateClient holder = holder(ensemble.connectString());
    List<ConnectionState> states = new CopyOnWriteArrayList<>();
    holder.create("/count", null);
    ZnodeStat created = holder.create("/me", null, CreateMode.EPHEMERAL).stat();
    Eye eye = new Eye(ensemble.client("eye"), "/me");
    long session = holder.sessionId();
    holder.onStateChange(states::add);
    List<CompletableFuture<ZnodeStat>> sets = new ArrayList<>();

    // This includes the session's server and the leader.
    for (int id : ensemble.ids()) {
      for (int i = 0; i < 200; i++) {
        sets.add(holder.setAsync("/count", bytes(id + "-" + i)));
        if (i == 100) {
          ensemble.kill(id);
        }
      }
      holder.join(sets.get(sets.size() - 1));
      ensemble.restart(id);
      ensemble.awaitServing();
    }

    // The versions would reveal a write that was repeated or lost.
    int version = 0;
    for (CompletableFuture<ZnodeStat> set : sets) {
      assertThat(holder.join(set).version()).isEqualTo(++version);
    }
    assertThat(states).as("it lost its server").contains(ConnectionState.SUSPENDED);
    assertThat(states).doesNotContain(ConnectionState.LOST);
    assertThat(holder.sessionId()).isEqualTo(session);
    Znode count = eye.client.get("/count", Consistency.LINEARIZABLE);
    assertThat(count.stat().version()).isEqualTo(version);
    eye.settle();
    assertThat(eye.typesOf("/me")).doesNotContain(ZnodeEvent.Type.DELETED);
    assertThat(eye.client.exists("/me")).contains(created);
    ensemble.awaitEqualStates();
  }

  // --- LOST --------------------------------------------------------------------------------------

  @Test
  void clientCutOffFromEveryServer_knowsBeforeAnybodySeesItsEphemeralsVanish()
      throws InterruptedException, IOException {
    List<FaultProxy> proxies = new ArrayList<>();
    try {
      for (int id : ensemble.ids()) {
        proxies.add(new FaultProxy(ensemble.connectString(id)));
      }
      String connect = proxies.stream().map(FaultProxy::address).collect(Collectors.joining(","));
      lostBeforeTheEnd(
          holder(connect),
          ensemble.client("eye"),
          "cable",
          () -> proxies.forEach(FaultProxy::blackhole),
          () -> proxies.forEach(FaultProxy::heal));
    } finally {
      for (FaultProxy proxy : proxies) {
        proxy.close();
      }
    }
  }

  @Test
  void clientOfAnIsolatedFollower_knowsBeforeAnybodySeesItsEphemeralsVanish()
      throws InterruptedException {
    int leader = ensemble.leader();
    int isolated = ensemble.followers().get(0);
    lostBeforeTheEnd(
        holder(ensemble.connectString(isolated)),
        ensemble.clientOf(leader, "eye"),
        "follower",
        () -> ensemble.isolate(isolated),
        ensemble::heal);
  }

  @Test
  void clientOfAnIsolatedLeader_knowsBeforeAnybodySeesItsEphemeralsVanish()
      throws InterruptedException {
    int isolated = ensemble.leader();
    lostBeforeTheEnd(
        holder(ensemble.connectString(isolated)),
        ensemble.clientOf(ensemble.followers().get(0), "eye"),
        "leader",
        () -> ensemble.isolate(isolated),
        ensemble::heal);
  }

  /**
   * The client's safe deadline on the ensemble's clock, possibly a little early. Returns {@code
   * Long.MIN_VALUE} if the session is not safe.
   */
  private long safeUntilNanos(QuorateClient client) {
    long nowNanos = ensemble.clock().nanoTime();
    long remaining = client.safeUntil().remaining().toNanos();
    return remaining > 0 ? nowNanos + remaining : Long.MIN_VALUE;
  }

  private void lostBeforeTheEnd(
      QuorateClient holder, QuorateClient outside, String name, Runnable cut, Runnable heal)
      throws InterruptedException {
    String held = "/held-" + name;
    String config = "/config-" + name;
    holder.create(held, null, CreateMode.EPHEMERAL);
    outside.create(config, null);
    List<ZnodeEvent.Type> heard = new CopyOnWriteArrayList<>();
    holder.watch(config, event -> heard.add(event.type())).await();
    Eye eye = new Eye(outside, held);
    List<Long> lostSessions = new CopyOnWriteArrayList<>();
    holder.onSessionLost(loss -> lostSessions.add(loss.sessionId()));
    List<ConnectionState> states = new CopyOnWriteArrayList<>();
    holder.onStateChange(states::add);
    long session = holder.sessionId();

    long[] safeUntilNanos = {safeUntilNanos(holder)};
    assertThat(safeUntilNanos[0]).as("relies on its session").isNotEqualTo(Long.MIN_VALUE);
    cut.run();
    ensemble.await(
        "the end of " + held,
        () -> {
          safeUntilNanos[0] = Math.max(safeUntilNanos[0], safeUntilNanos(holder));
          return eye.sawTheEndOf(held);
        });

    long endNanos = eye.of(held).get(0).nanos();
    assertThat(endNanos - safeUntilNanos[0]).as("nanoseconds after the deadline").isPositive();
    ensemble.await(
        "the loss to be told",
        () -> states.contains(ConnectionState.LOST) && !lostSessions.isEmpty());
    assertThat(lostSessions).containsExactly(session);

    // The client opens its next session by itself, and reports that it may have missed changes.
    outside.set(config, bytes("changed meanwhile"));
    assertThat(heard).doesNotContain(ZnodeEvent.Type.DATA_CHANGED);
    heal.run();
    ensemble.await("a resync of its watch", () -> heard.contains(ZnodeEvent.Type.RESYNC));
    ensemble.await("to be connected", () -> holder.state() == ConnectionState.CONNECTED);
    assertThat(holder.sessionId()).isNotZero().isNotEqualTo(session);
    assertThat(holder.get(config).data()).isEqualTo(bytes("changed meanwhile"));
    outside.set(config, bytes("changed again"));
    ensemble.await("the watch to go on", () -> heard.contains(ZnodeEvent.Type.DATA_CHANGED));
    eye.settle();
    assertThat(eye.typesOf(held)).containsOnlyOnce(ZnodeEvent.Type.DELETED);
  }
}
