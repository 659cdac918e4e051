package io.quorate.recipes.jdbc.internal;

import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.queue.internal.QueueCore;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * The rows of the table {@code quorate_fence}, on one connection. The statements for MySQL do not
 * use update counts, whose meaning depends on the driver's options.
 */
public final class FenceTable {
  static final String NAME = "quorate_fence";
  static final int KEY_LENGTH = 255;
  static final String NAMESPACE = "#namespace";
  static final String INSERT = "INSERT INTO quorate_fence (path, token) VALUES (?, ?)";
  static final String SELECT = "SELECT token FROM quorate_fence WHERE path = ?";
  static final String NO_PRIMARY_KEY = "The column path is not the primary key.";

  /** The first half of the key of our advisory locks on PostgreSQL. It is "quor" in ASCII. */
  private static final int MARK = 0x71756f72;

  /** Matches all but printable ASCII. Databases pad spaces, and '#' marks a hash. */
  private static final Pattern UNSAFE = Pattern.compile("[^!-~]|#");

  static final String DUPLICATE_KEY = "23505";

  /** A value for the variable {@code quorate_fence} that differs in a replayed transaction. */
  static final String NEW_MARK = "1 + UUID_SHORT() MOD 1000000000000000000";

  /** A condition that fails with an overflow unless that variable has the given value. */
  static final String UNLESS_REPLAYED =
      " AND ~0 + (NOT @quorate_fence <=> ?) * LENGTH('A fenced transaction cannot be replayed.') >"
          + " 0";

  /** The columns that {@link Header} reads. */
  private static final String HEADER =
      "(%1$s '%2$s'), (%1$s '%3$s'), (%1$s '%4$s')"
          .formatted("SELECT token FROM quorate_fence WHERE path =", NAMESPACE, Floors.A, Floors.B);

  private static final String HEADER_KEYS =
      "'%s', '%s', '%s'".formatted(NAMESPACE, Floors.A, Floors.B);

  private static final String OLD_SNAPSHOT =
      "The transaction has read data before the last holder committed.";

  /** Whether the clean-up may delete a row. */
  enum Kind {
    LOCK("lock"),
    KEPT("kept");

    final String text;

    Kind(String text) {
      this.text = text;
    }
  }

  /**
   * The rows about the table itself, as the snapshot of the transaction shows them.
   *
   * @param namespace the number of the namespace that uses the table
   */
  record Header(long namespace, Floors floors) {
    static final long MISSING = 0;
    static final long UNCLAIMED = 1;

    static Header of(Map<String, Long> tokens) {
      return new Header(
          tokens.getOrDefault(NAMESPACE, MISSING),
          new Floors(tokens.getOrDefault(Floors.A, 0L), tokens.getOrDefault(Floors.B, 0L)));
    }

    static Header read(ResultSet row, int column) throws SQLException {
      return new Header(
          row.getLong(column), new Floors(row.getLong(column + 1), row.getLong(column + 2)));
    }
  }

  /**
   * The row of a lock, which this transaction has locked.
   *
   * @param isNew whether no holder has recorded a token in it
   * @param transaction tells this transaction from others on the connection. On MySQL and MariaDB,
   *     it only tells it from a replay, or is 0
   * @param seesLatest whether the header is younger than the lock on the row
   */
  record Row(long token, boolean isNew, long transaction, boolean seesLatest, Header header) {}

  final Sql sql;

  /** Whether the table had the column {@code kind} last time. A wrong value costs a statement. */
  private final AtomicBoolean hasKind;

  FenceTable(Sql sql, AtomicBoolean hasKind) {
    this.sql = sql;
    this.hasKind = hasKind;
  }

  /**
   * Returns the value of the column {@code path} for a lock. All processes must compute the same
   * key, so this function must never change.
   */
  public static String key(String path) {
    String readable = UNSAFE.matcher(path).replaceAll("_");
    if (readable.equals(path) && path.length() <= KEY_LENGTH) {
      return path;
    }
    String hash = "#" + RecipePaths.sha256(path);
    return readable.substring(0, Math.min(readable.length(), KEY_LENGTH - hash.length())) + hash;
  }

