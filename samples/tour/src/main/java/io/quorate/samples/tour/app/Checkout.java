package io.quorate.samples.tour.app;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.Strategy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Calls the instances of the service in turn, and tries another one after a failure. */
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
  public String pay() throws IOException, InterruptedException {
    IOException last = null;
    for (int i = 0; i < TRIES; i++) {
      try {
        // The mistake is to send outside of call(), so that the discovery misses the failure.
        return mistaken ? charge(pay.call(instance -> instance)) : pay.call(Checkout::charge);
      } catch (IOException e) {
        failures++;
        last = e;
      }
    }
    throw new IOException("none of " + TRIES + " instances answered", last);
  }

  private static String charge(Instance instance) throws IOException {
    try (InputStream answer = instance.uri().toURL().openStream()) {
      return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
    }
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
