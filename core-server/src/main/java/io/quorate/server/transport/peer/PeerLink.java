package io.quorate.server.transport.peer;

import io.quorate.server.config.Need;
import io.quorate.server.replication.Member;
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
 * dialling, or waiting for the next attempt.
 */
final class PeerLink {
  /** After a link that was up for so long, the pauses begin with the shortest again. */
  private static final long SOUND_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  private static final long BACKOFF_MILLIS_MIN = 20;
  private static final long BACKOFF_MILLIS_MAX = 1_000;

  private final int peer;
  private final NettyPeerTransport transport;
  private final boolean dials;
  private List<Member> addresses = List.of();
  private @Nullable PeerConnection connection;

  /** Null or done unless this link waits for its next attempt. */
  private @Nullable Future<?> nextAttempt;

  private long dialledNanos;
  private long upSinceNanos;
  private int failures;
  private int attempts;

  /** Whether the last attempt used TLS and failed in its handshake. */
  private boolean tlsFailed;

  private boolean mute;
  private boolean closed;

  PeerLink(int peer, NettyPeerTransport transport) {
    this.peer = peer;
    this.transport = transport;
    dials = transport.self > peer;
  }

  void setAddresses(List<Member> known) {
    addresses =
        known.stream()
            .map(one -> new Member(peer, false, 0, one.host(), one.peerPort()))
            .distinct()
            .toList();
  }

  /** Begins to connect without a pause, unless an attempt is under way. */
  void dialNow() {
    if (attempts == 0 || (nextAttempt != null && nextAttempt.cancel(false))) {
      nextAttempt = null;
      failures = 0;
      dial();
    }
  }

  /** Begins to connect, if that is this side's part. */
  private void dial() {
    if (dials && !closed && connection == null) {
      dialledNanos = transport.clock.monotonicNanos();
      Need tls = transport.tls.mode();
      boolean fallsBack = tls == Need.OPTIONAL && tlsFailed;
      int attempt = fallsBack ? attempts - 1 : attempts++; // the fallback keeps the address
      Member address = addresses.get(Math.floorMod(attempt, addresses.size()));
      transport.dial(address, attempt / addresses.size(), tls != Need.OFF && !fallsBack, this);
      tlsFailed = false;
    }
  }

  /** The certificate of the peer must be for one of these hosts. */
  List<String> hosts() {
    return addresses.stream().map(Member::host).distinct().toList();
  }

  /** The attempt has failed in a handshake. If TLS is optional, the next one does without it. */
  void handshakeFailed(boolean usedTls) {
    // A slow failure comes from a busy server, not from a server without TLS.
    long nanos = transport.clock.monotonicNanos() - dialledNanos;
    tlsFailed = usedTls && nanos < transport.config.handshakeTimeout().toNanos() / 2;
    dialLater();
  }

  /** The attempt has failed. */
  void unreachable(String reason) {
    transport.log.unreachable(peer, reason);
    dialLater();
  }

  private void dialLater() {
    if (!dials) {
      return;
    }
    // Doubles with every failure up to the limit, less up to a half at random.
    long pauseMillis = Math.min(BACKOFF_MILLIS_MAX, BACKOFF_MILLIS_MIN << Math.min(failures, 20));
    long millis = pauseMillis - transport.random.nextBelow(pauseMillis / 2 + 1);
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
    upSinceNanos = transport.clock.monotonicNanos();
    transport.meters.linksUp.incrementAndGet();
    transport.log.linkUp(peer, fresh.remoteAddress(), fresh.usesTls());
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
    dialLater();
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
