package io.quorate.client.session;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The single connection of a client: its server, its stage, and when to give it up or try again.
 *
 * <p>Times are nanoseconds of the client's clock.
 */
final class ServerLink {
  /** How far the connection is. */
  enum Stage {
    /** There is no connection. The client connects again at {@link #retryAtNanos}. */
    IDLE,
    /** The client waits for the TCP connection. */
    CONNECTING,
    /** The client waits until the server has opened or attached the session. */
    HANDSHAKE,
    /** The server serves the session. */
    UP
  }

  private static final long MILLI = 1_000_000L;
  private static final long LONG_AGO = Long.MIN_VALUE / 2;
  private static final long ATTEMPT_NANOS_MIN = 100 * MILLI;
  private static final long QUICK_ATTEMPT_NANOS = 1_000 * MILLI;
  private static final long ATTEMPT_NANOS_MAX = 2_000 * MILLI;

  /** Long enough for the others to replace a frozen leader. */
  private static final long AVOID_NANOS_MAX = 2_000 * MILLI;

  final ServerRotation rotation;
  private final int servers;
  private Stage stage = Stage.IDLE;
  private long number;
  private String server = "";
  private long retryAtNanos = LONG_AGO;

  private ResponseTimeout attempt = new ResponseTimeout(0, 0);

  /** The number of attempts that have timed out since the last connection. */
  private int timeouts;

  private long connectNanos = ATTEMPT_NANOS_MAX;
  private long connectStartedNanos;
  private long handshakeSentNanos;
  private long downSinceNanos = LONG_AGO;

  ServerLink(SessionConfig config, LongSupplier random) {
    this.rotation = new ServerRotation(config.servers(), random);
    this.servers = config.servers().size();
  }

  Stage stage() {
    return stage;
  }

  boolean isUp() {
    return stage == Stage.UP;
  }

  boolean isIdle() {
    return stage == Stage.IDLE;
  }

  /** Returns the number of the current connection, or of the last one. Numbers start at 1. */
  long number() {
    return number;
  }

  String server() {
    return server;
  }

  /** Returns when to connect; meaningful while IDLE. */
  long retryAtNanos() {
    return retryAtNanos;
  }

  /**
   * Returns when to call {@link #checkTimeout}; meaningful while CONNECTING or in the HANDSHAKE.
   */
  long attemptDeadline() {
    return attempt.deadline();
  }

  long handshakeSentNanos() {
    return handshakeSentNanos;
  }

  /** Returns since when there is no usable connection; meaningful unless UP. */
  long downSinceNanos() {
    return downSinceNanos;
  }

  /** Returns how long it took to get the last connection. */
  long connectNanos() {
    return connectNanos;
  }

  /** Starts to connect to the next server. */
  void connect(long now, long timeoutNanos) {
    stage = Stage.CONNECTING;
    if (number == 0) {
      downSinceNanos = now;
    }
    number++;
    server = rotation.next(now);
    connectStartedNanos = now;
    attempt = new ResponseTimeout(now, attemptTimeoutNanos(timeoutNanos));
  }

  /**
   * Starts short if the last connection came up quickly, and grows only with timeouts. A refusal
   * does not show that a server needs more time.
   */
  private long attemptTimeoutNanos(long timeoutNanos) {
    long usual =
        Math.max(ATTEMPT_NANOS_MIN, Math.min(ATTEMPT_NANOS_MAX, timeoutNanos / (servers + 1)));
    if (timeouts == 0) {
      return Math.min(usual, Math.max(QUICK_ATTEMPT_NANOS, 2 * connectNanos));
    }
    long grown = usual * (1 + Math.min(timeouts / Math.max(servers, 2), 10));
    return Math.max(usual, Math.min(grown, timeoutNanos / 2));
  }

  /**
   * Gives the server as long as for a ping, because a busy one would otherwise have worked in vain.
   * A part of the safe time stays for the next server.
   *
   * @param safeNanos the rest of the safe time; a whole timeout if there is no session
   */
  void startHandshake(long now, long timeoutNanos, long safeNanos) {
    stage = Stage.HANDSHAKE;
    handshakeSentNanos = now;
    connectNanos = now - connectStartedNanos;
    long patientNanos = Math.min(timeoutNanos / 3, safeNanos / 3 * 2);
    attempt = new ResponseTimeout(now, Math.max(patientNanos, attemptTimeoutNanos(timeoutNanos)));
  }

  /** Returns whether the attempt has timed out. */
  boolean checkTimeout(long now) {
    boolean over = attempt.checkTimeout(now);
    if (over) {
      timeouts++;
    }
    return over;
  }

  void up(long now) {
    stage = Stage.UP;
    timeouts = 0;
    rotation.connected(server);
  }

  /** Prefers the other servers for a while, because this one has not answered in time. */
  void avoidServer(long now, long timeoutNanos) {
    rotation.avoid(server, now + Math.min(AVOID_NANOS_MAX, timeoutNanos / 5));
  }

  /**
   * Notes that the connection has failed. The next attempt may come after a backoff.
   *
   * @param refusal the answer of the server if it refused the session; otherwise null
   */
  void failed(String cause, SessionOutput.@Nullable Refusal refusal, long now) {
    retryAtNanos =
        rotation.freeAt(now + rotation.failed(server, cause, refusal, stage != Stage.CONNECTING));
    goIdle(now);
  }

  /** Ends the connection with its session. The client can connect again at once. */
  void sessionLost(long now) {
    retryAtNanos = now;
    goIdle(now);
  }

  private void goIdle(long now) {
    if (stage == Stage.UP) {
      downSinceNanos = now;
    }
    stage = Stage.IDLE;
  }
}
