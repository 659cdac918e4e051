package io.quorate.recipes.jdbc;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.Retries;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.job.AlreadyCommittedException;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.internal.JobZnodes;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

/**
 * Protects a relational database from processes that still believe that they hold a lock.
 *
 * <pre>{@code
 * try (Grant grant = lock.acquire(Duration.ofSeconds(5))) {
 *   transactions.run(grant, connection -> update(connection, invoice));
 * }
 * }</pre>
 *
 * <p>The table {@code quorate_fence} stores the highest fencing token of each lock. Each
 * transaction first locks this row, compares the tokens and records its own. If a later lock holder
 * has committed a transaction, the earlier holder gets {@link GrantLostException}.
 *
 * <p>A holder that has passed the check can still commit after it has lost the lock. The next
 * holder waits for that transaction to end, and then sees its changes. It waits at most 5 s longer
 * than the {@link #idleTimeout}, and then gets {@link SQLTimeoutException}.
 *
 * <p>With a {@link JobRun}, the transaction also records the planned time, so that a period takes
 * effect only once. If an earlier attempt has committed, {@link #run} returns without running its
 * task, and the other methods throw {@link AlreadyCommittedException}. A run has one transaction. A
 * second one throws {@link IllegalStateException}.
 *
 * <p>The supported databases are PostgreSQL, MySQL, MariaDB, SQLite and H2. With any other, the
 * methods throw {@link SQLFeatureNotSupportedException}.
 *
 * <p>Use this class with exclusive grants: a lock, a write lock, a leadership, a run or the item of
 * a partitioner. All processes must use the same namespace. It is thread-safe. Keep one object for
 * each database.
 */
public final class FencedTransactions {
  /** With strict isolation, only one of the transactions that wait for a row wins each round. */
  private static final int ATTEMPTS_MAX = 100;

  /** The first failure to create the table can mean that another process is creating it. */
  private static final int CREATIONS_MAX = 3;

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  /** A waiter outlasts an idle transaction by this time. */
  private static final Duration WAIT_MARGIN = Duration.ofSeconds(5);

  /** PostgreSQL takes milliseconds as a 32-bit integer. */
  private static final Duration IDLE_TIMEOUT_MAX = Duration.ofDays(24);

  private final DataSource dataSource;
  private final Setup setup = new Setup();
  private final AtomicBoolean verified = new AtomicBoolean();
  private volatile Duration idleTimeout = IDLE_TIMEOUT;

  private FencedTransactions(DataSource dataSource) {
    this.dataSource = Objects.requireNonNull(dataSource, "dataSource");
  }

  /**
   * {@return fenced transactions for a database, without connecting to it}
   *
   * @param dataSource must not return a connection that belongs to an open transaction
   */
  public static FencedTransactions on(DataSource dataSource) {
    return new FencedTransactions(dataSource);
  }

  /**
   * Limits how long a transaction may be idle between two statements. The server then rolls it back
   * and closes its connection, so that the next lock holder can begin. The default is 30 s.
   *
   * <p>On PostgreSQL, the limit applies to {@link #run}, {@link #call} and {@link
   * #check(Connection, Grant)}. On MySQL and MariaDB, it applies to {@code run} and {@code call},
   * rounded up to whole seconds. SQLite and H2 have no such limit.
   *
   * @param atMost at least 1 ms. Values above 24 days count as 24 days
   * @return this
   * @throws IllegalArgumentException if the limit is below 1 ms
   */
  public FencedTransactions idleTimeout(Duration atMost) {
    setup.allow("this FencedTransactions", "idleTimeout");
    Duration limit = atMost.compareTo(IDLE_TIMEOUT_MAX) > 0 ? IDLE_TIMEOUT_MAX : atMost;
    if (limit.toMillis() < 1) {
      throw new IllegalArgumentException(
          "expected an idle timeout of at least 1 ms, found " + atMost);
    }
    idleTimeout = limit;
    return this;
  }

