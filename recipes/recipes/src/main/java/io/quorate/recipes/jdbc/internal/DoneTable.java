package io.quorate.recipes.jdbc.internal;

import static io.quorate.recipes.jdbc.internal.FenceTable.KEY_LENGTH;
import static io.quorate.recipes.jdbc.internal.FenceTable.expect;

import io.quorate.recipes.jdbc.internal.FenceTable.UnsafeTableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/**
 * The rows of one queue in the table {@code quorate_done}, on one connection. ADR 0059 has the
 * format.
 */
record DoneTable(Sql sql, Scope scope) {
  static final String NAME = "quorate_done";

  private static final int ITEM_LENGTH = 40;
  private static final String ROW = " WHERE queue = ? AND item = ?";
  private static final String INTO =
      " INTO quorate_done (queue, item, ensemble, token) VALUES (?, ?, ?, ?)";
  private static final String UNLESS_PRESENT = " ON CONFLICT (queue, item) DO NOTHING";

  /** The values of the columns {@code queue} and {@code ensemble}. */
  record Scope(String queue, String ensemble) {}

  /**
   * The result of {@link #enter}.
   *
   * @param isNew whether this transaction has inserted the row
   * @param transaction its id on PostgreSQL
   */
  record Entry(boolean isNew, long transaction) {}

  static String definition(Dialect dialect) {
    return "CREATE TABLE IF NOT EXISTS quorate_done (queue %s NOT NULL, item %s NOT NULL, ensemble %s NOT NULL, token BIGINT NOT NULL, PRIMARY KEY (queue, item))%s"
        .formatted(
            dialect.ascii(KEY_LENGTH),
            dialect.ascii(ITEM_LENGTH),
            dialect.ascii(16),
            dialect.tableOptions());
  }

  /** Limits the idle time, and inserts the row of an item unless it exists. */
  Entry enter(String item, long token, IdleLimit idle) throws SQLException {
    if (sql.dialect() == Dialect.POSTGRESQL) {
      List<Long> results =
          sql.numbers(
              "%s; SELECT txid_current(); INSERT%s%s RETURNING 1"
                  .formatted(idle.statement(sql.dialect()), INTO, UNLESS_PRESENT),
              scope.queue,
              item,
              scope.ensemble,
              token);
      return new Entry(results.size() == 2, results.get(0));
    }
    if (sql.dialect().isMySql()) {
      sql.execute(idle.statement(sql.dialect()));
    }
    boolean isNew = insert(item, token);
    if (sql.mayReplay()) {
      sql.execute("SET @quorate_fence = " + FenceTable.NEW_MARK);
      sql.update(
          "UPDATE quorate_done SET token = token" + ROW + FenceTable.UNLESS_REPLAYED,
          scope.queue,
          item,
          sql.numbers("SELECT @quorate_fence").get(0));
    }
    return new Entry(isNew, 0);
  }

  /** Returns the id of the transaction on PostgreSQL and H2, where only a write gives it one. */
  long transaction(Entry entry) throws SQLException {
    return sql.dialect() == Dialect.H2
        ? sql.numbers("SELECT TRANSACTION_ID()").get(0)
        : entry.transaction;
  }

  /** Waits for an open transaction of the same item. Returns false if the row exists. */
  private boolean insert(String item, long token) throws SQLException {
    String insert =
        switch (sql.dialect()) {
          case POSTGRESQL, SQLITE -> "INSERT" + INTO + UNLESS_PRESENT;
          case MYSQL, MARIADB -> "INSERT IGNORE" + INTO;
          case H2 -> "INSERT" + INTO;
        };
    try {
      return sql.update(insert, scope.queue, item, scope.ensemble, token) == 1;
    } catch (SQLException e) {
      if (sql.dialect() == Dialect.H2 && FenceTable.DUPLICATE_KEY.equals(e.getSQLState())) {
        return false;
      }
      throw e;
    }
  }

  /** Locks the row of an item, and returns its token. The list is empty without a row. */
  List<Long> lock(String item) throws SQLException {
    String lock = sql.dialect() == Dialect.SQLITE ? "" : " FOR UPDATE";
    return sql.numbers("SELECT token FROM quorate_done" + ROW + lock, scope.queue, item);
  }

  void record(String item, long token) throws SQLException {
    sql.update("UPDATE quorate_done SET token = ?" + ROW, token, scope.queue, item);
  }

  /** Removes a row that this transaction has inserted. */
  void withdraw(String item) throws SQLException {
    sql.update("DELETE FROM quorate_done" + ROW, scope.queue, item);
  }

  /** Returns the next items that this ensemble has delivered, in the order of the database. */
  List<String> page(String after) throws SQLException {
    return sql.rows(
        "SELECT item FROM quorate_done WHERE queue = ? AND ensemble = ? AND item > ? ORDER BY item"
            + " LIMIT "
            + Sql.KEYS_MAX,
        row -> row.getString(1),
        scope.queue,
        scope.ensemble,
        after);
  }

  /** Deletes the rows of at most {@link Sql#KEYS_MAX} items, and returns how many it has found. */
  int delete(Collection<String> items) throws SQLException {
    List<Object> parameters = new ArrayList<>(List.of(scope.queue));
    parameters.addAll(items);
    return sql.update(
        "%s WHERE queue = ? AND item IN (%s)"
            .formatted(sql.dialect().deleteByKey(NAME), Sql.marks(items.size())),
        parameters.toArray());
  }

  /** Writes trial rows and rolls them back, as {@link TableSetup#verify} does. */
  static void verify(Sql sql) throws SQLException {
    String stem = ("#" + UUID.randomUUID()).repeat(KEY_LENGTH).substring(0, KEY_LENGTH - 1);
    DoneTable table = new DoneTable(sql, new Scope(stem + "a", "0"));
    DoneTable other = new DoneTable(sql, new Scope(stem + "A", "0"));
    String lower = stem.substring(0, ITEM_LENGTH - 1) + "a";
    String upper = stem.substring(0, ITEM_LENGTH - 1) + "A";
    long token = TableSetup.HIGH;
    Connection connection = sql.connection();
    Savepoint before = connection.setSavepoint();
    try {
      expect(
          table.insert(lower, token) && !table.insert(lower, token),
          "The columns queue and item are not the primary key.");
      expect(
          table.insert(upper, token) && other.insert(lower, token),
          "The primary key ignores case, the end of a long value or one of its columns.");
      expect(
          table.lock(lower).equals(List.of(token)),
          "A column does not keep long texts or 64-bit integers.");
      table.withdraw(upper);
      connection.rollback(before);
      expect(table.insert(lower, token), "The storage engine does not support transactions.");
      connection.rollback(before);
      connection.releaseSavepoint(before);
    } catch (UnsafeTableException e) {
      // The caller's rollback does not remove the rows from a table without transactions.
      try {
        table.delete(List.of(lower, upper));
        other.withdraw(lower);
      } catch (SQLException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
  }
}
