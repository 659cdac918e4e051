package billing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.QuorateEnsemble;
import org.junit.jupiter.api.Test;

@QuorateEnsemble(servers = 1)
class BillingTest {
  @Test
  void pinnedVersion_grantsLocks(QuorateClient client) throws InterruptedException {
    Billing billing = new Billing(Quorate.on(client));

    assertTrue(billing.charge() < billing.charge());
    assertEquals("1.4.0-acme", Quorate.class.getPackage().getImplementationVersion());
  }
}
