package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Contender;
import io.quorate.recipes.Decision;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockPolicy;
import io.quorate.recipes.internal.GrantHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Goal: a policy chooses the order of a lock's owners and nothing else. Method: as {@link
 * LockTrapsTest}, with the recipe of docs/write-a-recipe.md.
 */
class LockPolicyTest extends LockTestBase {
  /** A policy that may have any label, and lets everybody in. */
  private record Careless(String label) implements LockPolicy {
    @Override
    public Decision decide(Contender own, List<Contender> all) {
      return Decision.grant();
    }
  }

  private void awaitRequests(QuorateClient client, int count) {
    await(
        count + " requests",
        () -> {
          try {
            client.sync();
            return client.children(path + "/turns").names().size() == count;
          } catch (NoNodeException e) {
            return false;
          }
        });
  }

  @Test
  void urgentRequests_areServedFirst_andTokensGrow() throws InterruptedException {
    QuorateClient client = client("a");
    Grant held = recipes("holder").lock(path).policy(new ByPriority(1)).acquire(LONG);
    List<Integer> order = Collections.synchronizedList(new ArrayList<>());
    List<Long> tokens = new ArrayList<>(List.of(held.fencingToken()));
    List<CompletableFuture<Void>> done = new ArrayList<>();
    for (int priority : new int[] {2, 9, 5, 7}) {
      done.add(
          recipes("priority-" + priority)
              .lock(path)
              .policy(new ByPriority(priority))
              .callAsync(
                  LONG,
                  grant -> {
                    order.add(priority);
                    tokens.add(grant.fencingToken());
                    return CompletableFuture.completedFuture(null);
                  }));
      awaitRequests(client, 1 + done.size());
    }

    held.close();
    done.forEach(LockTestBase::get);

    assertThat(order).containsExactly(9, 7, 5, 2);
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
    awaitQueuedTurns(client);
  }

  private void awaitQueuedTurns(QuorateClient client) {
    awaitRequests(client, 0);
    assertThat(names(client)).isSubsetOf("turns");
  }

  @Test
  void whateverThePolicy_ownersNeverOverlap_alsoBesideLocksWithoutOne()
      throws InterruptedException {
    GrantHistory history = new GrantHistory();
    AtomicInteger grants = new AtomicInteger();
    BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    List<QuorateClient> holders = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      QuorateClient client = client("holder-" + i);
      holders.add(client);
      DistributedLock plain = new DistributedLock(client.spi().forRecipes(), path);
      DistributedLock lock =
          i == 0 ? plain : plain.policy(i == 1 ? new Careless("0") : new ByPriority(i));
      Thread thread =
          new Thread(
              () -> {
                try {
                  for (int n = 0; n < 30; n++) {
                    Grant grant = lock.acquire(LONG);
                    history.granted(client.clientName(), grant.fencingToken()).now();
                    if (!LockTrapsTest.isHeldByTheEnsemble(client, grant)) {
                      history.forget(grant.fencingToken());
                    }
                    grants.incrementAndGet();
                    grant.close();
                  }
                } catch (RuntimeException | InterruptedException e) {
                  failures.add(e);
                }
              });
      threads.add(thread);
      thread.start();
    }
    ensemble.await("some grants", () -> history.size() > 20);
    ensemble.expireSession(holders.get(2));
    int killed = ensemble.killLeader();
    ensemble.restart(killed);
    ensemble.expireSession(holders.get(3));
    for (Thread thread : threads) {
      thread.join(LONG.toMillis());
    }

    assertThat(failures).isEmpty();
    assertThat(grants).hasValue(150);
    assertThat(history.size()).as("only the ends of sessions leave grants out").isGreaterThan(140);
    assertThat(history.problems()).isEmpty();
  }

  @Test
  void heldLock_isNotWaitedForByTryAcquire_andTheTurnIsGivenBack() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedLock urgent = recipes("b").lock(path).policy(new ByPriority(9));
    try (Grant held = recipes("c").lock(path).acquire(LONG)) {
      assertThat(held.isHeld()).isTrue();
      assertThat(urgent.tryAcquire()).isNull();
      assertThat(timeout("held by client 'c'", urgent::acquire)).hasMessageContaining(path);
    }
    try (Grant held = urgent.tryAcquire()) {
      assertThat(held).isNotNull();
      assertThat(recipes("d").lock(path).policy(new ByPriority(10)).tryAcquire()).isNull();
    }
    awaitRequests(client, 0);
  }

  @Test
  void policyThatRefusesOrThrows_failsTheRequest() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedLock lock = recipes("b").lock(path);

    assertThatThrownBy(
            () ->
                lock.policy((own, all) -> Decision.refuse(new ArithmeticException("closed")))
                    .acquire())
        .isInstanceOf(ArithmeticException.class);
    assertThatThrownBy(
            () ->
                lock.policy(
                        (own, all) -> {
                          throw new ArithmeticException("broken");
                        })
                    .acquire())
        .isInstanceOf(ArithmeticException.class);
    awaitRequests(client, 0);
    assertThatThrownBy(() -> lock.policy(new Careless("no-hyphens")).acquire())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no-hyphens");
  }
}