  /** Returns the key of a queue, which includes the namespace of its client. */
  static String key(QueueCore queue) {
    String namespace = queue.client().namespace();
    return key(namespace.equals("/") ? queue.root() : namespace + queue.root());
  }

  /**
   * Limits the idle time, and then locks the row of a key. A missing row is inserted.
   *
   * @param token the row may be raised to this token at once, which saves a round trip
   * @param isFirst whether the transaction has run no statement yet
   */
  Row lock(String key, long token, Kind kind, IdleLimit idle, boolean isFirst) throws SQLException {
    if (sql.dialect() == Dialect.POSTGRESQL) {
      return lockOnPostgres(key, token, kind, idle);
    }
    if (sql.dialect().isMySql()) {
      return lockOnMySql(key, token, kind, idle, isFirst);
    }
    upsert(key, 0, kind);
    boolean isH2 = sql.dialect() == Dialect.H2;
    return only(
        sql.rows(
            "SELECT token, "
                + (isH2 ? "TRANSACTION_ID(), " : "0, ")
                + HEADER
                + " FROM quorate_fence WHERE path = ?",
            row ->
                new Row(
                    row.getLong(1),
                    row.getLong(1) == 0,
                    row.getLong(2),
                    !isH2,
                    Header.read(row, 3)),
            key));
  }

  /** The header needs its own statement, whose snapshot is younger than the lock on the row. */
  private Row lockOnPostgres(String key, long token, Kind kind, IdleLimit idle)
      throws SQLException {
    List<Object> results =
        sql.rows(
            "INSERT INTO quorate_fence (path, token) SELECT ?, ? FROM (SELECT"
                + " set_config('idle_in_transaction_session_timeout', ?, true),"
                + " set_config('quorate.kind', ?, true)) settings"
                + " ON CONFLICT (path) DO UPDATE SET token = CASE quorate_fence.token WHEN 0 THEN 0"
                + " ELSE GREATEST(quorate_fence.token, EXCLUDED.token) END"
                + " RETURNING true, token, xmax = 0, txid_current(),"
                + " current_setting('transaction_isolation') LIKE 'read%',"
                // A shared lock blocks nobody. It only marks the holder, for blockerOf.
                + " pg_advisory_xact_lock_shared(?, ?); SELECT false, "
                + HEADER
                + " WHERE current_setting('transaction_isolation') <> 'serializable'",
            row ->
                row.getBoolean(1)
                    ? new Locked(
                        row.getLong(2), row.getBoolean(3), row.getLong(4), row.getBoolean(5))
                    : Header.read(row, 2),
            key,
            token,
            Long.toString(idle.time().toMillis()),
            kind.text,
            MARK,
            markOf(key));
    Locked row = (Locked) results.get(0);
    boolean isSerializable = results.size() == 1;
    return new Row(
        row.token,
        row.isInserted || row.token == 0,
        row.transaction,
        row.seesLatest || isSerializable,
        isSerializable ? headerWithoutRead() : (Header) results.get(1));
  }

  /**
   * At the level SERIALIZABLE, a read would conflict with each insert into the same page of the
   * index. A write does not, and it fails if the snapshot is older than the row.
   */
  private Header headerWithoutRead() throws SQLException {
    Savepoint before = sql.connection().setSavepoint();
    Header header =
        new Header(
            raise(NAMESPACE, Header.MISSING, Kind.KEPT),
            new Floors(raise(Floors.A, 0, Kind.KEPT), raise(Floors.B, 0, Kind.KEPT)));
    sql.connection().rollback(before);
    sql.connection().releaseSavepoint(before);
    return header;
  }

  private record Locked(long token, boolean isInserted, long transaction, boolean seesLatest) {}

