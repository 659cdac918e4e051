package io.quorate.recipes.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the rows of the locks that were used longest ago. Thread-safe.
 *
 * <p>A round raises the lower of the {@link Floors}, and deletes rows up to the other one. It skips
 * each row that another transaction has locked, so it never waits.
 */
public final class CleanUp {
  private static final Logger LOG = LoggerFactory.getLogger(CleanUp.class);

  /** The rows of periods have milliseconds as their tokens, which stay below this number. */
  private static final long TIMES_END = 1L << 44;

  private static final String REMOVABLE =
      "(kind = 'lock' OR (kind = 'old' AND path NOT LIKE '#%' AND token > " + TIMES_END + "))";

  private final int keep;
  private final int oneIn;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  private record Candidate(String key, long token) {}

  /** Keeps 10,000 rows, with one round for about 2,000 new ones. */
  public CleanUp() {
    this(10_000, 2000);
  }

  /**
   * @param keep the number of rows with the highest tokens that stay; also the most that one round
   *     deletes
   * @param oneIn the average number of new rows for each round
   */
  public CleanUp(int keep, int oneIn) {
    this.keep = keep;
    this.oneIn = oneIn;
  }

  /** Decides by chance, because a count would never be reached in short processes. */
  boolean isDueAfterNewRow() {
    return ThreadLocalRandom.current().nextInt(oneIn) == 0;
  }

  /** Runs a round in a transaction of its own. A failure is only logged. */
  void runAlone(FenceTable table, IdleLimit idle) {
    Sql sql = table.sql;
    try {
      OwnTransactions.alone(
          sql,
          idle,
          same -> {
            run(table);
            return true;
          });
    } catch (SQLException e) {
      report(sql, e);
    }
  }

  /** Runs a round in the open transaction, and throws only if that cannot go on. */
  void runInside(FenceTable table) throws SQLException {
    Connection connection = table.sql.connection();
    Savepoint before = connection.setSavepoint();
    try {
      run(table);
    } catch (SQLException e) {
      connection.rollback(before);
      report(table.sql, e);
    }
    connection.releaseSavepoint(before);
  }

  private void run(FenceTable table) throws SQLException {
    Sql sql = table.sql;
    Floors floors = table.header().floors();
    if (floors.higher() == 0 && !mayBegin(sql, floors)) {
      return;
    }
    List<Candidate> oldest = oldest(sql, 2 * keep, keep);
    if (oldest.isEmpty()) {
      return;
    }
    long floor = floors.lower();
    if (isFree(sql, floors.keyOfLower())) {
      floor = floors.higher();
      long next = oldest.get(0).token();
      if (next > floor && oldest.size() == keep) {
        // The table has a backlog. One step of the floor should cover many rounds.
        next = oldest(sql, 100 * keep, 1).stream().mapToLong(Candidate::token).max().orElse(next);
      }
      table.raise(floors.keyOfLower(), Math.max(floor, next), FenceTable.Kind.KEPT);
    }
    delete(sql, oldest, floor);
  }

  /** Returns whether a table needs its first round, and is safe for it. */
  private boolean mayBegin(Sql sql, Floors floors) throws SQLException {
    if (!isFull(sql) || !isFree(sql, floors.keyOfLower())) {
      return false;
    }
    if (acceptsFormat1(sql)) {
      warn(
          "The table quorate_fence keeps growing, because older libraries of Quorate may rely on"
              + " its rows. When no process uses such a library, run: "
              + String.join("; ", sql.dialect().upgradeTable()));
      return false;
    }
    return true;
  }

  /** Returns the rows after the kept ones, the highest token first, from a sample of the table. */
  private List<Candidate> oldest(Sql sql, int sample, int count) throws SQLException {
    return sql.rows(
        "SELECT path, token FROM (SELECT path, token FROM quorate_fence WHERE %s LIMIT %d) sample ORDER BY token DESC LIMIT %d OFFSET %d"
            .formatted(REMOVABLE, sample, count, keep),
        row -> new Candidate(row.getString(1), row.getLong(2)));
  }

  /** Locks a row, if that needs no waiting. */
  private static boolean isFree(Sql sql, String key) throws SQLException {
    return !lock(sql, List.of(key), Long.MAX_VALUE).isEmpty();
  }

  private boolean isFull(Sql sql) throws SQLException {
    return !sql.numbers("SELECT 1 FROM quorate_fence LIMIT 1 OFFSET " + keep).isEmpty();
  }

  /** Tries the insert of a library that takes a missing row for a new lock. */
  private static boolean acceptsFormat1(Sql sql) throws SQLException {
    Connection connection = sql.connection();
    Savepoint before = connection.setSavepoint();
    boolean accepts = true;
    try {
      if (sql.dialect() == Dialect.POSTGRESQL) {
        sql.execute("SET LOCAL quorate.kind = ''");
      }
      // InnoDB keeps a lock on the gap. Between the floors, it blocks nobody.
      sql.update(FenceTable.INSERT, Floors.A + "-trial", 0L);
    } catch (SQLException e) {
      if (!sql.dialect().isMissingKind(e)) {
        throw e;
      }
      accepts = false;
    }
    connection.rollback(before);
    return accepts;
  }

  /** Locks those of the rows that are free and still have at most this token. */
  private static List<String> lock(Sql sql, List<String> keys, long atMost) throws SQLException {
    List<Object> parameters = new ArrayList<>(keys);
    parameters.add(atMost);
    return sql.rows(
        "SELECT path"
            + from(sql, keys)
            + " AND token <= ?"
            + (sql.dialect() == Dialect.SQLITE ? "" : " FOR UPDATE SKIP LOCKED"),
        row -> row.getString(1),
        parameters.toArray());
  }

  private static void delete(Sql sql, List<Candidate> rows, long atMost) throws SQLException {
    List<String> keys =
        rows.stream().filter(it -> it.token() <= atMost).map(Candidate::key).toList();
    String delete = sql.dialect().isMySql() ? "DELETE quorate_fence" : "DELETE";
    for (int from = 0; from < keys.size(); from += Sql.KEYS_MAX) {
      List<String> locked =
          lock(sql, keys.subList(from, Math.min(keys.size(), from + Sql.KEYS_MAX)), atMost);
      if (!locked.isEmpty()) {
        sql.update(delete + from(sql, locked), locked.toArray());
      }
    }
  }

  /** InnoDB locks each row that it reads, so it must not choose a scan. */
  private static String from(Sql sql, List<String> keys) {
    return " FROM quorate_fence%s WHERE path IN (%s)"
        .formatted(sql.dialect().isMySql() ? " FORCE INDEX (PRIMARY)" : "", Sql.marks(keys.size()));
  }

  private void report(Sql sql, SQLException e) {
    if (sql.dialect().isConflict(e) || sql.dialect().isLockTimeout(e)) {
      LOG.debug("The clean-up of quorate_fence met another transaction.", e);
    } else {
      warn(
          "The table quorate_fence keeps growing, because its old rows cannot be deleted. If the"
              + " user lacks the permission, run: GRANT DELETE ON quorate_fence TO <user>. The"
              + " database says: "
              + e.getMessage());
    }
  }

  private void warn(String message) {
    if (hasWarned.compareAndSet(false, true)) {
      LOG.warn("{}", message);
    }
  }
}
