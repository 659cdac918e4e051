package io.quorate.server.transport.client;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.config.ServerConfig;
import java.util.function.LongSupplier;

/**
 * Information for clients about the server, besides the state of the node. Thread-safe.
 *
 * @param config contains the client port that is really open
 * @param release version of this program
 * @param logBytes size of the log; reads the disk, so it must not be called on the event loop
 * @param snapshotBytes size of the snapshots; reads the disk as well
 * @param meters contains the meters of this server, with its id as the tag {@code server}
 */
public record ServerInfo(
    ServerConfig config,
    String release,
    LongSupplier logBytes,
    LongSupplier snapshotBytes,
    MeterRegistry meters) {

  /** Returns the role in ZooKeeper's words. It calls a server without peers standalone. */
  public static String modeOf(ServerStatus status) {
    return status.peers().isEmpty() ? "standalone" : status.role();
  }
}
