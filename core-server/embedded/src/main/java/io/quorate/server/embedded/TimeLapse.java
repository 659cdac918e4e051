package io.quorate.server.embedded;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.server.node.Node;
import io.quorate.server.status.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Moves the clocks forward in short steps. After each step it waits until all servers and clients
 * have exchanged heartbeats, so that they do not miss each other. A client that does not answer is
 * not waited for again, and its session expires.
 */
final class TimeLapse {
  /**
   * Half of the time that a server counts at most towards the end of a session at once, and well
   * below the time after which a follower misses its leader.
   */
  private static final Duration STEP = Duration.ofMillis(50);

  /**
   * Used when all silent sessions have expired. Then only the time of the clients passes, and
   * recipes renew their grants less often than this.
   */
  private static final Duration LONG_STEP = Duration.ofSeconds(5);

  /** Time at the end in short steps, for periodic work of the servers such as expired znodes. */
  private static final Duration LAST_STEPS = Duration.ofSeconds(1);

  /** Longest real time for an answer. */
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(5);

  private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

  private final FakeClock clock;
  private final ServerClock serverClock;

  /** Servers that have served clients since the beginning. */
  private final List<EmbeddedServer> serving;

  private final List<QuorateClient> clients;

  /** Clients that did not answer. */
  private final Set<QuorateClient> silent;

  TimeLapse(
      FakeClock clock,
      ServerClock serverClock,
      List<EmbeddedServer> servers,
      EnsembleClients clients) {
    this.clock = clock;
    this.serverClock = serverClock;
    this.serving = new ArrayList<>(servers.stream().filter(EmbeddedServer::serves).toList());
    this.clients = clients.all;
    this.silent = new HashSet<>(clients.frozen);
  }

  /** Returns when the clients can see the results. */
  void pass(Duration duration) {
    Duration whileSessionsEnd = longestTimeout().plus(LAST_STEPS);
    Duration passed = Duration.ZERO;
    while (passed.compareTo(duration) < 0) {
      Duration left = duration.minus(passed);
      boolean inDetail = passed.compareTo(whileSessionsEnd) < 0 || left.compareTo(LAST_STEPS) <= 0;
      Duration step = inDetail ? shorter(STEP, left) : shorter(longStep(), left.minus(LAST_STEPS));
      if (inDetail) {
        serverClock.skip(step);
      }
      clock.skip(step);
      passed = passed.plus(step);
      if (inDetail) {
        awaitServers();
      }
      clients.forEach(this::awaitAnswer);
    }
    LockSupport.parkNanos(EmbeddedServer.DUE_INTERVAL.toNanos());
    awaitServers();
    // The answer comes after everything that the leader had appended before.
    clients.forEach(this::awaitSync);
  }

  private Duration longestTimeout() {
    return clients.stream()
        .map(QuorateClient::sessionTimeout)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  private Duration longStep() {
    return clients.stream()
        .map(client -> client.sessionTimeout().dividedBy(4))
        .reduce(LONG_STEP, TimeLapse::shorter);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /**
   * Waits for three turns: the servers send heartbeats, answer them, and read the answers. A server
   * reads its sockets before each turn.
   */
  private void awaitServers() {
    for (int turn = 0; turn < 3; turn++) {
      long now = serverClock.monotonicNanos();
      serving.forEach(server -> server.running().post(Node::tick));
      serving.removeIf(server -> !await(() -> hasSeen(server, now)));
    }
  }

  private static boolean hasSeen(EmbeddedServer server, long nanos) {
    NodeStatus status = server.status();
    return status != null && status.serving() && status.more().atNanos() - nanos >= 0;
  }

  private void awaitAnswer(QuorateClient client) {
    if (!await(() -> !lives(client) || wasAnswered(client))) {
      silent.add(client);
    }
  }

  private boolean lives(QuorateClient client) {
    return client.state() != ConnectionState.LOST && !silent.contains(client);
  }

  /** A client pings after a third of its timeout, and then has more than half of it left. */
  private static boolean wasAnswered(QuorateClient client) {
    return client.safeUntil().remaining().compareTo(client.sessionTimeout().dividedBy(2)) > 0;
  }

  private void awaitSync(QuorateClient client) {
    if (lives(client)) {
      await(client.syncAsync()::isDone);
    }
  }

  /** Returns whether the condition became true within {@link #WAIT_TIMEOUT}. */
  private static boolean await(BooleanSupplier condition) {
    long end = System.nanoTime() + WAIT_TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return true;
  }
}
