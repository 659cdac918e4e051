package io.quorate.server.adversary;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.node.RealClock;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.transport.Await;
import io.quorate.server.transport.LiveHeap;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: the memory and the work that a request causes are bounded by its size and by the budget.
 *
 * <p>Method: each of the {@link Attacks} runs against a new server in this JVM. The measure of work
 * is the memory that the node thread allocates, which does not depend on the speed of the machine.
 * The retained heap is measured after a full garbage collection.
 */
@Tag("slow")
class AdversaryTest {
  private static final long MIB = 1 << 20;
  private static final long BUDGET_BYTES = 16 * MIB;

  /** A decoded request can consist of small objects, and passes several layers. */
  private static final long WORK_PER_BYTE = 200;

  /** A transaction may copy 16 MiB several times. */
  private static final long WORK_PER_REQUEST = 96 * MIB;

  /** The newest log entries, the history of changes and the journal, each 1/8 of the budget. */
  private static final long CACHE_BYTES = 3 * BUDGET_BYTES / 8 + 2 * MIB;

  static Stream<Attacks.Attack> attacks() {
    return Attacks.all().stream();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("attacks")
  void attack_hasBoundedMemoryAndWork(Attacks.Attack attack, @TempDir Path directory) {
    try (Measured arena = new Measured(directory)) {
      arena.run(attack);

      assertThat(arena.problems).isEmpty();
    }
  }

  private static final class Measured extends Arena implements NodeObserver, AutoCloseable {
    final List<String> problems = new CopyOnWriteArrayList<>();
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final QuorateServer server;
    private final long heapAtFirst;
    private volatile long nodeThread;

    /** The check for the entries that are applied now; empty for none. */
    private volatile String during = "";

    private volatile long countedBefore;

    Measured(Path directory) {
      super(BUDGET_BYTES, false);
      int peerPort = FreePorts.find(1).get(0);
      server =
          QuorateServer.start(
              ServerConfig.of(
                      "limits.memory.budget", "16MiB",
                      "client.port", "0",
                      "admin.port", "off",
                      "sweep.containers.interval", "50ms",
                      "zookeeper.reconfig", "on")
                  .with(
                      "data.dir",
                      directory,
                      "peer.port",
                      peerPort,
                      "ensemble.servers",
                      "1@127.0.0.1:" + peerPort),
              new ServerOptions(
                  (where, cause) -> problems.add(where + " has failed: " + cause),
                  new SimpleMeterRegistry(),
                  this,
                  UnaryOperator.identity(),
                  new RealClock(),
                  false));
      Await.until("the server to serve", server::serves);
      heapAtFirst = LiveHeap.bytes();
    }

    @Override
    int port() {
      return server.clientAddress().getPort();
    }

    @Override
    void strike(String name, LongSupplier requests) {
      long before = threads.getThreadAllocatedBytes(nodeThread);
      long bytes = requests.getAsLong();
      long work = threads.getThreadAllocatedBytes(nodeThread) - before;
      if (work > WORK_PER_REQUEST + WORK_PER_BYTE * bytes) {
        problems.add("%s: %d bytes of requests allocate %d MiB".formatted(name, bytes, work / MIB));
      }
    }

    @Override
    void checkHeap(String name) {
      long counted = server.status().more().stateBytes();
      if (counted > BUDGET_BYTES) {
        problems.add("%s: the state has %d MiB".formatted(name, counted / MIB));
      }
      // The status does not show the bytes of watches, which may use the whole budget.
      compareHeap(name, server.status().watches() > 0 ? BUDGET_BYTES : counted);
    }

    @Override
    void checkHeapDuring(String name, Runnable requests) {
      countedBefore = server.status().more().stateBytes();
      during = name;
      requests.run();
      during = "";
    }

    @Override
    public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
      if (!during.isEmpty() && result.changes().size() > 20) {
        compareHeap("during " + during, countedBefore);
      }
    }

    @Override
    public void turnEnded(NodeStatus status) {
      nodeThread = Thread.currentThread().getId();
    }

    private void compareHeap(String name, long counted) {
      long allowed = counted + counted / 4 + CACHE_BYTES;
      long retained = LiveHeap.bytes() - heapAtFirst;
      // A buffer that another thread is using at this moment takes a whole region of 4 MiB.
      if (retained > allowed) {
        retained = LiveHeap.bytes() - heapAtFirst;
      }
      if (retained > allowed) {
        problems.add(
            "%s: %d KiB are counted, %d KiB retained"
                .formatted(name, counted >> 10, retained >> 10));
      }
    }

    @Override
    public void close() {
      server.kill();
    }
  }
}
