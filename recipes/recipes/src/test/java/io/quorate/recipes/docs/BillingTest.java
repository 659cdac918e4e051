package io.quorate.recipes.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@QuorateEnsemble(servers = 3)
class BillingTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** The code under test. */
  record Billing(QuorateClient client) {
    void bill(String invoice) throws InterruptedException {
      DistributedLock lock = Quorate.on(client).lock("/locks/billing");
      lock.run(TIMEOUT, grant -> client.multi(grant.guard(), Op.create("/" + invoice, null)));
    }
  }

  @Test
  void leaderDies_billingGoesOn(EmbeddedEnsemble ensemble, QuorateClient client)
      throws InterruptedException {
    Billing billing = new Billing(client);
    billing.bill("invoice-1");

    int killed = ensemble.killLeader();
    billing.bill("invoice-2");

    assertTrue(client.exists("/invoice-1").isPresent());
    assertTrue(client.exists("/invoice-2").isPresent());
    ensemble.restart(killed); // for the next test
    ensemble.awaitServing();
  }
}
