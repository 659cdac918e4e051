package io.quorate.recipes.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A borrowed connection, which returns to its pool with its settings and without a transaction. */
public final class Loan implements TransactionOwner, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Loan.class);

  private final Connection connection;
  private boolean restoreAutoCommit;
  private boolean hasBegun;
  private boolean succeeded;

  public Loan(DataSource dataSource) throws SQLException {
    connection = dataSource.getConnection();
  }

  @Override
  public Connection begin() throws SQLException {
    if (!hasBegun) {
      hasBegun = true;
      restoreAutoCommit = connection.getAutoCommit();
      if (restoreAutoCommit) {
        connection.setAutoCommit(false);
      } else {
        // The data source may have chosen a schema, which PostgreSQL would undo at a rollback.
        connection.commit();
      }
    }
    return connection;
  }

  @Override
  public void commit() throws SQLException {
    connection.commit();
  }

  @Override
  public void rollBack() throws SQLException {
    connection.rollback();
  }

  public Connection connection() {
    return connection;
  }

  /**
   * Notes that the last transaction has ended well. From now on {@link #close} only logs failures,
   * because an exception would make the caller repeat committed work.
   */
  public void succeeded() {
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
      // Auto-commit would commit an open transaction, so it must not follow a failed rollback.
      if (Dialect.of(connection).isMySql()) {
        IdleLimit.remove(Sql.on(connection), restoreAutoCommit);
      }
      if (restoreAutoCommit) {
        connection.setAutoCommit(true);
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
