package io.quorate.server.process;

import io.quorate.client.Consistency;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * A client that changes its own ephemeral znode in a loop. The version of the znode counts the
 * writes that took effect, and the znode disappears if the session ends.
 */
abstract class SteadyClient {
  /**
   * What clients have seen.
   *
   * @param answered requests that succeeded
   * @param failed requests that ended in an exception
   * @param unanswered writes that took effect, minus those that succeeded
   */
  record Tally(long answered, long failed, long unanswered, int lostSessions) {
    Tally plus(Tally other) {
      return new Tally(
          answered + other.answered,
          failed + other.failed,
          unanswered + other.unanswered,
          lostSessions + other.lostSessions);
    }
  }

  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final int GONE = -1;

  private static final Duration PAUSE = Duration.ofMillis(10);

  /** Leaves processor time for a JVM that starts on the same machine. */
  private static final Duration LONG_PAUSE = Duration.ofMillis(250);

  final String path;
  private final Thread thread = new Thread(this::run, "writer");
  private final AtomicLong longestGapNanos = new AtomicLong();
  private volatile boolean stopped;
  private volatile boolean isSlow;
  private volatile long lastWriteNanos = System.nanoTime();

  // Only the thread changes these.
  long answered;
  long failed;
  long acknowledgedSets;

  private SteadyClient(String path) {
    this.path = path;
  }

  /** Sends requests and waits for their results. Returns whether they have succeeded. */
  abstract boolean write() throws InterruptedException;

  /** Closes the client. Returns the last version of the znode, or {@link #GONE}. */
  abstract int close() throws InterruptedException, KeeperException;

  final void start() {
    lastWriteNanos = System.nanoTime();
    thread.setDaemon(true);
    thread.start();
  }

  final void setSlow(boolean slow) {
    isSlow = slow;
  }

  private void run() {
    long addedPauseNanos = 0;
    try {
      while (!stopped) {
        if (write()) {
          long now = System.nanoTime();
          longestGapNanos.accumulateAndGet(now - lastWriteNanos - addedPauseNanos, Math::max);
          addedPauseNanos = 0;
          lastWriteNanos = now;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
        if (isSlow) {
          LockSupport.parkNanos(LONG_PAUSE.toNanos());
          addedPauseNanos += LONG_PAUSE.toNanos();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  final boolean hasWrittenSince(long nanos) {
    return lastWriteNanos - nanos > 0;
  }

  /** Returns the longest time between two successful writes since the last call. */
  final long takeLongestGapMillis() {
    return TimeUnit.NANOSECONDS.toMillis(longestGapNanos.getAndSet(0));
  }

  final Tally finish() throws InterruptedException, KeeperException {
    stopped = true;
    thread.join();
    int version = close();
    return version == GONE
        ? new Tally(answered, failed, 0, 1)
        : new Tally(answered, failed, version - acknowledgedSets, 0);
  }

  /** Quorate's client, with several kinds of requests in flight. */
  static final class Native extends SteadyClient {
    private static final int SETS = 8;

    private final QuorateClient client;

    Native(String servers, String path) throws InterruptedException {
      super(path);
      client =
          QuorateClient.builder(servers)
              .sessionTimeout(SESSION_TIMEOUT)
              .requestTimeout(REQUEST_TIMEOUT)
              .build();
      client.create(path, null, CreateMode.EPHEMERAL);
    }

    @Override
    boolean write() throws InterruptedException {
      List<CompletableFuture<?>> sets = new ArrayList<>();
      for (int i = 0; i < SETS; i++) {
        sets.add(client.setAsync(path, new byte[100]));
      }
      String other = path + "-other";
      List<CompletableFuture<?>> others =
          List.of(
              client.createAsync(other, null),
              client.setAclAsync(other, Acl.OPEN),
              client.multiAsync(Op.setExpiry(other, Duration.ofHours(1)), Op.delete(other)),
              client.getAsync("/", Consistency.LINEARIZABLE));
      acknowledgedSets += await(sets);
      return await(others) > 0;
    }

    /** Returns how many requests have succeeded. */
    private int await(List<CompletableFuture<?>> requests) throws InterruptedException {
      int succeeded = 0;
      for (CompletableFuture<?> request : requests) {
        try {
          request.get();
          succeeded++;
        } catch (ExecutionException e) {
          failed++;
        }
      }
      answered += succeeded;
      return succeeded;
    }

    @Override
    int close() throws InterruptedException {
      try (client) {
        return client.exists(path).map(ZnodeStat::version).orElse(GONE);
      }
    }
  }

  /** ZooKeeper's client, with one write at a time. It does not repeat a failed write. */
  static final class OfZooKeeper extends SteadyClient {
    private final ZooKeeper client;

    OfZooKeeper(String servers, String path)
        throws IOException, InterruptedException, KeeperException {
      super(path);
      client = new ZooKeeper(servers, (int) SESSION_TIMEOUT.toMillis(), event -> {});
      ServerProcesses.await("a ZooKeeper session", () -> client.getState().isConnected());
      client.create(
          path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, org.apache.zookeeper.CreateMode.EPHEMERAL);
    }

    @Override
    boolean write() throws InterruptedException {
      try {
        client.setData(path, new byte[100], -1);
        answered++;
        acknowledgedSets++;
        return true;
      } catch (KeeperException.SessionExpiredException e) {
        return true; // do not block the caller; finish() reports the loss
      } catch (KeeperException e) {
        failed++;
        return false;
      }
    }

    @Override
    int close() throws InterruptedException, KeeperException {
      try (client) {
        return client.getState().isAlive() ? client.exists(path, false).getVersion() : GONE;
      }
    }
  }
}
