package io.quorate.recipes.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Goal: the recipe of docs/write-a-recipe.md keeps the promises of that page. */
class PriorityLockTest extends EnsembleFixture {
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterAll
  void stopThreads() {
    threads.shutdownNow();
  }

  private PriorityLock lock(QuorateClient client) {
    return new PriorityLock(Quorate.on(client), path);
  }

  /** Takes and releases the lock on another thread, and returns the fencing token. */
  private Future<Long> use(QuorateClient client, int priority) {
    return threads.submit(
        () -> {
          try (Grant grant = lock(client).acquire(priority, LONG)) {
            return grant.fencingToken();
          }
        });
  }

  private void awaitTickets(QuorateClient client, int count) {
    await(
        count + " tickets",
        () -> {
          client.sync();
          return client.exists(path + "-tickets").map(stat -> stat.numChildren()).orElse(0)
              == count;
        });
  }

  /** Returns the client of an urgent waiter that never takes the lock. */
  private QuorateClient frozenWaiter() throws InterruptedException {
    QuorateClient frozen = client("frozen");
    frozen.create(
        path + "-tickets/9_frozen", null, CreateOptions.of(CreateMode.EPHEMERAL).withParents());
    return frozen;
  }

  @Test
  void urgentRequests_areServedFirst() throws Exception {
    QuorateClient holder = client("holder");
    List<Future<Long>> tokens = new ArrayList<>();
    try (Grant held = lock(holder).acquire(0, LONG)) {
      for (int priority = 1; priority <= 3; priority++) {
        tokens.add(use(client("waiter-" + priority), priority));
        awaitTickets(holder, priority);
      }
    }

    assertThat(List.of(tokens.get(2).get(), tokens.get(1).get(), tokens.get(0).get())).isSorted();
    awaitTickets(holder, 0);
  }

  @Test
  void holderThatLosesItsSession_isNotified_andFenced() throws Exception {
    QuorateClient holder = client("holder");
    QuorateClient next = client("next");
    CompletableFuture<GrantLoss> loss = new CompletableFuture<>();
    Grant lost = lock(holder).acquire(1, LONG).onLost(loss::complete);

    ensemble.expireSession(holder);

    assertThat(use(next, 1).get()).isGreaterThan(lost.fencingToken());
    assertThat(loss).succeedsWithin(LONG);
    assertThatThrownBy(() -> next.multi(lost.guard())).isInstanceOf(GrantLostException.class);
  }

  @Test
  void urgentWaiterThatDies_blocksNoLonger() throws Exception {
    QuorateClient frozen = frozenWaiter();
    Future<Long> token = use(client("waiter"), 1);
    awaitTickets(frozen, 2);
    assertThat(token).isNotDone();

    ensemble.expireSession(frozen);

    assertThat(token).succeedsWithin(LONG);
  }

  @Test
  void timeout_leavesNeitherTicketNorLock() throws InterruptedException {
    frozenWaiter();
    QuorateClient waiter = client("waiter");

    assertThatThrownBy(() -> lock(waiter).acquire(1, Duration.ZERO))
        .isInstanceOf(WaitTimeoutException.class);

    assertThat(waiter.ephemerals()).isEmpty();
  }
}
