package io.quorate.server.cli.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.storage.StorageException;
import io.quorate.server.zookeeper.config.ZooKeeperMembers;
import io.quorate.server.zookeeper.standby.Standby;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Connects a {@link Standby} with the process of {@code quorate server}. */
record StandbyHost(CliContext context, ServerSource source) implements Standby.Host {
  private static final Duration SERVING_TIMEOUT = Duration.ofSeconds(10);

  @Override
  public void info(String text) {
    new ServerOutput(context).info(text);
  }

  @Override
  public void warning(String text) {
    new ServerOutput(context).warning(text);
  }

  @Override
  public boolean stops() {
    return context.stop().isRequested();
  }

  @Override
  public ZooKeeperMembers readMembers() throws IOException {
    return source.find(context.environment(), Map.of()).members();
  }

  /** Loading the classes of a server takes longer than the rest of a takeover. */
  @Override
  public void warmUp() throws InterruptedException {
    try {
      Path directory = Files.createTempDirectory("quorate-rehearsal");
      try {
        withoutLog(directory);
      } finally {
        Directories.delete(directory);
      }

    } catch (IOException | UncheckedIOException | StorageException | QuorateException e) {
      failed("the empty server", e);
    }
  }

  private void failed(String where, Throwable cause) {
    warning("rehearsal: the takeover will be slower, because " + where + " has failed: " + cause);
  }

  /** An operator would take the election of the empty server for the takeover. */
  private void withoutLog(Path directory) throws InterruptedException {
    Logger log = (Logger) LoggerFactory.getLogger("io.quorate");
    synchronized (StandbyHost.class) {
      Level level = log.getLevel();
      log.setLevel(Level.OFF);
      try {
        runEmptyServer(directory);
      } finally {
        log.setLevel(level);
      }
    }
  }

  private void runEmptyServer(Path directory) throws InterruptedException {
    ServerConfig empty =
        ServerConfig.of(
            "data.dir", directory,
            "ensemble.servers", List.of(new PeerAddress(1, new HostPort("127.0.0.1", 0))),
            "ensemble.founding.delay", Duration.ZERO,
            "storage.disk.reserve", 0,
            "peer.port", 0,
            "client.port", 0,
            "admin.port", 0);
    try (QuorateServer server =
            QuorateServer.start(empty, ServerOptions.of(this::failed, ProcessMeters.registry()));
        QuorateClient client =
            QuorateClient.builder("127.0.0.1:" + server.clientAddress().getPort())
                .requestTimeout(SERVING_TIMEOUT)
                .build()) {
      client.create("/rehearsal", null);
    }
  }
}
