package io.quorate.recipes.jdbc.internal;

import io.quorate.recipes.Grant;
import io.quorate.recipes.jdbc.internal.FenceTable.Header;
import io.quorate.recipes.job.JobRun;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fence of one data source, whose connections may lead to several schemas. Thread-safe.
 *
 * <p>The owner of a transaction calls {@link #begin} or {@link #join}, does its work, and calls
 * {@link Passage#verify}. It calls {@link #afterCommit} after a commit, and runs the {@link
 * #removalOfIdleLimit} after any outcome.
 */
public final class Fence {
  private static final Logger LOG = LoggerFactory.getLogger(Fence.class);

  /** With strict isolation, only one of the transactions that wait for a row wins each round. */
  private static final int ATTEMPTS_MAX = 100;

  /** The first failure to create the table can mean that another process is creating it. */
  private static final int CREATIONS_MAX = 3;

  private final DataSource dataSource;
  private final IdleLimit idle;
  private final CleanUp cleanUp;
  private final AtomicBoolean verified = new AtomicBoolean();
  private final AtomicBoolean hasKind = new AtomicBoolean(true);

  public Fence(DataSource dataSource, IdleLimit idle, CleanUp cleanUp) {
    this.dataSource = dataSource;
    this.idle = idle;
    this.cleanUp = cleanUp;
  }

  private interface Attempt<T> {
    T run(Sql sql) throws SQLException;
  }

  /** Creates and verifies the table on a borrowed connection, unless that has succeeded before. */
  public void prepare() throws SQLException {
    if (!verified.get()) {
      try (Loan loan = new Loan(dataSource)) {
        prepare(loan);
        loan.succeeded();
      }
    }
  }

  /** Takes no Java lock, because the waiting threads would hold connections of the pool. */
  private void prepare(TransactionOwner transactions) throws SQLException {
    // H2 shows a new table before it has its primary key. Creating it waits for the creator.
    Dialect dialect = attempt(transactions, Sql::dialect);
    transactions.rollBack();
    if (dialect == Dialect.H2) {
      create(transactions, /* lastAttempt= */ false);
    }
    for (int creations = 1; ; creations++) {
      try {
        attempt(transactions, this::verify);
        transactions.rollBack();
        Header header = attempt(transactions, sql -> new FenceTable(sql, hasKind).header());
        transactions.rollBack();
        if (header.namespace() == Header.MISSING) {
          change(transactions, TableSetup::writeHeader);
        }
        return;
      } catch (MissingTableException missing) {
        if (creations > CREATIONS_MAX) {
          throw missing;
        }
        create(transactions, creations == CREATIONS_MAX);
      }
    }
  }

  private static void create(TransactionOwner transactions, boolean lastAttempt)
      throws SQLException {
    try {
      attempt(transactions, TableSetup::create);
      transactions.commit();
    } catch (SQLException e) {
      if (lastAttempt) {
        throw e;
      }
    }
  }

  /**
   * Begins a fenced transaction. Further transactions come first if the schema needs its table, or
   * if the check has a conflict. After an exception, no transaction is open.
   *
   * @param timeout how long to wait for the transaction of an earlier holder
   */
  public Passage begin(TransactionOwner transactions, Grant grant, Duration timeout)
      throws SQLException {
    if (!verified.get()) {
      prepare(transactions);
    }
    try {
      return attempt(transactions, sql -> enter(sql, grant, timeout, Entry.FIRST).marked());
    } catch (MissingTableException | MissingHeaderException e) {
      prepare(transactions);
      // The header gets its own transaction, so that other locks do not wait for this one's work.
      change(transactions, table -> TableSetup.claim(table, grant.namespace()));
      return attempt(
          transactions, sql -> enter(sql, grant, timeout, Entry.FIRST_AFTER_SET_UP).marked());
    }
  }

  /** Commits a change of the header. */
  private void change(TransactionOwner transactions, Change change) throws SQLException {
    attempt(
        transactions,
        sql -> {
          try {
            if (sql.dialect().hasIdleLimit()) {
              sql.execute(idle.statement(sql.dialect()));
            }
            return change.apply(new FenceTable(sql.within(idle.longestWait()), hasKind));
          } catch (SQLException e) {
            throw explain(sql.dialect(), e, "the table quorate_fence");
          }
        });
    transactions.commit();
  }

  private interface Change {
    long apply(FenceTable table) throws SQLException;
  }

  /**
   * A lock need not wait for another one's claim. A job must, or it could record a foreign period.
   */
  private Header claimInside(FenceTable table, Grant grant, Header seen) throws SQLException {
    if (seen.namespace() == Header.MISSING) {
      verify(table.sql);
    } else if (!(grant instanceof JobRun) && TableSetup.isBeingClaimed(table.sql)) {
      return new Header(TableSetup.numberOf(grant.namespace()), seen.floors());
    }
    return new Header(TableSetup.claim(table, grant.namespace()), table.header().floors());
  }

  /**
   * Fences a transaction that may contain work. Never commits, and creates no table. Only a
   * {@linkplain Passage#marked marked} result can be verified.
   */
  public Passage join(Connection connection, Grant grant, Duration timeout) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "expected a transaction, found a connection in auto-commit mode");
    }
    Sql sql = Sql.on(connection);
    if (!verified.get()) {
      verify(sql);
    }
    return enter(sql, grant, timeout, Entry.JOINED);
  }

  /** The place of the check in its transaction. */
  private enum Entry {
    FIRST,
    FIRST_AFTER_SET_UP,
    JOINED
  }

  private Passage enter(Sql sql, Grant grant, Duration timeout, Entry entry) throws SQLException {
    FenceTable table = new FenceTable(sql.within(timeout), hasKind);
    try {
      TokenCheck check = TokenCheck.lock(table, grant, idle, entry != Entry.JOINED);
      Header header = check.row().header();
      if (header.namespace() <= Header.UNCLAIMED) {
        if (entry == Entry.FIRST) {
          throw new MissingHeaderException();
        }
        header = claimInside(table, grant, header);
      }
      return new Passage(check, sql, !check.pass(header));
    } catch (UnusableTableException | MissingTableException e) {
      throw e;
    } catch (SQLException e) {
      if (sql.dialect().isQueryTimeout(e)) {
        throw timedOut(table, grant, e);
      }
      throw explain(sql.dialect(), e, "the fence of " + grant.path());
    }
  }

  /** Sometimes deletes old rows in the open transaction, for an owner that reports no commit. */
  public void cleanUpInside(Passage passage) throws SQLException {
    if (passage.hasNewRow() && cleanUp.isDueAfterNewRow()) {
      cleanUp.runInside(new FenceTable(passage.sql(), hasKind));
    }
  }

  /** Sometimes deletes old rows, in a further transaction. A failure is only logged. */
  public void afterCommit(Passage passage) {
    if (passage.hasNewRow() && cleanUp.isDueAfterNewRow()) {
      afterwards(
          passage.sql().connection(), sql -> cleanUp.runAlone(new FenceTable(sql, hasKind), idle));
    }
  }

  /**
   * Returns the step that removes the idle limit after the transaction of a connection has ended.
   * It only logs a failure.
   */
  public Runnable removalOfIdleLimit(Connection connection) throws SQLException {
    return Dialect.of(connection).isMySql()
        ? () -> afterwards(connection, sql -> IdleLimit.remove(sql, /* autoCommit= */ false))
        : () -> {};
  }

  private interface Step {
    void run(Sql sql) throws SQLException;
  }

  /**
   * Hibernate returns a connection to its pool at the commit. A pool usually hands the same one to
   * the same thread again.
   */
  private void afterwards(Connection connection, Step step) {
    try {
      if (!connection.isClosed()) {
        step.run(Sql.on(connection));
        return;
      }
      try (Loan loan = new Loan(dataSource)) {
        step.run(Sql.on(loan.begin()));
        loan.succeeded();
      }
    } catch (SQLException | RuntimeException e) {
      LOG.debug("The connection of a fenced transaction has failed after its end.", e);
    }
  }

  /**
   * Begins a transaction with a step, and repeats that after a conflict. Rolls back if it throws.
   */
  private static <T> T attempt(TransactionOwner transactions, Attempt<T> attempt)
      throws SQLException {
    for (int attempts = 1; ; attempts++) {
      Connection connection = transactions.begin();
      Sql sql = null;
      try {
        sql = Sql.on(connection);
        return attempt.run(sql);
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

  private boolean verify(Sql sql) throws SQLException {
    try {
      TableSetup.verify(new FenceTable(sql, hasKind));
      verified.set(true);
      return true;
    } catch (SQLException e) {
      SQLException explained = explain(sql.dialect(), e, "the table quorate_fence");
      if (explained instanceof SQLTransactionRollbackException
          || explained instanceof MissingTableException
          || String.valueOf(e.getSQLState()).startsWith("08")) { // The connection failed.
        throw explained;
      }
      throw new UnusableTableException(sql.dialect(), e);
    }
  }

  private static SQLException timedOut(FenceTable table, Grant grant, SQLException cause) {
    long blocker = 0;
    // PostgreSQL answers no query in a transaction that has failed.
    if (table.sql.dialect() == Dialect.POSTGRESQL && table.sql.rollBack(cause)) {
      try {
        blocker = table.blockerOf(FenceTable.key(grant.path()));
      } catch (SQLException e) {
        cause.addSuppressed(e);
      }
    }
    return new SQLTimeoutException(
        "The fence of %s was not free within %d s, because another transaction still holds it. %s"
            .formatted(
                grant.path(),
                table.sql.timeoutSeconds(),
                blocker == 0
                    ? "If it hangs, end its database session."
                    : "It runs in the database session %1$d. If it hangs, run SELECT pg_terminate_backend(%1$d)."
                        .formatted(blocker)),
        cause.getSQLState(),
        cause.getErrorCode(),
        cause);
  }

  /** Gives the failures that a caller can handle the same type on all databases. */
  private SQLException explain(Dialect dialect, SQLException e, String subject) {
    if (dialect.isMissingTable(e)) {
      verified.set(false);
      return new MissingTableException(dialect, e);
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

  /** No namespace has used the table of this schema. */
  private static final class MissingHeaderException extends SQLException {}

  private static final class MissingTableException extends SQLException {
    MissingTableException(Dialect dialect, SQLException cause) {
      super(
          "The table quorate_fence is missing. Call FencedTransactions.prepare() before the"
              + " transaction begins, or create the table with: "
              + dialect.createTable(),
          cause.getSQLState(),
          cause.getErrorCode(),
          cause);
    }
  }
}
