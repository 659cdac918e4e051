package io.quorate.recipes.jdbc.internal;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Set;

/** The supported databases, with their table definitions and error codes. */
public enum Dialect {
  POSTGRESQL,
  MYSQL,
  MARIADB,
  SQLITE,
  H2;

  static final String SERIALIZATION_FAILURE = "40001";

  /**
   * A failed insert would abort the transaction. So the same insert must work with and without the
   * column, which takes its value from a setting.
   */
  private static final String POSTGRESQL_KIND = "current_setting('quorate.kind')";

  private static final String NO_COLUMN = "42S22";
  private static final String NULL_VIOLATED = "23502";
  private static final Set<String> NULL_OR_CHECK_VIOLATED = Set.of(NULL_VIOLATED, "23513", "23514");
  private static final Set<Integer> MYSQL_NO_VALID_DEFAULT = Set.of(1364, 3819, 4025);
  private static final int SQLITE_CONSTRAINT = 19;
  private static final String POSTGRESQL_DEADLOCK = "40P01";
  private static final String POSTGRESQL_LOCK_TIMEOUT = "55P03";
  private static final String POSTGRESQL_CANCELLED = "57014";
  private static final String POSTGRESQL_NO_TABLE = "42P01";
  private static final int MYSQL_RECORD_CHANGED = 1020;
  private static final int MYSQL_BAD_NULL = 1048;
  private static final int MYSQL_NO_TABLE = 1146;
  private static final int MYSQL_LOCK_TIMEOUT = 1205;
  private static final int MYSQL_NO_SAVEPOINT = 1305;
  private static final int SQLITE_BUSY = 5;
  private static final int SQLITE_LOCKED = 6;
  private static final int H2_LOCK_TIMEOUT = 50200;
  private static final int H2_CONCURRENT_UPDATE = 90131;
  private static final Set<String> H2_NO_TABLE = Set.of("42S02", "42S03", "42S04");

  public static Dialect of(Connection connection) throws SQLException {
    DatabaseMetaData database = connection.getMetaData();
    String name = database.getDatabaseProductName();
    return switch (name) {
      case "PostgreSQL" -> POSTGRESQL;
      // MySQL's driver calls every server MySQL.
      case "MySQL" -> database.getDatabaseProductVersion().contains("MariaDB") ? MARIADB : MYSQL;
      case "MariaDB" -> MARIADB;
      case "SQLite" -> SQLITE;
      case "H2" -> H2;
      default ->
          throw new SQLFeatureNotSupportedException(
              "FencedTransactions supports PostgreSQL, MySQL, MariaDB, SQLite and H2, but this database is %s. See \"Other databases\" in docs/recipes/fencing.md."
                  .formatted(name),
              "0A000");
    };
  }

  boolean isMySql() {
    return this == MYSQL || this == MARIADB;
  }

  boolean hasIdleLimit() {
    return this == POSTGRESQL || isMySql();
  }

  /** Returns the type of a column for ASCII text in which case matters. */
  String ascii(int length) {
    return switch (this) {
      case POSTGRESQL, SQLITE -> "VARCHAR(" + length + ")";
      case MYSQL, MARIADB -> "VARCHAR(" + length + ") CHARACTER SET ascii COLLATE ascii_bin";
      case H2 -> "VARCHAR_CASESENSITIVE(" + length + ")";
    };
  }

  /** Returns the text that follows the columns in the definition of a table. */
  String tableOptions() {
    return isMySql() ? " ENGINE=InnoDB" : "";
  }

  /** Begins a deletion. InnoDB locks each row that it reads, so it must not choose a scan. */
  String deleteByKey(String table) {
    return (isMySql() ? "DELETE %1$s FROM %1$s FORCE INDEX (PRIMARY)" : "DELETE FROM %s")
        .formatted(table);
  }

  /**
   * The column {@code kind} has no valid default, so the table refuses libraries without floors.
   */
  String createTable() {
    String kind = "kind VARCHAR(4) NOT NULL%s CHECK (kind <> '')";
    return "CREATE TABLE IF NOT EXISTS quorate_fence "
        + switch (this) {
          case POSTGRESQL ->
              "(path VARCHAR(255) NOT NULL PRIMARY KEY, token BIGINT NOT NULL, %s)"
                  .formatted(kind.formatted(" DEFAULT " + POSTGRESQL_KIND));
          case SQLITE ->
              "(path VARCHAR(255) NOT NULL PRIMARY KEY, token BIGINT NOT NULL, %s)"
                  .formatted(kind.formatted(""));
          case MYSQL, MARIADB ->
              "(path VARCHAR(255) CHARACTER SET ascii COLLATE ascii_bin NOT NULL PRIMARY KEY, token BIGINT NOT NULL, %s) ENGINE=InnoDB"
                  .formatted(kind.formatted(""));
          case H2 ->
              "(path VARCHAR_CASESENSITIVE(255) NOT NULL PRIMARY KEY, token BIGINT NOT NULL, nonce UUID, %s)"
                  .formatted(kind.formatted(""));
        };
  }

