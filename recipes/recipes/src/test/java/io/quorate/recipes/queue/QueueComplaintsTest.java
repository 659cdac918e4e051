package io.quorate.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.server.faults.FaultProxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: none of the ten usual complaints about work queues applies. Method: real clients on three
 * real servers.
 */
@Tag("slow")
class QueueComplaintsTest extends QueueFixture {
  @Test
  void c01_itemsOfADeadWorker_goToAnIdleOne() throws InterruptedException {
    QuorateClient dying = client("dying");
    WorkQueue<String> first = queue(dying);
    first.putAll(items("item", 20));
    for (int i = 0; i < 20; i++) {
      next(first);
    }
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    WorkQueue<String> second = queue("idle");
    second.consumer(executor, item -> seen.add(item.value() + "/" + item.attempt())).start();
    awaitChildren(dying, "consumers", 2);

    ensemble.expireSession(dying);

    awaitSizes(second, EMPTY);
    assertThat(seen)
        .containsExactlyElementsOf(items("item", 20).stream().map(it -> it + "/2").toList());
  }

  @Test
  void c02_longWork_keepsItsItem() throws InterruptedException {
    WorkQueue<String> queue = queue("slow");
    WorkQueue<String> other = queue("other");
    queue.put("x");
    Item<String> item = next(queue);

    ensemble.advance(Duration.ofMinutes(3));

    assertThat(other.poll(Duration.ZERO)).isNull();
    assertThat(item.isHeld()).isTrue();
    item.ack();
  }

