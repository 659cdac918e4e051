package io.quorate.recipes.jdbc.internal;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.jdbc.internal.FenceTable.Header;
import io.quorate.recipes.jdbc.internal.FenceTable.Kind;
import io.quorate.recipes.jdbc.internal.FenceTable.Row;
import io.quorate.recipes.job.AlreadyCommittedException;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.internal.RunFence;
import java.sql.SQLException;
import java.util.List;

/** Decides whether a grant may write, in a transaction that then holds the grant's row. */
record TokenCheck(FenceTable table, Grant grant, String key, Row row) implements RowCheck {
  /** Waits for the transaction of an earlier holder. */
  static TokenCheck lock(FenceTable table, Grant grant, IdleLimit idle, boolean isFirst)
      throws SQLException {
    String key = FenceTable.key(grant.path());
    Row row =
        grant instanceof JobRun
            ? table.lock(key, 0, Kind.KEPT, idle, isFirst)
            : table.lock(key, grant.fencingToken(), Kind.LOCK, idle, isFirst);
    return new TokenCheck(table, grant, key, row);
  }

  /**
   * Records the token, or throws if a later holder may have committed.
   *
   * @return false for a run of a job whose transaction an earlier attempt has committed
   */
  boolean pass(Header header) throws SQLException {
    long token = grant.fencingToken();
    boolean isForeign = header.namespace() != TableSetup.numberOf(grant.namespace());
    if (row.token() > token) {
      throw lost(
          "an owner with token %d has written since. %s"
              .formatted(
                  row.token(),
                  isForeign
                      ? foreign()
                      : "If this happens to every owner, see \"Tokens went back\" in"
                          + " docs/operations/runbook.md"),
          row.token());
    }
    if (isForeign) {
      throw new SQLException(foreign(), "42000");
    }
    if (row.isNew() && mayHaveBeenDeleted(header.floors()) && !grant.confirmHeld()) {
      table.reset(key); // in case the caller commits anyway
      throw lost("the servers did not confirm that it is still held.", 0);
    }
    if (grant instanceof JobRun run && row.token() == token) {
      IllegalStateException mistake =
          new IllegalStateException(
              "The %s has committed a transaction already. A run can have only one."
                  .formatted(grant));
      // A retry would find the period, and count the missing work as done.
      RunFence.of(run).call().markHopeless(mistake);
      throw mistake;
    }
    table.record(key, row, token);
    return !(grant instanceof JobRun run) || new PeriodRows(table, run).record();
  }

  @Override
  public long transaction() {
    return row.transaction();
  }

  @Override
  public boolean isRecorded() throws SQLException {
    return table.latest(key).equals(List.of(grant.fencingToken()));
  }

  @Override
  public boolean isOnce() {
    return grant instanceof JobRun;
  }

  @Override
  public AlreadyCommittedException alreadyCommitted() {
    AlreadyCommittedException report = new AlreadyCommittedException(grant);
    if (grant instanceof JobRun run) {
      RunFence.of(run).call().markDone(report);
    }
    return report;
  }

  /** Returns whether the clean-up may have deleted the row of a later holder. */
  private boolean mayHaveBeenDeleted(Floors floors) throws SQLException {
    long token = grant.fencingToken();
    // On MySQL, nothing shows whether the owner of the transaction has read before the check.
    boolean isLatest = row.seesLatest() && grant.isHeld();
    return token < floors.higher() || (!isLatest && token < floors.latest(table.sql));
  }

  private String foreign() {
    return "The table quorate_fence belongs to another environment than %s. Their jobs would skip each other's periods, so give each environment its own schema. If the other one no longer uses this schema, run: DELETE FROM quorate_fence WHERE path = '%s'"
        .formatted(grant.namespace(), FenceTable.NAMESPACE);
  }

  private GrantLostException lost(String reason, long newest) {
    return new GrantLostException(
        grant.path() + " was lost: its token is " + grant.fencingToken() + ", and " + reason,
        grant.path(),
        0,
        grant.fencingToken(),
        newest);
  }
}
