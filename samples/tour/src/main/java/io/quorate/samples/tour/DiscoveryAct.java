package io.quorate.samples.tour;

import io.quorate.samples.tour.app.Checkout;
import io.quorate.samples.tour.app.Mistake;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Payments go to three instances in turn; one is killed, and no payment is lost. */
final class DiscoveryAct {
  private static final int PAYMENTS = 60;
  private static final int FAILURES_MAX = 2;

  private DiscoveryAct() {}

  static void play(Stage stage) throws InterruptedException {
    stage.apps().tellAll("PLAY discovery");
    try (Checkout checkout = new Checkout(stage.recipes(), stage.makes(Mistake.REST))) {
      checkout.await();
      int all = stage.apps().all().size();
      stage.until("all instances", () -> checkout.instances().list().size() == all);
      stage.say("%d payments: %s", PAYMENTS, pay(checkout));

      stage.apps().killAndStartAgain("B");
      Map<String, Integer> after = pay(checkout);
      stage.say(
          "kill -9 B, %d payments: %s; %d had to be tried again",
          PAYMENTS, after, checkout.failures());
      stage.check(
          Mistake.REST,
          checkout.failures() <= FAILURES_MAX,
          "expected at most %d calls of an instance that is dead, found %d",
          FAILURES_MAX,
          checkout.failures());
      stage.until("B to be gone", () -> checkout.instances().find("B").isEmpty());
      stage.say("B is not listed any more");
    }
  }

  private static Map<String, Integer> pay(Checkout checkout) throws InterruptedException {
    Map<String, Integer> byWhom = new TreeMap<>();
    for (int i = 0; i < PAYMENTS; i++) {
      try {
        byWhom.merge(checkout.pay(), 1, Integer::sum);
      } catch (IOException e) {
        throw new TourFailure("a payment is lost: " + e.getMessage());
      }
    }
    return byWhom;
  }
}
