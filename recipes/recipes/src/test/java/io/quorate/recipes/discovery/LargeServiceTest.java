package io.quorate.recipes.discovery;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.internal.InstancePayload;
import java.lang.ref.WeakReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A large service needs much memory in each caller. */
@Tag("slow")
class LargeServiceTest {
  @Test
  void discoveryThatIsClosedRightAfterAChange_freesItsMemory() throws InterruptedException {
    try (DiscoveryFixture fixture = new DiscoveryFixture()) {
      QuorateClient client = fixture.client("caller");
      Instance instance = Instance.at("h", 1);
      fixture.register(client, "pay", instance);
      byte[] data = InstancePayload.encode("pay", instance, "t");
      client.multi(
          IntStream.range(0, 500).mapToObj(id -> Op.create("/services/pay/" + id, data)).toList());

      loadAndClose(client).clear(); // The first close is late, because classes are loaded.
      WeakReference<Discovery> closed = loadAndClose(client);

      fixture.ensemble.await(
          "a client that has forgotten the discovery",
          () -> {
            System.gc();
            return closed.get() == null;
          });
    }
  }

  private static WeakReference<Discovery> loadAndClose(QuorateClient client)
      throws InterruptedException {
    try (Discovery discovery = Quorate.on(client).discover("pay").start()) {
      discovery.await(DiscoveryFixture.LONG);
      return new WeakReference<>(discovery);
    }
  }
}
