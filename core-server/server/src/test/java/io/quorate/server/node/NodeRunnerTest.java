package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.ReplicaConfigBuilder;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.file.FileStorage;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.storage.file.StorageOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One server in real time: three threads, real files, real fsync. */
@Timeout(60)
class NodeRunnerTest {
  private static final AtomicLong CONNECTIONS = new AtomicLong();

  @TempDir Path directory;

  private final CompletableFuture<Throwable> fault = new CompletableFuture<>();

  private final FaultHandler faults = (where, cause) -> fault.complete(cause);

  /** A server with a data directory; everything is closed together. */
  private final class Running implements AutoCloseable {
    private final RealDisk disk = RealDisk.open(directory);
    private final Storage storage;
    private final NodeRunner runner;
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

    /**
     * @param settings as for {@link ServerConfig#with}
     */
    Running(Object... settings) {
      SplittableRandom random = new SplittableRandom(1);
      storage = new FileStorage(disk, 1, StorageOptions.DEFAULT, text -> {});
      Membership alone = new Membership(0, List.of(new EnsembleMember(1, true, 0, "localhost", 0)));
      runner =
          new NodeRunner(
              loop,
              ServerConfig.of(settings),
              StateVersions.OF_THIS_BUILD,
              new ReplicaConfigBuilder(1, alone).build(),
              storage,
              new RealClock(),
              random::nextLong,
              faults,
              List.of());
      runner.start(new NoPeers(), null);
    }

    void awaitServing() {
      while (!runner.status().serving()) {
        Thread.onSpinWait();
      }
    }

    void kill() {
      runner.kill();
      closeStorage();
    }

    @Override
    public void close() {
      runner.close();
      closeStorage();
    }

    private void closeStorage() {
      loop.shutdownNow();
      storage.close();
      disk.close();
    }
  }

  /** A client that receives messages on the node thread, and awaits them on the test's thread. */
  private static class Client implements ClientConnection {
    private final long id = CONNECTIONS.incrementAndGet();
    private final BlockingQueue<ServerMessage> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Running server;

    Client(Running server) {
      this.server = server;
      server.loop.execute(() -> server.runner.opened(this));
    }

    void send(ClientMessage message) {
      server.loop.execute(() -> server.runner.received(this, message, 1));
    }

    <T extends ServerMessage> T next(Class<T> type) throws InterruptedException {
      ServerMessage message = received.poll(30, TimeUnit.SECONDS);
      assertThat(message).isInstanceOf(type);
      return type.cast(message);
    }

    @Override
    public long id() {
      return id;
    }

    @Override
    public String hostAddress() {
      return "127.0.0.1";
    }

    @Override
    public String remoteAddress() {
      return "test";
    }

    @Override
    public void send(ServerMessage message) {
      received.add(message);
    }

    @Override
    public void taken(int bytes) {}

    @Override
    public void flush() {}

    @Override
    public void close() {
      closed.complete(true);
    }
  }

  private static WriteOp sequential() {
    return new WriteOp.Create("/q-", new byte[100], CreateMode.PERSISTENT_SEQUENTIAL);
  }

  @Test
  void acknowledgedWrites_surviveACloseAndAKill() throws Exception {
    ServerMessage.SessionOpened opened;
    try (Running server = new Running("snapshot.every.commands", 400)) {
      server.awaitServing();
      Client client = new Client(server);
      client.send(new ClientMessage.OpenSession(60_000, "runner test"));
      opened = client.next(ServerMessage.SessionOpened.class);
      for (int i = 1; i <= 1_000; i++) {
        client.send(new ClientMessage.Write(i, i, i - 1, sequential()));
        client.next(ServerMessage.Response.class);
      }
    }
    Running killed = new Running();
    killed.awaitServing();
    Client second = new Client(killed);
    second.send(new ClientMessage.AttachSession(opened.sessionId(), opened.secret(), 0));
    second.next(ServerMessage.SessionAttached.class);
    second.send(new ClientMessage.Write(1, 1_001, 1_000, sequential()));
    ServerMessage.Response answer = second.next(ServerMessage.Response.class);
    assertThat(((OpResult.Created) answer.result()).path()).isEqualTo("/q-0000001000");
    killed.kill();
    assertThat(second.closed).isNotDone();

    try (Running again = new Running()) {
      again.awaitServing();
      Client third = new Client(again);
      third.send(new ClientMessage.AttachSession(opened.sessionId(), opened.secret(), 0));
      third.next(ServerMessage.SessionAttached.class);
      third.send(new ClientMessage.Write(1, 1_001, 1_000, sequential()));
      assertThat(third.next(ServerMessage.Response.class).result()).isEqualTo(answer.result());
      third.send(new ClientMessage.Read(2, new ReadOp.Children("/", "q-", 10_000), 0, true));
      OpResult.ChildNames names =
          (OpResult.ChildNames) third.next(ServerMessage.Response.class).result();
      assertThat(names.names())
          .filteredOn(name -> name.startsWith("q-"))
          .hasSize(1_001)
          .doesNotHaveDuplicates();
    }
    assertThat(fault).isNotDone();
  }

  @Test
  void closingServer_tellsItsClients() throws Exception {
    Client client;
    Client withoutSession;
    try (Running server = new Running()) {
      server.awaitServing();
      client = new Client(server);
      client.send(new ClientMessage.OpenSession(60_000, "runner test"));
      client.next(ServerMessage.SessionOpened.class);
      withoutSession = new Client(server);
      withoutSession.send(new ClientMessage.StatusQuery(1, OptionalInt.empty()));
      withoutSession.next(ServerMessage.Status.class);
    }

    for (Client each : List.of(client, withoutSession)) {
      assertThat(each.next(ServerMessage.Refused.class).code()).isEqualTo(ErrorCode.CLOSING);
      assertThat(each.closed).isCompletedWithValue(true);
    }
  }

  @Test
  void errorOnTheNodeThread_isFatalAndEndsItsTurns() throws Exception {
    try (Running server = new Running()) {
      server.awaitServing();
      Client broken =
          new Client(server) {
            @Override
            public void send(ServerMessage message) {
              throw new IllegalStateException("a transport must not throw");
            }
          };
      broken.send(new ClientMessage.StatusQuery(1, OptionalInt.empty()));

      assertThat(fault.get(30, TimeUnit.SECONDS)).hasMessage("a transport must not throw");
    }
  }
}
