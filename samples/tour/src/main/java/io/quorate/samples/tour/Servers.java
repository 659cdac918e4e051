package io.quorate.samples.tour;

import io.quorate.client.internal.BuilderSpi;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.cli.launcher.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The ensemble of the tour: three server processes. */
final class Servers {
  private static final int SERVERS = 3;
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(5);

  private final Path directory;
  private final Ports ports;
  private final List<ServerProcess> processes = new ArrayList<>();
  private final Set<Integer> killed = new HashSet<>();

  /** Starts the servers. */
  Servers(Path directory, Ports ports, Duration sessionTimeout) throws IOException {
    this.directory = directory;
    this.ports = ports;
    for (int id = 1; id <= SERVERS; id++) {
      ServerProcess.configure(
          home(id),
          id,
          ServerProcess.onLoopback(ofAll(ports::peer)),
          ServerProcess.onLoopback(ofAll(ports::client)),
          "admin.port = off\nsession.timeout.min = " + sessionTimeout.toSeconds() + "s");
      processes.add(start(id));
    }
  }

  private Path home(int id) {
    return directory.resolve("server-" + id);
  }

  private static List<Integer> ofAll(IntUnaryOperator port) {
    return IntStream.rangeClosed(1, SERVERS).map(port).boxed().toList();
  }

  private ServerProcess start(int id) {
    try {
      return ServerProcess.start(home(id), ServerProcess.program(ChildProcess.JVM_OPTIONS));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start server " + port(id), e);
    }
  }

  /** Kills a server with SIGKILL. */
  synchronized void kill(int id) throws InterruptedException {
    killed.add(id);
    processes.get(id - 1).awaitEnd(Duration.ZERO);
  }

  /** Starts a killed server again with its data. */
  synchronized void startAgain(int id) {
    processes.set(id - 1, start(id));
    killed.remove(id);
  }

  String connectString() {
    return IntStream.rangeClosed(1, SERVERS)
        .mapToObj(this::address)
        .collect(Collectors.joining(","));
  }

  private String address(int id) {
    return "127.0.0.1:" + ports.client(id);
  }

  int port(int id) {
    return ports.client(id);
  }

  /** Returns the id of the leader; null if no server knows it. */
  @Nullable Integer leader() {
    for (ServerStatus status : statuses()) {
      if (status.serving() && status.role().equals("leader")) {
        return status.serverId();
      }
    }
    return null;
  }

  /**
   * Returns the roles of the servers when all serve clients and have equal states; null before.
   *
   * @throws TourFailure if the states of two servers differ at the same zxid
   */
  @Nullable String agreement() {
    List<ServerStatus> all = statuses();
    if (all.size() < SERVERS || !all.stream().allMatch(ServerStatus::serving)) {
      return null;
    }
    if (all.stream().map(ServerStatus::appliedZxid).distinct().count() > 1) {
      return null;
    }
    if (all.stream().map(ServerStatus::digest).distinct().count() > 1) {
      throw new TourFailure("the servers have different states at the same zxid: " + all);
    }
    return all.stream()
        .map(status -> ports.client(status.serverId()) + " " + status.role())
        .collect(Collectors.joining(", "));
  }

  /** Returns the status of each server that answers. */
  private List<ServerStatus> statuses() {
    List<ServerStatus> all = new ArrayList<>();
    for (int id = 1; id <= SERVERS; id++) {
      try {
        all.add(BuilderSpi.statusAsync(address(id), STATUS_LIMIT).get());
      } catch (ExecutionException e) {
        continue; // it does not run or has not started yet
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return List.of();
      }
    }
    return all;
  }

  /** Fails the tour if a server has ended without {@link #kill}. */
  synchronized void requireRunning() {
    for (int id = 1; id <= SERVERS; id++) {
      if (!killed.contains(id) && !processes.get(id - 1).process().isAlive()) {
        throw new TourFailure("server " + port(id) + " ended by itself; see its log");
      }
    }
  }
}
