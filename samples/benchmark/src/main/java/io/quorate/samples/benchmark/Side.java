package io.quorate.samples.benchmark;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One contestant: a client library and its servers. The constants are in the order of the table
 * columns.
 */
enum Side {
  QUORATE("Quorate"),
  ZOOKEEPER("ZooKeeper"),
  CURATOR("Curator"),
  KAZOO("kazoo"),
  ETCD("etcd"),
  /** One Redis without replica, sync or delay. */
  REDISSON("Redisson"),
  RABBITMQ("RabbitMQ"),
  /** One PostgreSQL without a replica. */
  DB_SCHEDULER("db-scheduler"),
  /** Servers of its own, which never get the many znodes. */
  QUORATE_EMPTY("Quorate with an empty tree"),
  ZOOKEEPER_ON_QUORATE("ZooKeeper's client on Quorate"),
  HTTP("HTTP on Quorate"),
  QUORATE_TLS("Quorate with TLS"),
  ZOOKEEPER_TLS("ZooKeeper with TLS"),
  ZOOKEEPER_ON_QUORATE_TLS("ZooKeeper's client on Quorate with TLS"),
  /** The least work for a replicated write: {@link LimitMain}. */
  LIMIT("limit");

  private static final Pattern OF_JETCD =
      Pattern.compile("/(io/(etcd|grpc|vertx|perfmark)|dev/failsafe|com/google/api)/");

  private static final Pattern OF_REDISSON =
      Pattern.compile("/(org/redisson|io/(projectreactor|reactivex)|com/esotericsoftware)/");

  final String title;

  Side(String title) {
    this.title = title;
  }

  /** Returns whether the clients and the links between the servers use TLS. */
  boolean usesTls() {
    return servers() == QUORATE_TLS || this == ZOOKEEPER_TLS;
  }

  /** Returns the side whose servers this side uses. */
  Side servers() {
    return switch (this) {
      case CURATOR, KAZOO -> ZOOKEEPER;
      case ZOOKEEPER_ON_QUORATE, HTTP -> QUORATE;
      case ZOOKEEPER_ON_QUORATE_TLS -> QUORATE_TLS;
      default -> this;
    };
  }

  /** Returns the client library. It connects when it is first used. */
  Coordinator connect(List<String> servers) {
    return switch (this) {
      case ZOOKEEPER, KAZOO, ZOOKEEPER_ON_QUORATE, ZOOKEEPER_TLS, ZOOKEEPER_ON_QUORATE_TLS ->
          new ZooKeeperContender(servers);
      case CURATOR -> new CuratorContender(servers);
      case REDISSON -> new RedissonCoordinator(servers);
      case RABBITMQ -> new RabbitQueueSide.Library(servers);
      case DB_SCHEDULER -> new SchedulerQueueSide.Library(servers);
      case HTTP -> new HttpCoordinator(servers);
      case ETCD -> new EtcdCoordinator(servers);
      case QUORATE, QUORATE_EMPTY, QUORATE_TLS, LIMIT -> new QuorateContender(servers);
    };
  }

  /** Asks the server with this address for clients whether it leads. */
  boolean isLeader(String address) throws IOException {
    return switch (this) {
      case ETCD -> Etcd.isLeader(address);
      case RABBITMQ -> false; // each queue has its own leader
      default -> RawConnection.isLeader(address);
    };
  }

  /**
   * Returns the single servers, with the leader last. A write at the leader needs fewer messages,
   * so a library that chose its server at random would make the ratios random too.
   */
  List<String> followersFirst(String connectString) throws IOException {
    List<String> servers = List.of(connectString.split(",", -1));
    List<String> sorted = new ArrayList<>(servers);
    for (String server : servers) {
      if (servers.size() > 1 && isLeader(server)) {
        sorted.remove(server);
        sorted.add(server);
      }
    }
    return sorted;
  }

  /** Starts a JVM without the libraries of the other sides. */
  Process start(Setup setup, List<String> flags, List<String> program, Path log)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(flags);
    command.add(LOGGING);
    command.addAll(List.of("-cp", classPath(setup)));
    command.addAll(program);
    return new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** Selects the benchmark's logging, which shows only warnings. */
  static final String LOGGING = "-Dlogback.configurationFile=logback.xml";

  String classPath(Setup setup) {
    String all = ManagementFactory.getRuntimeMXBean().getClassPath();
    return Stream.concat(
            setup.probes().map(Path::toString).stream(),
            Arrays.stream(all.split(File.pathSeparator, -1)).filter(this::mayUse))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private boolean mayUse(String entry) {
    String normal = entry.replace(File.separatorChar, '/');
    if (OF_JETCD.matcher(normal).find()) {
      return this == ETCD;
    }
    if (OF_REDISSON.matcher(normal).find()) {
      return this == REDISSON;
    }
    // All sides get our Netty. ZooKeeper needs it even though it does not use it by default.
    return switch (this) {
      case QUORATE, QUORATE_EMPTY, QUORATE_TLS, HTTP, LIMIT -> !normal.contains("/org/apache/");
      case ETCD, REDISSON -> !normal.contains("/org/apache/") && !normal.contains("/quorate-");
      default -> !normal.contains("/quorate-") && !normal.contains("/protobuf-");
    };
  }
}
