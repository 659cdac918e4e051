package billing;

import io.quorate.Quorate;
import java.time.Duration;

record Billing(Quorate quorate) {
  /** Returns the fencing token of the charge. */
  long charge() throws InterruptedException {
    return quorate.lock("/locks/invoice").call(Duration.ofMinutes(1), grant -> grant.fencingToken());
  }
}
