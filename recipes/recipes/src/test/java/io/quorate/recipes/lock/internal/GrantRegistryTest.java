package io.quorate.recipes.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantInfo;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.MultiGrant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Goal: a process can list its grants and is notified of each loss, whichever recipe it used. */
class GrantRegistryTest extends EnsembleFixture {

  @Test
  void grantsOfAllRecipes_areListedWhileTheyAreHeld() throws InterruptedException {
    Quorate quorate = Quorate.on(client("holder"));

    try (Grant lock = quorate.lock(path + "/lock").acquire(LONG);
        Grant permit = quorate.semaphore(path + "/permits", 2).acquire(LONG);
        MultiGrant both = quorate.lockAll(path + "/a", path + "/b").acquire(LONG);
        LeaderLatch leader = quorate.leader(path + "/leader", "me").start()) {
      long term = leader.await(LONG).fencingToken();

      assertThat(quorate.grants())
          .extracting(GrantInfo::path)
          .containsExactlyInAnyOrder(
              lock.path(),
              permit.path(),
              both.grants().get(0).path(),
              both.grants().get(1).path(),
              path + "/leader");
      assertThat(quorate.grants())
          .extracting(GrantInfo::fencingToken)
          .contains(lock.fencingToken(), term);
      assertThat(quorate.grants())
          .isSortedAccordingTo((one, next) -> next.heldFor().compareTo(one.heldFor()));
    }

    assertThat(quorate.grants()).isEmpty();
  }

  @Test
  void lostSession_isToldOncePerGrant_untilTheListenerIsClosed() throws InterruptedException {
    QuorateClient client = client("holder");
    Quorate quorate = Quorate.on(client);
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    BlockingQueue<GrantLoss> ended = new LinkedBlockingQueue<>();
    quorate.onGrantLost(losses::add);
    Subscription subscription = quorate.onGrantLost(ended::add);
    quorate.lock(path + "/released").acquire(LONG).close();
    Grant first = quorate.lock(path + "/first").acquire(LONG);
    Grant second = quorate.lock(path + "/second").acquire(LONG);

    ensemble.expireSession(client.sessionId());

    assertThat(List.of(take(losses), take(losses)))
        .extracting(GrantLoss::path, GrantLoss::fencingToken)
        .containsExactlyInAnyOrder(
            tuple(first.path(), first.fencingToken()), tuple(second.path(), second.fencingToken()));
    assertThat(quorate.grants()).isEmpty();

    assertThat(List.of(take(ended), take(ended))).hasSize(2);
    subscription.close();
    Grant third = quorate.lock(path + "/third").acquire(LONG);
    ensemble.expireSession(client.sessionId());
    assertThat(take(losses).path()).isEqualTo(third.path());
    assertThat(ended).isEmpty();
  }
}
