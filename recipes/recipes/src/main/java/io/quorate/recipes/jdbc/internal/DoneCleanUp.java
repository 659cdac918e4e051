package io.quorate.recipes.jdbc.internal;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateException;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.jdbc.internal.DoneTable.Scope;
import io.quorate.recipes.queue.internal.ItemDelivery;
import io.quorate.recipes.queue.internal.QueueCore;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the rows of finished items from {@code quorate_done}. Thread-safe.
 *
 * <p>Acknowledged items go in batches. A sweep finds all other rows, so a failed batch is dropped.
 */
final class DoneCleanUp {
  private static final Logger LOG = LoggerFactory.getLogger(DoneCleanUp.class);

  private static final Duration BATCH_TIME = Duration.ofMillis(50);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(3);

  /** Sweeps end some time after the last use, because nobody closes this object. */
  private static final Duration SWEEPS_LAST = Duration.ofMinutes(10);

  /** The average number of commits for each sweep on the connection of an item. */
  private static final int COMMITS_PER_SWEEP = 50;

  private final DataSource dataSource;
  private final IdleLimit idle;
  private final Map<Scope, UsedQueue> queues = new ConcurrentHashMap<>();
  private final Set<Acknowledged> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicReference<CompletableFuture<Boolean>> nextDeletion =
      new AtomicReference<>(new CompletableFuture<>());
  private final Chore deletion = new Chore("quorate-done", this::deleteAcknowledged);
  private final Chore sweeps = new Chore("quorate-done-sweep", this::sweepAll);
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /** Whether a batch has missed rows. The data source may choose a schema by the thread. */
  private volatile boolean missesRows;

  private record UsedQueue(QueueCore core, long atNanos) {}

  private record Acknowledged(Scope scope, String item) {}

  /** Commits steps on some connection. */
  private interface Database {
    <T> T commit(OwnTransactions.Step<T> step) throws SQLException;
  }

  private final Database background =
      new Database() {
        @Override
        public <T> T commit(OwnTransactions.Step<T> step) throws SQLException {
          return OwnTransactions.inBackground(dataSource, idle, step);
        }
      };

  DoneCleanUp(DataSource dataSource, IdleLimit idle) {
    this.dataSource = dataSource;
    this.idle = idle;
  }

  /** Deletes the row of a delivery after its acknowledgement, and sweeps its queue for a while. */
  void follow(Scope scope, ItemDelivery delivery) {
    if (queues.put(scope, new UsedQueue(delivery.core(), delivery.core().client().spi().nanoTime()))
        == null) {
      sweeps.within(BATCH_TIME);
    }
    Acknowledged row = new Acknowledged(scope, delivery.identity());
    delivery.afterAck(
        () -> {
          acknowledged.add(row);
          delivery.core().delayClose(Objects.requireNonNull(nextDeletion.get()));
          deletion.within(BATCH_TIME);
        });
  }

  private void deleteAcknowledged() {
    CompletableFuture<Boolean> ended = nextDeletion.getAndSet(new CompletableFuture<>());
    Map<Scope, List<String>> items = new HashMap<>();
    for (Acknowledged row : List.copyOf(acknowledged)) {
      acknowledged.remove(row);
      items.computeIfAbsent(row.scope, none -> new ArrayList<>()).add(row.item);
    }
    try {
      for (Map.Entry<Scope, List<String>> each : items.entrySet()) {
        if (delete(background, each.getKey(), each.getValue()) < each.getValue().size()) {
          missesRows = true;
        }
      }
    } catch (SQLException | RuntimeException e) {
      missesRows = true;
      report(e);
      sweeps.within(AFTER_FAILURE);
    } finally {
      ended.complete(true);
    }
  }

  private int delete(Database database, Scope scope, List<String> items) throws SQLException {
    int deleted = 0;
    for (int from = 0; from < items.size(); from += Sql.KEYS_MAX) {
      List<String> batch = items.subList(from, Math.min(items.size(), from + Sql.KEYS_MAX));
      deleted += database.commit(sql -> table(sql, scope).delete(batch));
    }
    return deleted;
  }

  private void sweepAll() {
    for (Map.Entry<Scope, UsedQueue> each : Map.copyOf(queues).entrySet()) {
      UsedQueue used = each.getValue();
      boolean isLast = used.core.client().spi().nanoTime() - used.atNanos > SWEEPS_LAST.toNanos();
      Duration pause = trySweep(each.getKey(), used.core) ? SWEEP_INTERVAL : AFTER_FAILURE;
      if (!isLast || !queues.remove(each.getKey(), used)) {
        sweeps.within(Backoff.jittered(used.core.client().spi(), pause));
      }
    }
  }

  private boolean trySweep(Scope scope, QueueCore core) {
    // After the close of a client, its application may have closed the data source too.
    if (core.client().state() != ConnectionState.CONNECTED) {
      return false;
    }
    try {
      sweep(background, scope, core);
      return true;
    } catch (SQLException | RuntimeException e) {
      report(e);
      return false;
    }
  }

  /** Returns true now and then while the background does not reach all rows. */
  boolean isDueAfterCommit() {
    if (!missesRows || ThreadLocalRandom.current().nextInt(COMMITS_PER_SWEEP) != 0) {
      return false;
    }
    missesRows = false;
    return true;
  }

  /** Sweeps the schema of a connection that has no transaction. */
  void sweepOn(Sql sql, Scope scope, QueueCore core) throws SQLException {
    sweep(
        new Database() {
          @Override
          public <T> T commit(OwnTransactions.Step<T> step) throws SQLException {
            return OwnTransactions.alone(sql, idle, step);
          }
        },
        scope,
        core);
  }

  private void sweep(Database database, Scope scope, QueueCore core) throws SQLException {
    List<String> page = List.of();
    do {
      String after = page.isEmpty() ? "" : page.get(page.size() - 1);
      page = database.commit(sql -> table(sql, scope).page(after));
      if (!page.isEmpty()) {
        Set<String> items = Set.copyOf(page);
        Set<String> finished =
            Waits.uninterrupted(core.client(), core.root(), () -> core.finished(items));
        delete(database, scope, List.copyOf(finished));
      }
    } while (page.size() == Sql.KEYS_MAX);
  }

  private DoneTable table(Sql sql, Scope scope) {
    return new DoneTable(sql.within(idle.longestWait()), scope);
  }

  private void report(Exception e) {
    if (!(e instanceof QuorateException) && hasWarned.compareAndSet(false, true)) {
      LOG.warn(
          "The rows of finished items could not be deleted from quorate_done. A later sweep deletes"
              + " them. The failure was: {}",
          e.toString());
    } else {
      LOG.debug("The clean-up of quorate_done has failed.", e);
    }
  }
}
