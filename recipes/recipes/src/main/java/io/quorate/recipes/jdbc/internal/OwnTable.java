package io.quorate.recipes.jdbc.internal;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.function.Function;

/** Creates and verifies one of the library's tables, and explains its failures. Thread-safe. */
final class OwnTable {
  /** The first failure to create the table can mean that another process is creating it. */
  private static final int CREATIONS_MAX = 3;

  private final String name;
  private final Function<Dialect, String> definition;
  private final Trial trial;
  private volatile boolean isVerified;

  /** Shows that the table behaves as it must, and leaves no row. */
  interface Trial {
    void run(Sql sql) throws SQLException;
  }

  /**
   * @param definition returns the statement that creates the table if it is missing
   */
  OwnTable(String name, Function<Dialect, String> definition, Trial trial) {
    this.name = name;
    this.definition = definition;
    this.trial = trial;
  }

  /** Returns whether a trial has passed since the table was last missed. */
  boolean isVerified() {
    return isVerified;
  }

  /**
   * Creates the table if it is missing, and verifies it. Takes no Java lock, because the waiting
   * threads would hold connections of the pool.
   */
  void prepare(TransactionOwner transactions) throws SQLException {
    // H2 shows a new table before it has its primary key. Creating it waits for the creator.
    Dialect dialect = OwnTransactions.attempt(transactions, Sql::dialect);
    transactions.rollBack();
    if (dialect == Dialect.H2) {
      create(transactions, /* lastAttempt= */ false);
    }
    for (int creations = 1; ; creations++) {
      try {
        OwnTransactions.attempt(transactions, this::verify);
        transactions.rollBack();
        return;
      } catch (MissingTableException missing) {
        if (creations > CREATIONS_MAX) {
          throw missing;
        }
        create(transactions, creations == CREATIONS_MAX);
      }
    }
  }

  private void create(TransactionOwner transactions, boolean lastAttempt) throws SQLException {
    try {
      OwnTransactions.attempt(transactions, this::create);
      transactions.commit();
    } catch (SQLException e) {
      if (lastAttempt) {
        throw e;
      }
    }
  }

  private boolean create(Sql sql) throws SQLException {
    String statement = definition.apply(sql.dialect());
    try {
      sql.execute(statement);
      return true;
    } catch (SQLException e) {
      throw new SQLException(
          "The table %s is missing and cannot be created. Create it with: %s"
              .formatted(name, statement),
          e.getSQLState(),
          e);
    }
  }

  /** Runs the trial in the open transaction. */
  boolean verify(Sql sql) throws SQLException {
    try {
      trial.run(sql);
      isVerified = true;
      return true;
    } catch (SQLException e) {
      SQLException explained = explain(sql.dialect(), e, "the table " + name);
      if (explained instanceof SQLTransactionRollbackException
          || explained instanceof MissingTableException
          || String.valueOf(e.getSQLState()).startsWith("08")) { // The connection failed.
        throw explained;
      }
      throw new UnusableTableException(name, definition.apply(sql.dialect()), e);
    }
  }

  /** Gives the failures that a caller can handle the same type on all databases. */
  SQLException explain(Dialect dialect, SQLException e, String subject) {
    if (dialect.isMissingTable(e)) {
      isVerified = false;
      return new MissingTableException(name, definition.apply(dialect), e);
    }
    if (dialect.isLockTimeout(e) || dialect.isConflict(e)) {
      String failure =
          dialect.isLockTimeout(e)
              ? "timed out waiting for"
              : "conflicted with another transaction over";
      return new SQLTransactionRollbackException(
          "The transaction %s %s. Roll it back and repeat it.".formatted(failure, subject),
          Dialect.SERIALIZATION_FAILURE,
          e.getErrorCode(),
          e);
    }
    return e;
  }

  static final class MissingTableException extends SQLException {
    MissingTableException(String name, String definition, SQLException cause) {
      super(
          "The table %s is missing. Call FencedTransactions.prepare() before the transaction begins, or create the table with: %s"
              .formatted(name, definition),
          cause.getSQLState(),
          cause.getErrorCode(),
          cause);
    }
  }
}
