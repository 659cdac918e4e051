package io.quorate.recipes.sim;

import io.quorate.recipes.queue.Item;
import io.quorate.server.sim.SimEnvironment;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A database with the table {@code quorate_done} of ADR 0059, whose rows have locks. */
final class DoneRows {
  /** The database ends a transaction after this time. */
  private static final long IDLE_NANOS_MAX = 6_000 * RandomStream.MILLI;

  private final SimEnvironment environment;
  private final ItemLedger ledger;
  private final Set<String> rows = new TreeSet<>();
  private final Map<String, Transaction> locks = new TreeMap<>();

  /** Has inserted or locked the row of an item. */
  final class Transaction {
    private final ClientContext consumer;
    private final Item<String> item;
    private final String identity;

    private Transaction(ClientContext consumer, Item<String> item) {
      this.consumer = consumer;
      this.item = item;
      identity = item.spi().identity();
    }

    /** Does the work unless the row has existed. Returns false if the transaction had ended. */
    boolean commit() {
      if (!locks.remove(identity, this)) {
        return false;
      }
      if (rows.add(identity)) {
        ledger.effect(consumer, item);
      } else {
        consumer.monitor().mark(Mark.WORK_OF_AN_ITEM_SKIPPED);
      }
      return true;
    }

    void rollBack() {
      locks.remove(identity, this);
    }
  }

  DoneRows(SimEnvironment environment, ItemLedger ledger) {
    this.environment = environment;
    this.ledger = ledger;
  }

  /** Returns null if another transaction has locked the row. */
  @Nullable Transaction begin(ClientContext consumer, Item<String> item) {
    Transaction transaction = new Transaction(consumer, item);
    if (locks.putIfAbsent(transaction.identity, transaction) != null) {
      return null;
    }
    environment.after(IDLE_NANOS_MAX, transaction::rollBack);
    return transaction;
  }

  Set<String> identities() {
    return new TreeSet<>(rows);
  }

  /** Returns whether it has deleted a row. A locked row stays for the next sweep. */
  boolean delete(String identity) {
    return !locks.containsKey(identity) && rows.remove(identity);
  }
}
