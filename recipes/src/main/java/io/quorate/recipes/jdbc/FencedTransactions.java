package io.quorate.recipes.jdbc;

import io.quorate.client.GrantLostException;
import io.quorate.data.Zxid;
import io.quorate.recipes.Grant;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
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
 * <p>The table {@code quorate_fence} has one row for each lock, with the highest fencing token that
 * has written. The first statement of each transaction locks this row, compares the tokens and
 * records its own. So a process that has lost the lock gets {@link GrantLostException}, and its
 * transaction is rolled back. If it had already passed the check, the next owner waits until it has
 * committed, and then sees its changes.
 *
 * <p>If such a process is paused in the middle of its transaction, PostgreSQL ends the transaction
 * after {@link #idleTimeout}. Other databases need a limit of their own. Until then, the next owner
 * waits.
 *
 * <p>Use it with exclusive grants: a lock, a write lock, a leadership or a queue item. All
 * processes must use the same namespace. Thread-safe.
 */
public final class FencedTransactions {
  private static final String UPDATE =
      "UPDATE quorate_fence SET token = ? WHERE path = ? AND token <= ?";
  private static final String SELECT = "SELECT token FROM quorate_fence WHERE path = ? FOR UPDATE";
  private static final String INSERT = "INSERT INTO quorate_fence (path, token) VALUES (?, ?)";
  private static final String TABLE =
      "CREATE TABLE quorate_fence (path VARCHAR(1000) NOT NULL PRIMARY KEY, token BIGINT NOT NULL)";

  /** SQL states: of PostgreSQL, of most others, and two that only H2 has. */
  private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

  private static final String DUPLICATE_KEY = "23";

  /** The transaction saw an older state than another one that has just committed. */
  private static final String CONFLICT = "40001";

  /** Rounds until a transaction must see the row of another one, unless its isolation hides it. */
  private static final int ROUNDS_MAX = 3;

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private final DataSource dataSource;
  private final Duration idleTimeout;

  private FencedTransactions(DataSource dataSource, Duration idleTimeout) {
    this.dataSource = Objects.requireNonNull(dataSource, "dataSource");
    this.idleTimeout = idleTimeout;
  }

  /**
   * Uses a database. Its first transaction creates the table if it is missing and the database user
   * may do so.
   */
  public static FencedTransactions on(DataSource dataSource) {
    return new FencedTransactions(dataSource, IDLE_TIMEOUT);
  }

  /**
   * Sets how long a transaction may wait between two statements. PostgreSQL then ends it and its
   * connection. The default is 30 s.
   *
   * @param atMost at least 1 ms
   * @return a new object with this limit
   */
  public FencedTransactions idleTimeout(Duration atMost) {
    if (atMost.toMillis() < 1) {
      throw new IllegalArgumentException(
          "expected an idle timeout of at least 1 ms, found " + atMost);
    }
    return new FencedTransactions(dataSource, atMost);
  }

  /** The work of a transaction. It must not commit, roll back or close the connection. */
  @FunctionalInterface
  public interface Work<T> {
    T apply(Connection connection) throws SQLException;
  }

  /** The work of a transaction that has no result. */
  @FunctionalInterface
  public interface Task {
    void run(Connection connection) throws SQLException;
  }

  /** As {@link #call}, for work without a result. */
  public void run(Grant grant, Task task) throws SQLException {
    call(
        grant,
        connection -> {
          task.run(connection);
          return Boolean.TRUE;
        });
  }

  /**
   * Runs work in a transaction, and commits it.
   *
   * @throws GrantLostException if a later owner has written. Nothing of this transaction remains
   * @throws SQLException of the work or the database. The transaction is rolled back, unless the
   *     connection failed during the commit
   */
  public <T> T call(Grant grant, Work<T> work) throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      boolean autoCommit = connection.getAutoCommit();
      connection.setAutoCommit(false);
      boolean committed = false;
      try {
        begin(connection, grant);
        T result = work.apply(connection);
        connection.commit();
        committed = true;
        return result;
      } finally {
        if (!committed && !connection.isClosed()) {
          connection.rollback();
        }
        if (!connection.isClosed()) {
          connection.setAutoCommit(autoCommit);
        }
      }
    }
  }

  /** Nothing was done yet, so a conflict with another transaction is no reason to fail. */
  private void begin(Connection connection, Grant grant) throws SQLException {
    while (true) {
      try {
        check(connection, grant);
        return;
      } catch (SQLException e) {
        if (!CONFLICT.equals(e.getSQLState())) {
          throw e;
        }
        connection.rollback();
      }
    }
  }

  /**
   * Checks and records the token in a transaction of yours. Call it before the first statement that
   * reads or writes protected data.
   *
   * @param connection with a transaction that has begun, or is about to: not in auto-commit mode
   * @throws GrantLostException if a later owner has written. Roll the transaction back
   * @throws SQLException with the SQL state 40001 if another transaction has done the same at this
   *     moment. Roll the transaction back, and repeat it
   */
  public void check(Connection connection, Grant grant) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "expected a transaction, found a connection in auto-commit mode");
    }
    limitIdleTime(connection);
    for (int round = 0; round < ROUNDS_MAX; round++) {
      if (record(connection, grant)) {
        return;
      }
    }
    throw new SQLTransactionRollbackException(
        "Another transaction has just inserted the fence of %s. Repeat this transaction."
            .formatted(grant.path()),
        CONFLICT);
  }

  private void limitIdleTime(Connection connection) throws SQLException {
    if (connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
      try (Statement statement = connection.createStatement()) {
        statement.execute(
            "SET LOCAL idle_in_transaction_session_timeout = " + idleTimeout.toMillis());
      }
    }
  }

  /** Returns false if it has to be repeated, because another transaction inserted the row. */
  private boolean record(Connection connection, Grant grant) throws SQLException {
    Savepoint before = connection.setSavepoint();
    try {
      return update(connection, grant) || insert(connection, grant);
    } catch (SQLException e) {
      String state = String.valueOf(e.getSQLState());
      if (CONFLICT.equals(state)) {
        throw e;
      }
      connection.rollback(before);
      if (NO_TABLE.contains(state)) {
        createTable(e);
        return false;
      }
      if (state.startsWith(DUPLICATE_KEY)) {
        return false;
      }
      throw e;
    }
  }

  private static boolean update(Connection connection, Grant grant) throws SQLException {
    try (PreparedStatement update = connection.prepareStatement(UPDATE)) {
      update.setLong(1, grant.fencingToken());
      update.setString(2, grant.path());
      update.setLong(3, grant.fencingToken());
      return update.executeUpdate() == 1;
    }
  }

  private static boolean insert(Connection connection, Grant grant) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(SELECT)) {
      select.setString(1, grant.path());
      try (ResultSet row = select.executeQuery()) {
        if (row.next()) {
          long newest = row.getLong(1);
          if (newest > grant.fencingToken()) {
            throw lost(grant, newest);
          }
          return false;
        }
      }
    }
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      insert.setString(1, grant.path());
      insert.setLong(2, grant.fencingToken());
      return insert.executeUpdate() == 1;
    }
  }

  private static GrantLostException lost(Grant grant, long newest) {
    return new GrantLostException(
        "%s was lost: its token is %s, and an owner with token %s has written since. If this happens to every owner, see \"Tokens went back\" in docs/operations/runbook.md"
            .formatted(grant.path(), Zxid.format(grant.fencingToken()), Zxid.format(newest)),
        grant.path(),
        0,
        grant.fencingToken(),
        newest);
  }

  /** Uses a connection of its own, because some databases commit before they create a table. */
  private void createTable(SQLException missing) throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(true);
      statement.execute(TABLE);
    } catch (SQLException e) {
      if (!exists()) {
        e.addSuppressed(missing);
        throw new SQLException(
            "The table quorate_fence is missing and cannot be created. Create it with: " + TABLE,
            e.getSQLState(),
            e);
      }
    }
  }

  /** Whether another process has created the table. */
  private boolean exists() throws SQLException {
    try (Connection connection = dataSource.getConnection();
        PreparedStatement select = connection.prepareStatement(SELECT)) {
      select.setString(1, "");
      return select.execute();
    } catch (SQLException e) {
      if (NO_TABLE.contains(String.valueOf(e.getSQLState()))) {
        return false;
      }
      throw e;
    }
  }
}
