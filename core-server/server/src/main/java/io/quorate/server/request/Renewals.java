package io.quorate.server.request;

import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.SessionInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Restarts the timeout of a session for a client that knows its secret. This works like a ping, but
 * needs no connection, so it neither writes to the log nor moves the session to this server.
 */
public final class Renewals {
  /** The answer to a renewal. */
  public sealed interface Outcome {}

  /**
   * The session is open, and the leader has restarted its timeout after the request.
   *
   * @param hasWritten whether it has made a write, even one that failed
   * @param ephemerals the first paths of its ephemeral znodes
   */
  public record Open(boolean hasWritten, long timeoutMillis, List<String> ephemerals)
      implements Outcome {}

  /** The session has ended, or the secret is wrong. */
  public record Ended() implements Outcome {}

  /** This server cannot tell. */
  public record Unavailable(String reason) implements Outcome {}

  private final ServerState server;
  private final AppliedState applied;
  private final SessionGate gate;
  private final SecretHash hash = new SecretHash();

  Renewals(RequestPath path) {
    server = path.server;
    applied = server.applied();
    gate = path.gate;
  }

  /**
   * @param listedMax the number of paths that the result may have
   * @param result the caller may complete it to give up
   */
  public void renew(
      long sessionId, byte[] secret, int listedMax, CompletableFuture<Outcome> result) {
    if (!gate.takesSessions()) {
      result.complete(new Unavailable(server.whyNoSessions()));
      return;
    }
    byte[] secretHash = hash.of(secret);
    gate.renew(
        sessionId,
        secretHash,
        () -> !result.isDone(),
        () -> result.complete(read(sessionId, secretHash, listedMax)));
  }

  private Outcome read(long sessionId, byte[] secretHash, int listedMax) {
    SessionInfo session = applied.machine().session(sessionId);
    if (session == null || !applied.machine().mayAttach(sessionId, secretHash)) {
      return new Ended();
    }
    List<String> paths = applied.machine().ephemeralsAfter(sessionId, "", listedMax).paths();
    return new Open(session.lastNumber() > 0, session.timeoutMillis(), paths);
  }
}
