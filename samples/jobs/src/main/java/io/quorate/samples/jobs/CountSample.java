package io.quorate.samples.jobs;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.atomic.IdAllocator;
import io.quorate.recipes.barrier.BarrierRound;
import io.quorate.recipes.barrier.DistributedCountDownLatch;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Two workers that begin when both are ready, count and number what they do, and take each step
 * together.
 */
public final class CountSample {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  public static void main(String... args) throws InterruptedException {
    try (SampleEnsemble ensemble = SampleEnsemble.of(args);
        QuorateClient one = ensemble.client("worker-1");
        QuorateClient two = ensemble.client("worker-2")) {
      new CountSample(System.out::println).run(one, two);
    }
  }

  private final Consumer<String> out;

  CountSample(Consumer<String> out) {
    this.out = out;
  }

  void run(QuorateClient one, QuorateClient two) throws InterruptedException {
    Quorate first = Quorate.on(one);
    Quorate second = Quorate.on(two);

    DistributedCountDownLatch ready = first.countDownLatch("/run-1/ready", 2);
    int missing = ready.countDown("worker-1"); // by name: started again, it does not count again
    second.countDownLatch("/run-1/ready", 2).countDown("worker-2");
    ready.await(TIMEOUT);
    out.accept("latch     " + missing + " was missing, now both are ready");

    first.atomicLong("/run-1/rows").addAndGet(300);
    out.accept("rows      " + second.atomicLong("/run-1/rows").addAndGet(400));

    IdAllocator invoices = first.ids("/invoices", 100); // one write for a hundred
    out.accept(
        "invoices  %d %d %d"
            .formatted(invoices.next(), invoices.next(), second.ids("/invoices", 100).next()));

    CompletableFuture<?> passed;
    try (Grant closed = first.barrier("/run-1/pause").acquire()) {
      passed = second.barrier("/run-1/pause").awaitAsync(TIMEOUT);
      out.accept("barrier   " + (closed.isHeld() && !passed.isDone() ? "waits" : "is open"));
    }
    passed.join();
    out.accept("barrier   passed");

    CompletableFuture<BarrierRound> entered =
        first.doubleBarrier("/run-1/step", 2).enterAsync(TIMEOUT);
    BarrierRound other = second.doubleBarrier("/run-1/step", 2).enter(TIMEOUT);
    CompletableFuture<?> left = entered.join().leaveAsync(TIMEOUT);
    other.leave(TIMEOUT);
    left.join();
    out.accept("step      begun and ended by both");
  }
}
