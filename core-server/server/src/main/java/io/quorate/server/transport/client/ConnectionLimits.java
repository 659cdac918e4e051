package io.quorate.server.transport.client;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** Limits the number of admitted connections, in total and for each address. Thread-safe. */
final class ConnectionLimits {
  private final int max;
  private final int perAddressMax;
  private final Map<InetAddress, Integer> perAddress = new HashMap<>();
  private int admitted;

  ConnectionLimits(int max, int perAddressMax) {
    this.max = max;
    this.perAddressMax = perAddressMax;
  }

  /** Admits a connection if there is room. Call {@link #leave} at the end of an admitted one. */
  synchronized boolean tryEnter(InetAddress address) {
    int fromThere = perAddress.getOrDefault(address, 0);
    if (admitted >= max || fromThere >= perAddressMax) {
      return false;
    }
    admitted++;
    perAddress.put(address, fromThere + 1);
    return true;
  }

  synchronized void leave(InetAddress address) {
    admitted--;
    perAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
  }

  /** Returns how many more connections can be admitted. */
  synchronized int room() {
    return max - admitted;
  }
}
