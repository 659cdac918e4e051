package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * Goal: work passes between threads in order, exactly once, and never after the close. This holds
 * when either side is slow, fails or closes. Method: real threads and many short rounds. A fixed
 * seed decides the pauses, but not the scheduling.
 */
class ThreadHandOverTest {
  private static final int ROUNDS = Boolean.getBoolean("quorate.long") ? 2_000 : 60;
  private static final int WAIT_SECONDS = 20;

  /** A log thread on storage that the test controls. */
  private static final class Log {
    final MemoryStorage disk = new MemoryStorage(new MemoryStorage.Shelf());
    final BlockingQueue<Input> completed = new LinkedBlockingQueue<>();
    final Queue<Throwable> faults = new ConcurrentLinkedQueue<>();
    final LogThread thread;
    private long previousHash;
    private int appended;

    Log(HookedStorage.Hook hook) {
      Storage storage = HookedStorage.over(disk, hook);
      thread =
          new LogThread(
              1,
              new StorageWorker(storage, new RealClock(), event -> {}),
              completed::addAll,
              (where, cause) -> faults.add(cause));
      thread.start();
    }

    /** Submits one more entry; its completion is {@link #done(int)} of its number. */
    void append() {
      EntryKind kind = appended == 0 ? EntryKind.EPOCH : EntryKind.COMMANDS;
      LogEntry entry =
          LogEntry.following(previousHash, Zxid.of(1, appended), 1, kind, new byte[appended % 9]);
      previousHash = entry.chainHash();
      appended++;
      thread.submit(List.of(new Effect.Append(List.of(entry))));
    }

    static List<Input> done(int count) {
      List<Input> done = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        done.add(new Input.Appended(Zxid.of(1, i)));
      }
      return done;
    }

    /** How many entries survive a crash now. */
    int durable() {
      disk.crash();
      return disk.recover().log().size();
    }
  }

  @Test
  void everythingSubmitted_isCompletedInOrderBeforeTheCloseReturns() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < ROUNDS; round++) {
      long stallNanos = random.nextInt(4) == 0 ? 200_000 : 0;
      Log log = new Log(operation -> LockSupport.parkNanos(stallNanos));
      int count = random.nextInt(60);
      for (int i = 0; i < count; i++) {
        log.append();
        if (random.nextInt(8) == 0) {
          LockSupport.parkNanos(random.nextInt(100_000));
        }
      }
      log.thread.close();
      assertThat(log.completed).containsExactlyElementsOf(Log.done(count));
      assertThat(log.durable()).isEqualTo(count);
      assertThat(log.faults).isEmpty();
    }
  }

  /** No later submission wakes the thread, so each submission must wake it itself. */
  @Test
  void loneSubmissions_areCompletedWhateverTheThreadWaitsFor() throws InterruptedException {
    SplittableRandom random = new SplittableRandom(3);
    Log log = new Log(operation -> {});
    for (int i = 0; i < 20 * ROUNDS; i++) {
      log.append();
      assertThat(log.completed.poll(WAIT_SECONDS, TimeUnit.SECONDS))
          .isEqualTo(new Input.Appended(Zxid.of(1, i)));
      // Sometimes the thread is idle and waits without a timeout.
      boolean idle = i % 100 == 99;
      LockSupport.parkNanos(idle ? TimeUnit.MILLISECONDS.toNanos(30) : random.nextInt(2_000));
    }
    log.thread.close();
    assertThat(log.completed).isEmpty();
  }

  /** Fails each operation in turn, while the submitter keeps submitting. */
  @Test
  void storageThatFails_isToldOnceAndCompletesNothingMore() {
    int count = 12;
    for (int round = 0; round < ROUNDS; round++) {
      int failing = round % (2 * count);
      AtomicInteger operations = new AtomicInteger();
      Log log =
          new Log(
              operation -> {
                if (operations.getAndIncrement() >= failing) {
                  throw new StorageException("made to fail");
                }
              });
      for (int i = 0; i < count; i++) {
        log.append();
        if (round % 3 == 0) {
          LockSupport.parkNanos(1_000);
        }
      }
      log.thread.close();
      assertThat(log.completed)
          .containsExactlyElementsOf(Log.done(log.completed.size()))
          .hasSizeLessThanOrEqualTo(log.durable());
      boolean reached = operations.get() > failing;
      assertThat(log.faults).hasSize(reached ? 1 : 0);
      assertThat(operations.get()).as("operations").isLessThanOrEqualTo(failing + 1);
    }
  }

  /** A stalled disk blocks only the log thread. */
  @Test
  void storageThatStalls_letsTheSubmitterGoOnAndIsWaitedForByTheKill() throws Exception {
    CountDownLatch stalled = new CountDownLatch(1);
    CompletableFuture<Boolean> goOn = new CompletableFuture<>();
    Log log =
        new Log(
            operation -> {
              if (operation.equals("sync") && stalled.getCount() > 0) {
                stalled.countDown();
                goOn.join();
              }
            });
    log.append();
    stalled.await();
    for (int i = 1; i < 1_000; i++) {
      log.append();
    }
    assertThat(log.completed).isEmpty();

    CountDownLatch killed = new CountDownLatch(1);
    inThread(
        () -> {
          log.thread.kill();
          killed.countDown();
        });
    assertThat(killed.getCount()).isEqualTo(1);
    goOn.complete(true);
    killed.await();
    // The current work completes. Later work is dropped, unless the thread had already taken it.
    assertThat(log.completed)
        .containsExactlyElementsOf(Log.done(log.completed.size()))
        .isNotEmpty();
    assertThat(log.durable()).isEqualTo(log.completed.size());
  }

  @Test
  void killedAtAnyMoment_completesOnlyWhatIsDurableAndNothingLater() {
    SplittableRandom random = new SplittableRandom(2);
    for (int round = 0; round < ROUNDS; round++) {
      Log log = new Log(operation -> LockSupport.parkNanos(20_000));
      for (int i = 0; i < 30; i++) {
        log.append();
      }
      LockSupport.parkNanos(random.nextInt(1_000_000));
      log.thread.kill();
      int completed = log.completed.size();
      assertThat(log.completed).containsExactlyElementsOf(Log.done(completed));
      assertThat(log.durable()).isEqualTo(completed);
      log.append();
      assertThat(log.completed).hasSize(completed);
    }
  }

  private interface Work {
    void run() throws Exception;
  }

  private static void inThread(Work work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            });
    thread.setDaemon(true);
    thread.start();
  }
}
