package io.quorate.samples.jobs;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.lock.DistributedLock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A board shows runs as they come and go, and asks a worker to release its lock. */
public final class TreeSample {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String RUNS = "/runs";

  public static void main(String... args) throws InterruptedException {
    try (SampleEnsemble ensemble = SampleEnsemble.of(args);
        QuorateClient board = ensemble.client("board");
        QuorateClient worker = ensemble.client("worker")) {
      new TreeSample(System.out::println).run(board, worker);
    }
  }

  private final Consumer<String> out;
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

  TreeSample(Consumer<String> out) {
    this.out = out;
  }

  void run(QuorateClient board, QuorateClient worker) throws InterruptedException {
    Quorate quorate = Quorate.on(board);
    try (TreeCache runs = quorate.treeCache(RUNS).start()) {
      runs.await(TIMEOUT);
      runs.onChange(change -> change.changes().forEach(each -> told.add(text(each))));

      if (worker.exists(RUNS).isEmpty()) {
        worker.create(RUNS, null);
      }
      worker.multi(
          Op.create(RUNS + "/17", null),
          Op.create(RUNS + "/17/state", bytes("begun"), CreateMode.EPHEMERAL));
      await(RUNS + "/17/state");
      worker.set(RUNS + "/17/state", bytes("half"));
      await(RUNS + "/17/state");
      out.accept("together  " + runs.children(RUNS + "/17"));

      DistributedLock lock = Quorate.on(worker).lock("/locks/run-17");
      Grant grant = lock.acquire(TIMEOUT);
      grant.onRecall(grant::close); // or when the work allows it
      out.accept("asked     " + quorate.lock("/locks/run-17").recall().size());
      quorate.lock("/locks/run-17").acquire(TIMEOUT).close();
      out.accept("granted   the board, after the worker gave it back");

      worker.delete(RUNS + "/17/state");
      worker.delete(RUNS + "/17");
      await("deleted   " + RUNS + "/17");
    }
  }

  private static String text(ZnodeChange change) {
    return switch (change.type()) {
      case CREATED -> "created   " + change.path();
      case DELETED -> "deleted   " + change.path();
      default -> "changed   " + change.path();
    };
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Shows what is told until that comes. */
  private void await(String last) throws InterruptedException {
    String line = told.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    while (line != null && !line.endsWith(last)) {
      out.accept(line);
      line = told.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
    out.accept(line == null ? "in vain   " + last : line);
  }
}
