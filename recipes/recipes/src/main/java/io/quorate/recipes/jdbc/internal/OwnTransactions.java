package io.quorate.recipes.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import javax.sql.DataSource;

/** Begins the transactions of this package. */
final class OwnTransactions {
  /** With strict isolation, only one of the transactions that wait for a row wins each round. */
  private static final int ATTEMPTS_MAX = 100;

  private OwnTransactions() {}

  interface Step<T> {
    T run(Sql sql) throws SQLException;
  }

  /**
   * Begins a transaction with a step, and repeats that after a conflict. Rolls back if it throws.
   */
  static <T> T attempt(TransactionOwner transactions, Step<T> step) throws SQLException {
    for (int attempts = 1; ; attempts++) {
      Connection connection = transactions.begin();
      Sql sql = null;
      try {
        sql = Sql.on(connection);
        return step.run(sql);
      } catch (SQLException | RuntimeException | Error e) {
        try {
          transactions.rollBack();
        } catch (SQLException | RuntimeException rollback) {
          e.addSuppressed(rollback);
          throw e;
        }
        if (attempts == ATTEMPTS_MAX || sql == null || !isConflict(sql.dialect(), e)) {
          throw e;
        }
      }
    }
  }

  /** A lock timeout does not count, because retries would multiply the configured timeout. */
  private static boolean isConflict(Dialect dialect, Throwable failure) {
    return failure instanceof SQLTransactionRollbackException
        && !(failure.getCause() instanceof SQLException cause && dialect.isLockTimeout(cause));
  }

  /** Commits a step of the library's own work, on a borrowed connection. */
  static <T> T inBackground(DataSource dataSource, IdleLimit idle, Step<T> step)
      throws SQLException {
    try (Loan loan = new Loan(dataSource)) {
      T result = alone(Sql.on(loan.begin()), idle, step);
      loan.succeeded();
      return result;
    }
  }

  /**
   * Commits a step of the library's own work, on a connection without a transaction. The step sees
   * only committed rows. Rolls back if it throws.
   */
  static <T> T alone(Sql sql, IdleLimit idle, Step<T> step) throws SQLException {
    // Hibernate turns auto-commit on as soon as it has committed.
    if (sql.connection().getAutoCommit()) {
      sql.connection().setAutoCommit(false);
      try {
        return alone(sql, idle, step);
      } finally {
        sql.connection().setAutoCommit(true);
      }
    }
    try {
      if (sql.dialect().hasIdleLimit()) {
        // At a stricter level, a scan would block or abort the transactions of the application.
        sql.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
        sql.execute(idle.statement(sql.dialect()));
      }
      T result = step.run(sql);
      sql.connection().commit();
      return result;
    } catch (SQLException | RuntimeException e) {
      sql.rollBack(e);
      throw e;
    }
  }
}
