package io.quorate.server.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.faults.CapturedLog;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Goal: every way of running a task logs its failure, and periodic tasks continue afterwards. */
@Timeout(60)
class WorkerTest {
  private static final Duration PAUSE = Duration.ofMillis(1);

  private final CapturedLog log = new CapturedLog();
  private final Worker worker = new Worker("test-worker");
  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

  @AfterEach
  void close() {
    worker.close();
    loop.shutdownNow();
    log.close();
  }

  private static Void fail(String message) {
    throw new AssertionError(message);
  }

  @Test
  void failedTasks_areLogged() {
    worker.execute(() -> fail("from execute"));
    worker.after(PAUSE, () -> fail("from after"));
    assertThat(worker.call(() -> fail("from call"))).failsWithin(Duration.ofSeconds(30));
    Threads.start("test-thread", () -> fail("from a thread")).join();
    var unused = Threads.after(loop, PAUSE, () -> fail("from a timer"));

    log.await("from execute");
    log.await("from after");
    log.await("from a timer");
    assertThat(log.text())
        .contains("ERROR A task failed in test-worker", "from call", "from a thread");
  }

  @Test
  void periodicTasks_continueAfterAFailure() throws InterruptedException {
    CountDownLatch onWorker = new CountDownLatch(10);
    CountDownLatch onLoop = new CountDownLatch(10);
    worker.every(PAUSE, () -> countAndFail(onWorker, "from the worker"));
    var unused = Threads.every(loop, PAUSE, () -> countAndFail(onLoop, "from the loop"));

    onWorker.await();
    onLoop.await();
    assertThat(log.text()).contains("from the worker", "from the loop");
  }

  private static void countAndFail(CountDownLatch runs, String message) {
    runs.countDown();
    fail(message);
  }
}
