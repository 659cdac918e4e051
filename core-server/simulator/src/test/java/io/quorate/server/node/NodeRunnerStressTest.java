package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.ReplicaConfigBuilder;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.sim.HistoryModel;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * Goal: a server that is closed or fails under load answers each request at most once and in order.
 * It acknowledges only durable writes and sends nothing after it has stopped. Method: real threads,
 * and in-memory storage that stalls and fails. Each round stops the server at a different moment.
 */
class NodeRunnerStressTest {
  private static final int ROUNDS = Boolean.getBoolean("quorate.long") ? 500 : 7;
  private static final int CLIENTS = 4;
  private static final int IN_FLIGHT = 8;

  private final SplittableRandom random = new SplittableRandom(4);

  /** What ends a round. */
  private enum End {
    CLOSE,
    KILL,
    STORAGE_FAILS
  }

  /** Sends the next write for each answer, on the node thread. */
  private static final class Client implements ClientConnection {
    private static final AtomicLong IDS = new AtomicLong();

    final long id = IDS.incrementAndGet();
    final Queue<ServerMessage> received = new ConcurrentLinkedQueue<>();
    private final NodeRunner runner;
    private final ScheduledExecutorService loop;
    private long sent;

    Client(NodeRunner runner, ScheduledExecutorService loop) {
      this.runner = runner;
      this.loop = loop;
    }

    void begin() {
      runner.opened(this);
      runner.received(this, new ClientMessage.OpenSession(60_000, "stress"), 1);
    }

    private void write() {
      sent++;
      long confirmed = Math.max(0, sent - IN_FLIGHT);
      WriteOp create = new WriteOp.Create("/" + id + "-" + sent, null, CreateMode.PERSISTENT);
      runner.received(this, new ClientMessage.Write(sent, sent, confirmed, create), 1);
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
      return "stress-" + id;
    }

    @Override
    public void send(ServerMessage message) {
      if (message instanceof ServerMessage.Refused refused
          && refused.code() == ErrorCode.NOT_SERVING) {
        // The request arrived before the server was leader.
        var unused = loop.schedule(this::begin, 1, TimeUnit.MILLISECONDS);
        return;
      }
      received.add(message);
      if (message instanceof ServerMessage.SessionOpened) {
        for (int i = 0; i < IN_FLIGHT; i++) {
          write();
        }
      } else if (message instanceof ServerMessage.Response) {
        write();
      }
    }

    @Override
    public void taken(int bytes) {}

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  @Test
  void serverThatEndsUnderLoad_keepsWhatItAnsweredAndThenIsSilent() throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      for (End end : End.values()) {
        endUnderLoad(end);
      }
    }
  }

  private void endUnderLoad(End end) throws InterruptedException {
    MemoryStorage disk = new MemoryStorage(new MemoryStorage.Shelf());
    disk.keepAllSnapshots(); // and so the whole log, which the checks read
    int failing = end == End.STORAGE_FAILS ? 20 + random.nextInt(400) : Integer.MAX_VALUE;
    int stalling = 1 + random.nextInt(20);
    AtomicInteger operations = new AtomicInteger();
    HookedStorage.Hook hook =
        operation -> {
          int number = operations.getAndIncrement();
          if (number >= failing) {
            throw new StorageException("made to fail");
          }
          if (number % stalling == 0) {
            LockSupport.parkNanos(100_000);
          }
        };
    Queue<Throwable> faults = new ConcurrentLinkedQueue<>();
    CountDownLatch failed = new CountDownLatch(1);
    ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    NodeRunner runner =
        new NodeRunner(
            loop,
            ServerConfig.of("snapshot.every.commands", 100),
            StateVersions.OF_THIS_BUILD,
            new ReplicaConfigBuilder(
                    1, new Membership(0, List.of(new EnsembleMember(1, true, 0, "localhost", 0))))
                .build(),
            HookedStorage.over(disk, hook),
            new RealClock(),
            random.split()::nextLong,
            (where, cause) -> {
              faults.add(cause);
              failed.countDown();
            },
            List.of());
    runner.start(new NoPeers(), null);
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      Client client = new Client(runner, loop);
      clients.add(client);
      loop.execute(client::begin);
    }
    if (end == End.STORAGE_FAILS) {
      assertThat(failed.await(20, TimeUnit.SECONDS)).as("told of the fault").isTrue();
      runner.kill();
    } else {
      LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(40)));
      if (end == End.CLOSE) {
        runner.close();
      } else {
        runner.kill();
      }
    }
    List<Integer> heard = clients.stream().map(client -> client.received.size()).toList();
    disk.crash();
    StateMachine state = replay(disk);
    for (Client client : clients) {
      check(client, state, end);
    }
    loop.shutdown();
    assertThat(loop.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
    assertThat(clients.stream().map(client -> client.received.size()).toList()).isEqualTo(heard);
    if (end != End.STORAGE_FAILS) {
      assertThat(faults).isEmpty();
    }
  }

  private static StateMachine replay(MemoryStorage disk) {
    StateMachine state = new StateMachine();
    for (HistoryModel.Step step :
        HistoryModel.steps(disk.read(disk.recover().log().baseZxid(), Integer.MAX_VALUE))) {
      if (step.command() != null) {
        state.apply(step.zxid(), step.timeMillis(), step.command());
      } else {
        state.advance(step.zxid(), step.timeMillis());
      }
    }
    return state;
  }

  private static void check(Client client, StateMachine state, End end) {
    List<ServerMessage> received = new ArrayList<>(client.received);
    long answered = 0;
    for (int i = 0; i < received.size(); i++) {
      ServerMessage message = received.get(i);
      if (message instanceof ServerMessage.Response response) {
        assertThat(response.xid()).isEqualTo(++answered);
        assertThat(response.result()).isInstanceOf(OpResult.Created.class);
        String path = ((OpResult.Created) response.result()).path();
        assertThat(state.read(new ReadOp.Exists(path)))
            .as("acknowledged %s", path)
            .isEqualTo(new OpResult.Existence(((OpResult.Created) response.result()).stat()));
      } else if (message instanceof ServerMessage.Refused refused) {
        assertThat(refused.code()).isEqualTo(ErrorCode.CLOSING);
        assertThat(end).isEqualTo(End.CLOSE);
        assertThat(i).as("place of the last word").isEqualTo(received.size() - 1);
      }
    }
  }
}
