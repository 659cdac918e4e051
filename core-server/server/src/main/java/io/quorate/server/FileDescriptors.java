package io.quorate.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.StorageConfig;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the file descriptors of this process among storage, peers and all ports, so that
 * connections cannot take those that the log needs.
 *
 * <pre>
 *   limit = open at the start + reserve + DNS + log segments + ports * pending + clients
 * </pre>
 */
final class FileDescriptors {
  private static final Logger LOG = LoggerFactory.getLogger(FileDescriptors.class);

  /**
   * For snapshots and other files, links to peers, event loops, and connections that are accepted
   * but not counted yet.
   */
  private static final long RESERVE = 128;

  /** Clients (with or without TLS), peers, admin and metrics. */
  private static final int PORTS = 4;

  /** The pending connections of all ports get at most this part of the descriptors. */
  private static final int PENDING_PART = 4;

  /** Log segments get at most this part, because tiny segments would leave nothing for clients. */
  private static final int SEGMENTS_PART = 3;

  private static final long CLIENTS_MIN = 16;

  private FileDescriptors() {}

  /** Lowers the limits for connections to the descriptors that this process has. */
  static ServerConfig fit(ServerConfig config) {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? fit(config, unix.getMaxFileDescriptorCount(), unix.getOpenFileDescriptorCount())
        : config;
  }

  /**
   * @throws IllegalArgumentException if the limit is too low for a server
   */
  static ServerConfig fit(ServerConfig config, long limit, long open) {
    long reserved = RESERVE + (config.dns().isOn() ? config.dns().connectionsMax() : 0);
    long free = limit - open - reserved;
    long wantedSegments = segments(config);
    int wantedPending = config.client().pendingConnectionsMax();
    int wantedClients = config.client().connectionsMax();
    long pending = Math.min(wantedPending, free / PENDING_PART / PORTS);
    long clients = free - Math.min(wantedSegments, free / SEGMENTS_PART) - PORTS * pending;
    int wantedReserve =
        Math.min(config.client().reservedConnections(), ClientConfig.NO_LIMIT - wantedClients);
    long needed =
        open
            + reserved
            + wantedSegments
            + (long) PORTS * wantedPending
            + wantedClients
            + wantedReserve;
    if (clients < CLIENTS_MIN || pending < 1) {
      throw new IllegalArgumentException(
          "This process may open only %d files, of which %d are open. Raise the limit (ulimit -n) to %d."
              .formatted(limit, open, needed));
    }
    if (clients < wantedClients) {
      LOG.warn(
          "This process may open {} files, so only {} clients can connect instead of {}. Raise the"
              + " limit (ulimit -n) to {}, or lower client.connections.max.",
          limit,
          clients,
          wantedClients,
          needed);
    } else if (clients < wantedClients + wantedReserve / 2
        && config.ensemble().servers().size() > 1) {
      // Each of two survivors takes half of the clients of the third server.
      LOG.warn(
          "This process may open {} files, so a full server cannot take the clients of a failed"
              + " one. Raise the limit (ulimit -n) to {}, or lower client.connections.max.",
          limit,
          needed);
    }
    int connections = (int) Math.min(clients, wantedClients);
    int reserve = (int) Math.min(clients - connections, config.client().reservedConnections());
    return config.with(
        "client.connections.max", connections,
        "client.connections.reserve.max", reserve,
        "port.pending.connections.max", pending);
  }

  /** Each segment stays open. The log is twice as long as usual if snapshots are delayed. */
  private static long segments(ServerConfig config) {
    StorageConfig storage = config.storage();
    long stateBytesMax = Math.min(config.memoryBudgetBytes(), Runtime.getRuntime().maxMemory());
    long betweenSnapshots =
        storage.bytesBetweenSnapshots(stateBytesMax) / storage.segmentBytes() + 1;
    long kept = storage.logKeptBytes() / storage.segmentBytes();
    return 2 * (storage.snapshotsKept() + 1L) * betweenSnapshots + kept;
  }
}
