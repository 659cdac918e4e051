package io.quorate.recipes.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.sqlite.BusyHandler;

/** {@link FencingContract} with SQLite, where one writer locks the whole file. */
@Tag("slow")
class SqliteFencingTest extends FencingContract {
  private final AtomicInteger waiters = new AtomicInteger();

  SqliteFencingTest() {
    super(TestDatabase.SQLITE);
  }

  /** SQLite cannot list its waiters, so a busy handler counts them. */
  @Override
  Connection connect() throws SQLException {
    Connection connection = super.connect();
    BusyHandler.setHandler(
        connection,
        new BusyHandler() {
          @Override
          protected int callback(int calls) {
            waiters.incrementAndGet();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
            waiters.decrementAndGet();
            return calls < 10_000 ? 1 : 0;
          }
        });
    return connection;
  }

  @Override
  int waiters() {
    return waiters.get();
  }

  @Override
  String shortLockTimeout() {
    return "PRAGMA busy_timeout = 50";
  }

  @Override
  List<Integer> isolationLevels() {
    return List.of(Connection.TRANSACTION_SERIALIZABLE);
  }

  @Override
  List<String> ownUnsafeTables() {
    return List.of(
        "(path TEXT COLLATE NOCASE PRIMARY KEY, token BIGINT)",
        "(path TEXT PRIMARY KEY, token TEXT)");
  }

  /** SQLite has no users. This connection may not write until the table exists. */
  @Override
  DataSource clerk() {
    return source(
        () -> {
          Connection connection = connect();
          String table = "SELECT name FROM sqlite_master WHERE name = 'quorate_fence'";
          execute(connection, "PRAGMA query_only = " + column(table).isEmpty());
          return connection;
        });
  }

  @Override
  void admitClerk() {}

  @Test
  void snapshotFromBeforeTheCheck_allowsARetry_inWalMode() throws Exception {
    try (TestDatabase.Running wal = TestDatabase.SQLITE.start();
        Connection connection = wal.connect()) {
      execute(connection, "PRAGMA journal_mode = WAL");
      FencedTransactions transactions = prepared(source(wal::connect));
      connection.setAutoCommit(false);
      column(connection, "SELECT path FROM quorate_fence");
      transactions.run(OLD, c -> {});

      assertThatThrownBy(() -> transactions.check(connection, NEW))
          .isInstanceOf(SQLTransactionRollbackException.class);
      connection.rollback();
      transactions.check(connection, NEW);
    }
  }
}
