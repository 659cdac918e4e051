package io.quorate.samples.benchmark;

import io.quorate.Quorate;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.cli.launcher.Directories;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the work queue beside its rivals, and with a large backlog. It meets one rival at a
 * time, and the two take turns. See {@code docs/figures.md}.
 */
public final class QueueBenchmark {
  private static final List<String> PARTS =
      List.of("rabbitmq", "db-scheduler", "curator", "backlog");
  private static final int BATCH = 50;
  private static final int FILL_BATCH = 2_000;
  private static final int CONSUMERS_PER_CLIENT = 10;
  private static final long LOCK_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int BACKLOG = 1_000_000;
  private static final int CONSUMERS = 1_000;
  private static final int ROUNDS = 5;
  private static final Duration ROUND = Duration.ofSeconds(3);

  /** The previous side still compiles, collects and flushes at the start of a turn. */
  private static final Duration LEAD_IN = Duration.ofSeconds(2);

  /** Four JVMs on two cores need this long to compile their code. */
  private static final Duration OWN_WARM_UP = Duration.ofMinutes(4);

  private static final Duration RIVAL_WARM_UP = Duration.ofMinutes(1);

  /** The rounds in which new consumers register, and learn the pace of their handlers. */
  private static final int FIRST_ROUNDS = 10;

  private interface Measurement {
    double of(QueueLoad load, Duration length) throws Exception;
  }

  private final PrintStream out;

  private QueueBenchmark(PrintStream out) {
    this.out = out;
  }

  public static void main(String... args) throws Exception {
    List<String> parts = args.length == 0 ? PARTS : List.of(args);
    if (!PARTS.containsAll(parts)) {
      System.err.println("Expected some of " + PARTS + ", but found " + parts + ".");
      System.exit(2);
    }
    new QueueBenchmark(System.out).run(Path.of("samples", "benchmark", "target", "queues"), parts);
    System.exit(0);
  }

  private void run(Path directory, List<String> parts) throws Exception {
    Directories.delete(directory);
    Setup setup = new Setup(0, Ensemble.FLAGS);
    try (Ensemble quorate = new Ensemble(Side.QUORATE, directory.resolve("quorate"), setup)) {
      try (QueueSide side = quorateSide(quorate, "/compared");
          QueueLoad own = new QueueLoad(side)) {
        warmUp(own, OWN_WARM_UP);
        if (parts.contains("rabbitmq")) {
          compare(own, new RabbitQueueSide(directory.resolve("rabbitmq")));
        }
        if (parts.contains("db-scheduler")) {
          compare(own, new SchedulerQueueSide());
        }
        if (parts.contains("curator")) {
          try (Ensemble zooKeeper =
              new Ensemble(Side.ZOOKEEPER, directory.resolve("zookeeper"), setup)) {
            compare(own, new CuratorQueueSide(zooKeeper.servers()));
          }
        }
      }
      if (parts.contains("backlog")) {
        backlog(quorate);
      }
    }
  }

  private static QueueSide quorateSide(Ensemble quorate, String path) {
    return new QuorateQueueSide(quorate.servers(), path, QueueSide.CLIENTS, QueueSide.CLIENTS);
  }

  private static void warmUp(QueueLoad load, Duration length) throws Exception {
    for (long start = System.nanoTime(); System.nanoTime() - start < length.toNanos(); ) {
      load.idleMillis(Duration.ofSeconds(1));
      singles(load, ROUND);
      batches(load, ROUND);
    }
  }

  /** Closes the rival afterwards, so that it cannot disturb the next one. */
  private void compare(QueueLoad own, QueueSide rival) throws Exception {
    try (rival;
        QueueLoad other = new QueueLoad(rival)) {
      warmUp(other, RIVAL_WARM_UP);
      List<QueueLoad> sides = List.of(own, other);
      compare(sides, "4 producers with batches of 50, items/s", true, QueueBenchmark::batches);
      compare(sides, "32 producers that wait for each put, items/s", true, QueueBenchmark::singles);
      compare(sides, "From a put to an idle handler, ms", false, QueueLoad::idleMillis);
    }
  }

  private static double batches(QueueLoad load, Duration length) throws Exception {
    return load.rate(QueueSide.CLIENTS, BATCH, length);
  }

  private static double singles(QueueLoad load, Duration length) throws Exception {
    return load.rate(32, 1, length);
  }

  private void compare(List<QueueLoad> sides, String title, boolean isRate, Measurement measurement)
      throws Exception {
    Map<QueueLoad, List<Double>> results = new LinkedHashMap<>();
    for (int round = 0; round < ROUNDS; round++) {
      for (QueueLoad side : sides) {
        measurement.of(side, LEAD_IN);
        results.computeIfAbsent(side, it -> new ArrayList<>()).add(measurement.of(side, ROUND));
      }
    }
    out.println(title);
    double own = QueueLoad.median(results.get(sides.get(0)));
    results.forEach(
        (side, rounds) -> {
          double median = QueueLoad.median(rounds);
          out.printf(
              Locale.ROOT,
              "  %-13s %,10.2f  (%,.2f to %,.2f)  Quorate has %.2f times its speed%n",
              side.title(),
              median,
              Collections.min(rounds),
              Collections.max(rounds),
              isRate ? own / median : median / own);
        });
  }

  /** Compares a short queue with few consumers and a long one with many. */
  private void backlog(Ensemble quorate) throws Exception {
    try (Quorate locking = Quorate.connect(quorate.servers());
        QueueSide small = quorateSide(quorate, "/small");
        QueueSide large =
            new QuorateQueueSide(
                quorate.servers(), "/large", CONSUMERS, CONSUMERS / CONSUMERS_PER_CLIENT)) {
      DistributedLock lock = locking.lock("/beside");
      Beside few = besideLock(small, lock);
      long heap = quorate.heapBytes();
      byte[] item = new byte[QueueLoad.ITEM_BYTES];
      for (int put = 0; put < BACKLOG; put += FILL_BATCH) {
        large.put(put / FILL_BATCH, Collections.nCopies(FILL_BATCH, item));
      }
      out.printf("Heap for each item: %d bytes%n", (quorate.heapBytes() - heap) / BACKLOG);
      Beside many = besideLock(large, lock);
      out.printf(
          Locale.ROOT,
          "With %,d items and %,d consumers: %,.0f items/s, %.2f times %,.0f; a lock %.1f ms, %.2f"
              + " times %.1f%n",
          BACKLOG,
          CONSUMERS,
          many.rate,
          many.rate / few.rate,
          few.rate,
          many.lockMillis,
          many.lockMillis / few.lockMillis,
          few.lockMillis);
    }
  }

  private record Beside(double rate, double lockMillis) {}

  private Beside besideLock(QueueSide side, DistributedLock lock) throws Exception {
    List<Double> rates = new ArrayList<>();
    List<Double> millis = new ArrayList<>();
    try (QueueLoad load = new QueueLoad(side)) {
      for (int round = -FIRST_ROUNDS; round < ROUNDS; round++) {
        FutureTask<Double> rate = new FutureTask<>(() -> batches(load, ROUND));
        new Thread(rate).start();
        if (round == 0) {
          millis.clear();
        }
        while (!rate.isDone()) {
          long start = System.nanoTime();
          lock.acquire(Duration.ofMinutes(1)).close();
          millis.add((System.nanoTime() - start) / 1e6);
          LockSupport.parkNanos(LOCK_PAUSE_NANOS);
        }
        rates.add(rate.get());
      }
    }
    return new Beside(
        QueueLoad.median(rates.subList(FIRST_ROUNDS, rates.size())), QueueLoad.median(millis));
  }
}
