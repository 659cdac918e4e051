package io.quorate.server.security;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.quorate.data.Identity;
import io.quorate.protocol.LogLimit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections whose {@link Proof} has expired or was revoked, on all ports. A session
 * outlives its connection, so a client with a renewed proof reconnects and keeps its locks.
 */
public final class Revocations {
  private static final Logger LOG = LoggerFactory.getLogger(Revocations.class);

  private final Set<Watched> watched = ConcurrentHashMap.newKeySet();
  private final BiConsumer<List<Identity>, String> audit;
  private final LogLimit logLimit = new LogLimit(10, TimeUnit.MINUTES.toNanos(1));

  private static final class Watched {
    private final Channel channel;
    private final Proof proof;
    private boolean lapsedAtLastSweep;

    Watched(Channel channel, Proof proof) {
      this.channel = channel;
      this.proof = proof;
    }
  }

  Revocations(BiConsumer<List<Identity>, String> audit) {
    this.audit = audit;
  }

  /** Ties a connection to a proof until the connection closes. Any thread. */
  public void watch(Channel channel, Proof proof) {
    Watched added = new Watched(channel, proof);
    watched.add(added);
    channel.closeFuture().addListener(closed -> watched.remove(added));
  }

  /**
   * Closes the connections whose proof is invalid in two consecutive sweeps. One sweep can see a
   * file that an editor has only half written. Only one thread may call this.
   */
  void sweep() {
    for (Watched each : watched) {
      String reason = each.proof.lapse().get();
      if (reason != null && each.lapsedAtLastSweep) {
        close(each.channel, each.proof.identity(), reason.replaceAll("\\p{Cc}", "?"));
      }
      each.lapsedAtLastSweep = reason != null;
    }
  }

  private void close(Channel channel, Identity identity, String reason) {
    String address = Remote.address(channel);
    // This bypasses TLS, which would first try to send the waiting data.
    ChannelHandlerContext first = channel.pipeline().firstContext();
    var unused = first == null ? channel.close() : first.close();
    audit.accept(
        List.of(new Identity(Identity.IP, address), identity), "connection closed: " + reason);
    if (logLimit.permits(System.nanoTime())) {
      LOG.info(
          "Closed the connection of {} at {}: {}.{}",
          identity.toString().replaceAll("\\p{Cc}", "?"),
          address,
          reason,
          logLimit.suppressed());
    }
  }
}
