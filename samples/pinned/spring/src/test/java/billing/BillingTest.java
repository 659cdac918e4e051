package billing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.Quorate;
import io.quorate.spring.test.EmbeddedQuorate;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@EmbeddedQuorate
class BillingTest {
  @Test
  void pinnedVersion_grantsLocks(@Autowired Billing billing, @Autowired Quorate quorate)
      throws InterruptedException {
    assertEquals(1, billing.charge(quorate));
  }
}
