package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Goal: the registry's locks keep the promises of {@code java.util.concurrent.locks.Lock}. */
@QuorateEnsemble(servers = 1)
@SuppressWarnings(
    "LockNotBeforeTry") // the client is closed after each test, and frees what is left
class QuorateLockRegistryTest {
  private final ExecutorService otherThread = Executors.newSingleThreadExecutor();
  private QuorateClient client;
  private QuorateLockRegistry registry;

  @BeforeEach
  void makeRegistry(QuorateClient client, TestInfo test) {
    this.client = client;
    this.registry =
        new QuorateLockRegistry(
            Quorate.on(client), "/" + test.getTestMethod().orElseThrow().getName());
  }

  @AfterEach
  void endThread() {
    otherThread.shutdownNow();
  }

  private <T> T elsewhere(Callable<T> work) throws Exception {
    return otherThread.submit(work).get(20, TimeUnit.SECONDS);
  }

  @Test
  void threadLocksAgainByAnotherObject_andItIsFreeAfterAsManyUnlocks() throws Exception {
    registry.obtain("a").lock();
    assertThat(registry.obtain("a").tryLock()).isTrue();

    registry.obtain("a").unlock();
    assertThat(elsewhere(() -> registry.obtain("a").tryLock(10, TimeUnit.MILLISECONDS))).isFalse();

    registry.obtain("a").unlock();
    assertThat(elsewhere(() -> registry.obtain("a").tryLock(20, TimeUnit.SECONDS))).isTrue();
  }

  @Test
  void unlockByAThreadThatDoesNotHoldIt_isRefused_andItStaysLocked() throws Exception {
    assertThatThrownBy(() -> registry.obtain("a").unlock())
        .isInstanceOf(IllegalMonitorStateException.class);

    registry.obtain("a").lock();

    assertThatThrownBy(
            () ->
                elsewhere(
                    () -> {
                      registry.obtain("a").unlock();
                      return null;
                    }))
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    assertThat(elsewhere(() -> registry.obtain("a").tryLock())).isFalse();
    registry.obtain("a").unlock();
  }

  @Test
  void waitingThreadIsInterrupted_itDoesNotWaitAnyMore() throws Exception {
    registry.obtain("a").lock();
    Thread[] waiting = new Thread[1];
    Future<?> waiter =
        otherThread.submit(
            () -> {
              synchronized (waiting) {
                waiting[0] = Thread.currentThread();
                waiting.notifyAll();
              }
              registry.obtain("a").lockInterruptibly();
              return null;
            });
    synchronized (waiting) {
      while (waiting[0] == null) {
        waiting.wait();
      }
    }
    waiting[0].interrupt();

    assertThatThrownBy(() -> waiter.get(20, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(InterruptedException.class);
    registry.obtain("a").unlock();
    assertThat(Quorate.on(client).grants()).isEmpty();
  }

  @Test
  void lockIsLost_unlockTellsIt_andItCanBeLockedAgain(EmbeddedEnsemble ensemble) {
    registry.obtain("a").lock();
    long session = client.sessionId();
    ensemble.expireSession(client);
    ensemble.await("its loss", () -> client.sessionId() != session);

    assertThatThrownBy(() -> registry.obtain("a").unlock()).isInstanceOf(GrantLostException.class);
    registry.obtain("a").lock();
    registry.obtain("a").unlock();
  }

  @Test
  void manyKeys_areForgottenOnceUnlocked_andNotBefore() throws Exception {
    registry.obtain("held").lock();
    for (int key = 0; key < 50; key++) {
      registry.obtain(key).lock();
      registry.obtain(key).unlock();
    }

    assertThat(Quorate.on(client).grants()).hasSize(1);
    assertThat(elsewhere(() -> registry.obtain("held").tryLock())).isFalse();
    registry.obtain("held").unlock();
    assertThat(Quorate.on(client).grants()).isEmpty();
  }

  @Test
  void keys_nameDifferentZnodes_orAreRefused() {
    for (String key : new String[] {"a/b", "a b", "a%2Fb", "ä", ".", "..", "%2E"}) {
      registry.obtain(key).lock();
    }
    assertThat(Quorate.on(client).grants()).hasSize(7);

    assertThatThrownBy(() -> registry.obtain(new Object())).hasMessageContaining("every process");
    assertThatThrownBy(() -> registry.obtain("")).hasMessageContaining("not empty");
  }
}
