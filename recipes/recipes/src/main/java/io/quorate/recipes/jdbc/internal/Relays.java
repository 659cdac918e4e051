package io.quorate.recipes.jdbc.internal;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.queue.internal.QueueCore;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The relays from one database to all queues of one client, for a framework that does not know
 * these queues in advance. Thread-safe.
 */
public final class Relays {
  private static final Logger LOG = LoggerFactory.getLogger(Relays.class);

  private final OutboxDatabase database;
  private final QuorateClient client;
  private final Map<String, Relay> relays = new ConcurrentHashMap<>();
  private final Chore search = new Chore("quorate-outbox-search", this::search);

  /** The keys of queues that this client cannot serve, for example in other namespaces. */
  private final Set<String> foreign = ConcurrentHashMap.newKeySet();

  // Only the chore uses these.
  private final Backoff afterFailure;
  private final Backoff afterFailureWithPuts;

  private volatile boolean expectsPuts;
  private volatile boolean isClosed;

  public Relays(DataSource dataSource, QuorateClient client) {
    this.database = new OutboxDatabase(dataSource);
    this.client = client.spi().forRecipes();
    this.afterFailure = new Backoff(client.spi(), Relay.SLOW_LOOK, Duration.ofMinutes(10));
    this.afterFailureWithPuts = new Backoff(client.spi(), Relay.SLOW_LOOK, Duration.ofSeconds(30));
  }

  /** Begins to relay the rows that other processes have left. It creates no table. */
  public void start() {
    isClosed = false;
    search.within(Duration.ZERO);
  }

  /**
   * Creates the tables in the background. A first put would need a second connection for that,
   * while its transaction holds one.
   */
  public void expectPuts() {
    if (!expectsPuts) {
      expectsPuts = true;
      var unused = database.prepareAsync();
      search.within(Duration.ZERO);
    }
  }

  /** Waits until the tables are ready, if {@link #expectPuts} has begun to create them. */
  public CompletableFuture<?> whenPrepared() {
    return expectsPuts ? database.prepareAsync() : CompletableFuture.completedFuture(true);
  }

  /** Returns the relay of a queue. After {@link #stop}, it only inserts rows. */
  public Relay of(QueueCore queue) {
    String key = FenceTable.key(queue);
    Relay relay = relays.computeIfAbsent(key, none -> new Relay(database, queue));
    if (isClosed && relays.remove(key, relay)) {
      var unused = relay.closeAsync();
    }
    return relay;
  }

  private void search() {
    if (isClosed) {
      return;
    }
    try {
      if (expectsPuts) {
        database.prepare();
      } else if (!database.mayHaveTables()) {
        return;
      }
      database
          .leftovers(key -> relays.containsKey(key) || foreign.contains(key))
          .forEach(this::adopt);
    } catch (SQLFeatureNotSupportedException e) {
      LOG.debug("This database can have no outbox.", e);
      return;
    } catch (SQLException | RuntimeException e) {
      // A put reports a database that is down, or tables that cannot be created.
      LOG.debug("The search for rows in quorate_outbox has failed.", e);
      // The application may never need this database, so do not fill the log of its pool.
      boolean isRefused =
          e instanceof SQLException sql && String.valueOf(sql.getSQLState()).startsWith("42");
      search.within(expectsPuts && !isRefused ? afterFailureWithPuts.next() : afterFailure.next());
      return;
    }
    afterFailure.reset();
    afterFailureWithPuts.reset();
    search.within(Relay.SLOW_LOOK);
  }

  private void adopt(OutboxDatabase.Leftover row) {
    try {
      QueueCore queue = PutOptions.decode(row.queue(), row.options()).queue(client);
      if (FenceTable.key(queue).equals(row.queue())) {
        of(queue).wake();
        return;
      }
    } catch (RuntimeException e) {
      LOG.warn("This process cannot relay the items for {}: {}", row.queue(), e.getMessage());
    }
    foreign.add(row.queue());
  }

  /** Ends all relays after a last round. The result never fails. */
  public CompletableFuture<?> stop() {
    isClosed = true;
    return Futures.all(
        relays.keySet().stream()
            .map(relays::remove)
            .filter(relay -> relay != null)
            .map(Relay::closeAsync)
            .toList());
  }
}
