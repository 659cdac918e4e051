package io.quorate.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.queue.internal.NewItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/**
 * Goal: ids, times, guards, limits, crashes and interventions work as the page says. Method: real
 * clients on three real servers.
 */
class QueueRulesTest extends QueueFixture {
  @Test
  void id_preventsADuplicate_whileItsItemLives_andForAWhileAfterIt() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client).rememberIds(Duration.ofSeconds(5)).capacity(1);
    WorkQueue<String> once = queue.withId("pay-1");

    assertThat(once.put("first")).isEqualTo("pay-1");
    ensemble.advance(Duration.ofSeconds(10));
    assertThat(once.put("while the queue is full")).isEqualTo("pay-1");
    assertThat(finish(queue, 1)).containsExactly("first");
    once.put("just after it");
    assertThat(queue.poll(Duration.ZERO)).isNull();

    ensemble.advance(Duration.ofSeconds(10));
    awaitChildren(client, "ids", 0);
    once.put("later");
    assertThat(next(queue).id()).isEqualTo("pay-1");
  }

  @Test
  void generatedId_namesItsItem_andIsNotRemembered() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client).maxAttempts(1);
    NewItem item = queue.spi().item("x").withSomeId(() -> 7);
    get(queue.spi().core().put(List.of(item), List.of()));

    next(queue).retry("no");
    queue.requeue(item.id());

    assertThat(next(queue).id()).isEqualTo(item.id());
    assertThat(client.subtreeCount(path + "/ids")).isZero();
  }

  @Test
  void secondTransactionOfAnItem_makesItADeadLetter() throws InterruptedException {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:second;DB_CLOSE_DELAY=-1");
    FencedTransactions transactions = FencedTransactions.on(database);
    WorkQueue<String> queue = queue("a");
    queue.put("x");

    queue
        .consumer(
            executor,
            item -> {
              transactions.call(item, connection -> 1);
              transactions.call(item, connection -> 2);
            })
        .start();

    awaitSizes(queue, new QueueSizes(0, 0, 0, 1));
    assertThat(queue.deadLetters().get(0).reason()).contains("has had a transaction already");
  }

  @Test
  void putsThatShareAWrite_getTheirOwnResults_inOrder() throws InterruptedException {
    WorkQueue<String> queue = queue("a").capacity(30);
    List<CompletableFuture<String>> puts = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      puts.add(queue.withKey("k").withId("id" + i / 2).putAsync("item" + i / 2));
    }

    for (int i = 0; i < 60; i++) {
      assertThat(get(puts.get(i))).isEqualTo("id" + i / 2);
    }
    assertThat(puts.subList(60, 80))
        .allSatisfy(
            put -> assertThatThrownBy(() -> get(put)).isInstanceOf(QueueFullException.class));
    assertThat(finish(queue, 30)).isEqualTo(items("item", 30));
  }

  @Test
  void itemBehindItsKey_keepsItsTimeAndPriority() throws InterruptedException {
    WorkQueue<String> queue = queue("a");
    WorkQueue<String> keyed = queue.withKey("k");
    keyed.put("first");
    Item<String> first = next(queue);
    keyed.withPriority(9).put("urgent");
    keyed.withTime(first.putTime().plusSeconds(30)).put("timed");
    keyed.put("last");
    queue.put("usual");

    first.ack();

    assertThat(finish(queue, 2)).containsExactly("urgent", "usual");
    assertThat(queue.poll(Duration.ZERO)).isNull();
    assertThat(queue.sizes()).isEqualTo(new QueueSizes(1, 0, 1, 0));
    ensemble.advance(Duration.ofSeconds(30));
    assertThat(finish(queue, 2)).containsExactly("timed", "last");
  }

  @Test
  void guardOfALostGrant_refusesThePut() throws InterruptedException {
    QuorateClient client = client("leader");
    Grant grant = Quorate.on(client).lock(path + "-lock").acquire(LONG);
    WorkQueue<String> guarded = queue(client).withGuard(grant);
    guarded.put("in office");

    ensemble.expireSession(client);
    await("the loss", () -> !grant.isHeld());

    assertThatThrownBy(() -> guarded.put("deposed")).isInstanceOf(GrantLostException.class);
    assertThat(guarded.sizes().ready()).isEqualTo(1);
  }

  @Test
  void largePayloads_areRefusedClearly_orComeBackWhole() throws InterruptedException {
    WorkQueue<String> queue = queue("a").maxAttempts(2);
    String largest = "x".repeat(1_000_000);
    WorkQueue<String> keyed = queue.withKey("k".repeat(256));

    assertThatThrownBy(() -> queue.put("x".repeat(1 << 20)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at most 1000000 bytes, but this one has 1048576");
    assertThatThrownBy(() -> queue.putAll(List.of(largest, largest)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("smaller batches");
    for (int i = 0; i < 4; i++) {
      keyed.withId(i + "€".repeat(255)).put(largest);
    }
    assertThatThrownBy(() -> queue.put(largest))
        .isInstanceOf(QueueFullException.class)
        .hasMessageContaining("4194304 bytes")
        .hasMessageContaining("capacityBytes");

    next(queue).retry("€".repeat(5000));
    next(queue).retry("€".repeat(5000));
    assertThat(queue.deadLetters().get(0).reason()).isEqualTo("€".repeat(200));
    queue.requeue(queue.deadLetters().get(0).id());
    assertThat(finish(queue, 4)).containsOnly(largest);
  }

  @Test
  void itemThatKillsItsConsumers_becomesADeadLetter_andItsNeighboursDoNot()
      throws InterruptedException {
    WorkQueue<String> producer = queue("producer");
    producer.putAll(List.of("a", "poison", "b", "c"));
    QuorateClient first = client("first");
    WorkQueue<String> all = queue(first);
    for (int i = 0; i < 4; i++) {
      next(all);
    }
    first.close();
    List<String> done = new CopyOnWriteArrayList<>();

    QuorateClient victim = client("victim");
    queue(victim)
        .maxAttempts(1)
        .consumer(
            executor,
            item -> {
              if (item.value().equals("poison")) {
                ensemble.expireSession(victim);
                new CountDownLatch(1).await();
              }
              done.add(item.value());
            })
        .concurrency(4)
        .start();

    awaitSizes(producer, new QueueSizes(0, 0, 0, 1));
    assertThat(done).containsExactly("a", "b", "c");
    assertThat(producer.deadLetters().get(0).value()).contains("poison");
    assertThat(producer.deadLetters().get(0).reason()).contains("died", "no other item");
  }

  @Test
  void suspectsOfTwoQueues_doNotRunTogetherInOneProcess() throws InterruptedException {
    QuorateClient crashing = client("crashing");
    QuorateClient next = client("next");
    List<WorkQueue<String>> queues = new ArrayList<>();
    for (String name : List.of("-a", "-b")) {
      path += name;
      queue(crashing).put("suspect");
      next(queue(crashing));
      queues.add(queue(next));
    }
    crashing.close();
    Item<String> first = next(queues.get(0));
    queues.get(1).put("usual");

    assertThat(finish(queues.get(1), 1)).containsExactly("usual");
    assertThat(queues.get(1).poll(Duration.ZERO)).isNull();
    first.ack();
    assertThat(finish(queues.get(1), 1)).containsExactly("suspect");
  }

  @Test
  void failedItem_goesToAnotherConsumer() throws InterruptedException {
    WorkQueue<String> sick = queue("sick");
    WorkQueue<String> healthy = queue("healthy");
    assertThat(healthy.poll(Duration.ZERO)).isNull();
    sick.put("x");
    next(sick).retry("my disk is full");
    CompletableFuture<Item<String>> again = sick.pollAsync(LONG);

    Item<String> elsewhere = next(healthy);

    assertThat(elsewhere.attempt()).isEqualTo(2);
    elsewhere.retry("mine too");
    assertThat(get(again).attempt()).isEqualTo(3);
  }

  @Test
  void itemsThatWereTakenAhead_goBack_whenAHandlerBecomesSlow() throws InterruptedException {
    WorkQueue<String> queue = queue("a");
    queue.putAll(items("item", 400));
    CountDownLatch slow = new CountDownLatch(1);
    queue
        .consumer(
            executor,
            item -> {
              if (item.value().equals("item200")) {
                slow.countDown();
                new CountDownLatch(1).await();
              }
            })
        .start();
    slow.await();

    awaitSizes(queue, new QueueSizes(199, 1, 0, 0));
    Item<String> following = next(queue);
    assertThat(following.value()).isEqualTo("item201");
    assertThat(following.attempt()).isEqualTo(1);
  }

  @Test
  void pause_stopsTakes_andPurgeLeavesOnlyWhatIsHeld() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    queue.withKey("held").putAll(items("held", 3));
    Item<String> held = next(queue);
    queue.pause();
    queue.withKey("k").putAll(items("keyed", 20));
    queue.withId("id").withDelay(Duration.ofHours(1)).put("delayed");
    queue.putAll(items("usual", 600));
    assertThat(queue.poll(Duration.ZERO)).isNull();
    assertThat(queue.oldest()).map(item -> Codec.TEXT.decode(item.payload())).contains("keyed0");

    assertThatThrownBy(() -> queue.withKey("k").purge()).hasMessageContaining("all keys");
    assertThat(queue.purge()).isEqualTo(623);

    assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 1, 0, 0));
    held.ack();
    awaitChildren(client, "keys", 0);
    queue.withId("id").withKey("k").put("again");
    CompletableFuture<Item<String>> waiting = queue.pollAsync(LONG);
    assertThat(queue.poll(Duration.ZERO)).isNull();
    queue.resume();
    assertThat(get(waiting).value()).isEqualTo("again");
  }

  @Test
  void recordsThatWereDeletedByHand_doNotStopAnItem() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    queue.withId("id").withKey("k").put("x");
    queue.putAll(List.of("deleted", "last"));
    next(queue).close();
    Item<String> item = next(queue);
    for (String folder : List.of("/ids", "/keys", "/returns")) {
      client.delete(path + folder + "/" + client.children(path + folder).names().get(0));
    }
    item.ack();
    Item<String> deleted = next(queue);
    client.delete(path + "/held/" + client.children(path + "/held").names().get(0));

    assertThatThrownBy(deleted::ack)
        .isInstanceOf(GrantLostException.class)
        .hasMessageContaining("Somebody has deleted");
    assertThat(finish(queue, 1)).containsExactly("last");
  }

  @Test
  void closingQuorate_letsRunningHandlersFinish() throws InterruptedException {
    Quorate quorate = Quorate.connect(ensemble.connectString());
    WorkQueue<String> watcher = queue("watcher");
    watcher.putAll(items("item", 3));
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch free = new CountDownLatch(1);
    quorate
        .queue(path, String.class)
        .consumer(
            executor,
            item -> {
              begun.countDown();
              free.await();
            })
        .start();
    begun.await();
    Thread closing = new Thread(quorate::close);

    closing.start();
    await("the close to wait", () -> closing.getState() == Thread.State.TIMED_WAITING);
    free.countDown();
    closing.join();

    assertThat(watcher.sizes()).isEqualTo(new QueueSizes(2, 0, 0, 0));
  }

  @Test
  void handlerThatFailsWhileItsConsumerCloses_usesNoAttempt() throws InterruptedException {
    WorkQueue<String> queue = queue("a").maxAttempts(1);
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch closing = new CountDownLatch(1);
    queue.put("x");
    QueueConsumer consumer =
        queue
            .consumer(
                executor,
                item -> {
                  begun.countDown();
                  closing.await();
                  throw new IllegalStateException("The pool is closed.");
                })
            .start();
    begun.await();

    CompletableFuture<Void> closed = consumer.closeAsync();
    assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 1, 0, 0));
    closing.countDown();
    get(closed);

    assertThat(queue.sizes()).isEqualTo(new QueueSizes(1, 0, 0, 0));
  }

  @Test
  void itemThatWaitsForAThread_usesNoTime_andGoesBackAtTheClose() throws InterruptedException {
    WorkQueue<String> queue = queue("a").maxHold(Duration.ofSeconds(1)).maxAttempts(1);
    BlockingQueue<Runnable> neverRun = new LinkedBlockingQueue<>();
    queue.put("x");
    QueueConsumer consumer = queue.consumer(neverRun::add, item -> {}).start();
    take(neverRun);
    ensemble.advance(Duration.ofSeconds(2));

    get(consumer.closeAsync());

    assertThat(queue.sizes()).isEqualTo(new QueueSizes(1, 0, 0, 0));
  }

  @Test
  void handlerThatClosesItsItem_fails_insteadOfSpinning() throws InterruptedException {
    WorkQueue<String> queue = queue("a").maxAttempts(2);
    queue.putAll(List.of("closed", "acknowledged"));

    queue
        .consumer(
            executor,
            item -> {
              try (item) {
                if (item.value().equals("acknowledged")) {
                  item.ack();
                }
              }
            })
        .start();

    awaitSizes(queue, new QueueSizes(0, 0, 0, 1));
    assertThat(queue.deadLetters().get(0).reason()).contains("closed its item without ack()");
  }

  @Test
  void firstCrashDuringTheLastAttempt_makesNoDeadLetter() throws InterruptedException {
    QuorateClient crashing = client("crashing");
    queue(crashing).put("beside the poison of another queue");
    next(queue(crashing));
    crashing.close();

    assertThat(next(queue("next").maxAttempts(1)).attempt()).isEqualTo(1);
  }

  private void awaitOffer(QuorateClient client) {
    await("an offer", () -> client.exists(path + "/offer").isPresent());
  }

  @Test
  void idleConsumer_getsItsItemFromThePutItself() throws InterruptedException {
    QuorateClient client = client("a");
    BlockingQueue<Item<String>> begun = new LinkedBlockingQueue<>();
    queue("idle").consumer(executor, begun::add).concurrency(2).start();

    for (String value : List.of("small", "x".repeat(500_000))) {
      awaitOffer(client);
      String serial = queue(client).withKey("k").put(value);

      Item<String> item = take(begun);
      assertThat(item.value()).isEqualTo(value);
      assertThat(serial)
          .as("the zxid of the put")
          .startsWith("%016x".formatted(item.fencingToken()));
      awaitSizes(queue(client), EMPTY);
    }
  }

  @Test
  void offer_endsWithAPause_aClose_andADeath() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    QueueConsumer closing = queue.consumer(executor, item -> seen.add(item.value())).start();
    awaitOffer(client);
    queue.pause();
    queue(client).put("paused");
    assertThat(queue.sizes()).isEqualTo(new QueueSizes(1, 0, 0, 0));
    queue.resume();
    assertThat(take(seen)).isEqualTo("paused");
    awaitOffer(client);
    closing.close();
    assertThat(client.exists(path + "/offer")).isEmpty();

    QuorateClient dying = client("dying");
    queue(dying).consumer(executor, item -> {}).start();
    awaitOffer(client);
    try (Subscription frozen = ensemble.freeze(dying)) {
      queue(client).putAll(List.of("offered", "other"));
      assertThat(finish(queue, 1)).containsExactly("other");
      ensemble.expireSession(dying.sessionId());
      assertThat(finish(queue, 1)).containsExactly("offered");
    }
  }

  @Test
  void offers_keepTheOrderOfATrickle() throws InterruptedException {
    List<String> seen = new CopyOnWriteArrayList<>();
    queue("consumer").consumer(executor, item -> seen.add(item.value())).start();
    WorkQueue<String> producer = queue("producer");
    List<String> all = items("item", 120);

    for (int i = 0; i < all.size(); i++) {
      producer.put(all.get(i));
      if (i % 4 == 0) {
        awaitOffer(producer.spi().core().client());
      }
    }

    await("all items", () -> seen.size() >= all.size());
    assertThat(seen).isEqualTo(all);
  }

  @Test
  void producerThatMayOnlyCreate_stillPuts() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    queue.put("first");
    client.setAcl(path + "/items/ready", List.of(new Acl(Acl.READ | Acl.CREATE, Identity.ANYONE)));

    queue(client).put("second");

    assertThat(queue.sizes().ready()).isEqualTo(2);
  }

  @Test
  void unusedHandle_stopsBeingAConsumer_untilItsNextPoll() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    assertThat(queue.poll(Duration.ZERO)).isNull();

    ensemble.advance(Duration.ofSeconds(65));

    awaitChildren(client, "consumers", 0);
    queue.put("x");
    assertThat(queue.poll(Duration.ZERO).value()).isEqualTo("x");
  }

  @Test
  void queueOfANewerLibrary_isRefused() throws InterruptedException {
    QuorateClient client = client("a");
    queue(client).put("x");
    client.set(path + "/queue-format", new byte[] {'2'});

    assertThatThrownBy(() -> queue(client).put("y")).hasMessageContaining("Upgrade this process");
    assertThatThrownBy(() -> queue(client).poll(LONG)).hasMessageContaining("Upgrade this process");
  }
}
