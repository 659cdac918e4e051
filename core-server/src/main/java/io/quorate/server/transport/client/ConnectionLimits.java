package io.quorate.server.transport.client;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** Limits the number of connections, in total and for each address. */
final class ConnectionLimits {
  /** Maximum number of connections that are being refused at a time. */
  static final int SHEDDING_MAX = 64;

  private final int max;
  private final int perAddressMax;
  private final Map<InetAddress, Integer> perAddress = new HashMap<>();
  private int admitted;
  private int shedding;

  ConnectionLimits(int max, int perAddressMax) {
    this.max = max;
    this.perAddressMax = perAddressMax;
  }

  /** Counts a new connection. Call {@link #leave} with the result at its end. */
  Admission enter(InetAddress address) {
    int fromThere = perAddress.getOrDefault(address, 0);
    if (admitted < max && fromThere < perAddressMax) {
      admitted++;
      perAddress.put(address, fromThere + 1);
      return Admission.ADMITTED;
    }
    if (shedding < SHEDDING_MAX) {
      shedding++;
      return Admission.SHED;
    }
    return Admission.DROPPED;
  }

  void leave(InetAddress address, Admission admission) {
    switch (admission) {
      case ADMITTED -> {
        admitted--;
        perAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
      }
      case SHED -> shedding--;
      case DROPPED, UNENCRYPTED -> {}
    }
  }
}