  @Test
  void c03_workThatHasCommitted_doesNotRunAgain() throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:complaint3");
    try (Connection open = database.getConnection()) {
      open.createStatement().execute("CREATE TABLE paid (what VARCHAR(9))");
      FencedTransactions transactions = FencedTransactions.on(database);
      FencedTransactions.Task pay =
          connection -> connection.createStatement().execute("INSERT INTO paid VALUES ('x')");
      QuorateClient dying = client("dying");
      queue(dying).put("x");
      transactions.run(next(queue(dying)), pay);
      ensemble.expireSession(dying);

      Item<String> again = next(queue("next"));
      transactions.run(again, pay);
      again.ack();

      ResultSet rows = open.createStatement().executeQuery("SELECT COUNT(*) FROM paid");
      assertThat(rows.next()).isTrue();
      assertThat(rows.getInt(1)).isEqualTo(1);
    }
  }

  @Test
  void c04_aBacklog_addsNoRequestToAnItem() throws Exception {
    try (FaultProxy proxy = new FaultProxy(ensemble.connectString(1));
        QuorateClient counted = QuorateClient.connect(proxy.address())) {
      WorkQueue<String> producer = queue("producer");
      WorkQueue<String> consumer = queue(counted);
      producer.putAll(items("small", 30));
      finish(consumer, 1);
      Callable<Long> writesForThree =
          () -> {
            long before = proxy.writes();
            finish(consumer, 3);
            return proxy.writes() - before;
          };
      assertMeasured(6L, writesForThree);

      producer.putAll(items("backlog", 2000));
      producer.withDelay(Duration.ofDays(1)).putAll(items("later", 2000));

      assertMeasured(6L, writesForThree);
    }
  }

  @Test
  void c05_eachKey_runsOneAtATimeAndInOrder() throws InterruptedException {
    Map<String, List<Integer>> done = new ConcurrentHashMap<>();
    Set<String> running = ConcurrentHashMap.newKeySet();
    List<String> overlaps = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 3; i++) {
      queue("consumer" + i)
          .consumer(
              executor,
              item -> {
                String key = item.key().orElseThrow();
                int number = Integer.parseInt(item.value());
                if (!running.add(key)) {
                  overlaps.add(key);
                }
                try {
                  if (number % 17 == 3 && item.attempt() == 1) {
                    throw new IllegalStateException("once");
                  }
                  done.computeIfAbsent(key, it -> new CopyOnWriteArrayList<>()).add(number);
                } finally {
                  running.remove(key);
                }
              })
          .concurrency(4)
          .start();
    }
    WorkQueue<String> producer = queue("producer");
    List<CompletableFuture<String>> puts = new ArrayList<>();
    for (int number = 0; number < 25; number++) {
      for (String key : items("key/ü ", 8)) {
        puts.add(producer.withKey(key).withPriority(number % 10).putAsync("" + number));
      }
    }
    puts.forEach(EnsembleFixture::get);

    await("all items", () -> done.values().stream().mapToInt(List::size).sum() == 200);
    assertThat(overlaps).isEmpty();
    assertThat(done.values()).allSatisfy(each -> assertThat(each).hasSize(25).isSorted());
    awaitChildren(client("reader"), "keys", 0);
  }

  @Test
  void c06_bulkWork_starvesNeitherUrgentWorkNorOtherKeys() throws InterruptedException {
    WorkQueue<String> queue = queue("a");
    queue.withKey("bulk").putAll(items("bulk", 100));
    queue.withPriority(0).putAll(items("low", 100));
    queue.withKey("small").put("small");
    ensemble.advance(Duration.ofSeconds(1));

    queue.withPriority(9).put("urgent");

    assertThat(finish(queue, 4)).containsExactly("urgent", "bulk0", "small", "bulk1");
  }

  @Test
  void c07_deadLetter_staysWithItsCause_andBlocksOnlyItsKey() throws InterruptedException {
    WorkQueue<String> queue = queue("a").maxAttempts(1);
    String id = queue.withKey("k").withId("order/17").put("first");
    queue.withKey("k").putAll(List.of("second", "third"));
    queue.withKey("other").put("other");
    next(queue).retry("the bank says no");
    assertThat(finish(queue, 1)).containsExactly("other");
    for (int server : ensemble.ids()) {
      ensemble.stop(server);
      ensemble.restart(server);
      ensemble.awaitServing();
    }

    assertThat(queue.poll(Duration.ZERO)).isNull();
    DeadLetter<String> dead = queue.deadLetters().get(0);
    assertThat(dead.id()).isEqualTo(id).isEqualTo("order/17");
    assertThat(dead.key()).contains("k");
    assertThat(dead.reason()).isEqualTo("the bank says no");
    queue.requeue(id);
    assertThat(finish(queue, 1)).containsExactly("first");
    next(queue).retry("no");
    queue.deleteDeadLetter(queue.deadLetters().get(0).id());
    assertThat(finish(queue, 1)).containsExactly("third");
    assertThatThrownBy(() -> queue.requeue(id)).isInstanceOf(NoNodeException.class);
  }

  @Test
  void c08_deliveryGoesOn_afterRestartsAndALostSession() throws InterruptedException {
    QuorateClient consuming = client("consumer");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    queue(consuming).consumer(executor, item -> seen.add(item.value())).start();
    WorkQueue<String> producer = queue("producer");
    awaitChildren(consuming, "consumers", 1);

    ensemble.ids().forEach(ensemble::kill);
    ensemble.ids().forEach(ensemble::restart);
    ensemble.awaitServing();
    producer.put("after the restart");
    assertThat(take(seen)).isEqualTo("after the restart");
    awaitSizes(producer, EMPTY);
    ensemble.expireSession(consuming);
    producer.put("after the session");

    assertThat(take(seen)).isEqualTo("after the session");
  }

  @Test
  void c09_idleConsumers_doNotPoll() throws InterruptedException {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    QuorateClient client = client(ensemble.clientBuilder("idle").meters(meters));
    WorkQueue<String> queue = queue(client);
    queue.withDelay(Duration.ofDays(1)).put("tomorrow");
    for (int i = 0; i < 4; i++) {
      queue.consumer(executor, item -> seen.add(item.value())).start();
    }
    await("the line", () -> client.children(path + "/idle").names().size() >= 3);

    ensemble.advance(Duration.ofMinutes(1));

    assertThat(meters.get("quorate.recipes.queue.wakeups").counter().count()).isZero();
    queue.put("now");
    assertThat(take(seen)).isEqualTo("now");
  }

  @Test
  void c10_acceptedItems_surviveTheLossOfAServer_andTheCrashOfAll() throws InterruptedException {
    WorkQueue<String> queue = queue("a");
    queue.putAll(items("item", 20));
    int leader = ensemble.leader();

    ensemble.ids().forEach(ensemble::kill);
    ensemble.ids().stream().filter(id -> id != leader).forEach(ensemble::restart);

    assertThat(finish(queue, 20)).isEqualTo(items("item", 20));
  }
}