  /** Returns the statements that add the column {@code kind} to a table of format 1. */
  public List<String> upgradeTable() {
    return List.of(
        "ALTER TABLE quorate_fence ADD kind VARCHAR(4) DEFAULT 'old' NOT NULL CHECK (kind <> '')",
        switch (this) {
          case POSTGRESQL -> "ALTER TABLE quorate_fence ALTER kind SET DEFAULT " + POSTGRESQL_KIND;
          case MYSQL, MARIADB, H2 -> "ALTER TABLE quorate_fence ALTER kind SET DEFAULT ''";
          case SQLITE ->
              "CREATE TRIGGER quorate_fence_kind BEFORE INSERT ON quorate_fence WHEN NEW.kind ="
                  + " 'old' BEGIN SELECT RAISE(ABORT, 'Upgrade the library of Quorate.'); END";
        });
  }

  /** Returns true if an insert has named the column {@code kind}, and the table lacks it. */
  boolean isMissingColumn(SQLException e) {
    return this == SQLITE
        ? String.valueOf(e.getMessage()).contains("has no column named")
        : NO_COLUMN.equals(e.getSQLState());
  }

  /** Returns true if an insert has left out the column {@code kind}, and the table needs it. */
  boolean isMissingKind(SQLException e) {
    return switch (this) {
      case POSTGRESQL, H2 -> NULL_OR_CHECK_VIOLATED.contains(String.valueOf(e.getSQLState()));
      case MYSQL, MARIADB -> MYSQL_NO_VALID_DEFAULT.contains(e.getErrorCode());
      case SQLITE -> e.getErrorCode() == SQLITE_CONSTRAINT;
    };
  }

  /** Returns true if a column has refused the value NULL. */
  boolean isNullRefused(SQLException e) {
    return switch (this) {
      case POSTGRESQL, H2 -> NULL_VIOLATED.equals(e.getSQLState());
      case MYSQL, MARIADB -> e.getErrorCode() == MYSQL_BAD_NULL;
      case SQLITE -> e.getErrorCode() == SQLITE_CONSTRAINT;
    };
  }

  boolean isMissingTable(SQLException e) {
    return switch (this) {
      case POSTGRESQL -> POSTGRESQL_NO_TABLE.equals(e.getSQLState());
      case MYSQL, MARIADB -> e.getErrorCode() == MYSQL_NO_TABLE;
      // SQLite has neither SQL states nor an error code for this.
      case SQLITE -> String.valueOf(e.getMessage()).contains("no such table");
      case H2 -> H2_NO_TABLE.contains(String.valueOf(e.getSQLState()));
    };
  }

  boolean isMissingSavepoint(SQLException e) {
    return this == SQLITE
        ? String.valueOf(e.getMessage()).contains("no such savepoint")
        : isMySql() && e.getErrorCode() == MYSQL_NO_SAVEPOINT;
  }

  boolean isLockTimeout(SQLException e) {
    return switch (this) {
      case POSTGRESQL -> POSTGRESQL_LOCK_TIMEOUT.equals(e.getSQLState());
      case MYSQL, MARIADB -> e.getErrorCode() == MYSQL_LOCK_TIMEOUT;
      case SQLITE -> e.getErrorCode() == SQLITE_BUSY;
      case H2 -> e.getErrorCode() == H2_LOCK_TIMEOUT;
    };
  }

  /** Returns true if a statement has exceeded its query timeout. */
  boolean isQueryTimeout(SQLException e) {
    return this == POSTGRESQL
        ? POSTGRESQL_CANCELLED.equals(e.getSQLState())
        : e instanceof SQLTimeoutException && !isLockTimeout(e);
  }

  /** Returns true for a deadlock or a serialization failure. */
  boolean isConflict(SQLException e) {
    return SERIALIZATION_FAILURE.equals(e.getSQLState())
        || switch (this) {
          case POSTGRESQL -> POSTGRESQL_DEADLOCK.equals(e.getSQLState());
          case MYSQL, MARIADB -> e.getErrorCode() == MYSQL_RECORD_CHANGED;
          case SQLITE -> e.getErrorCode() == SQLITE_LOCKED;
          case H2 -> e.getErrorCode() == H2_CONCURRENT_UPDATE;
        };
  }
}