  /**
   * The work of a transaction. It must not commit, roll back or close the connection.
   *
   * @param <T> the type of the result
   */
  @FunctionalInterface
  public interface Work<T> {
    /**
     * Does the work.
     *
     * @param connection the connection with the open transaction
     * @return the result for the caller
     * @throws SQLException to roll the transaction back
     */
    T apply(Connection connection) throws SQLException;
  }

  /** The work of a transaction that has no result. */
  @FunctionalInterface
  public interface Task {
    /**
     * Does the work.
     *
     * @param connection the connection with the open transaction
     * @throws SQLException to roll the transaction back
     */
    void run(Connection connection) throws SQLException;
  }

  /**
   * Creates the table {@code quorate_fence} if it is missing, and verifies that it is safe. Call
   * this at startup or before a transaction that uses {@link #check(Connection, Grant)}. {@link
   * #run} and {@link #call} prepare the table themselves.
   *
   * <p>This method borrows one connection. After its first success it returns immediately. Several
   * threads and processes may call it at the same time.
   *
   * @throws SQLException if the table is unsafe or cannot be created. The message contains the
   *     {@code CREATE TABLE} statement for this database
   */
  public void prepare() throws SQLException {
    if (!verified.get()) {
      try (Loan loan = new Loan(dataSource)) {
        prepare(loan.begin());
        loan.succeeded();
      }
    }
  }

  /** Takes no Java lock, because the waiting threads would hold connections of the pool. */
  private void prepare(FenceTable table) throws SQLException {
    Connection connection = table.connection();
    if (table.dialect() == Dialect.H2 && !verified.get()) {
      // H2 shows a new table before it has its primary key. This statement waits for the creator.
      create(table, /* lastAttempt= */ false);
    }
    for (int creations = 1; !verified.get(); creations++) {
      try {
        retry(table, () -> verify(table));
        connection.rollback();
      } catch (MissingTableException missing) {
        connection.rollback();
        if (creations > CREATIONS_MAX) {
          throw missing;
        }
        create(table, creations == CREATIONS_MAX);
      }
    }
  }

  private static void create(FenceTable table, boolean lastAttempt) throws SQLException {
    try {
      table.execute(table.dialect().createTable());
      table.connection().commit();
    } catch (SQLException e) {
      if (lastAttempt) {
        throw new SQLException(
            "The table quorate_fence is missing and cannot be created. Create it with: "
                + table.dialect().createTable(),
            e.getSQLState(),
            e);
      }
      table.connection().rollback();
    }
  }

  /**
   * Runs work without a result in a fenced transaction, and commits it. See {@link #call}.
   *
   * @param grant the lock or leadership that protects the data
   * @param task runs on the calling thread, at most once
   * @throws GrantLostException if a later lock holder has committed. The work has not run
   * @throws SQLException from the work or the database
   */
  public void run(Grant grant, Task task) throws SQLException {
    transact(
        grant,
        connection -> {
          task.run(connection);
          return true;
        },
        connection -> false);
  }

  /**
   * Runs work in a fenced transaction and commits it. This method borrows one connection. It tries
   * the check up to 100 times if it conflicts with other transactions.
   *
   * @param <T> the type of the result
   * @param grant the lock or leadership that protects the data
   * @param work runs on the calling thread, at most once
   * @return the result of the work
   * @throws GrantLostException if a later lock holder has committed. The work has not run
   * @throws SQLException from the work or the database. The transaction is rolled back, unless the
   *     connection failed during the commit
   */
  public <T> T call(Grant grant, Work<T> work) throws SQLException {
    return transact(
        grant,
        work,
        connection -> {
          throw new AlreadyCommittedException((JobRun) grant);
        });
  }

