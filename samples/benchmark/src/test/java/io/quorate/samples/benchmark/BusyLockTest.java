package io.quorate.samples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.samples.benchmark.Coordinator.Lock;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Goal: a round with a busy lock fails if the lock is wrong, and ends while threads wait. */
class BusyLockTest {
  private record LocalLock(Semaphore permits, OptionalLong token) implements Lock {
    @Override
    public void acquire() throws InterruptedException {
      permits.acquire();
    }

    @Override
    public void release() {
      permits.release();
    }
  }

  private static Lock withPermits(int permits) {
    return new LocalLock(new Semaphore(permits, true), OptionalLong.empty());
  }

  private static Measured round(Runnable work, Lock... locks) throws Exception {
    try (BusyLock busy = new BusyLock(work)) {
      busy.start(List.of(locks));
      return busy.waits(locks[0], 0);
    }
  }

  private static void workUntilInterrupted() {
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.park();
    }
  }

  @Test
  void twoHolders_failTheRound() {
    Lock lock = withPermits(2);

    assertThatThrownBy(() -> round(BusyLockTest::workUntilInterrupted, lock, lock))
        .hasRootCauseMessage("two threads hold one lock");
  }

  @Test
  void repeatedToken_failsTheRound() {
    Lock lock = new LocalLock(new Semaphore(1, true), OptionalLong.of(7));

    assertThatThrownBy(() -> round(() -> {}, lock))
        .hasRootCauseMessage("expected a token above 7, found 7");
  }

  @Test
  void round_completesTheMeasuredWaitAndCancelsTheOthers() throws Exception {
    assertThat(round(() -> {}, withPermits(1), withPermits(0)).count()).isEqualTo(1);
  }
}
