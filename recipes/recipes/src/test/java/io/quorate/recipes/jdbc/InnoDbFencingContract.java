package io.quorate.recipes.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link FencingContract}, and what MariaDB and MySQL add to it. */
abstract class InnoDbFencingContract extends FencingContract {
  private final boolean isMariaDb;

  InnoDbFencingContract(TestDatabase server) {
    super(server);
    isMariaDb = server == TestDatabase.MARIADB;
  }

  @Override
  int waiters() throws SQLException {
    return Integer.parseInt(
        column("SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'").get(0));
  }

  @Override
  String shortLockTimeout() {
    return "SET innodb_lock_wait_timeout = 1";
  }

  @Override
  String safePath() {
    return "path VARCHAR(255) COLLATE utf8mb4_bin";
  }

  @Override
  List<String> ownUnsafeTables() {
    return List.of(
        "(path VARCHAR(255) PRIMARY KEY, token BIGINT)",
        "(path VARBINARY(255) PRIMARY KEY, token BIGINT) ENGINE=MyISAM",
        "(path VARBINARY(255) PRIMARY KEY, token BIGINT) ENGINE=MEMORY",
        "(path VARCHAR(200) PRIMARY KEY, token BIGINT) ENGINE=MyISAM",
        "(path VARBINARY(255), token BIGINT, PRIMARY KEY (path(100)))",
        "(path VARBINARY(255) PRIMARY KEY, token VARCHAR(20))",
        "(path VARBINARY(255) PRIMARY KEY, token INT)");
  }

  @Override
  DataSource clerk() throws SQLException {
    execute("CREATE USER clerk@localhost");
    execute("GRANT SELECT ON invoice TO clerk@localhost");
    return source(() -> DriverManager.getConnection(database.url(), "clerk", ""));
  }

  @Override
  void admitClerk() throws SQLException {
    execute("GRANT SELECT, INSERT, UPDATE ON quorate_fence TO clerk@localhost");
  }

  @Test
  void pausedTransaction_isEndedByTheServer_andThePoolKeepsItsSettings() throws Exception {
    idleLimitEndsAPausedTransaction("SHOW SESSION VARIABLES LIKE '%timeout'");
  }

  @Test
  void useAffectedRows_allowsASecondTransactionOfOneGrant() throws SQLException {
    String url = database.url() + "&useAffectedRows=true";
    DataSource affected = source(() -> DriverManager.getConnection(url, database.user(), ""));

    bill(affected, NEW, "first");
    bill(affected, NEW, "second");

    assertThatThrownBy(() -> bill(affected, OLD, "old")).isInstanceOf(GrantLostException.class);
    assertThat(state()).isEqualTo("second");
  }

  /** MariaDB 11.6 and later turn this on by default. MySQL does not have the variable. */
  @Test
  void snapshotIsolation_showsTheNextHolderThePreviousCommit() throws Exception {
    commitWhileTheNextHolderWaits(after(isMariaDb ? "SET innodb_snapshot_isolation = ON" : "DO 0"));
  }

  @Test
  void defaultEngineMyIsam_isNotUsed() throws SQLException {
    bill(after("SET default_storage_engine = MyISAM"), OLD, "old");

    assertThat(column("SHOW CREATE TABLE quorate_fence").get(0)).contains("InnoDB");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(path VARBINARY(64) PRIMARY KEY, token BIGINT)",
        "(path VARBINARY(255) PRIMARY KEY, token INT)"
      })
  void tableThatTruncatesWithoutAnError_isRefused(String definition) throws SQLException {
    execute("CREATE TABLE quorate_fence " + definition);

    assertThatThrownBy(() -> bill(after("SET sql_mode = ''"), OLD, "old"))
        .hasMessageContaining("CREATE TABLE");
  }

  @Test
  void snapshotFromBeforeThePreviousCommit_asksForARetry() throws SQLException {
    FencedTransactions transactions = prepared(source);
    try (Connection early = begin(source)) {
      assertThat(read(early)).isEqualTo("open");
      bill(transactions, OLD, "paid");

      assertThatThrownBy(() -> transactions.check(early, NEW))
          .isInstanceOf(SQLTransactionRollbackException.class);
    }
  }

  /** MariaDB's driver repeats the statements on a new connection, and ignores their results. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replayOfALostTransaction_commitsNothing(boolean withCheck) throws SQLException {
    DataSource replaying = replaying();
    FencedTransactions transactions = prepared(replaying);
    FencedTransactions.Task work =
        connection -> {
          execute("KILL " + column(connection, "SELECT CONNECTION_ID()").get(0));
          bill(source, NEW, "new");
          execute(connection, "UPDATE invoice SET state = 'old'");
        };

    assertThatThrownBy(
            () -> {
              if (!withCheck) {
                transactions.run(OLD, work);
                return;
              }
              try (Connection connection = begin(replaying)) {
                transactions.check(connection, OLD);
                work.run(connection);
                connection.commit();
              }
            })
        .hasStackTraceContaining("cannot be replayed");
    assertThat(state()).isEqualTo("new");
  }

  /** Returns connections that repeat their transaction on another one when they break. */
  final DataSource replaying() {
    String url =
        database.url().replaceFirst("jdbc:\\w+", "jdbc:mariadb:sequential") + "&sslMode=disable";
    Properties options = new Properties();
    options.put("user", database.user());
    options.put("transactionReplay", "true");
    return source(() -> DriverManager.getConnection(url, options));
  }

  private DataSource after(String setting) {
    return source(
        () -> {
          Connection connection = connect();
          execute(connection, setting);
          return connection;
        });
  }

  @Nested
  class ReplayedItems extends ItemFixture {
    ReplayedItems() {
      super(InnoDbFencingContract.this);
    }

    @Test
    void replayOfALostTransaction_doesNotRepeatTheWork() throws Exception {
      WorkQueue<String> queue = process();
      queue.put("a");
      Item<String> old = take(queue);
      DataSource replaying = replaying();
      transactions.prepare();
      try (Connection connection = FencingContract.begin(replaying)) {
        transactions.check(connection, old);
        db.execute("KILL " + FencingContract.column(connection, "SELECT CONNECTION_ID()").get(0));
        old.close();
        run(take(queue), "next");

        assertThatThrownBy(() -> write(connection, "old"))
            .hasStackTraceContaining("cannot be replayed");
      }
      assertThat(effects()).containsExactly("next");
    }
  }
}
