package io.quorate.server.embedded;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.zookeeper.ZooKeeperProtocol;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A server of the ensemble, which can be stopped and started again. Not thread-safe. */
final class EmbeddedServer {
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
                ZooKeeperProtocol::new,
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
