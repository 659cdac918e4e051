package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** A registration. */
@Tag("slow")
class DiscoveryContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "discovery";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    Registration registration =
        Quorate.on(client).register(path, "s", Instance.at("10.0.0.7", 80).id("i")).start();
    registration.onPresenceChange(PersistentNodeContractTest.ifLost(heard));
    return new Use(
        registration.awaitAsync(),
        registration::isPresent,
        () -> registration.problem().isPresent(),
        registration::close);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (Registration registration =
        Quorate.on(client).register(path, "s", Instance.at("10.0.0.7", 80).id("i")).start()) {
      registration.await(timeout);
    }
  }

  @Override
  boolean exclusive() {
    return false;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return Map.ofEntries(
        Map.entry(CommonTrap.C22, "Nothing is ordered by sequential names."),
        Map.entry(
            CommonTrap.C8,
            "A registration has no safe deadline. `DiscoveryTrapsTest` checks the age for"
                + " callers."),
        Map.entry(CommonTrap.C10, "`DiscoveryTrapsTest` shows that the process registers again."),
        Map.entry(CommonTrap.C17, "Registrations do not wait for each other."));
  }
}
