package io.quorate.recipes.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link FencingContract} with a PostgreSQL server. */
@Tag("programs")
class PostgresFencingTest extends FencingContract {
  PostgresFencingTest() {
    super(TestDatabase.POSTGRESQL);
  }

  @Override
  int waiters() throws SQLException {
    return column("SELECT pid FROM pg_locks WHERE NOT granted").size();
  }

  @Override
  String shortLockTimeout() {
    return "SET lock_timeout = 50";
  }

  @Override
  List<String> ownUnsafeTables() {
    return List.of(
        "(path VARCHAR(64) PRIMARY KEY, token BIGINT)",
        "(path VARCHAR(255) PRIMARY KEY, token INT)");
  }

  @Test
  void pausedTransaction_isEndedByTheServer_andThePoolKeepsItsSettings() throws Exception {
    idleLimitEndsAPausedTransaction("SHOW idle_in_transaction_session_timeout");
  }

  @Test
  void check_limitsTheIdleTime_untilTheTransactionEnds() throws SQLException {
    FencedTransactions transactions = prepared(source);
    String show = "SHOW idle_in_transaction_session_timeout";
    try (Connection connection = begin(source)) {
      transactions.check(connection, OLD);
      assertThat(column(connection, show)).containsExactly("30s");
      connection.commit();
      assertThat(column(connection, show)).containsExactly("0");
    }
  }

  @Test
  void deadlockBetweenTwoFences_allowsARetry() throws Exception {
    FencedTransactions transactions = prepared(source);
    try (Connection one = begin(source);
        Connection two = begin(source)) {
      execute(one, "SET deadlock_timeout = '1min'");
      execute(two, "SET deadlock_timeout = 10");
      transactions.check(one, OLD);
      transactions.check(two, OTHER);
      Future<?> waiter =
          threads.submit(
              () -> {
                transactions.check(one, OTHER);
                return "";
              });
      awaitWaiters(1, waiter);

      assertThatThrownBy(() -> transactions.check(two, OLD))
          .isInstanceOf(SQLTransactionRollbackException.class);
      two.rollback();
      get(waiter);
    }
  }
}
