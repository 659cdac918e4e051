package io.quorate.server.embedded;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A server of the ensemble, which can be stopped and started again. Not thread-safe. */
final class EmbeddedServer {
  /** Interval at which the servers look for expired znodes. */
  static final Duration DUE_INTERVAL = Duration.ofMillis(20);

  /** The settings that differ from those in production, so that tests wait less. */
  static final ServerConfig DEFAULTS =
      ServerConfig.of(
          "admin.port", "off",
          "election.timeout", "250ms",
          "ensemble.founding.delay", "0s",
          "heartbeat.interval", "40ms",
          "session.timeout.min", EmbeddedEnsemble.SESSION_TIMEOUT_MIN,
          "sweep.due.interval", DUE_INTERVAL);

  private static final int ANSWER_SECONDS_MAX = 5;

  private final ServerConfig config;
  private final boolean fsync;
  private final NodeClock clock;
  private final BiFunction<ServerConfig, ServerOptions, QuorateServer> starter;
  private @Nullable QuorateServer running;

  /** Why the server has stopped itself. Written by one of its threads. */
  private volatile @Nullable String fault;

  EmbeddedServer(
      ServerConfig config,
      boolean fsync,
      NodeClock clock,
      BiFunction<ServerConfig, ServerOptions, QuorateServer> starter) {
    this.config = config;
    this.fsync = fsync;
    this.clock = clock;
    this.starter = starter;
  }

  int id() {
    return config.serverId();
  }

  boolean isObserver() {
    return config.self().observer();
  }

  String clientAddress() {
    return config.client().bind() + ":" + config.client().port();
  }

  URI httpUri() {
    return URI.create(
        (config.tls().clientMode() == Need.OFF ? "http://" : "https://") + clientAddress());
  }

  InetSocketAddress dnsAddress() {
    if (!config.dns().isOn()) {
      throw new IllegalStateException(
          "DNS is off. Name the services that it shows in the setting dns.services.");
    }
    return new InetSocketAddress(config.dns().bind(), config.dns().port());
  }

  boolean isRunning() {
    return running != null;
  }

  /** Returns the running server, or throws {@link IllegalStateException}. */
  QuorateServer running() {
    QuorateServer server = running;
    if (server == null) {
      throw new IllegalStateException("server " + id() + " does not run: restart(id) starts it");
    }
    return server;
  }

  void start() {
    fault = null;
    // A fault must not end the JVM of the tests. The next wait for this server reports it.
    FaultHandler faults = (where, cause) -> fault = where + ": " + cause;
    running =
        starter.apply(
            config,
            new ServerOptions(
                faults,
                new SimpleMeterRegistry(),
                new NodeObserver() {},
                fsync ? UnaryOperator.identity() : UnsyncedDisk::new,
                clock,
                true));
  }

  void kill() {
    running().kill();
    running = null;
  }

  void close() {
    QuorateServer server = running;
    running = null;
    if (server != null) {
      server.close();
    }
  }

  @Nullable NodeStatus status() {
    QuorateServer server = running;
    return server == null || fault != null ? null : server.status();
  }

  boolean serves() {
    NodeStatus status = status();
    return status != null && status.serving();
  }

  boolean leads() {
    NodeStatus status = status();
    return status != null && status.leads();
  }

  long appliedZxid() {
    NodeStatus status = status();
    return status == null ? 0 : status.appliedZxid();
  }

  /** Asks this server, which must lead, to end a session. Returns whether it had ended before. */
  boolean expire(long sessionId) {
    QuorateServer leader = running();
    // The id is the zxid of the opening. A client can know it before the leader has applied it.
    if (leader.status().appliedZxid() < sessionId) {
      return false;
    }
    CompletableFuture<Boolean> open = new CompletableFuture<>();
    leader.post(
        node -> {
          open.complete(node.isSessionOpen(sessionId));
          node.expireSession(sessionId);
        });
    // A server that does not answer has ended, and its sessions are not open there.
    return !open.completeOnTimeout(false, ANSWER_SECONDS_MAX, TimeUnit.SECONDS).join();
  }

  /** Describes the state of the server for messages. */
  String describe() {
    String found = fault;
    NodeStatus status = status();
    if (found != null) {
      return "server " + id() + " stopped itself (" + found + ")";
    }
    if (status == null) {
      return "server " + id() + " is down";
    }
    return "server %d is %s in epoch %d, %s, applied 0x%x, digest %016x"
        .formatted(
            id(),
            status.replica().role().name().toLowerCase(Locale.ROOT),
            status.replica().epoch(),
            status.serving() ? "serving" : "not serving",
            status.appliedZxid(),
            status.digest());
  }
}
