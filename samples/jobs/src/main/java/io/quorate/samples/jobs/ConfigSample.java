package io.quorate.samples.jobs;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Releases;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Limits of a shop: changed, broken by hand, kept at the last good value, rolled back. */
public final class ConfigSample {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String PATH = "/config/limits";

  /** The value, as JSON in one znode. */
  public record Limits(int max, String plan) {
    Limits withMax(int other) {
      return new Limits(other, plan);
    }

    Limits checked() {
      if (max < 1) {
        throw new IllegalArgumentException("max of at least 1 expected, found " + max);
      }
      return this;
    }
  }

  public static void main(String... args) throws InterruptedException {
    try (SampleEnsemble ensemble = SampleEnsemble.of(args);
        QuorateClient shop = ensemble.client("shop");
        QuorateClient operator = ensemble.client("operator")) {
      new ConfigSample(System.out::println).run(shop, operator);
    }
  }

  private final Consumer<String> out;
  private final BlockingQueue<Limits> changes = new LinkedBlockingQueue<>();
  private final BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();

  ConfigSample(Consumer<String> out) {
    this.out = out;
  }

  void run(QuorateClient shop, QuorateClient operator) throws InterruptedException {
    try (Config<Limits> mine = open(operator);
        Config<Limits> limits = open(shop)) {
      limits.onChange(now -> changes.add(now));
      limits.onProblem(problems::add);
      mine.set(new Limits(10, "small"));
      await("max 10", 10);
      mine.update(was -> was.withMax(50)); // again, if somebody was faster
      await("max 50", 50);

      operator.set(PATH, "{\"max\": many}".getBytes(StandardCharsets.UTF_8));
      QuorateException corrupt = problems.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      out.accept("problem   " + (corrupt == null ? "none" : corrupt.getClass().getSimpleName()));
      out.accept("still     " + limits.get());

      mine.set(limits.get().withMax(60));
      Releases releases = Quorate.on(operator).releases(PATH);
      long good = releases.newest();
      await("repaired", 60);
      mine.set(limits.get().withMax(7));
      await("max 7", 7);
      releases.rollbackTo(good).publish();
      await("rolled back", 60);
    }
  }

  private static Config<Limits> open(QuorateClient client) {
    return Quorate.on(client)
        .config(PATH, Json.of(Limits.class))
        .initially(new Limits(1, "none"))
        .validate(Limits::checked)
        .start();
  }

  /** Changes are told in order; of many in quick succession only the newest may be. */
  private void await(String what, int max) throws InterruptedException {
    Limits now = changes.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    while (now != null && now.max() != max) {
      now = changes.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
    out.accept("changed   " + what + ": " + now);
  }
}