  private <T> T transact(Grant grant, Work<T> work, Work<T> ifCommitted) throws SQLException {
    try (Loan loan = new Loan(dataSource)) {
      FenceTable table = loan.begin();
      long idleSeconds = idleTimeout.plusMillis(999).toSeconds();
      if (table.dialect() == Dialect.MARIADB) {
        loan.set(table, "idle_transaction_timeout", idleSeconds);
      } else if (table.dialect() == Dialect.MYSQL) {
        loan.set(table, "wait_timeout", idleSeconds);
      }
      prepare(table);
      boolean isNew = retry(table, () -> check(table, grant, idleTimeout.plus(WAIT_MARGIN)));
      T result = (isNew ? work : ifCommitted).apply(table.connection());
      if (grant instanceof JobRun && !grant.isHeld()) {
        // An interrupt may have ended the work early, and the next attempt would skip the rest.
        throw new GrantLostException(
            "The " + grant + " was cut off, so its transaction is rolled back.",
            grant.path(),
            0,
            grant.fencingToken(),
            0);
      }
      table.connection().commit();
      loan.succeeded();
      return result;
    }
  }

  private interface Attempt {
    boolean run() throws SQLException;
  }

  private static boolean retry(FenceTable table, Attempt attempt) throws SQLException {
    Retry retry =
        Retries.immediate(
            ATTEMPTS_MAX, failure -> isConflict(table, failure) && rollBack(table, failure));
    try {
      return retry.executeCallable(attempt::run);
    } catch (SQLException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError("An attempt has no other checked exception.", e);
    }
  }

  /** A lock timeout does not count, because retries would multiply the configured timeout. */
  private static boolean isConflict(FenceTable table, Throwable failure) {
    return failure instanceof SQLTransactionRollbackException
        && !(failure.getCause() instanceof SQLException cause
            && table.dialect().isLockTimeout(cause));
  }

  /** Returns whether the connection is ready for another attempt. */
  private static boolean rollBack(FenceTable table, Throwable reason) {
    try {
      table.connection().rollback();
      return true;
    } catch (SQLException e) {
      reason.addSuppressed(e);
      return false;
    }
  }

  /**
   * Fences a transaction that you manage, for example with JPA. Call it as the first statement of
   * the transaction, because an earlier read can leave the transaction with an outdated snapshot.
   *
   * <p>This method uses only the given connection and never commits. It does not create the table,
   * so call {@link #prepare} before the transaction. Roll back after any exception. With a {@link
   * JobRun}, commit only while it {@linkplain JobRun#isHeld is held}.
   *
   * @param connection the connection with the open transaction
   * @param grant the lock or leadership that protects the data
   * @throws GrantLostException if a later lock holder has committed
   * @throws SQLTransactionRollbackException after a deadlock, a serialization failure or a lock
   *     timeout. You may repeat the transaction
   * @throws SQLException if the table is missing or unsafe, or the database fails
   * @throws IllegalStateException if the connection is in auto-commit mode
   */
  public void check(Connection connection, Grant grant) throws SQLException {
    check(connection, grant, idleTimeout.plus(WAIT_MARGIN));
  }

