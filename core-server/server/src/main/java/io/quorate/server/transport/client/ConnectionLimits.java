package io.quorate.server.transport.client;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the number of admitted connections, in total and for each address. Clients that attach a
 * session can also use a reserve, so that a full server still takes the clients of a failed one.
 * Thread-safe.
 */
final class ConnectionLimits {
  private final int max;
  private final int reserve;
  private final int perAddressMax;
  private final Map<InetAddress, Integer> perAddress = new HashMap<>();
  private int admitted;

  ConnectionLimits(int max, int reserve, int perAddressMax) {
    this.max = max;
    this.reserve = reserve;
    this.perAddressMax = perAddressMax;
  }

  /**
   * Returns whether a connection is admitted. Call {@link #leave} at the end of an admitted one.
   *
   * @param attaches whether its client has a session already
   */
  synchronized boolean enter(InetAddress address, boolean attaches) {
    int fromThere = perAddress.getOrDefault(address, 0);
    if (admitted >= (attaches ? max + reserve : max)
        || fromThere >= (attaches ? 2 * perAddressMax : perAddressMax)) {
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
    return max + reserve - admitted;
  }
}
