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
  private static final long ATTEMPT_NANOS_MAX = 2_000 * MILLI;

  final ServerRotation rotation;
  private final int servers;
  private Stage stage = Stage.IDLE;
  private long number;
  private String server = "";
  private long retryAtNanos = LONG_AGO;

  /** How long to wait for the connection, and again for the response to the handshake. */
  private long patienceNanos;

  private long attemptDeadline;
  private boolean attemptExtended;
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
    return attemptDeadline;
  }

  long handshakeSentNanos() {
    return handshakeSentNanos;
  }

  /** Returns since when there is no usable connection; meaningful unless UP. */
  long downSinceNanos() {
    return downSinceNanos;
  }

  /** Starts to connect to the next server. */
  void connect(long now, long timeoutNanos) {
    stage = Stage.CONNECTING;
    if (number == 0) {
      downSinceNanos = now;
    }
    number++;
    server = rotation.next();
    long patience =
        Math.max(ATTEMPT_NANOS_MIN, Math.min(ATTEMPT_NANOS_MAX, timeoutNanos / (servers + 1)));
    long grown = Math.min(patience * (1 + Math.min(rotation.rounds(), 10)), timeoutNanos / 2);
    patienceNanos = Math.max(patience, grown);
    startWaiting(now);
  }

  void startHandshake(long now) {
    stage = Stage.HANDSHAKE;
    handshakeSentNanos = now;
    startWaiting(now);
  }

  private void startWaiting(long now) {
    attemptDeadline = now + patienceNanos;
    attemptExtended = false;
  }

  /**
   * Returns whether the attempt has timed out. If this check comes late, for example after a pause
   * of the JVM, a response may have arrived unread. The server then gets the same time once more.
   */
  boolean checkTimeout(long now) {
    if (now < attemptDeadline) {
      return false;
    }
    if (attemptExtended || now - attemptDeadline < patienceNanos / 10) {
      return true;
    }
    attemptDeadline = now + patienceNanos;
    attemptExtended = true;
    return false;
  }

  void up() {
    stage = Stage.UP;
    rotation.connected(server);
  }

  /**
   * Notes that the connection has failed. The next attempt may come after a backoff.
   *
   * @param refusal the answer of the server if it refused the session; otherwise null
   */
  void failed(String cause, SessionOutput.@Nullable Refusal refusal, long now) {
    retryAtNanos = now + rotation.failed(server, cause, refusal, stage != Stage.CONNECTING);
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
