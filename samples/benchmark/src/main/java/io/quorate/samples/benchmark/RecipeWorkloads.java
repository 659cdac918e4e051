package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Workload.Group;
import io.quorate.samples.benchmark.Workload.Job;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Workloads for the most common uses of a coordination service. */
final class RecipeWorkloads {
  private static final long TIMEOUT_SECONDS = 30;

  private RecipeWorkloads() {}

  static List<Workload> all() {
    return List.of(
        recipe("lock-one", "lock, 1 client", round -> locks(round, 1, 1)),
        recipe("lock-ten", "lock, 10 clients with 10 locks", round -> locks(round, 10, 10)),
        recipe("lock-shared", "lock, 10 clients with 1 lock", round -> locks(round, 10, 1)),
        recipe("config", "configuration, from update to notification", RecipeWorkloads::config),
        recipe(
            "register", "discovery, from registration to notification", RecipeWorkloads::register));
  }

  private static Workload recipe(String id, String title, Job job) {
    return new Workload(Group.RECIPES, id, title, job);
  }

  private static Measured locks(Round round, int clients, int locks) throws Exception {
    List<LockedResource> all = new ArrayList<>();
    List<Crowd.Operation> operations = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      if (i < locks) {
        all.add(new LockedResource());
      }
      LockedResource used = all.get(i % locks);
      Coordinator.Lock lock = round.contender().lock(i, "/lock-" + round.name() + "-" + i % locks);
      operations.add(
          () -> {
            lock.acquire();
            used.use(lock.token());
            lock.release();
          });
    }
    Measured measured = Crowd.run(round.nanos(), operations);
    long grants = all.stream().mapToLong(LockedResource::grants).sum();
    if (grants != measured.count()) {
      throw new IllegalStateException(
          "%d grants, but %d counted under the lock".formatted(measured.count(), grants));
    }
    return measured;
  }

  private record Notification(String value, long nanos) {}

  /** Measures until the listener runs, which can be before the writer has its answer. */
  static Measured config(Round round) throws Exception {
    BlockingQueue<Notification> seen = new LinkedBlockingQueue<>();
    Recorder recorder = new Recorder();
    try (Coordinator.Writer writer =
        round
            .coordinator()
            .value(
                "/config-" + round.name(),
                value -> seen.add(new Notification(value, System.nanoTime())))) {
      long end = System.nanoTime() + round.nanos();
      for (int i = 0; i == 0 || System.nanoTime() - end < 0; i++) {
        String value = "value-" + i;
        long start = System.nanoTime();
        writer.write(value);
        Notification found = seen.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (found == null || !value.equals(found.value())) {
          throw new IllegalStateException("expected notification of " + value + ", found " + found);
        }
        recorder.add(start, found.nanos());
      }
    }
    return recorder.measured();
  }

  private static Measured register(Round round) throws Exception {
    BlockingQueue<Collection<String>> seen = new LinkedBlockingQueue<>();
    Recorder recorder = new Recorder();
    String service = "pay-" + round.name();
    try (Coordinator.Handle watching = round.contender().watchService(service, seen::add)) {
      long end = System.nanoTime() + round.nanos();
      for (int i = 0; System.nanoTime() - end < 0; i++) {
        String id = "instance-" + i;
        long start = System.nanoTime();
        Coordinator.Handle registration = round.contender().register(service, id);
        await(seen, id, true);
        recorder.add(start);
        registration.close();
        await(seen, id, false);
      }
    }
    return recorder.measured();
  }

  private static void await(BlockingQueue<Collection<String>> seen, String id, boolean present)
      throws InterruptedException {
    Collection<String> found = seen.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    while (found != null && found.contains(id) != present) {
      found = seen.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
    if (found == null) {
      throw new IllegalStateException(
          "no notification that " + id + (present ? " is registered" : " has gone"));
    }
  }
}
