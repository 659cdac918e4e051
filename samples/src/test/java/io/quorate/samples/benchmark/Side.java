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
 * What is compared: a client library and the servers that it uses. In the order of the tables'
 * columns.
 */
enum Side {
  QUORATE("Quorate"),
  ZOOKEEPER("ZooKeeper"),
  CURATOR("Curator"),
  ZOOKEEPER_ON_QUORATE("ZooKeeper's client on Quorate"),
  /** The least work for a replicated write: {@link LimitMain}. */
  LIMIT("limit");

  final String title;

  Side(String title) {
    this.title = title;
  }

  /** Returns the side that has the servers of this one. */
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
      case ZOOKEEPER, ZOOKEEPER_ON_QUORATE -> new ZooKeeperContender(servers);
      case CURATOR -> new CuratorContender(servers);
      case QUORATE, LIMIT -> new QuorateContender(servers);
    };
  }

  /** Starts a JVM without the libraries of the other sides. */
  Process start(List<String> flags, List<String> program, Path log) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(flags);
    command.add("-Dlogback.configurationFile=logback.xml"); // of the samples: warnings only
    command.addAll(List.of("-cp", classPath()));
    command.addAll(program);
    return new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  String classPath() {
    return Arrays.stream(
            ManagementFactory.getRuntimeMXBean().getClassPath().split(File.pathSeparator, -1))
        .filter(this::mayUse)
        .collect(Collectors.joining(File.pathSeparator));
  }

  private boolean mayUse(String entry) {
    String normal = entry.replace('\\', '/');
    // ZooKeeper wants to see a Netty, though by default it uses none: ours is there for that.
    if (this == QUORATE || this == LIMIT) {
      return !normal.contains("/org/apache/");
    }
    return !normal.contains("/quorate-") && !normal.contains("/protobuf-");
  }
}
