package io.quorate.server.transport.peer;

import io.quorate.server.config.HostPort;
import io.quorate.server.config.Need;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.threads.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The link with one peer: whether it is up, and when to dial again.
 *
 * <p>The server with the higher id dials. Its link is always in one of three states: connected,
 * dialling, or waiting for the next attempt. The other server dials too while the link is down, but
 * only after a pause. It succeeds if its peer has forgotten it, or cannot reach it. That happens
 * when it has a new address and a DNS cache still returns the old one.
 *
 * <p>A link without addresses belongs to a stranger: a server that knows the secret, but that this
 * server does not know.
 */
final class PeerLink {
  /** After a link that was up for so long, the pauses begin with the shortest again. */
  private static final long SOUND_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  private static final long BACKOFF_MILLIS_MIN = 20;
  private static final long BACKOFF_MILLIS_MAX = 1_000;

  /** An empty server on loopback listens only briefly before it founds an ensemble. */
  private static final long LOOPBACK_BACKOFF_MILLIS_MAX = 100;

  private final int peer;
  private final NettyPeerTransport transport;
  private final boolean dials;
  private List<EnsembleMember> addresses = List.of();
  private @Nullable PeerConnection connection;

  /** Null or done unless this link waits for its next attempt. */
  private @Nullable Future<?> nextAttempt;

  private long dialledNanos;
  private long upSinceNanos;
  private int failures;
  private int attempts;

  /** Whether the last attempt used TLS and failed in its handshake. */
  private boolean tlsFailed;

  /** Whether the peer has called since the link went down, so it runs. */
  private boolean called;

  /** Whether this server has failed to connect to the peer although it runs. */
  private boolean outOfReach;

  private boolean mute;
  private boolean closed;

  PeerLink(int peer, NettyPeerTransport transport) {
    this.peer = peer;
    this.transport = transport;
    dials = transport.self > peer;
  }

  void setAddresses(List<EnsembleMember> known) {
    addresses =
        known.stream()
            .map(one -> new EnsembleMember(peer, false, 0, one.host(), one.peerPort()))
            .distinct()
            .toList();
  }

  boolean isUp() {
    return connection != null;
  }

  boolean isStranger() {
    return addresses.isEmpty();
  }

  /** Notes a call of the peer with the lower id. Returns whether this server dials it instead. */
  boolean refusesCall() {
    called = !isUp();
    return !outOfReach;
  }

  /** Begins to connect without a pause, unless an attempt is under way. */
  void dialNow() {
    if (!dials) {
      if (nextAttempt == null) {
        dialLater(true);
      }
    } else if (attempts == 0 || (nextAttempt != null && nextAttempt.cancel(false))) {
      nextAttempt = null;
      failures = 0;
      dial();
    }
  }

  private void dial() {
    if (!closed && connection == null) {
      dialledNanos = transport.clock.monotonicNanos();
      Need tls = transport.tls.mode();
      boolean fallsBack = tls == Need.OPTIONAL && tlsFailed;
      int attempt = fallsBack ? attempts - 1 : attempts++; // the fallback keeps the address
      EnsembleMember address = addresses.get(Math.floorMod(attempt, addresses.size()));
      transport.dial(address, attempt / addresses.size(), tls != Need.OFF && !fallsBack, this);
      tlsFailed = false;
    }
  }

  /** The certificate of the peer must be for one of these hosts. */
  List<String> hosts() {
    return addresses.stream().map(EnsembleMember::host).distinct().toList();
  }

  /** The attempt has failed in a handshake. If TLS is optional, the next one does without it. */
  void handshakeFailed(boolean usedTls) {
    // A slow failure comes from a busy server, not from a server without TLS.
    long nanos = transport.clock.monotonicNanos() - dialledNanos;
    tlsFailed = usedTls && nanos < transport.config.handshakeTimeout().toNanos() / 2;
    dialLater(true);
  }

  /** The attempt has failed. */
  void unreachable(String reason) {
    if (dials) {
      transport.log.unreachable(peer, reason);
    }
    outOfReach = called;
    dialLater(false);
  }

  /**
   * @param reached whether the peer may be running
   */
  private void dialLater(boolean reached) {
    if (closed || isStranger()) {
      return;
    }
    if (nextAttempt != null) {
      nextAttempt.cancel(false);
    }
    boolean cheap =
        (!reached || !transport.config.hasSecret()) && HostPort.isLoopback(addresses.get(0).host());
    long millisMax = cheap ? LOOPBACK_BACKOFF_MILLIS_MAX : BACKOFF_MILLIS_MAX;
    // Doubles with every failure up to the limit, less up to a half at random.
    long pauseMillis =
        dials ? Math.min(millisMax, BACKOFF_MILLIS_MIN << Math.min(failures, 20)) : millisMax;
    long millis = pauseMillis - transport.random.nextBelow(pauseMillis / 2 + 1);
    if (!reached) { // a connection to an old address takes a second to fail
      long spentNanos = transport.clock.monotonicNanos() - dialledNanos;
      millis = Math.max(0, millis - TimeUnit.NANOSECONDS.toMillis(spentNanos));
    }
    failures++;
    nextAttempt = Threads.after(transport.loop, Duration.ofMillis(millis), this::dial);
  }

  /** A new authenticated connection. It replaces an older one. */
  void up(PeerConnection fresh) {
    if (closed) {
      fresh.close("this server is closing");
      return;
    }
    down("replaced by a new connection");
    connection = fresh;
    called = false;
    outOfReach = false;
    upSinceNanos = transport.clock.monotonicNanos();
    transport.meters.linksUp.incrementAndGet();
    transport.log.linkUp(peer, fresh.remoteAddress(), fresh.usesTls(), fresh.version());
    transport.inbox().linkUp(peer);
  }

  /** Closes the connection, if there is one, and dials again after a pause. */
  void down(String reason) {
    PeerConnection old = connection;
    if (old == null) {
      return;
    }
    connection = null;
    if (transport.clock.monotonicNanos() - upSinceNanos >= SOUND_NANOS_MIN) {
      failures = 0;
    }
    transport.meters.linksUp.decrementAndGet();
    transport.meters.linkLosses.increment();
    transport.log.linkDown(peer, reason);
    transport.inbox().linkDown(peer, reason);
    old.close(reason);
    dialLater(true);
  }

  /** A connection with this peer has ended, perhaps in its handshake. */
  void ended(PeerConnection old, String reason) {
    if (connection == old) {
      down(reason);
    } else if (old.isDialled() && !old.isAuthenticated()) {
      handshakeFailed(old.usesTls());
    }
  }

  /** Delivers a message of the present connection. Drops those of an older one. */
  void received(PeerConnection from, byte[] body) {
    if (connection == from) {
      transport.meters.receivedBytes.increment(body.length);
      transport.inbox().received(peer, body);
    }
  }

  /** Queues one message, which is lost if the link is down. */
  void send(byte[] body) {
    if (connection == null || mute) {
      return;
    }
    if (connection.isFull()) {
      transport.meters.refused(LinkRefusal.OUTBOUND_FULL);
      long bytesMax = transport.config.outboundBytesMax();
      down("more than " + bytesMax + " bytes wait for server " + peer);
      return;
    }
    connection.send(body);
    transport.meters.sentBytes.increment(body.length);
  }

  void flush() {
    if (connection != null) {
      connection.flush();
    }
  }

  /** See {@link NettyPeerTransport#mute}. */
  void mute(boolean on) {
    if (mute && !on) {
      down("messages were lost on purpose");
    }
    mute = on;
  }

  /** Ends the link for good. */
  void close(String reason) {
    closed = true;
    down(reason);
  }
}
