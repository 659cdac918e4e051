package io.quorate.samples.tour.app;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.Pick;
import io.quorate.recipes.discovery.Strategy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Calls the instances of the service in turn; one that fails is said to have, and another tried.
 */
public final class Checkout implements AutoCloseable {
  static final String SERVICE = "pay";

  private static final int TRIES = 3;

  private final Discovery pay;
  private final boolean mistaken;
  private int failures;

  public Checkout(Quorate quorate, boolean mistaken) {
    this.pay = quorate.discover(SERVICE).strategy(Strategy.roundRobin()).start();
    this.mistaken = mistaken;
  }

  /** Until the instances are known. */
  public void await() throws InterruptedException {
    pay.await(Duration.ofSeconds(20));
  }

  /** Who took the payment. */
  public String pay() throws IOException {
    IOException last = null;
    for (int i = 0; i < TRIES; i++) {
      try (Pick pick = pay.pick()) {
        try (InputStream answer = pick.instance().uri().toURL().openStream()) {
          return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
          failures++;
          last = e;
          if (!mistaken) {
            pick.failed(); // it rests for a while
          }
        }
      }
    }
    throw new IOException("none of " + TRIES + " instances answered", last);
  }

  /** Calls that an instance did not answer. */
  public int failures() {
    return failures;
  }

  public Instances instances() {
    return pay.instances();
  }

  @Override
  public void close() {
    pay.close();
  }
}
