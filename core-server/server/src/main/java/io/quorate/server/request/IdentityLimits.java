package io.quorate.server.request;

import io.quorate.data.Identity;
import io.quorate.data.internal.OpResult;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.SessionInfo;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the sessions, requests and bytes of each identity at this server.
 *
 * <p>Each connection is charged to one identity: its login, else its certificate, else its address.
 * Rates use token buckets that hold the amount of one second. A request may overdraw a bucket; the
 * next requests then wait in the {@link RequestQueue}.
 */
final class IdentityLimits {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AuthConfig config;
  private final ServerState server;
  private final AppliedState applied;
  private final NodeClock clock;
  private final boolean limitsRates;
  private final Map<Identity, Account> accounts = new HashMap<>();

  /** Connections whose requests wait. The one that was served longest ago comes first. */
  private final Set<ClientConnection> waiting = new LinkedHashSet<>();

  private long sweptNanos;

  /** What one identity uses. */
  private static final class Account {
    private final Set<ClientState> sessions = new HashSet<>();

    // When each bucket is full again.
    private long requestsFullNanos;
    private long bytesFullNanos;

    Account(long nowNanos) {
      requestsFullNanos = nowNanos;
      bytesFullNanos = nowNanos;
    }

    long nanosUntilFull(long nowNanos) {
      return Math.max(requestsFullNanos - nowNanos, bytesFullNanos - nowNanos);
    }
  }

  IdentityLimits(AuthConfig config, ServerState server, NodeClock clock) {
    this.server = server;
    applied = server.applied();
    this.config = config;
    this.clock = clock;
    limitsRates = !config.requests().isOff() || !config.bytes().isOff();
    sweptNanos = clock.monotonicNanos();
  }

  private static Identity identityOf(ClientConnection connection) {
    List<Identity> verified = connection.verifiedIdentities();
    return verified.isEmpty()
        ? new Identity(Identity.IP, connection.hostAddress())
        : verified.get(verified.size() - 1);
  }

  private Account account(Identity identity) {
    return accounts.computeIfAbsent(identity, any -> new Account(clock.monotonicNanos()));
  }

  // ---- sessions

  /**
   * Registers the session of a connection against the limit of its identity.
   *
   * @param sessionId 0 for a new session. An older connection of the same session does not count
   * @return why the session is refused; null if it is allowed
   */
  @Nullable String admit(ClientState connection, long sessionId) {
    if (config.sessions().isOff()) {
      return null;
    }
    Identity identity = identityOf(connection.client());
    long max = config.sessions().of(identity);
    Set<ClientState> sessions = account(identity).sessions;
    if (sessions.size() >= max) {
      removeStaleSessions(identity, sessions);
    }
    boolean replaces =
        sessionId != 0
            && sessions.size() == max
            && sessions.stream().anyMatch(each -> each.sessionId() == sessionId);
    if (sessions.size() >= max && !replaces && !sessions.contains(connection)) {
      return "%s has reached its limit of %d sessions at this server (limits.identity.sessions)"
          .formatted(identity, max);
    }
    sessions.add(connection);
    return null;
  }

  /** Returns whether a closed connection has left a session that lives and has not moved. */
  private boolean hasLeftSession(ClientState connection) {
    SessionInfo session =
        server.serves() ? applied.machine().session(connection.sessionId()) : null;
    return session != null && session.attachZxid() == connection.attachZxid();
  }

  private void removeStaleSessions(Identity identity, Set<ClientState> sessions) {
    sessions.removeIf(
        each ->
            (each.phase() == ClientState.Phase.OVER && !hasLeftSession(each))
                || !identityOf(each.client()).equals(identity));
  }

  // ---- rates

  /** Counts requests and bytes of a connection. */
  void charge(ClientConnection connection, int requests, long bytes) {
    if (!limitsRates) {
      return;
    }
    long now = clock.monotonicNanos();
    Identity identity = identityOf(connection);
    Account account = account(identity);
    account.requestsFullNanos =
        take(account.requestsFullNanos, requests, config.requests().of(identity), now);
    account.bytesFullNanos = take(account.bytesFullNanos, bytes, config.bytes().of(identity), now);
    if (requests > 0 && waiting.remove(connection)) {
      waiting.add(connection); // the other connections of this identity come first now
    }
  }

  /** Counts the bytes of a reply. */
  void chargeReply(ClientConnection connection, OpResult result) {
    if (limitsRates) {
      charge(connection, 0, result.bytes());
    }
  }

  /** Takes an amount from a bucket, and returns the time at which the bucket is full again. */
  private static long take(long fullNanos, long amount, long perSecond, long nowNanos) {
    return nowNanos + Math.max(0, fullNanos - nowNanos) + amount * SECOND_NANOS / perSecond;
  }

  /** Returns whether the requests of a connection must wait. If so, {@link #tick} ends the wait. */
  boolean holdsBack(ClientConnection connection) {
    boolean overdrawn = isOverdrawn(connection);
    if (overdrawn) {
      waiting.add(connection);
    }
    return overdrawn;
  }

  /** Returns whether the identity of a connection has exceeded a rate. */
  boolean isOverdrawn(ClientConnection connection) {
    return limitsRates
        && account(identityOf(connection)).nanosUntilFull(clock.monotonicNanos()) >= SECOND_NANOS;
  }

  /** Resumes the connections that may continue, and forgets identities that use nothing. */
  void tick(RequestQueue queue) {
    long now = clock.monotonicNanos();
    waiting.removeIf(connection -> !isOverdrawn(connection) && !queue.resume(connection));
    if (now - sweptNanos >= SECOND_NANOS) {
      sweptNanos = now;
      accounts.forEach((identity, account) -> removeStaleSessions(identity, account.sessions));
      accounts
          .values()
          .removeIf(account -> account.sessions.isEmpty() && account.nanosUntilFull(now) <= 0);
    }
  }

  /** Forgets a closed connection. */
  void closed(ClientConnection connection) {
    waiting.remove(connection);
  }
}
