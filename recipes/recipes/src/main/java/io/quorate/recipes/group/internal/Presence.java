package io.quorate.recipes.group.internal;

import io.quorate.client.Subscription;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.ObservableValue;
import java.util.concurrent.Executor;

/**
 * Tells listeners and meters whether the znode of a {@link KeptZnode} exists. Any thread may read
 * {@link #value} and listen to it. The methods are confined to the node's executor.
 */
final class Presence {
  final ObservableValue<Boolean> value;
  private final ClientSpi spi;
  private final RecipeMeters meters;

  /** Counts the time with the znode, or without it. */
  private Subscription counted = () -> {};

  private long missingSinceNanos;

  Presence(ClientSpi spi, String recipe, Executor callbacks) {
    this.value = new ObservableValue<>(callbacks, false);
    this.spi = spi;
    this.meters = new RecipeMeters(spi.meters(), recipe);
  }

  void startWaiting() {
    missingSinceNanos = spi.nanoTime();
    count(meters.waiting());
  }

  void gained() {
    if (!value.get()) {
      value.set(true);
      meters.attempted(null, spi.nanoTime() - missingSinceNanos);
      count(meters.held());
    }
  }

  void lost() {
    if (value.get()) {
      value.set(false);
      meters.lost();
      startWaiting();
    }
  }

  /** Ends the presence without counting a loss. */
  void close() {
    value.set(false);
    counted.close();
  }

  private void count(Subscription next) {
    counted.close();
    counted = next;
  }
}
