package io.quorate.recipes.jdbc;

import io.quorate.recipes.internal.RecipePaths;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The statements for the table {@code quorate_fence}, on one connection.
 *
 * @param timeoutSeconds the limit for each statement; 0 keeps that of the connection
 */
record FenceTable(Connection connection, Dialect dialect, int timeoutSeconds) {
  /** The first half of the key of our advisory locks on PostgreSQL. It is "quor" in ASCII. */
  private static final int MARK = 0x71756f72;

  private static final int KEY_LENGTH = 255;

  /** Matches all but printable ASCII. Databases pad spaces, and '#' marks a hash. */
  private static final Pattern UNSAFE = Pattern.compile("[^!-~]|#");

  /** Does not fit into a double, and sorts before {@link #LOW} as text. Real tokens are higher. */
  private static final long HIGH = (1L << 53) + 1;

  private static final long LOW = 99;
  private static final String DUPLICATE_KEY = "23505";
  private static final String NO_PRIMARY_KEY = "The column path is not the primary key.";
  private static final String INSERT = "INSERT INTO quorate_fence (path, token) VALUES (?, ?)";
  private static final String SELECT = "SELECT token FROM quorate_fence WHERE path = ?";

  static FenceTable on(Connection connection) throws SQLException {
    Dialect dialect = Dialect.of(connection);
    // At this level, H2 can loop on a row that another transaction has rolled back.
    if (dialect == Dialect.H2
        && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
      throw new SQLFeatureNotSupportedException(
          "FencedTransactions does not support READ UNCOMMITTED on H2. Use READ COMMITTED or a"
              + " stricter level.",
          "0A000");
    }
    return new FenceTable(connection, dialect, 0);
  }

  /** Returns a view whose statements end after this time, rounded up to at least one second. */
  FenceTable within(Duration time) {
    long seconds = time.plusNanos(999_999_999).toSeconds();
    return new FenceTable(connection, dialect, (int) Math.max(1, Math.min(seconds, 1_000_000)));
  }

  /**
   * Returns the value of the column {@code path} for a lock. All processes must compute the same
   * key, so this function must never change.
   */
  static String key(String path) {
    String readable = UNSAFE.matcher(path).replaceAll("_");
    if (readable.equals(path) && path.length() <= KEY_LENGTH) {
      return path;
    }
    String hash = "#" + RecipePaths.sha256(path);
    return readable.substring(0, Math.min(readable.length(), KEY_LENGTH - hash.length())) + hash;
  }

  /**
   * Locks the row of a key, raises its token to at least {@code token}, and returns its token.
   *
   * <p>The statements do not use update counts, whose meaning depends on the driver's options.
   */
  long raise(String key, long token) throws SQLException {
    return switch (dialect) {
      case POSTGRESQL ->
          query(
              INSERT
                  + " ON CONFLICT (path) DO UPDATE"
                  + " SET token = GREATEST(quorate_fence.token, EXCLUDED.token) RETURNING token,"
                  // A shared lock blocks nobody. It only marks the holder, for blockerOf.
                  + " pg_advisory_xact_lock_shared(?, ?)",
              key,
              token,
              MARK,
              markOf(key));
      case MYSQL, MARIADB -> {
        update(INSERT + " ON DUPLICATE KEY UPDATE token = GREATEST(token, ?)", key, token, token);
        // A plain SELECT could read an older snapshot.
        yield query(SELECT + " FOR UPDATE", key);
      }
      case SQLITE -> {
        update(
            INSERT + " ON CONFLICT (path) DO UPDATE SET token = MAX(token, EXCLUDED.token)",
            key,
            token);
        yield query(SELECT, key);
      }
      case H2 -> {
        updateOrInsert(key, token);
        yield query(SELECT, key);
      }
    };
  }

  private static int markOf(String key) {
    return key.hashCode() & Integer.MAX_VALUE;
  }

  /**
   * Returns the process id of the PostgreSQL session that holds the row of a key, or 0. The row
   * names its holder, unless that has not committed the row yet.
   */
  long blockerOf(String key) throws SQLException {
    return query(
        "SELECT COALESCE(MIN(pid), 0) FROM pg_locks WHERE granted"
            + " AND (transactionid = (SELECT xmax FROM quorate_fence WHERE path = ?)"
            + " OR (locktype = 'advisory' AND classid = ?::oid AND objid = ?::oid"
            + " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())))",
        key,
        MARK,
        markOf(key));
  }

  /** Updates first, because H2's waiters spin if their blocker has had a failed statement. */
  private void updateOrInsert(String key, long token) throws SQLException {
    // H2 reports a conflict only if a value has changed. Without the nonce, a serializable waiter
    // would keep its snapshot from before the commit that it waited for.
    String update =
        "UPDATE quorate_fence SET token = GREATEST(token, ?), nonce = RANDOM_UUID() WHERE path = ?";
    if (update(update, token, key) == 0 && !insert(key, token)) {
      throw new SQLTransactionRollbackException(
          "Another transaction has just inserted the row.", Dialect.SERIALIZATION_FAILURE);
    }
  }

  /** Returns false if the key exists. */
  private boolean insert(String key, long token) throws SQLException {
    try {
      update(INSERT, key, token);
      return true;
    } catch (SQLException e) {
      if (DUPLICATE_KEY.equals(e.getSQLState())) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Writes two trial rows and rolls them back. Unlike the catalog, a trial shows how the table
   * behaves with this user, schema, collation and storage engine.
   */
  void verify() throws SQLException {
    String stem = ("#" + UUID.randomUUID()).repeat(KEY_LENGTH).substring(0, KEY_LENGTH - 1);
    String lower = stem + "a";
    String upper = stem + "A";
    Savepoint before = connection.setSavepoint();
    try {
      expect(raise(lower, HIGH) == HIGH, "The column token does not keep 64-bit integers.");
      expect(raise(lower, LOW) == HIGH, "The column token does not compare as a number.");
      // On the other databases, raise has already tried to insert the key again.
      expect(dialect != Dialect.H2 || !insert(lower, LOW), NO_PRIMARY_KEY);
      expect(raise(upper, LOW) == LOW, "The key ignores case or the end of a long path.");
      connection.rollback(before);
      expect(raise(lower, LOW) == LOW, "The storage engine does not support transactions.");
      connection.rollback(before);
      connection.releaseSavepoint(before);
    } catch (UnsafeTableException e) {
      // The caller's rollback does not remove the rows from a table without transactions.
      try {
        update("DELETE FROM quorate_fence WHERE path IN (?, ?)", lower, upper);
      } catch (SQLException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private int update(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      return statement.executeUpdate();
    }
  }

  /** Returns the only number that a query finds. */
  long query(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      try (ResultSet rows = statement.executeQuery()) {
        expect(rows.next(), "The column path does not keep 255 characters.");
        long value = rows.getLong(1);
        expect(!rows.next(), NO_PRIMARY_KEY);
        return value;
      }
    }
  }

  private void bind(PreparedStatement statement, Object... parameters) throws SQLException {
    // H2 and SQLite would keep the limit for the whole connection. They have short ones anyway.
    if (timeoutSeconds > 0 && dialect != Dialect.H2 && dialect != Dialect.SQLITE) {
      statement.setQueryTimeout(timeoutSeconds);
    }
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
  }

  private static void expect(boolean condition, String otherwise) throws UnsafeTableException {
    if (!condition) {
      throw new UnsafeTableException(otherwise);
    }
  }

  /** The table accepted a statement, but the result is wrong. */
  private static final class UnsafeTableException extends SQLException {
    UnsafeTableException(String reason) {
      super(reason, "42000");
    }
  }
}
