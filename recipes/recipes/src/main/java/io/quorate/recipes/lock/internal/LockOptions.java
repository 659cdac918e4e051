package io.quorate.recipes.lock.internal;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.RecipeMeters;
import java.time.Duration;

/**
 * An exclusive lock with the options that belong to its znode. Only calls with equal options can
 * share a {@link Turn}. A duration of zero disables its option.
 */
public record LockOptions(String path, Duration maxHold, Duration lockDelay, boolean cached) {
  /** Returns the name for messages. */
  public String what() {
    return "lock " + path;
  }

  AcquireRequest request(QuorateClient client, RecipeMeters meters) {
    String label = cached ? RequestNames.CACHED_LOCK : RequestNames.LOCK;
    return new AcquireRequest(what(), path, label, new LockPolicy(client, path, lockDelay), meters)
        .maxHold(maxHold);
  }
}
