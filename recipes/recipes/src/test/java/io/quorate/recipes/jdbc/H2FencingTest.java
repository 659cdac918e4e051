package io.quorate.recipes.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.jdbc.internal.CleanUp;
import io.quorate.recipes.jdbc.internal.FenceTable;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link FencingContract} with H2, and the tests that need no particular database. */
class H2FencingTest extends FencingContract {
  H2FencingTest() {
    super(TestDatabase.H2);
  }

  /** H2 does not list a transaction that waits for an inserted row. It repeats the insert. */
  @Override
  int waiters() {
    return (int)
        Thread.getAllStackTraces().values().stream()
            .map(Arrays::toString)
            .filter(stack -> stack.contains("waitForThisToEnd") || stack.contains("dml.Insert"))
            .count();
  }

  @Override
  String shortLockTimeout() {
    return "SET LOCK_TIMEOUT 50";
  }

  @Override
  List<String> ownUnsafeTables() {
    return List.of(
        "(nonce UUID, path VARCHAR_IGNORECASE(255) PRIMARY KEY, token BIGINT)",
        "(nonce UUID, path VARCHAR(64) PRIMARY KEY, token BIGINT)",
        "(nonce UUID, path VARCHAR(255) PRIMARY KEY, token INT)",
        "(path VARCHAR(255) PRIMARY KEY, token BIGINT)");
  }

  @Override
  String safePath() {
    return "nonce UUID, path VARCHAR(255)";
  }

  /** Only an administrator may use the settings in the URL. */
  @Override
  DataSource clerk() throws SQLException {
    execute("CREATE USER clerk PASSWORD 'secret'");
    String url = database.url().replaceFirst(";.*", "");
    return source(() -> DriverManager.getConnection(url, "clerk", "secret"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MODE=Regular",
        "IGNORECASE=TRUE",
        "MODE=MySQL;DATABASE_TO_LOWER=TRUE",
        "MODE=PostgreSQL;DATABASE_TO_LOWER=TRUE"
      })
  void databaseWithoutAnyTable_getsTheFence(String settings) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:;" + settings)) {
      FencedTransactions transactions = FencedTransactions.on(only(connection));

      transactions.run(NEW, c -> {});

      assertThatThrownBy(() -> transactions.run(OLD, c -> {}))
          .isInstanceOf(GrantLostException.class);
    }
  }

  /** Processes of different releases must agree on the row of a lock. */
  @Test
  void keys_neverChange() {
    String key = "/locks/m_ller#25bc8356d8d6244ad41ab4567096cb4247451d147ca59b8fe83597bfee050eef";

    assertThat(FenceTable.key("/locks/müller")).isEqualTo(key);
    assertThat(FenceTable.key(key)).isNotEqualTo(key);
    assertThat(FenceTable.key("/".repeat(255))).isEqualTo("/".repeat(255));
    assertThat(FenceTable.key("/".repeat(256))).startsWith("/".repeat(190) + "#").hasSize(255);
  }

  @Override
  List<Integer> isolationLevels() {
    return List.of(
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE);
  }

  @Test
  void statementForOtherDatabases_admitsTheFirstHolder_andRefusesAFormerOne() throws Exception {
    String statement =
        Files.readAllLines(Path.of("..", "..", "docs", "recipes", "fencing.md")).stream()
            .filter(line -> line.startsWith("UPDATE invoice"))
            .findFirst()
            .orElseThrow();
    try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:;MODE=Oracle")) {
      execute(
          connection, "CREATE TABLE invoice AS SELECT 7 id; ALTER TABLE invoice ADD token BIGINT");
      List<Integer> matches = new ArrayList<>();
      for (String token : List.of("200", "200", "100", "300")) {
        matches.add(connection.createStatement().executeUpdate(statement.replace("?", token)));
      }
      assertThat(matches).containsExactly(1, 1, 0, 1);
    }
  }

  @Test
  void readUncommitted_isRefused() {
    assertThatThrownBy(() -> prepared(with(Connection.TRANSACTION_READ_UNCOMMITTED)))
        .isInstanceOf(SQLFeatureNotSupportedException.class)
        .hasMessageContaining("READ COMMITTED");
  }

  @Test
  void untestedDatabase_isRefused() {
    Object oracle =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class, DatabaseMetaData.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getMetaData" -> proxy;
                  case "getDatabaseProductName" -> "Oracle";
                  case "getAutoCommit", "isClosed" -> false;
                  default -> null;
                });

    assertThatThrownBy(() -> prepared(source(() -> (Connection) oracle)))
        .isInstanceOf(SQLFeatureNotSupportedException.class)
        .hasMessageContainingAll("Oracle", "PostgreSQL");
  }

  /** Their tokens are below the floors, so the servers must tell them apart. */
  @Test
  void afterACleanUp_aLongHolderWrites_andAPausedOneIsRefused() throws Exception {
    Duration timeout = Duration.ofSeconds(20);
    FencedTransactions transactions = new FencedTransactions(source, new CleanUp(2, 1));
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
      QuorateClient other = ensemble.client("other");
      Quorate quorate = Quorate.on(ensemble.client("shop"));
      try (Grant lost = quorate.lock("/locks/a").acquire(timeout);
          Grant lasting = quorate.lock("/locks/b").acquire(timeout)) {
        transactions.run(lasting, connection -> {});
        other.delete("/locks/a/" + other.children("/locks/a").names().get(0));
        for (String name : "a c d e f g h i".split(" ", -1)) {
          Quorate.on(other).lock("/locks", name).run(timeout, it -> transactions.run(it, c -> {}));
        }
        assertThat(lockRows()).doesNotContain("/locks/a", "/locks/b");

        transactions.run(lasting, connection -> {});
        assertThatThrownBy(() -> transactions.run(lost, connection -> {}))
            .isInstanceOf(GrantLostException.class);
      }
    }
  }

  @Test
  void lockHolderThatWasPaused_isRefused() throws Exception {
    Duration timeout = Duration.ofSeconds(20);
    FencedTransactions transactions = FencedTransactions.on(source);
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
      QuorateClient paused = ensemble.client("paused");
      QuorateClient next = ensemble.client("next");
      Grant lost = Quorate.on(paused).lock("/locks/a").acquire(timeout);
      transactions.run(lost, connection -> {});
      try (Subscription pause = ensemble.freeze(paused)) {
        ensemble.expireSession(paused);
        try (Grant grant = Quorate.on(next).lock("/locks/a").acquire(timeout)) {
          transactions.run(grant, connection -> {});
        }
      }
      assertThatThrownBy(() -> transactions.run(lost, connection -> {}))
          .isInstanceOf(GrantLostException.class);
      assertThat(lost.path()).isEqualTo("/locks/a");
    }
  }
}