  /**
   * Fences a transaction like {@link #check(Connection, Grant)}, with your own limit for the wait.
   *
   * @param connection the connection with the open transaction
   * @param grant the lock or leadership that protects the data
   * @param timeout how long to wait for the transaction of an earlier holder. It is rounded up to
   *     whole seconds, and at least one. H2 and SQLite use their own lock timeouts instead
   * @throws SQLTimeoutException after this time. On PostgreSQL, the transaction is then rolled
   *     back, and the message names the session that blocks
   * @throws SQLException as the other method does
   */
  public void check(Connection connection, Grant grant, Duration timeout) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "expected a transaction, found a connection in auto-commit mode");
    }
    if (!check(FenceTable.on(connection), grant, timeout)) {
      throw new AlreadyCommittedException((JobRun) grant);
    }
  }

  /** Returns false for a run of a job whose transaction an earlier attempt has committed. */
  private boolean check(FenceTable table, Grant grant, Duration timeout) throws SQLException {
    setup.end();
    if (!verified.get()) {
      verify(table);
    }
    FenceTable limited = table.within(timeout);
    try {
      limitIdleTime(table);
      if (grant instanceof JobRun run) {
        return record(limited, run);
      }
      requireNewest(grant, limited.raise(FenceTable.key(grant.path()), grant.fencingToken()));
      return true;
    } catch (SQLException e) {
      if (table.dialect().isQueryTimeout(e)) {
        throw timedOut(limited, grant, e);
      }
      throw explain(table.dialect(), e, "the fence of " + grant.path());
    }
  }

  private static void requireNewest(Grant grant, long newest) {
    if (newest > grant.fencingToken()) {
      throw lost(grant, newest);
    }
  }

  /**
   * Fences a run, and stores its planned time in a further row. Raising a row to just below a
   * number first shows whether it has that number already.
   */
  private static boolean record(FenceTable table, JobRun run) throws SQLException {
    String fence = FenceTable.key(run.path());
    long newest = table.raise(fence, run.fencingToken() - 1);
    requireNewest(run, newest);
    if (newest == run.fencingToken()) {
      throw new IllegalStateException(
          "The %s has committed a transaction already. A run can have only one.".formatted(run));
    }
    table.raise(fence, run.fencingToken());
    String row =
        FenceTable.key(run.path() + "/" + (run.isManual() ? JobZnodes.REQUEST : JobZnodes.STATE));
    long planned = run.plannedTime().toEpochMilli();
    long last = table.raise(row, planned - 1);
    if (last > planned) {
      throw new IllegalStateException(
          "The %s cannot commit, because the row %s of quorate_fence has the later time %s. If a clock was wrong, delete that row."
              .formatted(run, row, Instant.ofEpochMilli(last)));
    }
    table.raise(row, planned);
    return last < planned;
  }

  private static SQLException timedOut(FenceTable table, Grant grant, SQLException cause) {
    long blocker = 0;
    // PostgreSQL answers no query in a transaction that has failed.
    if (table.dialect() == Dialect.POSTGRESQL && rollBack(table, cause)) {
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
                table.timeoutSeconds(),
                blocker == 0
                    ? "If it hangs, end its database session."
                    : "It runs in the database session %1$d. If it hangs, run SELECT pg_terminate_backend(%1$d)."
                        .formatted(blocker)),
        cause.getSQLState(),
        cause.getErrorCode(),
        cause);
  }

  /** Only PostgreSQL has a setting that ends with the transaction. */
  private void limitIdleTime(FenceTable table) throws SQLException {
    if (table.dialect() == Dialect.POSTGRESQL) {
      table.execute("SET LOCAL idle_in_transaction_session_timeout = " + idleTimeout.toMillis());
    }
  }

  private boolean verify(FenceTable table) throws SQLException {
    try {
      table.verify();
      verified.set(true);
      return true;
    } catch (SQLException e) {
      SQLException explained = explain(table.dialect(), e, "the table quorate_fence");
      if (explained instanceof SQLTransactionRollbackException
          || explained instanceof MissingTableException
          || String.valueOf(e.getSQLState()).startsWith("08")) { // The connection failed.
        throw explained;
      }
      throw new SQLException(
          "The table quorate_fence cannot be used: %s%nThe user needs SELECT, INSERT and UPDATE on a table with this definition: %s"
              .formatted(e.getMessage(), table.dialect().createTable()),
          e.getSQLState(),
          e.getErrorCode(),
          e);
    }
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

  private static GrantLostException lost(Grant grant, long newest) {
    return new GrantLostException(
        "%s was lost: its token is %s, and an owner with token %s has written since. If this happens to every owner, see \"Tokens went back\" in docs/operations/runbook.md"
            .formatted(grant.path(), grant.fencingToken(), newest),
        grant.path(),
        0,
        grant.fencingToken(),
        newest);
  }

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
