package io.quorate.server.http;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.data.Identity;
import io.quorate.recipes.internal.follow.SubtreeFollower;
import io.quorate.server.QuorateServer;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Runs recipes that outlast a request, each in a session of its own, and limits their memory.
 * Unlike a lease, such a session ends with this server.
 */
final class HostedSessions {
  /** The estimated heap of a client and a recipe without data. */
  private static final long SESSION_BYTES = 32 << 10;

  /** Holds a rollout of the largest release. */
  private static final long SHARE_BYTES_MIN = 8 << 20;

  private static final int SHARES = 4;

  private final int serverId;
  private final FairScheduler scheduler;
  private final LocalClients clients;
  private final String purpose;
  private final long shareBytes;
  private final SecureRandom random = new SecureRandom();
  private final Set<Session> sessions = new HashSet<>();
  private final Map<List<Identity>, Long> bytesByOwner = new HashMap<>();
  private long totalBytes;

  /**
   * Identifies a session to its user. Neither the secret text nor the login is enough by itself.
   */
  record Handle(String text, List<Identity> login) {}

  /**
   * @param purpose a plural for messages
   */
  HostedSessions(
      QuorateServer server, FairScheduler scheduler, LocalClients clients, String purpose) {
    serverId = server.id();
    this.scheduler = scheduler;
    this.clients = clients;
    this.purpose = purpose;
    shareBytes = Math.max(SHARE_BYTES_MIN, server.config().client().pendingBytesMax() / SHARES);
  }

  /** Returns the handle in a request. Fails if another server has issued it. */
  Handle handleOf(User user, String text) {
    String issuer = text.substring(0, text.indexOf('-'));
    if (!issuer.equals(String.valueOf(serverId))) {
      throw HttpProblem.Code.OTHER_SERVER.because(
          "This is server %d. Send the request to server %s. If that server has stopped, its %s"
              + " have ended.",
          serverId, issuer, purpose);
    }
    return new Handle(text, user.verified());
  }

  /** Opens a session, and reserves so many bytes for its data. */
  Session open(User user, long bytes, UnaryOperator<QuorateClientBuilder> options) {
    if (!fits(user, SESSION_BYTES + bytes)) {
      throw full();
    }
    Session session =
        new Session(
            user, bytes, Parameters.validated(() -> options.apply(clients.builder(user))).build());
    sessions.add(session);
    session.grew(0);
    session.client.spi().shared(SubtreeFollower.Usage.class, () -> session);
    return session;
  }

  /** A login has one share for all its addresses. */
  private static List<Identity> ownerOf(User user) {
    return user.verified().isEmpty() ? user.identities() : user.verified();
  }

  private boolean fits(User user, long bytes) {
    return bytesByOwner.getOrDefault(ownerOf(user), 0L) + bytes <= shareBytes
        && totalBytes + bytes <= SHARES * shareBytes;
  }

  private HttpProblem full() {
    return HttpProblem.Code.LIMIT_REACHED.because(
        "Server %d has no memory for more %s: one user may take %d bytes, and all users %d. Use"
            + " another server.",
        serverId, purpose, shareBytes, SHARES * shareBytes);
  }

  void close() {
    List.copyOf(sessions).forEach(Session::close);
  }

  final class Session implements SubtreeFollower.Usage {
    final QuorateClient client;
    final Handle handle;
    final FairScheduler.UserQueue queue;

    /** Completes with the answer for the requests that still wait. */
    final CompletableFuture<HttpProblem> ended = new CompletableFuture<>();

    private final User user;
    private final long reservedBytes;
    private long dataBytes;
    private long chargedBytes;

    private Session(User user, long reservedBytes, QuorateClient client) {
      this.reservedBytes = reservedBytes;
      this.user = user;
      this.client = client;
      queue = scheduler.of(user);
      handle =
          new Handle(
              serverId + "-%016x%016x".formatted(random.nextLong(), random.nextLong()),
              user.verified());
    }

    @Override
    public long bytesMax() {
      return shareBytes;
    }

    /** Counts more bytes, or fewer. Ends the session if they do not fit. */
    @Override
    public void grew(long bytes) {
      dataBytes += bytes;
      long more = SESSION_BYTES + Math.max(reservedBytes, dataBytes) - chargedBytes;
      if (!fits(user, more)) {
        end(full());
      } else if (sessions.contains(this)) {
        charge(more);
      }
    }

    /** Returns whether {@link #grew} would accept so many bytes. */
    boolean hasRoomFor(long bytes) {
      return fits(user, bytes);
    }

    HttpProblem lackOfRoom() {
      return full();
    }

    /** The session ends if the client is silent, but also if this server loses the others. */
    long safeForMillis(ApiRequest request, Duration ttl) {
      Duration ofSession = request.age().get().plus(client.safeUntil().remaining());
      return Math.max(0, Math.min(Leases.safeForMillis(ttl.toMillis()), ofSession.toMillis()));
    }

    private void charge(long bytes) {
      chargedBytes += bytes;
      totalBytes += bytes;
      bytesByOwner.merge(ownerOf(user), bytes, Long::sum);
      bytesByOwner.remove(ownerOf(user), 0L);
    }

    void end(HttpProblem why) {
      if (sessions.remove(this)) {
        charge(-chargedBytes);
        ended.complete(why);
        client.close();
      }
    }

    void close() {
      end(HttpProblem.Code.LEASE_ENDED.because("The session has ended. Start over."));
    }
  }
}
