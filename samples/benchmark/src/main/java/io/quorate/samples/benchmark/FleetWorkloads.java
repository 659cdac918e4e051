package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.samples.benchmark.Coordinator.Caller;
import io.quorate.samples.benchmark.Coordinator.Registry;
import io.quorate.samples.benchmark.Workload.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Workloads in which 50 callers follow one large service. The latencies of their results are those
 * of a free lock that another client takes meanwhile.
 */
final class FleetWorkloads {
  static final int PORT = 8080;
  static final String REGISTRATION = "0123456789abcdef".repeat(2);

  private static final int CALLERS = 50;
  private static final int REGISTRARS = 20;
  private static final int SMALL = 500;
  private static final int LARGE = 2000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Round round;
  private final int size;
  private final List<Registry> clients = new ArrayList<>();
  private final Queue<Caller> callers = new ConcurrentLinkedQueue<>();

  private FleetWorkloads(Round round, int size) {
    this.round = round;
    this.size = size;
  }

  static List<Workload> all() {
    List<Workload> all = new ArrayList<>();
    for (int size : List.of(LARGE, SMALL)) {
      String instances = String.format(Locale.ROOT, "%,d instances", size);
      all.add(
          new Workload(
              Group.FLEET,
              "fleet-register-" + size,
              instances + " register, until every caller has them",
              round -> run(round, size, true)));
      all.add(
          new Workload(
              Group.FLEET,
              "fleet-load-" + size,
              "50 new callers load " + instances,
              round -> run(round, size, false)));
    }
    return all;
  }

  /** Returns the workload for a round of the warm-up. */
  static Workload warmUp(int round) {
    return Workload.of((round % 2 == 0 ? "fleet-register-" : "fleet-load-") + SMALL);
  }

  static String prefix(String service) {
    return "/services/" + service + "/";
  }

  static String path(String service, String host) {
    return prefix(service) + host + ":" + PORT;
  }

  /** Returns what Quorate stores for an instance. The other sides do not have its library. */
  static byte[] json(String service, String host) {
    return """
    {"name":"%1$s","id":"%2$s:%3$s","address":"%2$s","port":%3$s,"sslPort":null,\
    "uriSpec":{"parts":[{"value":"http://%2$s:%3$s","variable":false}]},"enabled":true,\
    "payload":null,"scheme":"http","zone":"","weight":1,"health":"UP","draining":false,\
    "attributes":{},"registration":"%4$s"}\
    """
        .formatted(service, host, PORT, REGISTRATION)
        .getBytes(UTF_8);
  }

  private static Measured run(Round round, int size, boolean callersFirst) throws Exception {
    FleetWorkloads fleet = new FleetWorkloads(round, size);
    try (Coordinator library = round.side().connect(round.coordinator().servers())) {
      for (int client = 1; client <= CALLERS; client++) {
        fleet.clients.add(round.coordinator().registry(client, round.name()));
      }
      for (int client = 0; client < REGISTRARS; client++) {
        fleet.clients.add(library.registry(client, round.name()));
      }
      try {
        Crowd.run(0, callersFirst ? fleet.loads() : fleet.registrations());
        return fleet.measure(callersFirst ? fleet.registrations() : fleet.loads());
      } finally {
        for (Caller caller : fleet.callers) {
          caller.handle().close();
        }
      }
    }
  }

  private List<Crowd.Operation> loads() {
    return clients.subList(0, CALLERS).stream()
        .<Crowd.Operation>map(client -> () -> callers.add(client.follow()))
        .toList();
  }

  private List<Crowd.Operation> registrations() {
    return IntStream.range(0, REGISTRARS)
        .<Crowd.Operation>mapToObj(
            number ->
                () -> {
                  for (int i = 0; i < size / REGISTRARS; i++) {
                    clients.get(CALLERS + number).register("10.0." + number + "." + i);
                  }
                })
        .toList();
  }

  private Measured measure(List<Crowd.Operation> work) throws Exception {
    Coordinator.Lock lock = round.coordinator().lock(0, round.lockPath());
    lock.acquire();
    lock.release();
    Recorder locks = new Recorder();
    CompletableFuture<Long> endNanos = new CompletableFuture<>();
    Crowd.Operation locking =
        () -> {
          do {
            long begun = System.nanoTime();
            lock.acquire();
            lock.release();
            locks.add(begun);
            LockSupport.parkNanos(PAUSE_NANOS);
          } while (!endNanos.isDone());
        };
    Crowd.Operation working =
        () -> {
          try {
            Crowd.run(0, work);
            awaitAllInstances();
          } finally {
            endNanos.complete(System.nanoTime());
          }
        };
    long cpuBefore = round.cpuNanosWithClients();
    long startNanos = System.nanoTime();
    Crowd.run(0, List.of(locking, working));
    return Recorder.together(List.of(locks), endNanos.join() - startNanos)
        .withCpu(round.cpuNanosWithClients() - cpuBefore);
  }

  private void awaitAllInstances() {
    long startNanos = System.nanoTime();
    for (Caller caller : callers) {
      while (caller.size().getAsInt() != size) {
        if (System.nanoTime() - startNanos > TIMEOUT_NANOS) {
          throw new IllegalStateException(
              "Expected %d instances at each caller, found %d."
                  .formatted(size, caller.size().getAsInt()));
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
