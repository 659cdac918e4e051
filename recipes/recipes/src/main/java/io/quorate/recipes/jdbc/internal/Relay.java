package io.quorate.recipes.jdbc.internal;

import io.quorate.client.BadVersionException;
import io.quorate.client.ClientClosedException;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuotaExceededException;
import io.quorate.client.RequestTooLargeException;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.jdbc.internal.OutboxTable.OutboxRow;
import io.quorate.recipes.jdbc.internal.OutboxTable.RowId;
import io.quorate.recipes.queue.QueueFullException;
import io.quorate.recipes.queue.internal.Envelope;
import io.quorate.recipes.queue.internal.NewItem;
import io.quorate.recipes.queue.internal.QueueCore;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the items of one queue into the outbox, and moves the committed ones to the queue. Any
 * number of relays can work on the same rows. ADR 0059 has the protocol. Thread-safe.
 */
public final class Relay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  /** The longest time between two looks at the table, which find the rows of dead producers. */
  static final Duration SLOW_LOOK = Duration.ofSeconds(5);

  private static final Duration QUICK_LOOK = Duration.ofMillis(2);
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
  private static final int BATCH_ROWS = 50;
  private static final int BATCH_BYTES = 256 * 1024;

  /** The data of an empty queue, with a state that names one row. */
  private static final int OWN_BYTES = 128;

  private static final StoredJson<LastBatch> STATE =
      new StoredJson<>(
          new StoredFormat(
              "The state of the outbox",
              1,
              "Delete PATH. Up to " + BATCH_ROWS + " items can then be put a second time."),
          LastBatch.class);

  private final OutboxDatabase database;
  private final QuorateClient client;
  private final String key;
  private final Chore chore;

  /** Has the limits of the latest put. */
  private volatile QueueCore queue;

  private volatile boolean isClosed;
  private volatile long unreportedPutNanos;

  // Only the chore uses these.
  private final Backoff afterCollision;
  private final Backoff afterFailure;
  private long pausedUntilNanos;
  private long nextWarningNanos;
  private boolean hasWarned;
  private int batchRows = BATCH_ROWS;

  /** The rows that were put last. They may still be in the table. */
  record LastBatch(List<RowId> rows) {}

  /** Creates a relay that does nothing before its first {@link #wake} or insert. */
  public Relay(OutboxDatabase database, QueueCore queue) {
    this.database = database;
    this.queue = queue;
    this.client = queue.client().spi().forRecipes();
    this.key = FenceTable.key(queue);
    this.chore = new Chore("quorate-outbox " + queue.root(), this::run);
    this.afterCollision = new Backoff(client.spi(), Duration.ofMillis(5), Duration.ofMillis(100));
    this.afterFailure = new Backoff(client.spi(), Duration.ofMillis(20), Duration.ofSeconds(2));
    this.pausedUntilNanos = client.spi().nanoTime();
    this.nextWarningNanos = pausedUntilNanos;
    this.unreportedPutNanos = pausedUntilNanos - SLOW_LOOK.toNanos() * 2;
  }

  /** Returns whether a handle names the queue of this relay. */
  public boolean serves(QueueCore other) {
    return key.equals(FenceTable.key(other));
  }

  /**
   * Inserts items in the open transaction of a connection. Call {@link #wake} after its commit, or
   * else {@link #expectCommit}.
   */
  public void insert(Connection connection, QueueCore target, List<NewItem> items)
      throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "The put to %s cannot join a transaction, because the connection is in auto-commit mode. Begin a transaction, or put into the queue itself."
              .formatted(target.root()));
    }
    items.forEach(item -> requireRoom(target, item));
    queue = target;
    long databaseId = database.prepare();
    OutboxTable table = new OutboxTable(Sql.on(connection), key);
    try {
      for (NewItem item : items) {
        table.insert(databaseId, PutOptions.of(target, item).encode(), item.payload());
      }
    } catch (SQLException e) {
      Dialect dialect = table.sql().dialect();
      if (!dialect.isMissingTable(e) && !dialect.isNullRefused(e)) {
        throw e;
      }
      wake(); // The tables may have been replaced.
      throw new SQLException(
          "The put to %s is refused, because its transaction does not see the tables that the relay reads. Use a connection to the database and the default schema of the outbox. If the transaction is older than these tables, repeat it."
              .formatted(target.root()),
          e.getSQLState(),
          e.getErrorCode(),
          e);
    }
  }

  /** An item that does not even fit into the empty queue would block all later rows. */
  private static void requireRoom(QueueCore target, NewItem item) {
    long bytes = new Envelope(item.id(), item.key(), item.payload()).encode().length;
    if (bytes + OWN_BYTES > target.limits().bytes()) {
      throw new IllegalArgumentException(
          "An item of %d bytes never fits into %s, whose capacityBytes is %d. Raise that limit."
              .formatted(bytes, target.root(), target.limits().bytes()));
    }
  }

  /** Looks at the table at once. */
  public void wake() {
    chore.within(Duration.ZERO);
  }

  /** Looks at the table often for a while, because nobody will report the commit. */
  public void expectCommit() {
    unreportedPutNanos = client.spi().nanoTime();
    chore.within(QUICK_LOOK);
  }

  /** Ends the relay after a last round. The result never fails. */
  public CompletableFuture<Void> closeAsync() {
    isClosed = true;
    return chore.runNext(
        () -> {
          try {
            drain(client.spi().nanoTime() + client.requestTimeout().toNanos());
          } catch (SQLException | RuntimeException e) {
            LOG.debug("The last round of the outbox of {} has failed.", queue.root(), e);
          }
        });
  }

  private void run() {
    if (isClosed) {
      return;
    }
    long paused = pausedUntilNanos - client.spi().nanoTime();
    if (paused > 0) {
      chore.within(Duration.ofNanos(paused));
      return;
    }
    try {
      boolean isEmpty = drain(client.spi().nanoTime() + SLOW_LOOK.toNanos());
      afterCollision.reset();
      afterFailure.reset();
      if (isEmpty && hasWarned) {
        hasWarned = false;
        LOG.info("The outbox of {} has caught up.", queue.root());
      }
      chore.within(isEmpty ? nextLook() : Duration.ZERO);
    } catch (BadVersionException | CzxidMismatchException e) {
      pause(afterCollision.next());
    } catch (ClientClosedException e) {
      LOG.debug("The relay of {} has ended with its client.", queue.root(), e);
    } catch (SQLException | RuntimeException e) {
      report(e);
      pause(afterFailure.next());
    }
  }

  /** A commit then waits for the relay at most half as long as it has followed its put. */
  private Duration nextLook() {
    long half = (client.spi().nanoTime() - unreportedPutNanos) / 2;
    return Duration.ofNanos(Math.max(QUICK_LOOK.toNanos(), Math.min(half, SLOW_LOOK.toNanos())));
  }

  private void pause(Duration time) {
    pausedUntilNanos = client.spi().nanoTime() + time.toNanos();
    chore.within(time);
  }

  /** Returns false if rows remain at the deadline. */
  private boolean drain(long deadlineNanos) throws SQLException {
    long databaseId = database.prepare();
    boolean hasRows = database.commit(databaseId, key, OutboxTable::hasRows);
    while (hasRows && client.spi().nanoTime() - deadlineNanos < 0) {
      hasRows = round(databaseId);
    }
    return !hasRows;
  }

  /** Returns false if the table has no row left. */
  private boolean round(long databaseId) throws SQLException {
    String path = ZnodePath.child(queue.layout().relays(), Long.toHexString(databaseId));
    Znode state = readState(path);
    LastBatch last = STATE.decode(path, state.data());
    List<OutboxRow> rows =
        database.commit(
            databaseId,
            key,
            table -> {
              table.delete(last.rows());
              return table.next(batchRows, BATCH_BYTES);
            });
    if (rows.isEmpty()) {
      return false;
    }
    List<NewItem> items =
        rows.stream().map(row -> PutOptions.decode(key, row.options()).item(row)).toList();
    LastBatch next = new LastBatch(rows.stream().map(OutboxRow::id).toList());
    List<Op> record =
        List.of(
            Op.checkCzxid(path, state.stat().czxid()),
            Op.set(path, STATE.encode(next), state.stat().version()));
    try {
      await(() -> queue.put(items, record));
      batchRows = Math.min(BATCH_ROWS, 2 * batchRows);
    } catch (QueueFullException | QuotaExceededException | RequestTooLargeException e) {
      batchRows = Math.max(1, rows.size() / 2);
      if (rows.size() == 1) {
        throw e;
      }
    }
    return true;
  }

  private Znode readState(String path) {
    try {
      return await(() -> client.getAsync(path));
    } catch (NoNodeException e) {
      await(() -> queue.ensureExists().copy());
      Op create =
          Parents.child(path, STATE.encode(new LastBatch(List.of())), CreateMode.PERSISTENT);
      await(
          () ->
              Futures.orIf(
                  NodeExistsException.class,
                  Parents.write(client, path, () -> client.multiAsync(create))
                      .thenApply(it -> true),
                  false));
      return await(() -> client.getAsync(path));
    }
  }

  private <T> T await(Supplier<CompletableFuture<T>> request) {
    return Waits.uninterrupted(client, queue.root(), request);
  }

  private void report(Exception e) {
    if (client.spi().nanoTime() - nextWarningNanos >= 0) {
      nextWarningNanos = client.spi().nanoTime() + WARNING_INTERVAL.toNanos();
      hasWarned = true;
      LOG.warn(
          "The items for {} stay in the table quorate_outbox, because the relay has failed. It"
              + " keeps trying. The failure was: {}",
          queue.root(),
          e.toString());
    }
    LOG.debug("The relay of {} has failed.", queue.root(), e);
  }
}