  /**
   * A transaction that begins here takes its snapshot while it has the row, and records its token
   * at once. Any other one changes no existing row yet, so that a plain read shows the age of its
   * snapshot. That way costs three more statements.
   */
  private Row lockOnMySql(String key, long token, Kind kind, IdleLimit idle, boolean isFirst)
      throws SQLException {
    String begins =
        sql.mayReplay()
            ? "0"
            : sql.dialect() == Dialect.MARIADB ? "NOT @@in_transaction" : isFirst ? "1" : "0";
    sql.execute(
        idle.statement(sql.dialect())
            + ", @quorate_fence = IF("
            + begins
            + ", LAST_INSERT_ID(0), "
            + NEW_MARK
            + ")");
    // LAST_INSERT_ID keeps the token that the row had.
    insert(
        kind,
        "IF(@quorate_fence = 0, ?, 0)",
        " ON DUPLICATE KEY UPDATE token = IF(@quorate_fence = 0,"
            + " IF(LAST_INSERT_ID(token) = 0, 0, GREATEST(token, ?)), token)",
        key,
        token,
        token);
    Map<String, Long> seen = new HashMap<>();
    long[] session =
        sql
            .unlimited()
            .rows(
                "SELECT path, token, COALESCE(@quorate_fence, -1), LAST_INSERT_ID() FROM"
                    + " quorate_fence FORCE INDEX (PRIMARY) WHERE path IN (?, "
                    + HEADER_KEYS
                    + ")",
                row -> {
                  seen.put(row.getString(1), row.getLong(2));
                  return new long[] {row.getLong(3), row.getLong(4)};
                },
                key)
            .stream()
            .findFirst()
            .orElseThrow(() -> conflict(OLD_SNAPSHOT));
    Header header = Header.of(seen);
    long transaction = session[0];
    if (transaction == 0) {
      long found = session[1];
      return new Row(Math.max(found, seen.getOrDefault(key, 0L)), found == 0, 0, true, header);
    }
    if (transaction < 0) {
      throw conflict("The driver has moved the transaction to another connection.");
    }
    Long found = only(latest(key));
    if (!found.equals(seen.get(key))) {
      throw conflict(OLD_SNAPSHOT);
    }
    return new Row(found, found == 0, transaction, false, header);
  }

  /**
   * Records a token in a row that {@link #lock} has returned. On MySQL and MariaDB, the statement
   * fails with an overflow if a driver repeats the transaction on another connection.
   */
  void record(String key, Row row, long token) throws SQLException {
    if (sql.dialect().isMySql() && row.transaction() != 0) {
      sql.update(
          "UPDATE quorate_fence SET token = ? WHERE path = ?" + UNLESS_REPLAYED,
          token,
          key,
          row.transaction());
    } else if (row.token() != token) {
      raise(key, token, Kind.LOCK);
    }
  }

  /** Marks a new row, which this transaction has locked, as one without a token. */
  void reset(String key) throws SQLException {
    sql.update("UPDATE quorate_fence SET token = 0 WHERE path = ?", key);
  }

  /** Locks the row of a key, raises its token to at least {@code token}, and returns its token. */
  long raise(String key, long token, Kind kind) throws SQLException {
    if (sql.dialect() == Dialect.POSTGRESQL) {
      return only(
          sql.numbers(
              setKind(kind)
                  + INSERT
                  + " ON CONFLICT (path) DO UPDATE"
                  + " SET token = GREATEST(quorate_fence.token, EXCLUDED.token) RETURNING token",
              key,
              token));
    }
    upsert(key, token, kind);
    return only(latest(key));
  }

  /** Sets the token of a row that the clean-up keeps, and inserts the row if it is missing. */
  void replace(String key, long token) throws SQLException {
    if (raise(key, token, Kind.KEPT) != token) {
      sql.update("UPDATE quorate_fence SET token = ? WHERE path = ?", token, key);
    }
  }

  /**
   * Reads rows that only the holder of a row changes, which this transaction has locked. That lock
   * has shown that the snapshot is not older than the last holder's commit.
   */
  Map<String, Long> tokensOf(List<String> keys) throws SQLException {
    Map<String, Long> tokens = new HashMap<>();
    sql.rows(
            "SELECT path, token FROM quorate_fence WHERE path IN (" + Sql.marks(keys.size()) + ")",
            row -> Map.entry(row.getString(1), row.getLong(2)),
            keys.toArray())
        .forEach(row -> tokens.put(row.getKey(), row.getValue()));
    return tokens;
  }

