package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.storage.Disk;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * An ensemble for tests of the servers themselves. The servers sync their files as in production.
 * The fixture records how they are synchronized, and fails the test if one stops itself.
 */
abstract class ServerFixture {
  static final int VOTERS = 3;
  static final Duration ELECTION_TIMEOUT = Duration.ofMillis(600);

  /** For tests that need the same leader throughout, even if a busy machine pauses it. */
  static final Duration STEADY_ELECTION_TIMEOUT = Duration.ofSeconds(3);

  /**
   * A segment holds 512 small entries. With one snapshot about every 200 of them, a server that was
   * away for thousands needs a snapshot.
   */
  static final String[] SHORT_LOG = {
    "log.segment.bytes", "64KiB",
    "log.kept.bytes", "0B",
    "snapshot.every.commands", "200",
    "snapshots.kept", "1",
  };

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

  /** The method that the leader chose to synchronize a peer. */
  private record Way(int peer, SyncPlan plan) {}

  /** A leader read a piece of a snapshot for another server. */
  record Piece(long offset, int bytes) {}

  @TempDir private Path directory;
  EmbeddedEnsemble ensemble;

  /** Why servers stopped themselves. A test removes the faults that it has caused. */
  final List<String> faults = new CopyOnWriteArrayList<>();

  private final List<Way> ways = new CopyOnWriteArrayList<>();
  private final List<Piece> pieces = new CopyOnWriteArrayList<>();
  private final List<Integer> statesLoaded = new CopyOnWriteArrayList<>();

  // --- starting and ending -----------------------------------------------------------------------

  /** Starts three voting servers. Settings are names and values in turn. */
  final void start(int observers, String... settings) {
    start(ELECTION_TIMEOUT, observers, settings);
  }

  /** Starts servers with {@link #STEADY_ELECTION_TIMEOUT}. */
  final void startSteady(int observers, String... settings) {
    start(STEADY_ELECTION_TIMEOUT, observers, settings);
  }

  private void start(Duration electionTimeout, int observers, String... settings) {
    EmbeddedEnsemble.Builder builder =
        EmbeddedEnsemble.builder()
            .servers(VOTERS)
            .observers(observers)
            .directory(directory)
            .fsync(true)
            .setting("session.timeout.min", 3 * electionTimeout.toMillis() + "ms")
            .setting("election.timeout", electionTimeout.toMillis() + "ms")
            .setting("heartbeat.interval", "50ms")
            .setting("peer.secret", "the secret of all servers")
            .starter(this::startServer);
    for (int i = 0; i < settings.length; i += 2) {
      builder.setting(settings[i], settings[i + 1]);
    }
    ensemble = builder.start();
  }

  QuorateServer startServer(ServerConfig config, ServerOptions options) {
    int id = config.serverId();
    return QuorateServer.start(
        config,
        new ServerOptions(
            (where, cause) -> {
              faults.add("server " + id + ": " + where + ": " + cause);
              options.faults().fatal(where, cause);
            },
            options.meters(),
            observer(id),
            disk -> disk(id, disk),
            options.clock(),
            options.needsAdminPort()));
  }

  /** Returns the disk that a server uses instead of the given one. */
  Disk disk(int id, Disk disk) {
    return disk;
  }

  /** Returns the observer for a server. It is called on the server's threads. */
  NodeObserver observer(int id) {
    return new NodeObserver() {
      @Override
      public void synced(int peer, SyncPlan plan) {
        ways.add(new Way(peer, plan));
      }

      @Override
      public void stored(Effect.Storage effect, @Nullable Input completion) {
        if (completion instanceof Input.SnapshotChunkRead read && read.bytes() != null) {
          pieces.add(new Piece(read.offset(), read.bytes().length));
        }
      }

      @Override
      public void stateLoaded(long zxid, long digest) {
        statesLoaded.add(id);
      }
    };
  }

  @AfterEach
  final void closeEnsemble() {
    if (ensemble != null) {
      ensemble.close();
    }
    assertThat(faults).as("faults that no test asked for").isEmpty();
  }

