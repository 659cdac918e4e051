package io.quorate.shedlock;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor.Task;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The numbers refer to https://github.com/lukas-krecan/ShedLock/issues. */
@Tag("slow")
class QuorateLockProviderTest extends EnsembleFixture {
  private static final String NAME = "report:7/lock-0000000001";
  private static final Duration BRIEF = Duration.ofMillis(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private Quorate quorate;
  private Quorate other;
  private QuorateLockProvider provider;

  @BeforeEach
  void connect() {
    quorate = Quorate.on(client("jobs"));
    other = Quorate.on(client("other"));
    provider = new QuorateLockProvider(quorate, path);
  }

  private static LockConfiguration times(Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.now(), NAME, atMost, atLeast);
  }

  private static void run(LockProvider locks, LockConfiguration times, Task job) throws Throwable {
    var result =
        new DefaultLockingTaskExecutor(locks)
            .executeWithLock(
                () -> {
                  job.call();
                  return true;
                },
                times);
    assertThat(result.wasExecuted()).isTrue();
  }

  private boolean isFree() throws InterruptedException {
    try (Grant grant = other.lock(path, NAME).tryAcquire().orElse(null)) {
      return grant != null;
    }
  }

  /** #1596, #2922 and #132: a second host started a job that was slow or paused. */
  @Test
  void job_keepsItsLockBeyondLockAtMostFor() throws Throwable {
    for (LockProvider locks : List.<LockProvider>of(provider, it -> provider.lock(it))) {
      run(
          locks,
          times(BRIEF, ZERO),
          () -> {
            ensemble.advance(Duration.ofMillis(500));
            assertThat(isFree()).isFalse();
          });
      assertThat(isFree()).isTrue();
    }
  }

  /** #1242. */
  @Test
  void keepAliveWrapper_canStay() throws Throwable {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try {
      run(
          new KeepAliveLockProvider(provider, timer),
          times(HOUR, ZERO),
          () -> assertThat(provider.currentGrant().isHeld()).isTrue());
    } finally {
      timer.shutdownNow();
    }
    assertThat(isFree()).isTrue();
  }

  /** #347: the survivors waited for lockAtMostFor. */
  @Test
  void lockOfADeadProcess_endsWithItsSession() {
    assertThat(provider.lock(times(HOUR, ZERO))).isPresent();
    ensemble.expireSession(quorate.client());
    await("the lock is free", this::isFree);
  }

  /** #140: the provider for ZooKeeper ignored lockAtLeastFor. */
  @Test
  void lockAtLeastFor_outlivesTheProcess() throws Throwable {
    run(provider, times(HOUR, HOUR), () -> {});
    quorate.close();
    assertThat(isFree()).isFalse();
  }

  /** #74: a late unlock released the lock of the next holder. */
  @Test
  void unlockOfAnExpiredLease_leavesTheNextHolderAlone() throws InterruptedException {
    SimpleLock expired = provider.lock(times(BRIEF, ZERO)).orElseThrow();
    try (Grant next = quorate.lock(path, NAME).acquire(LONG)) {
      expired.unlock();
      assertThat(isFree()).isFalse();
      assertThat(next.isHeld()).isTrue();
    }
  }

  /** #1932: an interrupted job could not unlock. */
  @Test
  void interruptedJob_releasesItsLock() throws Throwable {
    run(provider, times(HOUR, ZERO), () -> Thread.currentThread().interrupt());
    assertThat(Thread.interrupted()).isTrue();
    await("the lock is free", this::isFree);
  }

  /** #151 and #344. */
  @Test
  void repeatedExtensions_keepTheLongestMinimum() throws Throwable {
    Duration first = Duration.ofMillis(500);
    run(
        provider,
        times(HOUR, first),
        () -> {
          LockExtender.extendActiveLock(HOUR, HOUR);
          LockExtender.extendActiveLock(HOUR, BRIEF);
        });
    ensemble.advance(first.multipliedBy(2));
    assertThat(isFree()).isFalse();
  }

  @Test
  void minimumOfAnExtension_countsFromThatCall() throws Throwable {
    Duration minimum = Duration.ofSeconds(10);
    run(
        provider,
        times(HOUR, minimum),
        () -> {
          ensemble.advance(minimum.plusSeconds(1));
          LockExtender.extendActiveLock(HOUR, minimum);
        });
    assertThat(isFree()).isFalse();
  }

  @Test
  void lostJob_isInterrupted_cannotExtend_andLeavesItsThreadClean() throws Throwable {
    CompletableFuture<Boolean> checked = new CompletableFuture<>();
    Task job =
        () -> {
          var unused = CompletableFuture.runAsync(() -> ensemble.expireSession(quorate.client()));
          assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
          assertThatThrownBy(() -> LockExtender.extendActiveLock(HOUR, HOUR))
              .isInstanceOf(LockExtender.LockCanNotBeExtendedException.class);
          checked.complete(true);
        };

    assertThatThrownBy(() -> run(provider, times(HOUR, ZERO), job))
        .isInstanceOf(GrantLostException.class);

    assertThat(checked).isDone();
    assertThatThrownBy(provider::currentGrant).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void eachRun_hasAHigherToken() throws Throwable {
    List<Long> tokens = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      run(provider, times(HOUR, ZERO), () -> tokens.add(provider.currentGrant().fencingToken()));
    }
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void job_sharesTheLockOfItsThread_andAddsItsMinimum() throws Throwable {
    Lock lock = quorate.lock(path, NAME).asLock();
    lock.lock();
    try {
      run(provider, times(HOUR, HOUR), () -> {});
    } finally {
      lock.unlock();
    }
    assertThat(isFree()).isFalse();
  }

  @Test
  void leaseInsideAJob_expires() throws Throwable {
    run(
        provider,
        new LockConfiguration(Instant.now(), "outer", HOUR, ZERO),
        () -> {
          assertThat(provider.lock(times(BRIEF, ZERO))).isPresent();
          await("the lease has expired", this::isFree);
        });
  }
}
