package io.quorate.recipes.jdbc.internal;

import static io.quorate.recipes.jdbc.internal.OwnTransactions.attempt;

import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.Grant;
import io.quorate.recipes.jdbc.internal.FenceTable.Header;
import io.quorate.recipes.jdbc.internal.FenceTable.Kind;
import io.quorate.recipes.jdbc.internal.OwnTable.MissingTableException;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.internal.ItemDelivery;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fence of one data source, whose connections may lead to several schemas. Thread-safe.
 *
 * <p>The owner of a transaction calls {@link #begin} or {@link #join}, does its work, and calls
 * {@link Passage#verify}. It calls {@link #afterCommit} after a commit, and runs the {@link
 * #removalOfIdleLimit} after any outcome.
 */
public final class Fence {
  private static final Logger LOG = LoggerFactory.getLogger(Fence.class);

  private final DataSource dataSource;
  private final IdleLimit idle;
  private final CleanUp cleanUp;
  private final AtomicBoolean hasKind = new AtomicBoolean(true);
  private final OwnTable locks =
      new OwnTable(
          FenceTable.NAME,
          Dialect::createTable,
          sql -> TableSetup.verify(new FenceTable(sql, hasKind)));
  private final OwnTable items =
      new OwnTable(DoneTable.NAME, DoneTable::definition, DoneTable::verify);
  private final DoneCleanUp doneCleanUp;
  private volatile boolean hasTriedItems;

  public Fence(DataSource dataSource, IdleLimit idle, CleanUp cleanUp) {
    this.dataSource = dataSource;
    this.idle = idle;
    this.cleanUp = cleanUp;
    this.doneCleanUp = new DoneCleanUp(dataSource, idle);
  }

  /**
   * Creates and verifies the table of locks and jobs on a borrowed connection, unless that has
   * succeeded before.
   */
  public void prepare() throws SQLException {
    if (!locks.isVerified()) {
      try (Loan loan = new Loan(dataSource)) {
        prepare(loan);
        loan.succeeded();
      }
    }
  }

  /** Does the same for the table of items. */
  public void prepareForItems() throws SQLException {
    if (!items.isVerified()) {
      try (Loan loan = new Loan(dataSource)) {
        items.prepare(loan);
        loan.succeeded();
      }
    }
  }

  /** Prepares both tables on one connection, but only logs a failure with that of items. */
  public void prepareBoth() throws SQLException {
    if (locks.isVerified() && hasTriedItems) {
      return;
    }
    try (Loan loan = new Loan(dataSource)) {
      if (!locks.isVerified()) {
        prepare(loan);
      }
      try {
        items.prepare(loan);
        loan.succeeded();
      } catch (SQLException e) {
        LOG.debug("The table quorate_done is not ready.", e);
      }
      hasTriedItems = true;
    }
  }

  /** Prepares the table that a grant needs. */
  public void prepareFor(Grant grant) throws SQLException {
    if (deliveryOf(grant) == null) {
      prepare();
    } else {
      prepareForItems();
    }
  }

  private void prepare(TransactionOwner transactions) throws SQLException {
    locks.prepare(transactions);
    Header header = attempt(transactions, sql -> new FenceTable(sql, hasKind).header());
    transactions.rollBack();
    if (header.namespace() == Header.MISSING) {
      // At SERIALIZABLE, InnoDB's readers hold the gap of one row while they wait for another.
      // Their retries would starve a writer of both. The last row completes the header.
      change(transactions, table -> table.raise(Floors.A, 0, Kind.KEPT));
      change(transactions, table -> table.raise(Floors.B, 0, Kind.KEPT));
      change(transactions, table -> table.raise(FenceTable.NAMESPACE, Header.UNCLAIMED, Kind.KEPT));
    }
  }

  /** Returns the name of the table that a grant needs. */
  public static String tableOf(Grant grant) {
    return deliveryOf(grant) == null ? FenceTable.NAME : DoneTable.NAME;
  }

  /** Returns null unless the grant is the item of a queue, or forwards to one. */
  private static @Nullable ItemDelivery deliveryOf(Grant grant) {
    return ForwardingGrant.unwrap(grant, Item.class).map(item -> item.spi()).orElse(null);
  }

  /**
   * Begins a fenced transaction. Further transactions come first if the schema needs its table, or
   * if the check has a conflict. After an exception, no transaction is open.
   *
   * @param timeout how long to wait for the transaction of an earlier holder
   */
  public Passage begin(TransactionOwner transactions, Grant grant, Duration timeout)
      throws SQLException {
    ItemDelivery delivery = deliveryOf(grant);
    if (delivery != null) {
      return begin(transactions, sql -> enter(sql, grant, delivery, timeout).marked());
    }
    if (!locks.isVerified()) {
      prepare(transactions);
    }
    try {
      return attempt(transactions, sql -> enter(sql, grant, timeout, Entry.FIRST).marked());
    } catch (MissingTableException | MissingHeaderException e) {
      prepare(transactions);
      // The header gets its own transaction, so that other locks do not wait for this one's work.
      change(transactions, table -> TableSetup.claim(table, grant.namespace()));
      return attempt(
          transactions, sql -> enter(sql, grant, timeout, Entry.FIRST_AFTER_SET_UP).marked());
    }
  }

  private Passage begin(TransactionOwner transactions, OwnTransactions.Step<Passage> enterItem)
      throws SQLException {
    if (!items.isVerified()) {
      items.prepare(transactions);
    }
    try {
      return attempt(transactions, enterItem);
    } catch (MissingTableException e) {
      items.prepare(transactions);
      return attempt(transactions, enterItem);
    }
  }

  /** Commits a change of the header. */
  private void change(TransactionOwner transactions, Change change) throws SQLException {
    attempt(
        transactions,
        sql -> {
          try {
            if (sql.dialect().hasIdleLimit()) {
              sql.execute(idle.statement(sql.dialect()));
            }
            return change.apply(new FenceTable(sql.within(idle.longestWait()), hasKind));
          } catch (SQLException e) {
            throw locks.explain(sql.dialect(), e, "the table quorate_fence");
          }
        });
    transactions.commit();
  }

  private interface Change {
    long apply(FenceTable table) throws SQLException;
  }

  /**
   * A lock need not wait for another one's claim. A job must, or it could record a foreign period.
   */
  private Header claimInside(FenceTable table, Grant grant, Header seen) throws SQLException {
    if (seen.namespace() == Header.MISSING) {
      locks.verify(table.sql);
    } else if (!(grant instanceof JobRun) && TableSetup.isBeingClaimed(table.sql)) {
      return new Header(TableSetup.numberOf(grant.namespace()), seen.floors());
    }
    return new Header(TableSetup.claim(table, grant.namespace()), table.header().floors());
  }

  /**
   * Fences a transaction that may contain work. Never commits, and creates no table. Only a
   * {@linkplain Passage#marked marked} result can be verified.
   */
  public Passage join(Connection connection, Grant grant, Duration timeout) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "expected a transaction, found a connection in auto-commit mode");
    }
    Sql sql = Sql.on(connection);
    ItemDelivery delivery = deliveryOf(grant);
    OwnTable table = delivery == null ? locks : items;
    if (!table.isVerified()) {
      table.verify(sql);
    }
    return delivery == null
        ? enter(sql, grant, timeout, Entry.JOINED)
        : enter(sql, grant, delivery, timeout);
  }

  private Passage enter(Sql sql, Grant grant, ItemDelivery delivery, Duration timeout)
      throws SQLException {
    Sql limited = sql.within(timeout);
    try {
      ItemCheck check = ItemCheck.pass(limited, grant, delivery, idle);
      doneCleanUp.follow(check.table().scope(), delivery);
      return new Passage(check, sql, check.isRepeated());
    } catch (SQLException e) {
      if (sql.dialect().isQueryTimeout(e)) {
        throw new SQLTimeoutException(
            "The row of the %s was not free within %d s, because another transaction of this item is still open. If it hangs, end its database session."
                .formatted(grant, limited.timeoutSeconds()),
            e.getSQLState(),
            e.getErrorCode(),
            e);
      }
      throw items.explain(sql.dialect(), e, "the row of the " + grant);
    }
  }

  /** The place of the check in its transaction. */
  private enum Entry {
    FIRST,
    FIRST_AFTER_SET_UP,
    JOINED
  }

  private Passage enter(Sql sql, Grant grant, Duration timeout, Entry entry) throws SQLException {
    FenceTable table = new FenceTable(sql.within(timeout), hasKind);
    try {
      TokenCheck check = TokenCheck.lock(table, grant, idle, entry != Entry.JOINED);
      Header header = check.row().header();
      if (header.namespace() <= Header.UNCLAIMED) {
        if (entry == Entry.FIRST) {
          throw new MissingHeaderException();
        }
        header = claimInside(table, grant, header);
      }
      return new Passage(check, sql, !check.pass(header));
    } catch (UnusableTableException | MissingTableException e) {
      throw e;
    } catch (SQLException e) {
      if (sql.dialect().isQueryTimeout(e)) {
        throw timedOut(table, grant, e);
      }
      throw locks.explain(sql.dialect(), e, "the fence of " + grant.path());
    }
  }

  /** Sometimes deletes old rows in the open transaction, for an owner that reports no commit. */
  public void cleanUpInside(Passage passage) throws SQLException {
    if (passage.hasNewRow() && cleanUp.isDueAfterNewRow()) {
      cleanUp.runInside(new FenceTable(passage.sql(), hasKind));
    }
  }

  /** Sometimes deletes old rows, in a further transaction. A failure is only logged. */
  public void afterCommit(Passage passage) {
    passage.committed();
    if (passage.hasNewRow() && cleanUp.isDueAfterNewRow()) {
      afterwards(
          passage.sql().connection(), sql -> cleanUp.runAlone(new FenceTable(sql, hasKind), idle));
    } else if (passage.check() instanceof ItemCheck item && doneCleanUp.isDueAfterCommit()) {
      afterwards(
          passage.sql().connection(),
          sql -> doneCleanUp.sweepOn(sql, item.table().scope(), item.delivery().core()));
    }
  }

  /**
   * Returns the step that removes the idle limit after the transaction of a connection has ended.
   * It only logs a failure.
   */
  public Runnable removalOfIdleLimit(Connection connection) throws SQLException {
    return Dialect.of(connection).isMySql()
        ? () -> afterwards(connection, sql -> IdleLimit.remove(sql, /* autoCommit= */ false))
        : () -> {};
  }

  private interface Step {
    void run(Sql sql) throws SQLException;
  }

  /**
   * Hibernate returns a connection to its pool at the commit. A pool usually hands the same one to
   * the same thread again.
   */
  private void afterwards(Connection connection, Step step) {
    try {
      if (!connection.isClosed()) {
        step.run(Sql.on(connection));
        return;
      }
      try (Loan loan = new Loan(dataSource)) {
        step.run(Sql.on(loan.begin()));
        loan.succeeded();
      }
    } catch (SQLException | RuntimeException e) {
      LOG.debug("The connection of a fenced transaction has failed after its end.", e);
    }
  }

  private static SQLException timedOut(FenceTable table, Grant grant, SQLException cause) {
    long blocker = 0;
    // PostgreSQL answers no query in a transaction that has failed.
    if (table.sql.dialect() == Dialect.POSTGRESQL && table.sql.rollBack(cause)) {
      try {
        blocker = table.blockerOf(FenceTable.key(grant.path()));
      } catch (SQLException e) {
        cause.addSuppressed(e);
      }
    }
    return new SQLTimeoutException(
        "The fence of %s was not free within %d s, because another transaction still holds it. %s"
            .formatted(
                grant.path(),
                table.sql.timeoutSeconds(),
                blocker == 0
                    ? "If it hangs, end its database session."
                    : "It runs in the database session %1$d. If it hangs, run SELECT pg_terminate_backend(%1$d)."
                        .formatted(blocker)),
        cause.getSQLState(),
        cause.getErrorCode(),
        cause);
  }

  /** No namespace has used the table of this schema. */
  private static final class MissingHeaderException extends SQLException {}
}
