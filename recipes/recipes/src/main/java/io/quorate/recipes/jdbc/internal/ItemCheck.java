package io.quorate.recipes.jdbc.internal;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.job.AlreadyCommittedException;
import io.quorate.recipes.queue.internal.ItemDelivery;
import java.sql.SQLException;
import java.util.List;

/**
 * Decides whether the delivery of an item may do its work, in a transaction that then holds the
 * item's row.
 *
 * @param isRepeated whether an earlier delivery has committed
 */
record ItemCheck(
    DoneTable table, Grant grant, ItemDelivery delivery, boolean isRepeated, long transaction)
    implements RowCheck {

  /**
   * Waits for the transaction of an earlier delivery, and records the token. Throws if a later
   * delivery may have committed.
   */
  static ItemCheck pass(Sql sql, Grant grant, ItemDelivery delivery, IdleLimit idle)
      throws SQLException {
    String ensemble = Long.toHexString(delivery.core().client().spi().clusterId());
    DoneTable table =
        new DoneTable(sql, new DoneTable.Scope(FenceTable.key(delivery.core()), ensemble));
    String item = delivery.identity();
    DoneTable.Entry entry = table.enter(item, grant.fencingToken(), idle);
    List<Long> earlier = entry.isNew() ? List.of() : table.lock(item);
    // A missing row proves nothing, because the row of a finished item is deleted.
    if (!grant.confirmHeld()) {
      if (entry.isNew()) {
        table.withdraw(item); // in case the caller commits anyway
      }
      throw new GrantLostException(
          "The servers did not confirm that this process still holds the %s, so its transaction must not commit."
              .formatted(grant),
          grant.path(),
          0,
          grant.fencingToken(),
          0);
    }
    if (!entry.isNew()) {
      requireOtherDelivery(earlier, grant, delivery);
      table.record(item, grant.fencingToken());
    }
    return new ItemCheck(table, grant, delivery, !entry.isNew(), table.transaction(entry));
  }

  private static void requireOtherDelivery(List<Long> earlier, Grant grant, ItemDelivery delivery)
      throws SQLException {
    if (earlier.isEmpty()) {
      throw FenceTable.conflict("Another transaction has just changed the row of the item.");
    }
    if (earlier.get(0) == grant.fencingToken()) {
      IllegalStateException mistake =
          new IllegalStateException(
              "The %s has had a transaction already. An item can have only one, so do all its work there, or put a further item."
                  .formatted(grant));
      // A retry would find the row, and count the missing work as done.
      delivery.call().markHopeless(mistake);
      throw mistake;
    }
  }

  @Override
  public boolean isRecorded() throws SQLException {
    return table.lock(delivery.identity()).equals(List.of(grant.fencingToken()));
  }

  @Override
  public boolean isOnce() {
    return true;
  }

  @Override
  public AlreadyCommittedException alreadyCommitted() {
    AlreadyCommittedException report = new AlreadyCommittedException(grant);
    delivery.call().markDone(report);
    return report;
  }
}
