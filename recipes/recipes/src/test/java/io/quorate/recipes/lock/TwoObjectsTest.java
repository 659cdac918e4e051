package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.lock.internal.GrantRegistry;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Goal: two objects for one path on one client behave like one. Method: each call uses a new
 * object, from another {@code Quorate} or another view of the client.
 */
class TwoObjectsTest extends LockTestBase {
  private static List<Quorate> views(QuorateClient client) {
    return List.of(
        Quorate.on(client),
        Quorate.on(client),
        Quorate.on(client.withRequestTimeout(LONG)),
        Quorate.on(client.spi().forRecipes()));
  }

  private void assertRefused(QuorateClient client, boolean write) throws InterruptedException {
    for (Quorate view : views(client)) {
      DistributedReadWriteLock lock = view.readWriteLock(path);
      Acquirable<? extends Grant> side = write ? lock.writeLock() : lock.readLock();
      assertThatThrownBy(() -> side.acquire(SHORT))
          .isInstanceOf(WaitTimeoutException.class)
          .hasMessageContaining("would wait for itself");
      assertThatThrownBy(() -> side.run(SHORT, grant -> {}))
          .hasMessageContaining("would wait for itself");
      assertThat(side.tryAcquire(LONG)).isEmpty();
    }
  }

  @Test
  void reader_cannotWrite_untilItHasReleasedAllItsGrants() throws InterruptedException {
    QuorateClient client = client("a");
    Grant first = Quorate.on(client).readWriteLock(path).readLock().acquire(LONG);
    Grant second = Quorate.on(client).readWriteLock(path).readLock().acquire(LONG);

    assertRefused(client, true);
    second.close();
    assertRefused(client, true);
    Quorate.on(client).readWriteLock(path + "2").writeLock().acquire(LONG).close();
    first.close();
    Quorate.on(client).readWriteLock(path).writeLock().acquire(LONG).close();
  }

  @Test
  void writer_cannotRead_untilItDowngrades() throws InterruptedException {
    QuorateClient client = client("a");
    WriteGrant writer = Quorate.on(client).readWriteLock(path).writeLock().acquire(LONG);

    assertRefused(client, false);
    writer.downgrade();
    Quorate.on(client).readWriteLock(path).readLock().acquire(LONG).close();
  }

  @Test
  void downgradedWriter_isAReader() throws InterruptedException {
    QuorateClient client = client("a");
    Acquirable<WriteGrant> write = Quorate.on(client).readWriteLock(path).writeLock();

    Grant reader = write.acquire(LONG).downgrade();
    assertRefused(client, true);
    reader.close();
    reader = get(write.acquire(LONG).downgradeAsync());
    assertRefused(client, true);
    reader.close();
    reader = get(write.acquireAsync(LONG)).downgrade();
    assertRefused(client, true);
    reader.close();
  }

  @Test
  void otherThreadsAndClients_waitAsUsual() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate quorate = Quorate.on(client);
    Grant reader = quorate.readWriteLock(path).readLock().acquire(LONG);
    assertThatThrownBy(() -> recipes("b").readWriteLock(path).writeLock().acquire(Duration.ZERO))
        .hasMessageNotContaining("would wait for itself");
    awaitQueued(client, 1);

    CompletableFuture<WriteGrant> writer =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return quorate.readWriteLock(path).writeLock().acquire(LONG);
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
    awaitQueued(client, 2);
    reader.close();

    assertThat(get(writer).isHeld()).isTrue();
  }

  @Test
  void jdkLock_isReentrantThroughEveryObject() {
    QuorateClient client = client("a");
    List<Lock> locks = new ArrayList<>();
    views(client).forEach(view -> locks.add(view.lock(path).asLock()));
    locks.add(Quorate.on(client).lock(path).maxHold(Duration.ofMinutes(1)).asLock());

    locks.forEach(lock -> assertThat(lock.tryLock()).isTrue());

    boolean otherThread = get(CompletableFuture.supplyAsync(locks.get(1)::tryLock));
    assertThat(otherThread).isFalse();
    assertThat(recipes("b").lock(path).asLock().tryLock()).isFalse();
    for (int i = 0; i < locks.size(); i++) {
      awaitQueued(client, 1);
      Quorate.on(client).lock(path).asLock().unlock();
    }
    awaitQueued(client, 0);
    assertThatThrownBy(locks.get(0)::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void lostJdkLock_isLostThroughEveryObject() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate quorate = Quorate.on(client);
    Supplier<Lock> lock = () -> quorate.lock(path).asLock();
    assertThat(lock.get().tryLock()).isTrue();

    client.delete(path + "/" + names(client).get(0));
    await("the loss", () -> quorate.grants().isEmpty());

    assertThatThrownBy(lock.get()::tryLock).isInstanceOf(GrantLostException.class);
    assertThatThrownBy(lock.get()::unlock).isInstanceOf(GrantLostException.class);
    assertThat(lock.get().tryLock()).isTrue();
  }

  @Test
  void endedGrants_leaveNothingInTheClient() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate quorate = Quorate.on(client);
    for (int i = 0; i < 10; i++) {
      quorate.readWriteLock(path + i).readLock().acquire(LONG).close();
      quorate.readWriteLock(path + i).writeLock().acquire(LONG).downgrade().close();
      assertThat(quorate.lock(path + i).asLock().tryLock()).isTrue();
      quorate.lock(path + i).asLock().unlock();
    }
    assertThat(ThreadScopes.of(client).size()).isZero();
    quorate.readWriteLock(path).readLock().acquire(LONG);

    ensemble.expireSession(client);

    await("no entry", () -> GrantRegistry.of(client).all().isEmpty());
  }

  @Test
  void nestedLock_keepsItsMinimumHold() throws InterruptedException {
    Quorate quorate = Quorate.on(client("a"));
    DistributedLock lock = quorate.lock(path);
    Lock inner = quorate.lock(path).minHold(Duration.ofHours(1)).asLock();

    assertThat(lock.asLock().tryLock()).isTrue();
    assertThat(inner.tryLock()).isTrue();
    inner.unlock();
    lock.asLock().unlock();

    assertThat(Quorate.on(client("b")).lock(path).tryAcquire()).isEmpty();
  }
}
