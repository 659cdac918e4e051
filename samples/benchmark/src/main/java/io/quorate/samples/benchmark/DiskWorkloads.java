package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Coordinator.Lock;
import io.quorate.samples.benchmark.Coordinator.Writer;
import io.quorate.samples.benchmark.Workload.Group;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** Clients work while disks are slow or hang. See {@link SickDisk}. */
final class DiskWorkloads {
  /** With so many, each server almost certainly has a client. */
  private static final int CLIENTS = 18;

  /** The length of each fault, in rounds. */
  private static final int HANG_ROUNDS = 11;

  private static final int STALL_ROUNDS = 15;

  /** How often the writes alternate between a healthy and a slow disk. */
  private static final int SLOW_TURNS = 5;

  /** The writers pause, so that the pause of the servers is measured and not their capacity. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private DiskWorkloads() {}

  static List<Workload> all() {
    return List.of(
        new Workload(Group.DISK_HANGS, "disk-follower", "a follower", round -> hang(round, false)),
        new Workload(Group.DISK_HANGS, "disk-leader", "the leader", round -> hang(round, true)),
        new Workload(
            Group.DISK_SLOW, "disk-slow", "writes at that follower", DiskWorkloads::slowFollower),
        new Workload(Group.DISKS_STALL, "disks-stall", "locks that last", DiskWorkloads::stall));
  }

  private static Measured hang(Round round, boolean atLeader) throws Exception {
    LongAdder failed = new LongAdder();
    List<Crowd.Operation> writers = writers(round, failed);
    Crowd.run(round.nanos(), writers);
    try (Closeable fault = SickDisk.HANGS.strike(round.pids(atLeader).subList(0, 1))) {
      return Crowd.run(round.nanos() * HANG_ROUNDS, writers).withFailed(failed.sum());
    }
  }

  private static List<Crowd.Operation> writers(Round round, LongAdder failed) throws Exception {
    List<Crowd.Operation> writers = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      Writer writer = round.coordinator().writer(i, "/" + round.name() + "-" + i);
      writers.add(
          () -> {
            FailoverWorkloads.retry(() -> writer.write("value"), failed);
            LockSupport.parkNanos(PAUSE_NANOS);
          });
    }
    return writers;
  }

  /** One client writes without a pause. The writes that the slow disk has cost count as failed. */
  private static Measured slowFollower(Round round) throws Exception {
    Writer writer = round.coordinator().writer(0, "/" + round.name());
    List<Crowd.Operation> writes = List.of(() -> writer.write("value"));
    Crowd.run(round.nanos(), writes);
    long healthy = 0;
    long slow = 0;
    for (int turn = 0; turn < SLOW_TURNS; turn++) {
      healthy += Crowd.run(round.nanos(), writes).count();
      try (Closeable fault = SickDisk.SLOW.strike(round.pids(false).subList(0, 1))) {
        slow += Crowd.run(round.nanos(), writes).count();
      }
    }
    return Measured.share(slow, healthy);
  }

  /** Each client holds a lock, and has a write under way. */
  private static Measured stall(Round round) throws Exception {
    List<Crowd.Operation> writers = writers(round, new LongAdder());
    List<Lock> locks = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      locks.add(round.coordinator().lock(i, round.lockPath() + "/" + i));
      locks.get(i).acquire();
    }
    long nanos = round.nanos() * STALL_ROUNDS;
    FutureTask<Measured> writing = new FutureTask<>(() -> Crowd.run(nanos, writers));
    new Thread(writing).start();
    List<Long> all = new ArrayList<>(round.pids(false));
    all.addAll(round.pids(true));
    try (Closeable fault = SickDisk.HANGS.strike(all)) {
      for (long end = System.nanoTime() + nanos; System.nanoTime() - end < 0; ) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
    writing.get();
    long kept = 0;
    for (Lock lock : locks) {
      if (lock.wasAlwaysSafe()) {
        kept++;
        lock.release();
      }
    }
    return Measured.share(kept, CLIENTS);
  }
}
