package io.quorate.recipes.queue.internal;

import io.quorate.client.QuorateClient;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets one consumer of a client run a suspect at a time. Otherwise an item that kills its process
 * would take the suspect of another queue along at each attempt.
 *
 * <p>Confined to the I/O thread.
 */
final class SuspectTurn {
  /** Each consumer is represented by the action that tells it of a release. */
  private final Set<Runnable> waiting = new LinkedHashSet<>();

  private @Nullable Runnable holder;

  static SuspectTurn of(QuorateClient client) {
    return client.spi().shared(SuspectTurn.class, SuspectTurn::new);
  }

  boolean claim(Runnable consumer) {
    if (holder != null && !holder.equals(consumer)) {
      waiting.add(consumer);
      return false;
    }
    holder = consumer;
    return true;
  }

  /** Ends the turn of a consumer, or its wait. */
  void release(Runnable consumer) {
    waiting.remove(consumer);
    if (consumer.equals(holder)) {
      holder = null;
      List<Runnable> told = List.copyOf(waiting);
      waiting.clear();
      told.forEach(Runnable::run);
    }
  }
}
