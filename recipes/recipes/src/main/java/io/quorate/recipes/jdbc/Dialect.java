package io.quorate.recipes.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.util.Set;

/** The supported databases, with their table definitions and error codes. */
enum Dialect {
  POSTGRESQL,
  MYSQL,
  MARIADB,
  SQLITE,
  H2;

  static final String SERIALIZATION_FAILURE = "40001";

  private static final String POSTGRESQL_DEADLOCK = "40P01";
  private static final String POSTGRESQL_LOCK_TIMEOUT = "55P03";
  private static final String POSTGRESQL_CANCELLED = "57014";
  private static final String POSTGRESQL_NO_TABLE = "42P01";
  private static final int MYSQL_RECORD_CHANGED = 1020;
  private static final int MYSQL_NO_TABLE = 1146;
  private static final int MYSQL_LOCK_TIMEOUT = 1205;
  private static final int SQLITE_BUSY = 5;
  private static final int SQLITE_LOCKED = 6;
  private static final int H2_LOCK_TIMEOUT = 50200;
  private static final int H2_CONCURRENT_UPDATE = 90131;
  private static final Set<String> H2_NO_TABLE = Set.of("42S02", "42S03", "42S04");

  static Dialect of(Connection connection) throws SQLException {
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

  String createTable() {
    return "CREATE TABLE IF NOT EXISTS quorate_fence "
        + switch (this) {
          case POSTGRESQL, SQLITE ->
              "(path VARCHAR(255) NOT NULL PRIMARY KEY, token BIGINT NOT NULL)";
          case MYSQL, MARIADB ->
              "(path VARCHAR(255) CHARACTER SET ascii COLLATE ascii_bin NOT NULL PRIMARY KEY, token"
                  + " BIGINT NOT NULL) ENGINE=InnoDB";
          case H2 ->
              "(path VARCHAR_CASESENSITIVE(255) NOT NULL PRIMARY KEY, token BIGINT NOT NULL, nonce"
                  + " UUID)";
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
