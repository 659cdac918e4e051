package io.quorate.recipes.jdbc;

import static io.quorate.recipes.jdbc.FencingContract.begin;
import static io.quorate.recipes.jdbc.FencingContract.get;
import static io.quorate.recipes.jdbc.FencingContract.prepared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.Grant;
import io.quorate.recipes.jdbc.internal.Dialect;
import io.quorate.recipes.job.AlreadyCommittedException;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The SQL of an item takes effect exactly once. */
abstract class ItemContract extends ItemFixture {
  ItemContract(FencingContract db) {
    super(db);
  }

  @Test
  void deathBetweenCommitAndAcknowledgement_doesNotRepeatTheWork() throws Exception {
    WorkQueue<String> dying = process();
    dying.put("a");
    run(take(dying), "first");
    ensemble.expireSession(clientOf(dying));

    Item<String> again = take(process());
    assertThatThrownBy(() -> transactions.call(again, connection -> "second"))
        .isInstanceOf(AlreadyCommittedException.class);
    run(new ForwardingGrant(again) {}, "second");
    again.ack();

    assertThat(effects()).containsExactly("first");
    awaitRows(DONE, 0);
    assertThatThrownBy(db::lockRows).as("no table of locks").isInstanceOf(SQLException.class);
  }

  @Test
  void consumerThatWakesAfterTheRowIsGone_isRefused_evenIfItCommits() throws Exception {
    WorkQueue<String> sleeping = process();
    sleeping.put("a");
    Item<String> old = take(sleeping);
    Grant withoutClock =
        new ForwardingGrant(old) {
          @Override
          public boolean isHeld() {
            return true;
          }
        };
    ensemble.expireSession(clientOf(sleeping));
    Item<String> next = take(process());
    transactions.prepare();

    try (Connection connection = begin(db.source)) {
      assertThatThrownBy(() -> transactions.check(connection, withoutClock))
          .isInstanceOf(GrantLostException.class);
      connection.commit();
    }
    run(next, "next");
    next.ack();
    awaitRows(DONE, 0);

    assertThatThrownBy(() -> run(withoutClock, "late")).isInstanceOf(GrantLostException.class);
    assertThat(effects()).containsExactly("next");
    assertThat(rows(DONE)).isZero();
  }

  @Test
  void consumerPausedAfterItsCheck_commits_andItsSuccessorSkips() throws Exception {
    transactions.prepare();
    for (int isolation :
        List.of(Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_SERIALIZABLE)) {
      db.execute("DELETE FROM effect");
      FencedTransactions strict = prepared(db.with(isolation));
      WorkQueue<String> paused = process();
      paused.put("a");
      Item<String> old = take(paused);
      try (Connection connection = begin(db.source)) {
        transactions.check(connection, old);
        write(connection, "old");
        old.close();
        Item<String> next = take(paused);
        Future<?> successor =
            db.threads.submit(
                () -> {
                  strict.run(next, other -> write(other, "next"));
                  return "";
                });
        db.awaitWaiters(1, successor);
        connection.commit();
        get(successor);
        next.ack();
      }

      assertThat(effects()).containsExactly("old");
      awaitRows(DONE, 0);
    }
  }

  @Test
  void failedOrLostAttempt_commitsNothing_soTheNextOneWorks() throws Exception {
    WorkQueue<String> queue = process();
    queue.put("a");
    Item<String> first = take(queue);

    assertThatThrownBy(
            () ->
                transactions.run(
                    first,
                    connection -> {
                      write(connection, "failed");
                      throw new SQLException("planned");
                    }))
        .hasMessage("planned");
    assertThatThrownBy(
            () ->
                transactions.run(
                    first,
                    connection -> {
                      write(connection, "cut off");
                      first.close();
                    }))
        .isInstanceOf(GrantLostException.class);
    Item<String> second = take(queue);
    try (Connection connection = begin(db.source);
        OpenFence fence = transactions.open(connection, second)) {
      write(connection, "second");
      fence.commit(connection::commit);
    }

    assertThat(effects()).containsExactly("second");
  }

  @Test
  void secondTransaction_throwsInEachDelivery() throws Exception {
    WorkQueue<String> queue = process();
    queue.put("a");
    for (int delivery = 0; delivery < 2; delivery++) {
      try (Item<String> item = take(queue)) {
        run(item, "first");
        assertThatThrownBy(() -> run(item, "second"))
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("only one");
      }
    }
    assertThat(effects()).containsExactly("first");
  }

