package io.quorate.recipes.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.docs.BillingTest.Billing;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** More examples for docs/test-kit.md: a paused holder, a partition and the clock. */
@QuorateEnsemble(servers = 3)
class BillingFaultsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Test
  void holderIsPausedForTooLong_anotherGoesOn_andItIsTold(
      EmbeddedEnsemble ensemble, QuorateClient client) throws Exception {
    DistributedLock lock = Quorate.on(client).lock("/locks/paused");
    Grant grant = lock.acquire(TIMEOUT);
    CompletableFuture<GrantLoss> lost = new CompletableFuture<>();
    grant.onLost(lost::complete);
    QuorateClient other = ensemble.client("other");

    try (Subscription pause = ensemble.freeze(client)) { // a long pause, but not of this thread
      ensemble.expireSession(client); // now, instead of after its timeout
      try (Grant next = Quorate.on(other).lock("/locks/paused").acquire(TIMEOUT)) {
        assertTrue(next.fencingToken() > grant.fencingToken());
      }
    }

    assertEquals(
        GrantLoss.Cause.SESSION_LOST, lost.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).cause());
    assertFalse(grant.isHeld());
    assertEquals(List.of(), other.children("/locks/paused").names());
  }

  @Test
  void leaderIsCutOff_billingGoesOn(EmbeddedEnsemble ensemble, QuorateClient client)
      throws InterruptedException {
    ensemble.isolate(ensemble.leader()); // from the other servers, not from its clients

    new Billing(client).bill("invoice-3");

    ensemble.heal();
    ensemble.awaitServing(); // the other tests want three servers, too
  }

  @Test
  void reservationThatNobodyPaysFor_endsAfterTenMinutes(
      EmbeddedEnsemble ensemble, QuorateClient client) throws InterruptedException {
    client.create("/reservation", null, CreateOptions.timeToLive(Duration.ofMinutes(10)));

    ensemble.advance(Duration.ofMinutes(9)); // without waiting for it
    assertTrue(client.exists("/reservation").isPresent());

    ensemble.advance(Duration.ofMinutes(1));
    assertTrue(client.exists("/reservation").isEmpty());
  }
}
