package io.quorate.recipes.jdbc;

import static io.quorate.recipes.jdbc.FencingContract.begin;
import static io.quorate.recipes.jdbc.FencingContract.intercept;
import static io.quorate.recipes.jdbc.FencingContract.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.LogLines;
import io.quorate.recipes.jdbc.internal.Dialect;
import io.quorate.recipes.jdbc.internal.Relay;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** A put through an {@link Outbox} reaches the queue once if its transaction commits. */
abstract class OutboxContract extends QueueSqlFixture {
  private static final String OUTBOX = "quorate_outbox";

  OutboxContract(FencingContract db) {
    super(db);
  }

  /** Commits puts in a process that ends before it has relayed them. */
  private void leaveRows(WorkQueue<String> view, List<String> values) throws SQLException {
    try (Connection connection = begin(db.source)) {
      try (Outbox<String> outbox = Outbox.start(db.source, view)) {
        for (String value : values) {
          outbox.put(connection, value);
        }
      }
      connection.commit();
    }
  }

  /** Takes all items, after the table has become empty. */
  private List<String> delivered(WorkQueue<String> queue) throws InterruptedException {
    awaitRows(OUTBOX, 0);
    List<String> values = new ArrayList<>();
    clientOf(queue).sync();
    for (Item<String> item; (item = queue.poll(Duration.ZERO)) != null; item.ack()) {
      values.add(item.value());
    }
    return values;
  }

  @Test
  void put_isDeliveredOnlyAfterACommit_withTheOptionsOfItsView() throws Exception {
    WorkQueue<String> queue = process();
    String key = "kü\0'😀";
    try (Outbox<String> outbox = Outbox.start(db.with(lowestIsolation()), queue);
        Connection connection = begin(db.source)) {
      outbox.put(connection, "rolled back");
      connection.rollback();
      outbox.put(connection, "");
      outbox.put(connection, queue.withPriority(9).withKey(key).withId("7"), "urgent");
      outbox.put(connection, queue.withId("7"), "duplicate");
      connection.commit();
      awaitRows(OUTBOX, 0);
    }

    Item<String> urgent = take(queue);
    assertThat(List.of(urgent.value(), urgent.id(), urgent.key().orElseThrow(), urgent.priority()))
        .containsExactly("urgent", "7", key, 9);
    assertThat(delivered(queue)).containsExactly("");
  }

  private int lowestIsolation() throws SQLException {
    return dialect() == Dialect.H2
        ? Connection.TRANSACTION_READ_COMMITTED
        : Connection.TRANSACTION_READ_UNCOMMITTED;
  }

  private Dialect dialect() throws SQLException {
    try (Connection connection = db.connect()) {
      return Dialect.of(connection);
    }
  }

  @Test
  void openTransaction_isNotRelayed_norOvertakenForGood() throws Exception {
    WorkQueue<String> queue = process();
    try (Outbox<String> outbox = Outbox.start(db.with(lowestIsolation()), queue);
        Connection slow = begin(db.source);
        Connection fast = begin(db.source)) {
      if (dialect() != Dialect.SQLITE) { // It has one writer.
        outbox.put(slow, "rolled back");
        outbox.put(fast, "fast");
        fast.commit();
        assertThat(delivered(queue)).containsExactly("fast");
        slow.rollback();
        outbox.put(slow, "slow");
      }
      outbox.put(fast, "second");
      fast.commit();
      assertThat(delivered(queue)).containsExactly("second");
      slow.commit();
      assertThat(delivered(queue))
          .isEqualTo(dialect() == Dialect.SQLITE ? List.of() : List.of("slow"));
    }
  }

  @Test
  void misuse_isRefusedAtThePut() throws Exception {
    WorkQueue<String> queue = process().capacityBytes(10_000);
    WorkQueue<String> other = Quorate.on(clientOf(queue)).queue("/other", String.class);
    Outbox<String> outbox = Outbox.start(db.source, queue);
    try (Connection plain = db.connect();
        Connection connection = begin(db.source)) {
      assertThatThrownBy(() -> outbox.put(plain, "a")).hasMessageContaining("auto-commit");
      assertThatThrownBy(() -> outbox.put(connection, "a".repeat(1 << 20)))
          .hasMessageContaining("at most 1000000 bytes");
      assertThatThrownBy(() -> outbox.put(connection, "a".repeat(10_000)))
          .hasMessageContaining("capacityBytes");
      assertThatThrownBy(() -> outbox.put(connection, other, "a")).hasMessageContaining("/other");
      assertThatThrownBy(() -> outbox.put(connection, queue.withGuard(FencingContract.OLD), "a"))
          .hasMessageContaining("guard");
      // So the connection shows a database with another id.
      FencingContract.execute(connection, "UPDATE quorate_outbox_id SET id = 1");
      assertThatThrownBy(() -> outbox.put(connection, "a"))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("does not see the tables that the relay reads");
      connection.rollback();
      outbox.close();
      assertThatThrownBy(() -> outbox.put(connection, "a")).hasMessageContaining("closed");
    }
    assertThat(rows(OUTBOX)).isZero();
  }