  @Test
  void sweep_deletesOnlyTheRowsOfFinishedItems_soADeadLetterKeepsItsRow() throws Exception {
    WorkQueue<String> queue = process().maxAttempts(1);
    queue.putAll(List.of("dead", "deleted", "held"));
    for (String name : List.of("dead", "deleted")) {
      Item<String> item = take(queue);
      run(item, item.value());
      item.retry("planned");
      if (name.equals("deleted")) {
        queue.deleteDeadLetter(item.id());
      }
    }
    Item<String> held = take(queue);
    db.execute("INSERT INTO quorate_done VALUES ('%s', 'foreign', 'f', 1)".formatted(path));

    transactions = FencedTransactions.on(db.source);
    run(held, "held");
    awaitRows(DONE, 3);
    queue.requeue(queue.deadLetters().get(0).id());
    Item<String> revived = take(queue);
    run(revived, "revived");
    revived.ack();
    held.ack();

    assertThat(effects()).containsExactlyInAnyOrder("dead", "deleted", "held");
    awaitRows(DONE, 1);
    assertThat(db.column("SELECT item FROM quorate_done WHERE queue = '" + path + "'"))
        .containsExactly("foreign");
  }

  @Test
  void itemsOfOneQueue_doNotWaitForEachOther() throws Exception {
    transactions.prepare();
    WorkQueue<String> queue = process();
    queue.putAll(List.of("a", "b"));
    try (Connection open = begin(db.source)) {
      transactions.check(open, take(queue));
      if (Dialect.of(open) == Dialect.SQLITE) {
        open.rollback(); // It has one writer.
      }
      run(take(queue), "b");
    }
    assertThat(effects()).containsExactly("b");
  }

  @Test
  void handlersThatFailAfterTheirCommits_writeOnce_andLeaveNoRowAtTheClose() throws Exception {
    WorkQueue<String> queue = process().backoff(Duration.ofMillis(2), Duration.ofMillis(2));
    List<String> names = IntStream.range(0, 12).mapToObj(i -> "item" + i).toList();
    queue.putAll(names);
    CountDownLatch repeated = new CountDownLatch(names.size());
    AtomicInteger calls = new AtomicInteger();

    try (QueueConsumer consumer =
        queue
            .consumer(
                db.threads,
                item -> {
                  calls.incrementAndGet();
                  try {
                    transactions.call(
                        item,
                        connection -> {
                          write(connection, item.value());
                          return "";
                        });
                  } catch (AlreadyCommittedException e) {
                    repeated.countDown();
                    throw e;
                  }
                  item.retry("planned");
                })
            .concurrency(4)
            .start()) {
      ensemble.await("the second attempts", () -> repeated.getCount() == 0);
    }

    assertThat(rows(DONE)).isZero();
    assertThat(effects()).containsExactlyInAnyOrderElementsOf(names);
    assertThat(calls).hasValue(2 * names.size());
    assertThat(queue.poll(Duration.ZERO)).isNull();
  }

  @Test
  void schemaThatOnlyTheHandlersThreadReaches_isSweptThere() throws Exception {
    WorkQueue<String> queue = process();
    Thread handler = Thread.currentThread();
    try (Connection tenant = db.connect()) {
      transactions =
          FencedTransactions.on(
              FencingContract.source(
                  () -> {
                    if (!Thread.currentThread().equals(handler)) {
                      throw new SQLException("This thread has no tenant.");
                    }
                    return FencingContract.only(tenant).getConnection();
                  }));
      int items = 0;
      do {
        queue.put("a");
        Item<String> item = take(queue);
        run(item, "a");
        item.ack();
        assertThat(++items).isLessThan(5000);
      } while (rows(DONE) == items);
    }
    assertThat(rows(DONE)).isLessThanOrEqualTo(1);
  }

  @Test
  void tableWithoutItsKey_isRefused_butOnlyForItems() throws Exception {
    WorkQueue<String> queue = process();
    queue.put("a");
    db.execute("DROP TABLE IF EXISTS quorate_done");
    db.execute(
        "CREATE TABLE quorate_done (queue VARCHAR(255), item VARCHAR(40), ensemble VARCHAR(16),"
            + " token BIGINT)");
    try {
      transactions.prepare();
      assertThatThrownBy(() -> run(take(queue), "a"))
          .hasMessageContaining("The table quorate_done cannot be used")
          .hasMessageContaining("PRIMARY KEY (queue, item)");
    } finally {
      db.execute("DROP TABLE quorate_done");
    }
  }
}
