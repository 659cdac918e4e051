package io.quorate.recipes.jdbc;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.jdbc.internal.CleanUp;
import io.quorate.recipes.jdbc.internal.Fence;
import io.quorate.recipes.jdbc.internal.IdleLimit;
import io.quorate.recipes.jdbc.internal.Loan;
import io.quorate.recipes.jdbc.internal.Passage;
import io.quorate.recipes.job.AlreadyCommittedException;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.queue.Item;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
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
 * has committed a transaction, the earlier holder gets {@link GrantLostException}. A call that
 * returns has committed. The library deletes old rows by itself.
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
 * <p>With the {@link Item} of a queue, the transaction inserts a row into {@code quorate_done}
 * instead, so that the item takes effect only once. The rules of a run apply. Items do not wait for
 * each other. Each transaction asks the servers whether its item is still held, and throws {@link
 * GrantLostException} unless they confirm it. After the acknowledgement, a background thread
 * borrows a connection and deletes the row.
 *
 * <p>The supported databases are PostgreSQL, MySQL, MariaDB, SQLite and H2. With any other, the
 * methods throw {@link SQLFeatureNotSupportedException}.
 *
 * <p>Use this class with exclusive grants: a lock, a write lock, a leadership, a run, or the item
 * of a queue or a partitioner. The table {@code quorate_fence} serves one namespace, and refuses
 * the grants of others. This class is thread-safe. Keep one object for each data source.
 */
public final class FencedTransactions {
  private final DataSource dataSource;
  private final Setup setup = new Setup();
  private final CleanUp cleanUp;
  private volatile IdleLimit idle = new IdleLimit(Duration.ofSeconds(30));
  private volatile Fence fence;

  FencedTransactions(DataSource dataSource, CleanUp cleanUp) {
    this.dataSource = Objects.requireNonNull(dataSource, "dataSource");
    this.cleanUp = cleanUp;
    this.fence = new Fence(dataSource, idle, cleanUp);
  }

  /**
   * {@return fenced transactions for a database, without connecting to it}
   *
   * @param dataSource must not return a connection that belongs to an open transaction
   */
  public static FencedTransactions on(DataSource dataSource) {
    return new FencedTransactions(dataSource, new CleanUp());
  }

  /**
   * Limits how long a transaction may be idle between two statements. The server then rolls it back
   * and closes its connection, so that the next lock holder can begin. The default is 30 s.
   *
   * <p>MySQL and MariaDB round the limit up to whole seconds. SQLite and H2 have no such limit.
   *
   * @param atMost at least 1 ms. Values above 24 days count as 24 days
   * @return this
   * @throws IllegalArgumentException if the limit is below 1 ms
   */
  public FencedTransactions idleTimeout(Duration atMost) {
    setup.allow("this FencedTransactions", "idleTimeout");
    idle = new IdleLimit(atMost);
    fence = new Fence(dataSource, idle, cleanUp);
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
   * this at startup or before a transaction that uses {@link #open}. {@link #run} and {@link #call}
   * prepare the table themselves.
   *
   * <p>It does the same for {@code quorate_done}, but leaves a failure to the first transaction of
   * an item. So an application without queues does not need that table.
   *
   * <p>This method borrows one connection. After its first success it returns immediately. Several
   * threads and processes may call it at the same time.
   *
   * @throws SQLException if the table is unsafe or cannot be created. The message contains the
   *     {@code CREATE TABLE} statement for this database
   */
  public void prepare() throws SQLException {
    fence.prepareBoth();
  }

  /**
   * Runs work without a result in a fenced transaction, and commits it. See {@link #call}.
   *
   * @param grant the lock, leadership, run or item that protects the data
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
        passage -> false);
  }

  /**
   * Runs work in a fenced transaction and commits it. This method borrows one connection. It tries
   * the check up to 100 times if it conflicts with other transactions.
   *
   * @param <T> the type of the result
   * @param grant the lock, leadership, run or item that protects the data
   * @param work runs on the calling thread, at most once
   * @return the result of the work
   * @throws GrantLostException if a later lock holder has committed. The work has not run
   * @throws SQLException from the work or the database, or if the work has ignored an error that
   *     ended the transaction. The transaction is rolled back, unless the connection failed during
   *     the commit
   */
  public <T> T call(Grant grant, Work<T> work) throws SQLException {
    return transact(
        grant,
        work,
        passage -> {
          throw passage.alreadyCommitted();
        });
  }

  private <T> T transact(Grant grant, Work<T> work, Function<Passage, T> ifCommitted)
      throws SQLException {
    setup.end();
    try (Loan loan = new Loan(dataSource)) {
      Passage passage = fence.begin(loan, grant, idle.longestWait());
      T result = passage.isRepeated() ? ifCommitted.apply(passage) : work.apply(loan.connection());
      passage.verify();
      loan.commit();
      loan.succeeded();
      fence.afterCommit(passage);
      return result;
    }
  }

  /**
   * Fences a transaction that you manage, for example with JPA. Call it as the first statement of
   * the transaction, because an earlier read can leave the transaction with an outdated snapshot.
   * Commit through the result, and close it after the transaction has ended.
   *
   * <p>This method uses only the given connection and never commits. It does not create the table,
   * so call {@link #prepare} before the transaction. Roll back after any exception.
   *
   * @param connection the connection with the open transaction
   * @param grant the lock, leadership, run or item that protects the data
   * @return the open fence
   * @throws GrantLostException if a later lock holder has committed
   * @throws SQLTransactionRollbackException after a deadlock, a serialization failure or a lock
   *     timeout. You may repeat the transaction
   * @throws SQLException if the table is missing or unsafe, or the database fails
   * @throws IllegalStateException if the connection is in auto-commit mode
   */
  public OpenFence open(Connection connection, Grant grant) throws SQLException {
    return new OpenFence(
        fence,
        join(connection, grant, idle.longestWait()).marked(),
        fence.removalOfIdleLimit(connection));
  }

  /**
   * Fences a transaction like {@link #open}, if your code cannot be there when it commits.
   *
   * <p>The library then cannot verify the commit. With a run or an item, commit only while it
   * {@linkplain Grant#isHeld is held}. On MySQL and MariaDB, the connection keeps the {@link
   * #idleTimeout} after the transaction.
   *
   * @param connection the connection with the open transaction
   * @param grant the lock, leadership, run or item that protects the data
   * @throws GrantLostException if a later lock holder has committed
   * @throws SQLException as {@link #open} does
   */
  public void check(Connection connection, Grant grant) throws SQLException {
    check(connection, grant, idle.longestWait());
  }

  /**
   * Fences a transaction like {@link #check(Connection, Grant)}, with your own limit for the wait.
   *
   * @param connection the connection with the open transaction
   * @param grant the lock, leadership, run or item that protects the data
   * @param timeout how long to wait for the transaction of an earlier holder. It is rounded up to
   *     whole seconds, and at least one. H2 and SQLite use their own lock timeouts instead
   * @throws SQLTimeoutException after this time. On PostgreSQL, the transaction is then rolled
   *     back, and the message names the session that blocks
   * @throws SQLException as the other method does
   */
  public void check(Connection connection, Grant grant, Duration timeout) throws SQLException {
    Passage passage = join(connection, grant, timeout);
    passage.allowCommit();
    fence.cleanUpInside(passage);
  }

  private Passage join(Connection connection, Grant grant, Duration timeout) throws SQLException {
    setup.end();
    Passage passage = fence.join(connection, grant, timeout);
    if (passage.isRepeated()) {
      throw passage.alreadyCommitted();
    }
    return passage;
  }
}
