package io.quorate.recipes.jdbc.internal;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.job.JobRun;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** A transaction that has passed the fence. It belongs to the thread of the transaction. */
public final class Passage {
  private static final String ABORTED = "25P02";

  private final TokenCheck check;
  private final Sql sql;
  private final boolean isRepeated;

  /** Ends with the transaction, on databases that have no id for it. Null once it is released. */
  private @Nullable String savepoint;

  Passage(TokenCheck check, Sql sql, boolean isRepeated) {
    this.check = check;
    this.sql = sql;
    this.isRepeated = isRepeated;
  }

  /** Prepares for {@link #verify}, and returns this. */
  public Passage marked() throws SQLException {
    if (sql.dialect().isMySql() || sql.dialect() == Dialect.SQLITE) {
      // MySQL replaces a savepoint of the same name, which an enclosing fence may have set.
      savepoint = "quorate_" + Long.toHexString(ThreadLocalRandom.current().nextLong());
      sql.execute("SAVEPOINT " + savepoint);
    }
    return this;
  }

  /** Returns whether this is a run of a job whose transaction an earlier attempt has committed. */
  public boolean isRepeated() {
    return isRepeated;
  }

  boolean hasNewRow() {
    return check.row().isNew();
  }

  Sql sql() {
    return sql;
  }

  /**
   * Verifies that a commit would commit the transaction that has passed the fence. Call it after
   * the last statement.
   *
   * @throws GrantLostException if the run of a job was cut off
   * @throws SQLException if that transaction has failed or ended
   */
  public void verify() throws SQLException {
    Grant grant = check.grant();
    if (grant instanceof JobRun && !grant.isHeld()) {
      // An interrupt may have ended the work early, and the next attempt would skip the rest.
      throw new GrantLostException(
          "The " + grant + " was cut off, so its transaction is rolled back.",
          grant.path(),
          0,
          grant.fencingToken(),
          0);
    }
    boolean isSame;
    try {
      isSame = isSameTransaction();
    } catch (SQLException e) {
      if (ABORTED.equals(e.getSQLState())) {
        throw new SQLException(
            "The transaction under %s cannot commit, because its work has ignored a failed statement. PostgreSQL then rolls back all statements. Avoid the error, for example with ON CONFLICT, or roll back to a savepoint."
                .formatted(grant.path()),
            ABORTED,
            e);
      }
      throw sql.dialect().isMissingSavepoint(e) ? ended(e) : e;
    }
    if (!isSame) {
      throw ended(null);
    }
  }

  private boolean isSameTransaction() throws SQLException {
    if (savepoint != null) {
      sql.execute("RELEASE SAVEPOINT " + savepoint);
      savepoint = null;
      return true;
    }
    List<Long> transaction = List.of(check.row().transaction());
    return switch (sql.dialect()) {
      case POSTGRESQL -> sql.numbers("SELECT txid_current()").equals(transaction);
      case H2 -> sql.numbers("SELECT TRANSACTION_ID()").equals(transaction);
      case MYSQL, MARIADB, SQLITE ->
          check.table().latest(check.key()).equals(List.of(check.grant().fencingToken()));
    };
  }

  private SQLException ended(@Nullable SQLException cause) {
    return new SQLException(
        "The transaction under %s has ended before its work did, so the later statements are not fenced and must not commit. The work must not ignore a deadlock or a lost connection, run DDL, commit or roll back."
            .formatted(check.grant().path()),
        "25000",
        cause);
  }
}
