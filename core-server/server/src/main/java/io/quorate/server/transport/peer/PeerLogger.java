package io.quorate.server.transport.peer;

import io.quorate.protocol.LogLimit;
import io.quorate.server.base.NodeClock;
import io.quorate.server.replication.EnsembleMember;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log messages of the peer transport. It repeats a message about the same server at most once a
 * minute, because a server dials again and again.
 */
final class PeerLogger {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLogger.class);

  private static final long REPEAT_NANOS_MIN = TimeUnit.MINUTES.toNanos(1);

  private final int self;
  private final NodeClock clock;

  /** The limit of each message, by kind and server. */
  private final Map<String, LogLimit> limits = new TreeMap<>();

  PeerLogger(int self, NodeClock clock) {
    this.self = self;
    this.clock = clock;
  }

  void linkUp(int peer, String address, boolean tls, int version) {
    LOG.info(
        "link up; server={} peer={} address={} tls={} protocol={}",
        self,
        peer,
        address,
        tls,
        version);
  }

  void linkDown(int peer, String reason) {
    LOG.info("link down: {}; server={} peer={}", reason, self, peer);
  }

  /**
   * A connection was refused, by this server or by the other one.
   *
   * @param peer the claimed id; {@link EnsembleMember#NOBODY} if unknown
   */
  void refused(LinkRefusal why, int peer, String address, String reason) {
    if (isDue(why + " " + peer)) {
      LOG.warn(
          "no link with {}: {}; server={} peer={} address={} refusal={}",
          peer == EnsembleMember.NOBODY ? "a stranger" : "server " + peer,
          reason,
          self,
          peer,
          address,
          why);
    }
  }

  /** A server did not accept a connection. */
  void unreachable(int peer, String reason) {
    if (isDue("unreachable " + peer)) {
      LOG.info("server {} can't be reached: {}; server={} peer={}", peer, reason, self, peer);
    }
  }

  private boolean isDue(String message) {
    return limits
        .computeIfAbsent(message, any -> new LogLimit(1, REPEAT_NANOS_MIN))
        .permits(clock.monotonicNanos());
  }
}
