package io.quorate.recipes.jdbc;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.jdbc.internal.OutboxDatabase;
import io.quorate.recipes.jdbc.internal.Relay;
import io.quorate.recipes.queue.WorkQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;

/**
 * Puts items into a queue as a part of your SQL transaction. The queue gets an item once if that
 * transaction commits, and never otherwise.
 *
 * <pre>{@code
 * Outbox<Webhook> outbox = Outbox.start(dataSource, hooks);   // once, at startup
 *
 * markPaid(connection, invoice);
 * outbox.put(connection, hook);
 * connection.commit();
 * }</pre>
 *
 * <p>A put inserts a row into the table {@code quorate_outbox}, and needs no server of Quorate. A
 * background thread moves the committed rows to the queue and deletes them. It also moves the rows
 * of dead processes. While the queue is full or no server answers, the rows wait, and the thread
 * logs a warning. The thread does not keep the JVM running.
 *
 * <p>Two items keep their order if one transaction puts both, or if the first one has committed
 * before the second one is put.
 *
 * <p>The databases of {@link FencedTransactions} are supported. This class is thread-safe. Keep one
 * object for each queue and database.
 *
 * @param <T> the type of the values
 */
public final class Outbox<T> implements AutoCloseable {
  private final WorkQueue<T> queue;
  private final Relay relay;
  private volatile boolean isClosed;

  private Outbox(WorkQueue<T> queue, Relay relay) {
    this.queue = queue;
    this.relay = relay;
  }

  /**
   * Creates the tables if they are missing, and begins to move their rows to the queue. Call it at
   * startup, outside any transaction.
   *
   * @param <T> the type of the values
   * @param dataSource the database of your transactions. Other threads borrow its connections
   * @param queue the queue, with its options
   * @return the outbox, which you should close before the data source and the client
   * @throws SQLException if the database fails, or a table is unsafe or cannot be created. The
   *     message then contains the {@code CREATE TABLE} statement
   */
  public static <T> Outbox<T> start(DataSource dataSource, WorkQueue<T> queue) throws SQLException {
    OutboxDatabase database = new OutboxDatabase(Objects.requireNonNull(dataSource, "dataSource"));
    Relay relay = new Relay(database, queue.spi().core());
    database.prepare();
    relay.wake();
    return new Outbox<>(queue, relay);
  }

  /**
   * Adds an item to the open transaction of a connection.
   *
   * @param connection leads to the database and the schema of the outbox
   * @param value is encoded at once. A value that the queue would refuse causes the same exception
   * @throws SQLException if the insert fails, or the connection leads to another database. Roll
   *     back
   * @throws IllegalStateException if the connection is in auto-commit mode, or the outbox is closed
   */
  public void put(Connection connection, T value) throws SQLException {
    put(connection, queue, value);
  }

  /**
   * Adds an item with a key, an id, a priority, a delay or a time. A delay counts from this call.
   *
   * @param connection leads to the database and the schema of the outbox
   * @param view a view of the queue, for example {@code hooks.withKey(customer)}
   * @param value is encoded at once
   * @throws SQLException as the other method does
   * @throws IllegalArgumentException if the view belongs to another queue, or has a guard. Fence
   *     the transaction instead
   */
  public void put(Connection connection, WorkQueue<T> view, T value) throws SQLException {
    if (isClosed) {
      throw new IllegalStateException("Cannot put, because the " + this + " is closed.");
    }
    if (!relay.serves(view.spi().core())) {
      throw new IllegalArgumentException(
          "The %s cannot put into %s. Start an outbox for each queue."
              .formatted(this, view.spi().core().root()));
    }
    if (view.spi().guard() != null) {
      throw new IllegalArgumentException(
          "A put into the %s cannot have a guard, because the servers see it only after the commit. Fence the transaction instead."
              .formatted(this));
    }
    relay.insert(connection, view.spi().core(), List.of(view.spi().item(value)));
    relay.expectCommit();
  }

  /**
   * Moves the committed rows to the queue and stops. It waits at most the client's request timeout.
   * The remaining rows wait for the outbox of another process, or for the next start. Idempotent.
   */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      QuorateClient client = queue.spi().core().client();
      Waits.forEnsemble(client, relay.closeAsync());
    }
  }

  @Override
  public String toString() {
    return "outbox of " + queue.spi().core().root();
  }
}