  /** Reads a row that this transaction has locked. */
  List<Long> latest(String key) throws SQLException {
    // A plain SELECT could read an older snapshot.
    return sql.numbers(sql.dialect().isMySql() ? SELECT + " FOR UPDATE" : SELECT, key);
  }

  Header header() throws SQLException {
    return only(sql.rows("SELECT " + HEADER, row -> Header.read(row, 1)));
  }

  private static String setKind(Kind kind) {
    return "SET LOCAL quorate.kind = '" + kind.text + "'; ";
  }

  private void upsert(String key, long token, Kind kind) throws SQLException {
    if (sql.dialect().isMySql()) {
      insert(kind, "?", " ON DUPLICATE KEY UPDATE token = GREATEST(token, ?)", key, token, token);
    } else if (sql.dialect() == Dialect.SQLITE) {
      insert(
          kind,
          "?",
          " ON CONFLICT (path) DO UPDATE SET token = MAX(token, EXCLUDED.token)",
          key,
          token);
    } else {
      // H2's waiters spin if their blocker has had a failed statement, so the update comes first.
      // H2 reports a conflict only if a value has changed. Without the nonce, a serializable waiter
      // would keep its snapshot from before the commit that it waited for.
      String update =
          "UPDATE quorate_fence SET token = GREATEST(token, ?), nonce = RANDOM_UUID() WHERE path ="
              + " ?";
      if (sql.update(update, token, key) == 0 && !insertIfMissing(key, token, kind)) {
        throw conflict("Another transaction has just inserted the row.");
      }
    }
  }

  /** Returns false if the key exists. Only for H2. */
  boolean insertIfMissing(String key, long token, Kind kind) throws SQLException {
    try {
      insert(kind, "?", "", key, token);
      return true;
    } catch (SQLException e) {
      if (DUPLICATE_KEY.equals(e.getSQLState())) {
        return false;
      }
      throw e;
    }
  }

  /** Inserts into a table with or without the column {@code kind}. Not for PostgreSQL. */
  private void insert(Kind kind, String token, String ifPresent, Object... parameters)
      throws SQLException {
    String with =
        "INSERT INTO quorate_fence (path, token, kind) VALUES (?, "
            + token
            + ", '"
            + kind.text
            + "')";
    String without = "INSERT INTO quorate_fence (path, token) VALUES (?, " + token + ")";
    boolean expected = hasKind.get();
    try {
      sql.update((expected ? with : without) + ifPresent, parameters);
    } catch (SQLException e) {
      if (!(expected ? sql.dialect().isMissingColumn(e) : sql.dialect().isMissingKind(e))) {
        throw e;
      }
      hasKind.set(!expected);
      sql.update((expected ? without : with) + ifPresent, parameters);
    }
  }

  private static int markOf(String key) {
    return key.hashCode() & Integer.MAX_VALUE;
  }

  /**
   * Returns the process id of the PostgreSQL session that holds the row of a key, or 0. The row
   * names its holder, unless that has not committed the row yet.
   */
  long blockerOf(String key) throws SQLException {
    return only(
        sql.numbers(
            "SELECT COALESCE(MIN(pid), 0) FROM pg_locks WHERE granted AND (transactionid = (SELECT"
                + " xmax FROM quorate_fence WHERE path = ?) OR (locktype = 'advisory' AND classid ="
                + " ?::oid AND objid = ?::oid AND database = (SELECT oid FROM pg_database WHERE"
                + " datname = current_database())))",
            key,
            MARK,
            markOf(key)));
  }

  static SQLException conflict(String reason) {
    return new SQLTransactionRollbackException(reason, Dialect.SERIALIZATION_FAILURE);
  }

  private static <T> T only(List<T> rows) throws UnsafeTableException {
    expect(!rows.isEmpty(), "The column path does not keep 255 characters.");
    expect(rows.size() == 1, NO_PRIMARY_KEY);
    return rows.get(0);
  }

  static void expect(boolean condition, String otherwise) throws UnsafeTableException {
    if (!condition) {
      throw new UnsafeTableException(otherwise);
    }
  }

  /** The table accepted a statement, but the result is wrong. */
  static final class UnsafeTableException extends SQLException {
    UnsafeTableException(String reason) {
      super(reason, "42000");
    }
  }
}
