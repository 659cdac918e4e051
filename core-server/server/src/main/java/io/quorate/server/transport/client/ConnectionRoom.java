package io.quorate.server.transport.client;

import io.quorate.server.config.ClientConfig;
import java.net.InetAddress;

/**
 * Decides which connections a server admits. Beyond its limit, it has a reserve for clients that
 * have a session, so that a full server can take those of a failed one. Thread-safe.
 */
public final class ConnectionRoom {
  private final ConnectionLimits usual;
  private final ConnectionLimits reserve;

  public ConnectionRoom(ClientConfig config) {
    usual = new ConnectionLimits(config.connectionsMax(), config.connectionsPerAddressMax());
    reserve = new ConnectionLimits(config.reservedConnections(), config.connectionsPerAddressMax());
  }

  /** Decides about a new connection. Call {@link #leave} with the result when it ends. */
  public Admission enter(InetAddress address) {
    if (usual.tryEnter(address)) {
      return Admission.ADMITTED;
    }
    return reserve.tryEnter(address) ? Admission.ONLY_TO_ATTACH : Admission.SHED;
  }

  public void leave(InetAddress address, Admission admission) {
    if (admission != Admission.SHED) {
      (admission == Admission.ADMITTED ? usual : reserve).leave(address);
    }
  }

  /** Returns how many more connections fit, including the reserve. */
  int left() {
    return usual.room() + reserve.room();
  }
}
