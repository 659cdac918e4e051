package io.quorate.samples.benchmark;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One contestant: a client library and its servers. The constants are in the order of the table
 * columns.
 */
enum Side {
  QUORATE("Quorate"),
  ZOOKEEPER("ZooKeeper"),
  CURATOR("Curator"),
  ZOOKEEPER_ON_QUORATE("ZooKeeper's client on Quorate"),
  QUORATE_TLS("Quorate with TLS"),
  ZOOKEEPER_TLS("ZooKeeper with TLS"),
  /** The least work for a replicated write: {@link LimitMain}. */
  LIMIT("limit");

  final String title;

  Side(String title) {
    this.title = title;
  }

  /** Returns whether the clients and the links between the servers use TLS. */
  boolean usesTls() {
    return this == QUORATE_TLS || this == ZOOKEEPER_TLS;
  }

  /** Returns the side whose servers this side uses. */
  Side servers() {
    return switch (this) {
      case CURATOR -> ZOOKEEPER;
      case ZOOKEEPER_ON_QUORATE -> QUORATE;
      default -> this;
    };
  }

  /** Returns the client library. It connects when it is first used. */
  Contender connect(List<String> servers) {
    return switch (this) {
      case ZOOKEEPER, ZOOKEEPER_ON_QUORATE, ZOOKEEPER_TLS -> new ZooKeeperContender(servers);
      case CURATOR -> new CuratorContender(servers);
      case QUORATE, QUORATE_TLS, LIMIT -> new QuorateContender(servers);
    };
  }

  /** Starts a JVM without the libraries of the other sides. */
  Process start(List<String> flags, List<String> program, Path log) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(flags);
    command.add(LOGGING);
    command.addAll(List.of("-cp", classPath()));
    command.addAll(program);
    return new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** Selects the benchmark's logging, which shows only warnings. */
  static final String LOGGING = "-Dlogback.configurationFile=logback.xml";

  String classPath() {
    return Arrays.stream(
            ManagementFactory.getRuntimeMXBean().getClassPath().split(File.pathSeparator, -1))
        .filter(this::mayUse)
        .collect(Collectors.joining(File.pathSeparator));
  }

  private boolean mayUse(String entry) {
    String normal = entry.replace('\\', '/');
    // ZooKeeper needs Netty on its class path even though it does not use it by default, so it gets
    // ours.
    if (this == QUORATE || this == QUORATE_TLS || this == LIMIT) {
      return !normal.contains("/org/apache/");
    }
    return !normal.contains("/quorate-") && !normal.contains("/protobuf-");
  }
}
