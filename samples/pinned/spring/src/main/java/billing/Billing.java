package billing;

import io.quorate.Quorate;
import io.quorate.spring.Locked;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
public class Billing {
  /** Returns the number of holders and waiters that the charge has seen. */
  @Locked("/locks/invoice")
  public int charge(Quorate quorate) throws InterruptedException {
    return quorate.requests("/locks/invoice").size();
  }
}
