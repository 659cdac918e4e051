package io.quorate.recipes.jdbc.internal;

import io.quorate.recipes.internal.async.Futures;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The tables of the outbox in one database, which the {@link Relay}s of all queues share.
 * Thread-safe.
 */
public final class OutboxDatabase {
  /** A relay runs its statements without a pause, so only a paused process reaches this limit. */
  private static final IdleLimit IDLE = new IdleLimit(Duration.ofSeconds(5));

  private final DataSource dataSource;
  private final OwnTable ids =
      new OwnTable(OutboxTable.ID_NAME, OutboxTable::definitionOfId, OutboxTable::databaseId);
  private final OwnTable rows =
      new OwnTable(OutboxTable.NAME, OutboxTable::definition, OutboxTable::verify);

  /** A data source can choose its schema by the thread, and only that of the relays counts. */
  private final Executor background = Chore.newThread("quorate-outbox-setup");

  /** The id of the database that the relays read; 0 until its tables are ready. */
  private volatile long id;

  /** Guarded by this. */
  private @Nullable CompletableFuture<Long> preparation;

  public OutboxDatabase(DataSource dataSource) {
    this.dataSource = dataSource;
  }

  /** Creates and verifies the tables, unless they are ready. Returns the id of the database. */
  public long prepare() throws SQLException {
    long known = id;
    try {
      return known != 0 ? known : prepareAsync().join();
    } catch (CompletionException e) {
      if (Futures.unwrap(e) instanceof SQLException failure) {
        throw failure;
      }
      throw Futures.unwrap(e) instanceof RuntimeException failure ? failure : e;
    }
  }

  /** As {@link #prepare}, without waiting. */
  public synchronized CompletableFuture<Long> prepareAsync() {
    if (preparation == null || (preparation.isDone() && id == 0)) {
      preparation = CompletableFuture.supplyAsync(this::createTables, background);
    }
    return preparation;
  }

  private long createTables() {
    try (Loan loan = new Loan(dataSource)) {
      ids.prepare(loan);
      long found = createId(Sql.on(loan.begin()));
      rows.prepare(loan);
      loan.succeeded();
      id = found;
      return found;
    } catch (SQLException e) {
      throw new CompletionException(e);
    }
  }

  private static long createId(Sql sql) throws SQLException {
    SQLException failure = null;
    if (OwnTransactions.alone(sql, IDLE, OutboxTable::databaseId) == 0) {
      try {
        OwnTransactions.alone(sql, IDLE, OutboxTable::createDatabaseId);
      } catch (SQLException e) {
        failure = e; // Another process may have been faster.
      }
    }
    long found = OwnTransactions.alone(sql, IDLE, OutboxTable::databaseId);
    if (found == 0) {
      throw new UnusableTableException(
          OutboxTable.ID_NAME,
          OutboxTable.definitionOfId(sql.dialect()),
          failure != null ? failure : new SQLException("It has no id."));
    }
    return found;
  }

  /** A step of a relay. */
  interface TableStep<T> {
    T run(OutboxTable table) throws SQLException;
  }

  /**
   * Commits a step on a borrowed connection.
   *
   * @param expectedId the result of {@link #prepare}. The step fails if the tables were replaced
   */
  <T> T commit(long expectedId, String queue, TableStep<T> step) throws SQLException {
    return OwnTransactions.inBackground(
        dataSource,
        IDLE,
        sql -> {
          try {
            // SQLite waits for another writer only if the transaction begins with its write.
            T result = step.run(new OutboxTable(sql.within(IDLE.longestWait()), queue));
            if (OutboxTable.databaseId(sql) != expectedId) {
              id = 0;
              throw new SQLException("The row of quorate_outbox_id has changed.");
            }
            return result;
          } catch (SQLException e) {
            if (sql.dialect().isMissingTable(e)) {
              id = 0;
            }
            throw e;
          }
        });
  }

  /** Returns whether the tables are ready or may exist. It creates nothing. */
  public boolean mayHaveTables() throws SQLException {
    return id != 0 || OwnTransactions.inBackground(dataSource, IDLE, OutboxTable::mayExist);
  }

  /**
   * Returns the options of the first row of each queue that has rows.
   *
   * @param isKnown tells the keys of the queues to leave out
   */
  List<Leftover> leftovers(Predicate<String> isKnown) throws SQLException {
    return OwnTransactions.inBackground(
        dataSource,
        IDLE,
        sql -> {
          List<Leftover> found = new ArrayList<>();
          for (String queue : OutboxTable.queues(sql)) {
            if (!isKnown.test(queue)) {
              new OutboxTable(sql, queue)
                  .next(1, 0)
                  .forEach(row -> found.add(new Leftover(queue, row.options())));
            }
          }
          return found;
        });
  }

  record Leftover(String queue, byte[] options) {}
}
