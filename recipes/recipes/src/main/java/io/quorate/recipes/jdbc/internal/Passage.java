package io.quorate.recipes.jdbc.internal;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.job.AlreadyCommittedException;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.internal.RunFence;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** A transaction that has passed the fence. It belongs to the thread of the transaction. */
public final class Passage {
  private static final String ABORTED = "25P02";

  private final RowCheck check;
  private final Sql sql;
  private final boolean isRepeated;

  /** Ends with the transaction, on databases that have no id for it. Null once it is released. */
  private @Nullable String savepoint;

  Passage(RowCheck check, Sql sql, boolean isRepeated) {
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

  /** Returns whether an earlier attempt has committed the transaction of this run or item. */
  public boolean isRepeated() {
    return isRepeated;
  }

  /** Returns whether a commit makes all later attempts skip the work, as for a run or an item. */
  public boolean isOnce() {
    return check.isOnce();
  }

  /** Returns the exception that ends a {@linkplain #isRepeated repeated} attempt as a success. */
  public AlreadyCommittedException alreadyCommitted() {
    return check.alreadyCommitted();
  }

  RowCheck check() {
    return check;
  }

  boolean hasNewRow() {
    return check instanceof TokenCheck lock && lock.row().isNew();
  }

  Sql sql() {
    return sql;
  }

  /**
   * Verifies that a commit would commit the transaction that has passed the fence. Call it after
   * the last statement.
   *
   * @throws GrantLostException if the run of a job or an item was cut off
   * @throws SQLException if that transaction has failed or ended
   */
  public void verify() throws SQLException {
    Grant grant = check.grant();
    requireUncut();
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
    allowCommit();
  }

  /**
   * Notes that the transaction can commit without a further check. The job then confirms no
   * cancellation until it has committed, or its task has ended.
   *
   * @throws GrantLostException if the run of a job was cut off
   */
  public void allowCommit() {
    if (check.grant() instanceof JobRun run && !(run.isHeld() && RunFence.of(run).beginCommit())) {
      throw cutOff();
    }
  }

  void committed() {
    if (check.grant() instanceof JobRun run) {
      RunFence.of(run).endCommit();
    }
  }

  /** An interrupt may have ended the work early, and the next attempt would skip the rest. */
  private void requireUncut() {
    if (isOnce() && !check.grant().isHeld()) {
      throw cutOff();
    }
  }

  private GrantLostException cutOff() {
    Grant grant = check.grant();
    return new GrantLostException(
        "The " + grant + " was cut off, so its transaction is rolled back.",
        grant.path(),
        0,
        grant.fencingToken(),
        0);
  }

  private boolean isSameTransaction() throws SQLException {
    if (savepoint != null) {
      sql.execute("RELEASE SAVEPOINT " + savepoint);
      savepoint = null;
      return true;
    }
    List<Long> transaction = List.of(check.transaction());
    return switch (sql.dialect()) {
      case POSTGRESQL -> sql.numbers("SELECT txid_current()").equals(transaction);
      case H2 -> sql.numbers("SELECT TRANSACTION_ID()").equals(transaction);
      case MYSQL, MARIADB, SQLITE -> check.isRecorded();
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
