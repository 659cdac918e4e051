package io.quorate.recipes.internal;

import io.quorate.recipes.LockHolder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** How the znode of a cached lock looks to other clients and to tools. */
public final class CachedRequests {

  /** The time that a request with a timeout of zero gives a cached holder to release the lock. */
  static final Duration TIME_TO_YIELD = Duration.ofMillis(500);

  private CachedRequests() {}

  /** Returns the data of the holder's znode. */
  public static byte[] data(String clientName, boolean idle) {
    return (idle ? clientName + LockHolder.IDLE_SUFFIX : clientName)
        .getBytes(StandardCharsets.UTF_8);
  }
}
