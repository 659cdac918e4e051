package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.jdbc.internal.Relay;
import io.quorate.recipes.jdbc.internal.Relays;
import io.quorate.recipes.queue.internal.NewItem;
import io.quorate.recipes.queue.internal.PutInterceptor;
import io.quorate.recipes.queue.internal.QueueCore;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/** The outbox in the database of each transaction manager. Needs JDBC. Thread-safe. */
final class Outboxes {
  static final String NO_DATABASE =
      "that transaction has no JDBC connection. Use the bean of a transaction manager for JDBC or"
          + " JPA.";

  /** The application must start without its database. */
  private static final Duration WAIT_FOR_TABLES = Duration.ofSeconds(3);

  private static final String TABLE = "quorate_outbox";

  private final BeanFactory beans;
  private final Set<DataSource> sources = ConcurrentHashMap.newKeySet();
  private final Map<DataSource, Relays> relays = new ConcurrentHashMap<>();

  /** Supplies null unless the application has one main client. A row does not name its servers. */
  private final SingletonSupplier<Quorate> quorate;

  private volatile boolean expectsPuts;
  private volatile boolean isRunning;

  private record Open(DataSource source, Connection connection) {}

  Outboxes(BeanFactory beans) {
    this.beans = beans;
    quorate = SingletonSupplier.of(() -> beans.getBeanProvider(Quorate.class).getIfUnique());
  }

  /** Returns the data source of the manager, if it has one. */
  @Nullable DataSource add(PlatformTransactionManager manager) {
    DataSource source = FencedCall.dataSourceOf(manager);
    if (source != null && sources.add(source) && isRunning) {
      startAll();
    }
    return source;
  }

  /** Notes that the application uses queues, so that the tables should exist. */
  void expectPuts() {
    if (!expectsPuts) {
      expectsPuts = true;
      if (isRunning) {
        startAll();
      }
    }
  }

  void start() {
    if (expectsPuts) {
      // A manager can be lazy, or belong to a parent context.
      beans.getBeanProvider(PlatformTransactionManager.class).forEach(this::add);
    }
    isRunning = true;
    List<Relays> all = startAll();
    if (!all.isEmpty()) {
      Waits.quietly(
          client(),
          Futures.all(all.stream().map(each -> each.whenPrepared().thenApply(id -> true)).toList()),
          WAIT_FOR_TABLES);
    }
  }

  private List<Relays> startAll() {
    List<Relays> all =
        quorate.get() == null ? List.of() : sources.stream().map(this::relaysOf).toList();
    for (Relays each : all) {
      if (expectsPuts) {
        each.expectPuts();
      }
      each.start();
    }
    return all;
  }

  void stop() {
    isRunning = false;
    if (!relays.isEmpty()) {
      Waits.forEnsemble(
          client(),
          Futures.all(
              relays.values().stream().map(each -> each.stop().thenApply(it -> true)).toList()));
    }
  }

  private QuorateClient client() {
    return quorate.obtain().client();
  }

  private Relays relaysOf(DataSource source) {
    QuorateClient client = client();
    return relays.computeIfAbsent(source, none -> new Relays(source, client));
  }

  /** Returns whether this thread has a transaction in one of the databases. */
  boolean hasTransaction() {
    return !transactions(sources).isEmpty();
  }

  private static List<Open> transactions(Collection<DataSource> candidates) {
    List<Open> open = new ArrayList<>();
    for (DataSource source : candidates) {
      try {
        if (TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder held
            && held.getConnectionHandle() != null
            && !held.getConnection().getAutoCommit()) {
          open.add(new Open(source, held.getConnection()));
        }
      } catch (SQLException e) {
        throw FencedTransaction.translate(TABLE, e);
      }
    }
    return open;
  }

  /** Inserts items in the innermost transaction of this thread, or refuses them. */
  void join(QueueCore queue, List<NewItem> items) {
    List<Open> open =
        transactions(
            TransactionMarks.innermost()
                .<Collection<DataSource>>map(mark -> Stream.ofNullable(mark.source).toList())
                .orElse(sources));
    if (open.size() != 1) {
      throw TransactionalPuts.refusal(
          queue,
          open.isEmpty()
              ? NO_DATABASE
              : "this thread has transactions in several databases. Use an Outbox for one of"
                  + " them.");
    }
    if (quorate.get() == null
        || !PutInterceptor.Holder.of(client()).equals(PutInterceptor.Holder.of(queue.client()))) {
      throw TransactionalPuts.refusal(
          queue, "its queue does not belong to the primary Quorate bean. Use an Outbox.");
    }
    Connection connection = open.get(0).connection;
    Relay relay = relaysOf(open.get(0).source).of(queue);
    try {
      relay.insert(connection, queue, items);
    } catch (SQLFeatureNotSupportedException e) {
      throw TransactionalPuts.refusal(queue, "its database is not supported. " + e.getMessage());
    } catch (SQLException e) {
      throw FencedTransaction.translate(TABLE, e);
    }
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      TransactionSynchronizationManager.registerSynchronization(new Signal(relay, connection));
    } else {
      relay.expectCommit();
    }
  }

  /** Wakes the relay after the commit. */
  private static final class Signal implements TransactionSynchronization {
    private final Relay relay;
    private final Connection connection;
    private boolean precedesCommit = TransactionMarks.innermost().isPresent();

    Signal(Relay relay, Connection connection) {
      this.relay = relay;
      this.connection = connection;
    }

    @Override
    public void beforeCompletion() {
      precedesCommit = true;
    }

    @Override
    public void afterCompletion(int outcome) {
      if (outcome == STATUS_COMMITTED && !precedesCommit) {
        commitLatePut();
      }
      if (outcome != STATUS_ROLLED_BACK) {
        relay.wake();
      }
    }

    /** A manager that is no bean leaves no marks, so a put can have followed its commit. */
    private void commitLatePut() {
      // With further resources, the connection may belong to an enclosing transaction.
      if (TransactionSynchronizationManager.getResourceMap().size() > 1) {
        throw new IllegalTransactionStateException(
            "A put in afterCommit is lost unless its connection commits again. Make the transaction"
                + " manager a bean, or use a @TransactionalEventListener.");
      }
      try {
        connection.commit();
      } catch (SQLException e) {
        throw FencedTransaction.translate(TABLE, e);
      }
    }
  }
}
