package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.samples.benchmark.Coordinator.Lock;
import io.quorate.samples.benchmark.Workload.Group;
import io.quorate.samples.benchmark.Workload.Job;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Workloads in which an application waits for one lock or one change, across a network. */
final class NetworkWorkloads {
  /** The number of operations that count as cold. */
  static final int COLD_OPERATIONS = 100;

  // The numbers of clients. The servers are sorted, with the leader last.
  private static final int AT_FOLLOWER = 0;
  private static final int AT_LEADER = 2;

  private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int WAITERS = 6;
  private static final int ORDER_CLIENTS = 6;
  private static final int ORDER_THREADS = 192;
  private static final byte[] DATA = new byte[100];

  /** Lets the last messages of a write arrive before the next write begins. */
  private static final long QUIET_NANOS =
      TimeUnit.MILLISECONDS.toNanos(2L * Network.ROUND_TRIP_MILLIS);

  private NetworkWorkloads() {}

  static List<Workload> all() {
    return List.of(
        new Workload(
            Group.COLD,
            "lock-cold",
            "lock at a follower, without warm-up",
            round -> cold(round, COLD_OPERATIONS, 0)),
        new Workload(
            Group.COLD,
            "lock-paced",
            "ten locks per second, without warm-up",
            round -> cold(round, 2 * COLD_OPERATIONS, PACE_NANOS)),
        new Workload(
            Group.COLD,
            "hand-over-cold",
            "to the next holder, after free locks only",
            NetworkWorkloads::coldHandOver),
        limited(
            Group.NETWORK,
            "lock-follower",
            "lock at a follower",
            2,
            round -> repeat(round, lock(round, AT_FOLLOWER))),
        limited(
            Group.NETWORK,
            "lock-leader",
            "lock at the leader",
            2,
            round -> repeat(round, lock(round, AT_LEADER))),
        limited(
            Group.NETWORK,
            "lock-new",
            "lock with a new name each time",
            2,
            NetworkWorkloads::newNames),
        limited(
            Group.NETWORK,
            "hand-over",
            "from one lock holder to the next",
            1,
            round -> handOver(round, round.nanos(), 1)),
        limited(
            Group.NETWORK,
            "notify",
            "from a change of configuration to the listener",
            1,
            RecipeWorkloads::config),
        new Workload(
            Group.ORDERS,
            "lock-orders",
            "a new name each time, 192 threads",
            NetworkWorkloads::orders),
        new Workload(Group.CACHED, "lock-cached", "cached lock (mean)", NetworkWorkloads::cached),
        limited(
            Group.ONE_WRITE,
            "write-leader",
            "write at the leader",
            1,
            round -> write(round, AT_LEADER)),
        limited(
            Group.ONE_WRITE,
            "write-follower",
            "write at a follower",
            1,
            round -> write(round, AT_FOLLOWER)));
  }

  /** Returns a workload whose operation needs at least so many writes, one after the other. */
  private static Workload limited(Group group, String id, String title, int writes, Job job) {
    return new Workload(group, id, title, job).withLimit(round -> limit(round).inSeries(writes));
  }

  private static Measured limit(Round round) throws Exception {
    byte[] path = round.lockPath().getBytes(UTF_8);
    return RawLoad.run(
        round.coordinator().servers(),
        1,
        1,
        round.nanos(),
        connection -> {
          connection.write(path, DATA);
          return true;
        });
  }

  private static Lock lock(Round round, int client) throws Exception {
    return round.coordinator().lock(client, round.lockPath());
  }

  private static void use(Lock lock) throws Exception {
    lock.acquire();
    lock.release();
  }

  private static Measured repeat(Round round, Lock lock) throws Exception {
    return Crowd.run(round.nanos(), List.<Crowd.Operation>of(() -> use(lock)));
  }

  /** Counts operations instead of time, so that a faster side does not become warmer. */
  private static Measured cold(Round round, int operations, long paceNanos) throws Exception {
    Lock lock = lock(round, AT_FOLLOWER);
    Recorder recorder = new Recorder();
    for (int i = 0; i < operations; i++) {
      long start = System.nanoTime();
      use(lock);
      recorder.add(start);
      while (System.nanoTime() - start < paceNanos) {
        LockSupport.parkNanos(start + paceNanos - System.nanoTime());
      }
    }
    return recorder.measured();
  }

  private static Measured newNames(Round round) throws Exception {
    return Crowd.run(round.nanos(), List.of(newName(round, AT_FOLLOWER, new AtomicLong())));
  }

  private static Measured orders(Round round) throws Exception {
    AtomicLong names = new AtomicLong();
    return Crowd.run(
        round.nanos(),
        IntStream.range(0, ORDER_THREADS)
            .mapToObj(thread -> newName(round, thread % ORDER_CLIENTS, names))
            .toList());
  }

  private static Crowd.Operation newName(Round round, int client, AtomicLong names) {
    return () ->
        use(round.coordinator().lock(client, round.lockPath() + "-" + names.incrementAndGet()));
  }

  private static Measured cached(Round round) throws Exception {
    Lock lock = round.coordinator().cachedLock(AT_FOLLOWER, round.lockPath());
    LockedResource resource = new LockedResource();
    Crowd.Operation operation =
        () -> {
          lock.acquire();
          resource.use(lock.token());
          lock.release();
        };
    return Crowd.run(round.nanos(), List.of(operation));
  }

  /** Measures the first hand-overs of clients that have never had to wait. */
  private static Measured coldHandOver(Round round) throws Exception {
    List<Crowd.Operation> free = new ArrayList<>();
    for (int i = 0; i < WAITERS; i++) {
      Lock lock = round.coordinator().lock(i, round.lockPath() + "-free" + i);
      free.add(() -> use(lock));
    }
    Crowd.run(0, COLD_OPERATIONS, free);
    round.prepared();
    return handOver(round, 0, COLD_OPERATIONS / 2);
  }

  /** Measures from the call that releases a lock until the next client has it. */
  private static Measured handOver(Round round, long nanos, int times) throws Exception {
    LockedResource resource = new LockedResource();
    Recorder recorder = new Recorder();
    AtomicLong releasedNanos = new AtomicLong();
    List<Crowd.Operation> operations = new ArrayList<>();
    for (int i = 0; i < WAITERS; i++) {
      Lock lock = lock(round, i);
      operations.add(
          () -> {
            lock.acquire();
            if (releasedNanos.get() != 0) {
              recorder.add(releasedNanos.get());
            }
            resource.use(lock.token());
            releasedNanos.set(System.nanoTime());
            lock.release();
          });
    }
    Crowd.run(nanos, times, operations);
    return recorder.measured();
  }

  private static Measured write(Round round, int number) throws Exception {
    TreeCoordinator.Client client = round.contender().client(number);
    String path = "/" + round.name();
    client.create(path, DATA);
    Recorder recorder = new Recorder();
    long end = System.nanoTime() + round.nanos();
    do {
      LockSupport.parkNanos(QUIET_NANOS);
      long start = System.nanoTime();
      client.set(path, DATA);
      recorder.add(start);
    } while (System.nanoTime() - end < 0);
    return recorder.measured();
  }
}
