package io.quorate.samples.benchmark;

import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/** Workloads in which many readers, each with its own session, check a new value. */
final class AskWorkloads {
  static final String WARM_UP = "ask-250";

  /** The configuration, which each reader decodes and validates. */
  record Pool(String url, int min, int max) {}

  private AskWorkloads() {}

  static List<Workload> all() {
    return List.of(
        workload(250, false), workload(500, false), workload(1000, false), workload(1000, true));
  }

  private static Workload workload(int size, boolean stores) {
    return new Workload(
        Workload.Group.ASK,
        (stores ? "release-" : "ask-") + size,
        String.format(
            Locale.ROOT,
            "ask %,d readers%s",
            size,
            stores ? ", store, and wait until all have applied it" : ""),
        round -> run(round, size, stores));
  }

  /** Returns the mean of the round's rollouts. Its count is the number of readers. */
  private static Measured run(Round round, int size, boolean stores) throws InterruptedException {
    QuorateContender clients = (QuorateContender) round.coordinator();
    Codec<Pool> codec = Json.of(Pool.class);
    String path = "/config/" + round.name();
    Releases releases = clients.recipes(0).releases(path);
    releases.draft().put("", codec.encode(pool(1))).publish();
    AtomicInteger checks = new AtomicInteger();
    List<Config<Pool>> readers = new ArrayList<>();
    try {
      for (int client = 0; client < size; client++) {
        readers.add(
            clients
                .ofFleet(client)
                .config(path, codec)
                .initially(pool(1))
                .validate(pool -> validate(pool, checks))
                .start());
      }
      QuorateContender.awaitReaders(releases, size);
      Recorder recorder = new Recorder();
      long cpuBefore = round.cpuNanosWithClients();
      long endNanos = System.nanoTime() + round.nanos();
      int count = 0;
      do {
        count++;
        checks.set(0);
        Rollout rollout =
            releases
                .draft()
                .put("", codec.encode(pool(count + 1)))
                .rollout()
                .deadline(Duration.ofSeconds(30));
        long startNanos = System.nanoTime();
        RolloutStatus status = (stores ? rollout : rollout.dryRun()).start().await();
        recorder.add(startNanos);
        RolloutStatus.State wanted =
            stores ? RolloutStatus.State.APPLIED : RolloutStatus.State.ACCEPTED;
        long answers = status.processes().stream().filter(it -> it.state() == wanted).count();
        if (!status.succeeded() || answers != size || checks.get() < size) {
          throw new IllegalStateException(
              "Expected %d checks and answers, found %s and %d: %s"
                  .formatted(size, checks, answers, status.lines()));
        }
      } while (System.nanoTime() - endNanos < 0);
      Measured all = recorder.measured();
      long cpuNanos = round.cpuNanosWithClients() - cpuBefore;
      return new Measured(
          size,
          0,
          all.nanos() / count,
          all.medianNanos(),
          all.slowNanos(),
          all.longestNanos(),
          cpuNanos / count,
          0);
    } finally {
      readers.forEach(Config::close);
    }
  }

  private static Pool pool(int max) {
    return new Pool("jdbc:postgresql://db/shop", 1, max);
  }

  private static void validate(Pool pool, AtomicInteger checks) {
    checks.incrementAndGet();
    if (!pool.url().startsWith("jdbc:") || pool.min() < 1 || pool.max() < pool.min()) {
      throw new IllegalArgumentException("Expected a JDBC URL and 1 <= min <= max, found " + pool);
    }
  }
}