  @Test
  void twoRelays_putEachRowOnce_andKeepTheOrder() throws Exception {
    List<String> values = IntStream.range(0, 65).mapToObj(i -> "item" + i).toList();
    WorkQueue<String> queue = process();
    try (Outbox<String> one = Outbox.start(db.source, queue.withKey("k"));
        Outbox<String> two = Outbox.start(db.source, process().withKey("k"));
        Connection connection = begin(db.source)) {
      for (int i = 0; i < values.size(); i++) {
        (i % 2 == 0 ? one : two).put(connection, values.get(i));
        if (i < 10 || i == values.size() - 1) {
          connection.commit();
        }
      }
      assertThat(delivered(queue)).isEqualTo(values);
    }
  }

  /**
   * A relay stops before or after one of its commits, which surround its calls of the servers.
   * Another one does the work. Then the first one is dead, or wakes up.
   */
  @Test
  void relayThatDiesOrPausesAtEachStep_losesAndRepeatsNothing() throws Exception {
    WorkQueue<String> queue = process();
    for (int step = 0; step < 6; step++) {
      for (boolean wakes : List.of(false, true)) {
        int stopAt = step;
        AtomicInteger steps = new AtomicInteger();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        DataSource stopping =
            source(
                () -> {
                  if (stopped.isDone() && !wakes) {
                    throw new SQLException("dead");
                  }
                  boolean isRelay = Thread.currentThread().getName().endsWith(path);
                  return intercept(
                      db.connect(),
                      (real, method, arguments) -> {
                        boolean isStep = method.equals("commit") || method.equals("close");
                        if (isRelay && isStep && steps.getAndIncrement() == stopAt) {
                          if (!wakes || method.equals("commit")) {
                            real.close(); // The database ends an open transaction.
                          }
                          stopped.complete(true);
                          if (!resumed.join()) {
                            throw new SQLException("dead");
                          }
                        }
                        return true;
                      });
                });
        List<String> values = List.of("a" + step + wakes, "b" + step + wakes);
        leaveRows(queue, values);
        try (Outbox<String> first = Outbox.start(stopping, queue)) {
          FencingContract.get(stopped);
          try (Outbox<String> second = Outbox.start(db.source, queue)) {
            awaitRows(OUTBOX, 0);
          }
          resumed.complete(wakes);
        }
        assertThat(delivered(queue)).isEqualTo(values);
      }
    }
  }

  @Test
  void fullQueue_keepsTheRows_andGetsThemInOrder() throws Exception {
    WorkQueue<String> queue = process().capacity(2);
    leaveRows(queue, List.of("a", "b", "c", "d"));
    try (LogLines log = new LogLines(Relay.class);
        Outbox<String> outbox = Outbox.start(db.source, queue)) {
      ensemble.await("the warning", () -> !log.lines("QueueFullException").isEmpty());
      assertThat(rows(OUTBOX)).isEqualTo(2);

      for (String expected : List.of("a", "b", "c", "d")) {
        Item<String> item = take(queue);
        assertThat(item.value()).isEqualTo(expected);
        item.ack();
      }
      assertThat(delivered(queue)).isEmpty();
    }
  }

  @Test
  void delay_countsFromThePut() throws Exception {
    WorkQueue<String> queue = process();
    try (Outbox<String> outbox = Outbox.start(db.source, queue);
        Connection connection = begin(db.source)) {
      outbox.put(connection, queue.withDelay(Duration.ofHours(1)), "due");
      outbox.put(connection, queue.withDelay(Duration.ofHours(3)), "later");
      FencingContract.execute(
          connection,
          "UPDATE quorate_outbox SET put_at = put_at - " + Duration.ofHours(2).toMillis());
      connection.commit();
    }

    assertThat(delivered(queue)).containsExactly("due");
    assertThat(queue.sizes().delayed()).isEqualTo(1);
  }
}