  final Path dataDir(int id) {
    return directory.resolve("server-" + id);
  }

  // --- clients -----------------------------------------------------------------------------------

  /** Creates a client of all servers. */
  final QuorateClient client() {
    return client(ensemble.connectString());
  }

  /** Creates a client of one server. */
  final QuorateClient clientOf(int id) {
    return client(ensemble.connectString(id));
  }

  private QuorateClient client(String connect) {
    return ensemble.client(
        ensemble.clients().builder(connect, "test").requestTimeout(REQUEST_TIMEOUT));
  }

  // --- roles -------------------------------------------------------------------------------------

  final NodeStatus status(int id) {
    return ensemble.server(id).running().status();
  }

  final int follower() {
    return ensemble.followers().get(0);
  }

  /** Returns the voter that is neither of the two. */
  static int third(int one, int other) {
    return 1 + 2 + 3 - one - other;
  }

  /** Waits until another server leads, and returns its id. */
  final int leaderAfter(int former) {
    ensemble.await("a leader other than server " + former, () -> ensemble.leader() != former);
    return ensemble.leader();
  }

  /** Waits for an effect that needs this leader. Returns false if it stops leading first. */
  final boolean awaitWhileLeads(int leader, String what, BooleanSupplier effect) {
    ensemble.await(what, () -> effect.getAsBoolean() || !status(leader).leads());
    return effect.getAsBoolean();
  }

  /**
   * Fails if a server becomes leader within three election timeouts. The test also needs a control
   * which shows that an election would otherwise have succeeded.
   */
  final void assertNobodyLeads() {
    List<Integer> running = ensemble.ids().stream().filter(ensemble::isRunning).toList();
    ensemble.await("the leader to step down", () -> running.stream().noneMatch(this::leads));
    long end = System.nanoTime() + 3 * ELECTION_TIMEOUT.toNanos();
    Await.until(
        "the time to be over",
        () -> {
          assertThat(running).noneMatch(this::leads);
          return System.nanoTime() - end > 0;
        });
  }

  private boolean leads(int id) {
    return status(id).leads();
  }

  // --- synchronization ---------------------------------------------------------------------------

  /** Waits until the leader's log begins after that entry. */
  final void awaitPurgedBeyond(long zxid) throws InterruptedException {
    int leader = ensemble.leader();
    Path log = dataDir(leader);
    Await.until("the leader's log no longer reaches back", () -> oldestSegment(log) > zxid);
    // The leader learns of the purge when its storage completes it. This write completes after
    // that.
    long after = clientOf(leader).create("/purged", null).stat().czxid();
    ensemble.await(
        "a write at the leader after the purge",
        () -> status(leader).replica().durableZxid() >= after);
  }

  /** A segment is named after the position that it follows. */
  private static long oldestSegment(Path dataDir) {
    try (Stream<Path> files = Files.walk(dataDir)) {
      return files
          .map(path -> String.valueOf(path.getFileName()))
          .filter(name -> name.matches("log-[0-9a-f]{16}\\.seg"))
          .mapToLong(name -> Long.parseLong(name, 4, 20, 16))
          .min()
          .orElse(0);
    } catch (IOException | UncheckedIOException e) {
      return 0; // a file was deleted meanwhile
    }
  }

  /** Forgets how servers were synchronized so far. */
  final void forget() {
    ways.clear();
    statesLoaded.clear();
  }

  /** Returns the first synchronization plan for a server since {@link #forget}, or null. */
  final @Nullable SyncPlan firstWay(int peer) {
    return ways.stream().filter(way -> way.peer() == peer).map(Way::plan).findFirst().orElse(null);
  }

  /** Returns whether a server replaced its state by a snapshot since {@link #forget}. */
  final boolean loadedState(int id) {
    return statesLoaded.contains(id);
  }

  /** Returns all pieces of snapshots that leaders read for other servers, in order. */
  final List<Piece> pieces() {
    return List.copyOf(pieces);
  }
}
