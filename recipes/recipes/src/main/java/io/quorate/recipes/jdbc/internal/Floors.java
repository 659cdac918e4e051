package io.quorate.recipes.jdbc.internal;

import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;

/**
 * Two rows that stand for all deleted rows: no deleted row had a token above either of them.
 *
 * <p>A holder that finds no row must read a floor that is as recent as the deletion. With an older
 * snapshot, only a locking read does that, and its lock lasts until the commit. So there are two:
 * holders read the higher one, while the {@link CleanUp} raises the lower one.
 */
record Floors(long a, long b) {
  static final String A = "#floor-a";
  static final String B = "#floor-b";

  long higher() {
    return Math.max(a, b);
  }

  long lower() {
    return Math.min(a, b);
  }

  String keyOfLower() {
    return a >= b ? B : A;
  }

  private String keyOfHigher() {
    return a >= b ? A : B;
  }

  /** Returns the latest value of a floor, or the highest number if that would mean waiting. */
  long latest(Sql sql) throws SQLException {
    List<Long> found =
        switch (sql.dialect()) {
          case POSTGRESQL, MYSQL ->
              sql.numbers(FenceTable.SELECT + " FOR SHARE SKIP LOCKED", keyOfHigher());
          case MARIADB ->
              sql.numbers(FenceTable.SELECT + " LOCK IN SHARE MODE SKIP LOCKED", keyOfHigher());
          case SQLITE -> List.of(higher());
          case H2 -> lockBriefly(sql);
        };
    return found.isEmpty() ? Long.MAX_VALUE : found.get(0);
  }

  /** H2 has no shared locks, but a rollback to a savepoint frees an exclusive one. */
  private List<Long> lockBriefly(Sql sql) throws SQLException {
    Savepoint before = sql.connection().setSavepoint();
    List<Long> found = sql.numbers(FenceTable.SELECT + " FOR UPDATE", keyOfHigher());
    sql.connection().rollback(before);
    return found;
  }
}
