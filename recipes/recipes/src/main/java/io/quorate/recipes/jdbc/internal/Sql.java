package io.quorate.recipes.jdbc.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Runs statements on one connection.
 *
 * @param timeoutSeconds the limit for each prepared statement; 0 keeps that of the connection
 */
record Sql(Connection connection, Dialect dialect, int timeoutSeconds) {
  /** The most keys in one statement. MariaDB turns a longer list into a join. */
  static final int KEYS_MAX = 500;

  /** Reads the current row of a result. */
  interface Reader<T> {
    T read(ResultSet row) throws SQLException;
  }

  static Sql on(Connection connection) throws SQLException {
    Dialect dialect = Dialect.of(connection);
    // At this level, H2 can loop on a row that another transaction has rolled back.
    if (dialect == Dialect.H2
        && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
      throw new SQLFeatureNotSupportedException(
          "FencedTransactions does not support READ UNCOMMITTED on H2. Use READ COMMITTED or a"
              + " stricter level.",
          "0A000");
    }
    return new Sql(connection, dialect, 0);
  }

  /** Returns a view whose statements end after this time, rounded up to at least one second. */
  Sql within(Duration time) {
    long seconds = time.plusNanos(999_999_999).toSeconds();
    return new Sql(connection, dialect, (int) Math.max(1, Math.min(seconds, 1_000_000)));
  }

  /** Returns a view for statements that wait for no lock. A limit costs time. */
  Sql unlimited() {
    return new Sql(connection, dialect, 0);
  }

  /** Returns whether MariaDB's driver repeats a transaction after it has lost its connection. */
  boolean mayReplay() throws SQLException {
    return String.valueOf(connection.getMetaData().getURL()).contains("transactionReplay");
  }

  /** Returns the placeholders for a list of values. */
  static String marks(int count) {
    return String.join(", ", Collections.nCopies(count, "?"));
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  int update(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      return statement.executeUpdate();
    }
  }

  /** Returns the first column of each row. */
  List<Long> numbers(String sql, Object... parameters) throws SQLException {
    return rows(sql, row -> row.getLong(1), parameters);
  }

  /** Returns the rows of all results. On PostgreSQL, several statements share one round trip. */
  <T> List<T> rows(String sql, Reader<T> reader, Object... parameters) throws SQLException {
    List<T> all = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      for (boolean hasRows = statement.execute();
          hasRows || statement.getUpdateCount() >= 0;
          hasRows = statement.getMoreResults()) {
        if (hasRows) {
          try (ResultSet rows = statement.getResultSet()) {
            while (rows.next()) {
              all.add(reader.read(rows));
            }
          }
        }
      }
    }
    return all;
  }

  /** Returns whether the connection is ready for another transaction. */
  boolean rollBack(Throwable reason) {
    try {
      connection.rollback();
      return true;
    } catch (SQLException e) {
      reason.addSuppressed(e);
      return false;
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
}
