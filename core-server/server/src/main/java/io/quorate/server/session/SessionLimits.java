package io.quorate.server.session;

/**
 * Limits of the session table. They decide whether a command succeeds, so all servers must have the
 * same: {@link #STANDARD}. Other values are for tests.
 *
 * @param sessionsMax number of open sessions
 * @param storedAnswersMax number of unconfirmed answers per session, which limits its writes in
 *     flight
 * @param storedAnswerBytesMax if the unconfirmed answers of a session reach this size, its further
 *     writes are refused
 * @param storedAnswerBytesTotalMax size of the unconfirmed answers of all sessions; {@link
 *     SessionTable#admit} explains how they share it
 */
public record SessionLimits(
    int sessionsMax,
    int storedAnswersMax,
    long storedAnswerBytesMax,
    long storedAnswerBytesTotalMax) {
  public static final SessionLimits STANDARD =
      new SessionLimits(1_000_000, 1024, 8L * 1024 * 1024, 256L * 1024 * 1024);

  /** Length of a client's name in UTF-16 code units. */
  public static final int CLIENT_NAME_CHARS_MAX = 1024;

  /** A week. Servers grant much less, and it does not overflow as nanoseconds. */
  public static final long TIMEOUT_MILLIS_MAX = 7L * 24 * 3600 * 1000;

  /** Length of a hash of a secret in bytes. */
  public static final int SECRET_HASH_BYTES = 32;
}
