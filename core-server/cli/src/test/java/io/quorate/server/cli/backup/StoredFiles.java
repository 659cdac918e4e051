package io.quorate.server.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.node.RealClock;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A copy of the files that an older build wrote, and one server of this build for them. */
final class StoredFiles implements AutoCloseable {
  final Path folder;

  /** Why the server has stopped. */
  final List<Throwable> faults = new CopyOnWriteArrayList<>();

  /** The messages of the server for operators. */
  final List<String> notices = new CopyOnWriteArrayList<>();

  private QuorateServer server;

  StoredFiles(String format, Path folder) throws IOException {
    this.folder = folder;
    Path original = Path.of("src/test/resources/formats", format);
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = folder.resolve(original.relativize(file).toString());
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
  }

  String path(String name) {
    return folder.resolve(name).toString();
  }

  /** Starts the server on a data directory. */
  void start(String data) {
    start(data, false);
  }

  /**
   * Like {@link #start(String)}. After a restore, a server waits for its longest session timeout.
   */
  void start(String data, boolean isRestored) {
    int peerPort = FreePorts.find(1).get(0);
    ServerConfig config =
        ServerConfig.of(
            "server.id",
            1,
            "data.dir",
            folder.resolve(data),
            "ensemble.servers",
            "1@127.0.0.1:" + peerPort,
            "ensemble.founding.delay",
            "0s",
            "peer.port",
            peerPort,
            "client.port",
            0,
            "admin.port",
            0,
            "log.segment.bytes",
            "64KiB",
            "election.timeout",
            "500ms",
            "heartbeat.interval",
            "50ms",
            "session.timeout.min",
            "2s",
            "session.timeout.max",
            isRestored ? "3s" : "1m",
            "auth.users.file",
            folder.resolve("users"),
            "auth.admins",
            "user:admin");
    NodeObserver observer =
        new NodeObserver() {
          @Override
          public void notice(String text, boolean urgent) {
            notices.add(text);
          }
        };
    server =
        QuorateServer.start(
            config,
            new ServerOptions(
                (where, cause) -> faults.add(cause),
                new SimpleMeterRegistry(),
                observer,
                UnaryOperator.identity(),
                new RealClock(),
                true));
  }

  void awaitServing() {
    Await.until("the server to serve", () -> !faults.isEmpty() || server.status().serving());
    assertThat(faults).isEmpty();
  }

  private String address() {
    return "127.0.0.1:" + server.clientAddress().getPort();
  }

  QuorateClientBuilder client() {
    return QuorateClient.builder(address());
  }

  QuorateClient admin() {
    return client().tokenFile(folder.resolve("admin.token")).build();
  }

  /** Runs a command as the admin. Each word of the line is an argument. */
  CommandRun attempt(String line) {
    return CommandRun.of(address(), (line + " --token-file " + path("admin.token")).split(" ", -1));
  }

  /**
   * Like {@link #attempt} for a command that must succeed; returns its output with single blanks.
   */
  String run(String line) {
    CommandRun run = attempt(line);
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    return run.out().replaceAll(" +", " ");
  }

  @Override
  public void close() {
    if (server != null) {
      server.kill();
    }
  }
}
