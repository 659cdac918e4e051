package io.quorate.recipes.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A borrowed connection, which returns to its pool with its settings and without a transaction. */
final class Loan implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FencedTransactions.class);

  private final Connection connection;
  private boolean restoreAutoCommit;
  private @Nullable String restoreSetting;
  private boolean succeeded;

  Loan(DataSource dataSource) throws SQLException {
    connection = dataSource.getConnection();
  }

  /** Turns auto-commit off. */
  FenceTable begin() throws SQLException {
    restoreAutoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    return FenceTable.on(connection);
  }

  /** Changes a session variable of MySQL or MariaDB until the end of the loan. */
  void set(FenceTable table, String variable, long value) throws SQLException {
    String assignment = "SET SESSION " + variable + " = ";
    restoreSetting = assignment + table.query("SELECT @@SESSION." + variable);
    table.execute(assignment + value);
  }

  /**
   * Notes that the last transaction has ended well. From now on {@link #close} only logs failures,
   * because an exception would make the caller repeat committed work.
   */
  void succeeded() {
    succeeded = true;
  }

  @Override
  public void close() throws SQLException {
    try (connection) {
      restore();
    } catch (SQLException | RuntimeException e) {
      if (!succeeded) {
        throw e;
      }
      LOG.warn("The transaction succeeded, but its connection could not be released.", e);
    }
  }

  private void restore() throws SQLException {
    if (connection.isClosed()) {
      return;
    }
    try {
      if (!succeeded) {
        connection.rollback();
      }
      // This commits an open transaction, so it must not follow a failed rollback.
      if (restoreAutoCommit) {
        connection.setAutoCommit(true);
      }
      if (restoreSetting != null) {
        FenceTable.on(connection).execute(restoreSetting);
      }
    } catch (SQLException | RuntimeException e) {
      // The next user of the pool must not inherit the transaction or the settings.
      try {
        connection.abort(Runnable::run);
      } catch (SQLException | RuntimeException abort) {
        e.addSuppressed(abort);
      }
      throw e;
    }
  }
}
