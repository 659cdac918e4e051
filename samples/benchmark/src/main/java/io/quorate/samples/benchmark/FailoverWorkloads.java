package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Workload.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Ten clients write while the leader fails. Each repeats a write that failed until it succeeds. */
final class FailoverWorkloads {
  private static final int CLIENTS = 10;
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final byte[] DATA = new byte[100];

  /** A shorter round could end before the leader fails, and report no pause. */
  private static final long ROUND_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

  private FailoverWorkloads() {}

  static List<Workload> all() {
    return List.of(
        leader("kill", "killed", Fault.KILLED),
        leader("freeze", "frozen", Fault.FROZEN),
        leader("restart", "restarted", Fault.RESTARTED));
  }

  private static Workload leader(String id, String title, Fault fault) {
    return new Workload(Group.FAILOVER, "leader-" + id, title, fault, FailoverWorkloads::write);
  }

  private static Measured write(Round round) throws Exception {
    LongAdder failed = new LongAdder();
    List<Crowd.Operation> operations = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      TreeCoordinator.Client client = round.contender().client(i);
      // Only the first round creates. On a slow disk, the fault would hit these untimed writes.
      String path = "/failover-" + i;
      if (!client.exists(path)) {
        client.create(path, DATA);
      }
      operations.add(() -> retry(() -> client.set(path, DATA), failed));
    }
    long nanos = round.number() > 0 ? Math.max(round.nanos(), ROUND_NANOS_MIN) : round.nanos();
    return Crowd.run(nanos, operations).withFailed(failed.sum());
  }

  /** Repeats a write until it succeeds, and counts the failures. */
  static void retry(Crowd.Operation write, LongAdder failed) throws Exception {
    long start = System.nanoTime();
    while (true) {
      try {
        write.run();
        return;
      } catch (Exception e) { // Each library has its own exceptions.
        failed.increment();
        if (System.nanoTime() - start > TIMEOUT_NANOS) {
          throw e;
        }
      }
    }
  }
}
