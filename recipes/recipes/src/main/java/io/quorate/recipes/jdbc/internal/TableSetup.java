package io.quorate.recipes.jdbc.internal;

import static io.quorate.recipes.jdbc.internal.FenceTable.KEY_LENGTH;
import static io.quorate.recipes.jdbc.internal.FenceTable.expect;

import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.jdbc.internal.FenceTable.Header;
import io.quorate.recipes.jdbc.internal.FenceTable.Kind;
import io.quorate.recipes.jdbc.internal.FenceTable.UnsafeTableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.UUID;

/** Verifies the table {@code quorate_fence}, and gives it to one namespace. */
final class TableSetup {
  /** Does not fit into a double, and sorts before {@link #LOW} as text. Real tokens are higher. */
  static final long HIGH = (1L << 53) + 1;

  private static final long LOW = 99;

  private TableSetup() {}

  /**
   * Writes two trial rows and rolls them back. Unlike the catalog, a trial shows how the table
   * behaves with this user, schema, collation and storage engine.
   */
  static void verify(FenceTable table) throws SQLException {
    Connection connection = table.sql.connection();
    String stem = ("#" + UUID.randomUUID()).repeat(KEY_LENGTH).substring(0, KEY_LENGTH - 1);
    String lower = stem + "a";
    String upper = stem + "A";
    Savepoint before = connection.setSavepoint();
    try {
      expect(
          table.raise(lower, HIGH, Kind.LOCK) == HIGH,
          "The column token does not keep 64-bit integers.");
      expect(
          table.raise(lower, LOW, Kind.LOCK) == HIGH,
          "The column token does not compare as a number.");
      // On the other databases, raise has already tried to insert the key again.
      expect(
          table.sql.dialect() != Dialect.H2 || !table.insertIfMissing(lower, LOW, Kind.LOCK),
          FenceTable.NO_PRIMARY_KEY);
      expect(
          table.raise(upper, LOW, Kind.LOCK) == LOW,
          "The key ignores case or the end of a long path.");
      connection.rollback(before);
      expect(
          table.raise(lower, LOW, Kind.LOCK) == LOW,
          "The storage engine does not support transactions.");
      connection.rollback(before);
      connection.releaseSavepoint(before);
    } catch (UnsafeTableException e) {
      // The caller's rollback does not remove the rows from a table without transactions.
      try {
        table.sql.update("DELETE FROM quorate_fence WHERE path IN (?, ?)", lower, upper);
      } catch (SQLException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
  }

  /** Writes the header, unless another transaction has done that. Returns its namespace. */
  private static long writeHeader(FenceTable table) throws SQLException {
    long owner = table.raise(FenceTable.NAMESPACE, Header.MISSING, Kind.KEPT);
    if (owner != Header.MISSING) {
      return owner;
    }
    table.raise(Floors.A, 0, Kind.KEPT);
    table.raise(Floors.B, 0, Kind.KEPT);
    return table.raise(FenceTable.NAMESPACE, Header.UNCLAIMED, Kind.KEPT);
  }

  /** Gives the table to a namespace, unless it has one. Returns the number of its namespace. */
  static long claim(FenceTable table, String namespace) throws SQLException {
    long owner = writeHeader(table);
    return owner == Header.UNCLAIMED
        ? table.raise(FenceTable.NAMESPACE, numberOf(namespace), Kind.KEPT)
        : owner;
  }

  /** Returns whether another transaction is just claiming the table. */
  static boolean isBeingClaimed(Sql sql) throws SQLException {
    return sql.dialect() != Dialect.SQLITE
        && sql.numbers(FenceTable.SELECT + " FOR UPDATE SKIP LOCKED", FenceTable.NAMESPACE)
            .isEmpty();
  }

  /** Returns the token of the row {@code #namespace}. This function must never change. */
  static long numberOf(String namespace) {
    return Long.parseLong(RecipePaths.sha256(namespace), 0, 8, 16) + 2;
  }
}
