package io.quorate.recipes.jdbc.internal;

import java.sql.SQLException;
import java.time.Duration;

/**
 * The time after which the database ends the transaction of a paused process.
 *
 * <p>PostgreSQL has a setting that ends with the transaction. MySQL and MariaDB have one for the
 * session, whose own value waits in a user variable until {@link #remove}. SQLite and H2 have none.
 */
public record IdleLimit(Duration time) {
  /** PostgreSQL takes milliseconds as a 32-bit integer. */
  private static final Duration MAX = Duration.ofDays(24);

  /**
   * @throws IllegalArgumentException if the time is below 1 ms
   */
  public IdleLimit {
    time = time.compareTo(MAX) > 0 ? MAX : time;
    if (time.toMillis() < 1) {
      throw new IllegalArgumentException(
          "expected an idle timeout of at least 1 ms, found " + time);
    }
  }

  /** Returns how long a holder waits for an earlier one, so that it outlasts an idle one. */
  public Duration longestWait() {
    return time.plusSeconds(5);
  }

  /** Returns the statement that sets the limit on a database server. */
  String statement(Dialect dialect) {
    if (dialect == Dialect.POSTGRESQL) {
      return "SET LOCAL idle_in_transaction_session_timeout = " + time.toMillis();
    }
    String variable = variable(dialect);
    return "SET @quorate_idle = COALESCE(@quorate_idle, "
        + variable
        + "), "
        + variable
        + " = "
        + time.plusMillis(999).toSeconds();
  }

  /**
   * Gives the session its own limit back. Call it after the transaction. Idempotent.
   *
   * @param autoCommit whether to turn auto-commit on as well, which saves the driver a round trip
   */
  static void remove(Sql sql, boolean autoCommit) throws SQLException {
    if (sql.dialect().isMySql()) {
      String variable = variable(sql.dialect());
      sql.execute(
          "SET "
              + variable
              + " = CAST(COALESCE(@quorate_idle, "
              + variable
              + ") AS UNSIGNED), @quorate_idle = NULL"
              + (autoCommit ? ", autocommit = 1" : ""));
    }
  }

  private static String variable(Dialect dialect) {
    return dialect == Dialect.MARIADB
        ? "@@SESSION.idle_transaction_timeout"
        : "@@SESSION.wait_timeout";
  }
}
