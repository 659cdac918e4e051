package io.quorate.recipes.queue;

import static io.quorate.recipes.internal.EnsembleFixture.STEADY_SESSION;
import static io.quorate.recipes.internal.EnsembleFixture.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.QuotaExceededException;
import io.quorate.client.Subscription;
import io.quorate.recipes.Codec;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.slf4j.LoggerFactory;

/**
 * Goal: the queue keeps its guarantees. The tests cover the traps q1 to q18. Method: real clients
 * on a real ensemble of three servers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class WorkQueueTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Duration NOW = Duration.ZERO;

  /** More than one write carries. */
  private static final int MANY = 250;

  private EmbeddedEnsemble ensemble;
  private ExecutorService executor;
  private final List<QuorateClient> clients = new ArrayList<>();
  private final List<WorkQueue<String>> queues = new ArrayList<>();
  private String path = "";

  @BeforeAll
  void startEnsemble() {
    ensemble = EmbeddedEnsemble.start(3);
    executor = Executors.newCachedThreadPool();
  }

  @AfterAll
  void stopEnsemble() {
    executor.shutdownNow();
    ensemble.close();
  }

  @BeforeEach
  void choosePath(TestInfo test) {
    path = "/queues/" + test.getTestMethod().orElseThrow().getName();
  }

  @AfterEach
  void closeClients() {
    queues.clear();
    clients.forEach(QuorateClient::close);
    clients.clear();
    for (int id : ensemble.ids()) {
      if (!ensemble.isRunning(id)) {
        ensemble.restart(id);
      }
    }
    ensemble.heal();
    ensemble.awaitServing();
  }

  private QuorateClient client(String name) {
    QuorateClient client =
        ensemble.client(ensemble.clientBuilder(name).sessionTimeout(STEADY_SESSION));
    clients.add(client);
    return client;
  }

  private WorkQueue<String> queue(QuorateClient client) {
    WorkQueue<String> queue = queue(client, Codec.TEXT);
    queues.add(queue);
    return queue;
  }

  private <T> WorkQueue<T> queue(QuorateClient client, Codec<T> codec) {
    return Quorate.on(client)
        .queue(path, codec)
        .maxAttempts(3)
        .backoff(Duration.ofMillis(20), Duration.ofMillis(50));
  }

  private static List<String> items(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "item-" + i).collect(Collectors.toList());
  }

  private static Item<String> take(WorkQueue<String> queue) throws InterruptedException {
    Item<String> item = queue.poll(LONG);
    assertThat(item).as("an item within " + LONG).isNotNull();
    return item;
  }

  private static List<String> takeAll(WorkQueue<String> queue, int count)
      throws InterruptedException {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Item<String> item = take(queue);
      values.add(item.value());
      item.ack();
    }
    return values;
  }

  private void awaitSizes(WorkQueue<String> queue, QueueSizes wanted) {
    ensemble.await("sizes " + wanted, () -> get(queue.sizesAsync()).equals(wanted));
  }

  private static <E> E poll(BlockingQueue<E> queue) throws InterruptedException {
    E polled = queue.poll(LONG.toMillis(), TimeUnit.MILLISECONDS);
    assertThat(polled).as("within " + LONG).isNotNull();
    return polled;
  }

  // ---- several clients

  /**
   * Starts {@code count} idle consumers, each with its own client and the given number of workers.
   */
  private void consumeByIdleClients(int count, int workers, ItemHandler<String> handler) {
    for (int i = 0; i < count; i++) {
      queue(client("c" + i)).consumer(executor, handler).concurrency(workers).start();
    }
    awaitIdleClients(count);
  }

  private void awaitIdleClients(int count) {
    QuorateClient reader = clients.get(0);
    ensemble.await(
        "idle clients",
        // A consumer that was the only one at its last take waits outside the line.
        () ->
            get(reader.existsAsync(path + "/idle"))
                .filter(stat -> stat.numChildren() >= count - 1)
                .isPresent());
  }

  @Test
  @Tag("smoke")
  void itemsPutAtOnce_areSharedByAllIdleClients() throws InterruptedException {
    CountDownLatch allBusy = new CountDownLatch(6);
    consumeByIdleClients(
        3,
        2,
        item -> {
          allBusy.countDown();
          allBusy.await();
        });

    queue(client("p")).putAll(items(0, 30));

    assertThat(allBusy.await(LONG.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    awaitSizes(queues.get(0), new QueueSizes(0, 0, 0, 0));
  }

  // ---- order

  @Test
  void items_areTakenInTheOrderInWhichTheyWerePut_overManyWrites() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    List<CompletableFuture<String>> puts = new ArrayList<>();
    for (String each : items(0, MANY)) {
      puts.add(queue.putAsync(each));
    }
    queue.putAll(items(MANY, MANY + 10));
    puts.forEach(EnsembleFixture::get);

    assertThat(takeAll(queue, MANY + 10)).isEqualTo(items(0, MANY + 10));
    assertThat(queue.poll(NOW)).isNull();
    awaitSizes(queue, new QueueSizes(0, 0, 0, 0));
  }

  @Test
  void twoProducers_eachKeepsItsOwnOrder() throws InterruptedException {
    WorkQueue<String> one = queue(client("a"));
    WorkQueue<String> other = queue(client("b"));
    List<CompletableFuture<String>> puts = new ArrayList<>();
    for (int i = 0; i < MANY / 2; i++) {
      puts.add(one.putAsync("a" + (100 + i)));
      puts.add(other.putAsync("b" + (100 + i)));
    }
    WorkQueue<String> consumer = queue(client("c"));
    List<String> taken = takeAll(consumer, MANY);
    puts.forEach(EnsembleFixture::get);

    assertThat(taken).doesNotHaveDuplicates();
    assertThat(taken.stream().filter(v -> v.startsWith("a")).toList()).hasSize(MANY / 2).isSorted();
    assertThat(taken.stream().filter(v -> v.startsWith("b")).toList()).hasSize(MANY / 2).isSorted();
  }

  @Test
  void item_isAGrant_withTokenDeadlineAndGuard() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    String id = queue.put("x");

    Item<String> item = take(queue);

    assertThat(item.value()).isEqualTo("x");
    assertThat(item.id()).isEqualTo(id);
    assertThat(item.attempt()).isEqualTo(1);
    assertThat(item.isHeld()).isTrue();
    assertThat(item.safeUntil().remaining()).isPositive().isLessThanOrEqualTo(STEADY_SESSION);
    get(client.multiAsync(item.guard(), Op.create("/done-" + id, null)));
    item.ack();
    item.ack();
    assertThat(item.isHeld()).isFalse();
    assertThatThrownBy(() -> client.multi(item.guard())).isInstanceOf(GrantLostException.class);
  }

  @Test
  void releasedItem_comesBackFirst_andTheAttemptDoesNotCount() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    queue.putAll(items(0, 3));

    Item<String> first = take(queue);
    first.close();

    Item<String> again = take(queue);
    assertThat(again.value()).isEqualTo("item-0");
    assertThat(again.attempt()).isEqualTo(1);
    assertThat(again.fencingToken()).isGreaterThan(first.fencingToken());
  }

  // ---- traps

  @Test
  void q1_consumerKilledMidItem_anotherGetsItAsAttemptTwo() throws InterruptedException {
    QuorateClient dying = client("dying");
    WorkQueue<String> first = queue(dying);
    first.put("x");
    Item<String> lost = take(first);
    CompletableFuture<GrantLoss> loss = new CompletableFuture<>();
    lost.onLost(loss::complete);

    WorkQueue<String> second = queue(client("b"));
    ensemble.expireSession(dying);

    Item<String> again = take(second);
    assertThat(again.value()).isEqualTo("x");
    assertThat(again.attempt()).isEqualTo(2);
    assertThat(again.fencingToken()).isGreaterThan(lost.fencingToken());
    assertThat(get(loss).cause()).isEqualTo(GrantLoss.Cause.SESSION_LOST);
  }

  @Test
  void q2_lateAckWithAnOldToken_isRefused() throws InterruptedException {
    QuorateClient late = client("late");
    WorkQueue<String> first = queue(late);
    first.put("x");
    Item<String> stale = take(first);
    ensemble.expireSession(late);
    WorkQueue<String> second = queue(client("b"));
    Item<String> fresh = take(second);

    assertThatThrownBy(() -> stale.ack()).isInstanceOf(GrantLostException.class);
    assertThatThrownBy(() -> late.multi(stale.guard(), Op.create("/never", null)))
        .isInstanceOf(GrantLostException.class);

    fresh.ack();
    awaitSizes(second, new QueueSizes(0, 0, 0, 0));
  }

  @Test
  void q3_poisonItem_isTriedThreeTimesAndThenDead_andOthersGoOn() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    queue.putAll(List.of("poison", "good"));
    List<String> seen = Collections.synchronizedList(new ArrayList<>());
    queue
        .consumer(
            executor,
            item -> {
              seen.add(item.value() + item.attempt());
              if (item.value().equals("poison")) {
                throw new IllegalStateException("can't");
              }
            })
        .start();

    awaitSizes(queue, new QueueSizes(0, 0, 0, 1));

    assertThat(seen).containsExactlyInAnyOrder("poison1", "good1", "poison2", "poison3");
    DeadLetter<String> dead = queue.deadLetters().get(0);
    assertThat(dead.payload()).asString(StandardCharsets.UTF_8).isEqualTo("poison");
    assertThat(dead.value()).contains("poison");
    assertThat(dead.attempts()).isEqualTo(3);
    assertThat(dead.reason()).contains("can't");
  }

  @Test
  void failingHandlerAndCodec_areLoggedWithTheirStackTraces_andTold() throws InterruptedException {
    Codec<String> picky =
        Codec.of(
            "a word",
            word -> word.getBytes(StandardCharsets.UTF_8),
            bytes -> {
              if (bytes.length == 0) {
                throw new IllegalStateException("no word");
              }
              return new String(bytes, StandardCharsets.UTF_8);
            });
    WorkQueue<String> queue = queue(client("a"), picky).maxAttempts(2);
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger("io.quorate.recipes");
    log.start();
    logger.addAppender(log);
    try {
      queue
          .consumer(
              executor,
              item -> {
                throw new IllegalStateException("can't");
              })
          .onProblem(problems::add)
          .start();
      queue.putAll(List.of("x", ""));
      awaitSizes(queue, new QueueSizes(0, 0, 0, 2));
    } finally {
      logger.detachAppender(log);
    }

    assertThat(List.of(poll(problems), poll(problems), poll(problems)))
        .satisfiesExactlyInAnyOrder(
            first -> assertThat(first).hasRootCauseMessage("can't"),
            second -> assertThat(second).hasRootCauseMessage("can't"),
            codec -> assertThat(codec).hasMessageContaining("no word"));
    assertThat(log.list)
        .filteredOn(event -> event.getThrowableProxy() != null)
        .hasSize(3)
        .allSatisfy(
            event ->
                assertThat(ThrowableProxyUtil.asString(event.getThrowableProxy()))
                    .contains("at " + WorkQueueTest.class.getName()));
  }

  @Test
  void q3_unreadablePayload_isDeadWithItsBytes_andCanBeRequeued() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> text = queue(client);
    WorkQueue<Integer> numbers =
        queue(
            client,
            Codec.of(
                "a number",
                n -> Integer.toString(n).getBytes(StandardCharsets.UTF_8),
                bytes -> Integer.parseInt(new String(bytes, StandardCharsets.UTF_8))));
    text.put("no number");
    numbers.put(7);

    Item<Integer> seven = numbers.poll(LONG);
    assertThat(seven.value()).isEqualTo(7);

    ensemble.await("a dead letter", () -> get(text.deadLettersAsync()).size() == 1);
    assertThat(numbers.deadLetters().get(0).value()).isEmpty();
    DeadLetter<String> dead = text.deadLetters().get(0);
    assertThat(dead.payload()).asString(StandardCharsets.UTF_8).isEqualTo("no number");
    text.requeue(dead.id());
    assertThat(take(text).value()).isEqualTo("no number");
    assertThat(text.deadLetters()).isEmpty();
  }

  @Test
  void q3_codecThatThrowsAnError_makesADeadLetter_andOthersGoOn() throws InterruptedException {
    Codec<String> codec =
        new Codec<>() {
          @Override
          public byte[] encode(String value) {
            return Codec.TEXT.encode(value);
          }

          @Override
          public String decode(byte[] bytes) {
            String value = Codec.TEXT.decode(bytes);
            if (value.equals("bad")) {
              throw new NoClassDefFoundError("com/acme/Mail");
            }
            return value;
          }
        };
    for (Codec<String> each : List.of(codec, Codec.of("mail", codec::encode, codec::decode))) {
      WorkQueue<String> queue = queue(client("a"), each);
      BlockingQueue<String> done = new LinkedBlockingQueue<>();
      queue.putAll(List.of("bad", "good"));

      QueueConsumer consumer = queue.consumer(executor, item -> done.add(item.value())).start();

      assertThat(poll(done)).isEqualTo("good");
      ensemble.await("a dead letter", () -> get(queue.deadLettersAsync()).size() == 1);
      DeadLetter<String> dead = queue.deadLetters().get(0);
      assertThat(dead.reason()).contains("com/acme/Mail");
      assertThat(dead.value()).isEmpty();
      queue.deleteDeadLetter(dead.id());
      consumer.close();
    }
  }

  @Test
  void q15_executorThatCannotStartAThread_isTold_andTheItemComesAgain()
      throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    AtomicInteger failures = new AtomicInteger(2);
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    BlockingQueue<Integer> done = new LinkedBlockingQueue<>();
    queue
        .consumer(
            task -> {
              if (failures.getAndDecrement() > 0) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              executor.execute(task);
            },
            item -> done.add(item.attempt()))
        .onProblem(problems::add)
        .start();
    queue.put("x");

    assertThat(poll(done)).isEqualTo(1);
    assertThat(poll(problems)).hasRootCauseMessage("unable to create native thread");
  }

  @Test
  void deadLetter_canBeDeleted() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a")).maxAttempts(1);
    queue.put("x");
    take(queue).retry("no");
    DeadLetter<String> dead = queue.deadLetters().get(0);

    queue.deleteDeadLetter(dead.id());

    assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 0, 0, 0));
  }

  @Test
  void q4q5_leaderKilledUnderPutsTakesAndAcks_nothingIsLostAndNothingIsAckedTwice()
      throws InterruptedException {
    WorkQueue<String> producer = queue(client("p"));
    WorkQueue<String> consumer = queue(client("c"));
    Map<String, Integer> done = new ConcurrentHashMap<>();
    consumer
        .consumer(executor, item -> done.merge(item.id(), 1, Integer::sum))
        .concurrency(4)
        .start();
    List<CompletableFuture<String>> puts = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      puts.add(producer.putAsync("item-" + i));
      if (i == 150) {
        get(puts.get(100));
        ensemble.killLeader();
      }
    }
    List<String> known = new ArrayList<>();
    int unknown = 0;
    for (CompletableFuture<String> each : puts) {
      try {
        known.add(get(each));
      } catch (QuorateException e) {
        unknown++;
      }
    }
    ensemble.await(
        "all to be done",
        () ->
            done.keySet().containsAll(known)
                && get(consumer.sizesAsync()).equals(new QueueSizes(0, 0, 0, 0)));

    assertThat(known.size()).isGreaterThan(100);
    assertThat(done.size()).isBetween(known.size(), known.size() + unknown);
  }

  @Test
  void q6_batchThatDoesNotFit_isNotPutInPart() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a")).capacity(5);
    queue.putAll(items(0, 3));

    assertThatThrownBy(() -> queue.putAll(items(3, 6)))
        .isInstanceOf(QueueFullException.class)
        .hasMessageContaining("5 items")
        .hasMessageContaining("would have 6");

    assertThat(queue.sizes().ready()).isEqualTo(3);
    assertThat(takeAll(queue, 3)).isEqualTo(items(0, 3));
  }

  @Test
  void q7_higherPrioritiesGoFirst_alsoWhenTheyComeLater() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    WorkQueue<String> other = queue(client("b"));
    queue.withPriority(1).put("low");
    queue.withPriority(1).put("low2");
    queue.withPriority(9).put("high");

    assertThat(takeAll(queue, 2)).containsExactly("high", "low");
    other.withPriority(9).put("high2");
    client.sync(); // the two clients may use different servers
    assertThat(takeAll(queue, 2)).containsExactly("high2", "low2");
  }

  @Test
  void q7_aging_letsNoPriorityStarve() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    queue.withPriority(0).putAll(Collections.nCopies(2, "low"));
    queue.withPriority(5).putAll(Collections.nCopies(2, "mid"));
    queue.withPriority(9).putAll(Collections.nCopies(30, "high"));

    List<String> taken = takeAll(queue, 20);

    assertThat(taken.stream().filter("low"::equals).count()).isEqualTo(1);
    assertThat(taken.stream().filter("mid"::equals).count()).isEqualTo(1);
    assertThat(taken.subList(0, 3)).containsOnly("high");
  }

  @Test
  void q8q9_delayedItem_isDueInLogTime_andWakesASleepingConsumer() throws InterruptedException {
    WorkQueue<String> producer = queue(client("p"));
    WorkQueue<String> consumer = queue(client("c"));
    CompletableFuture<Item<String>> waiting = consumer.pollAsync(LONG);
    long before = System.nanoTime();
    Duration delay = Duration.ofMillis(700);

    producer.withDelay(delay).put("later");

    assertThat(producer.sizes()).isEqualTo(new QueueSizes(0, 0, 1, 0));
    assertThat(get(waiting).value()).isEqualTo("later");
    assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(delay);
  }

  @Test
  void q11_tenProducers_neverExceedTheBound() throws InterruptedException {
    List<CompletableFuture<String>> puts = new ArrayList<>();
    for (int p = 0; p < 10; p++) {
      WorkQueue<String> producer = queue(client("p" + p)).capacity(50);
      for (int i = 0; i < 20; i++) {
        puts.add(producer.putAsync("x"));
      }
    }
    int refused = 0;
    for (CompletableFuture<String> each : puts) {
      try {
        assertThat(get(each)).isNotEmpty();
      } catch (QueueFullException e) {
        refused++;
      }
    }

    assertThat(refused).isEqualTo(150);
    clients.get(0).sync(); // the other producers may use different servers
    WorkQueue<String> consumer = queues.get(0);
    assertThat(consumer.sizes().ready()).isEqualTo(50);
    Item<String> one = take(consumer);
    consumer.put("room again");
    one.ack();
    assertThat(consumer.sizes().ready()).isEqualTo(50);
  }

  @Test
  void boundedQueue_canBeDrained_whenAQuotaOfZnodesIsUsedUp() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client).capacity(50);
    queue.putAll(items(0, 5));
    long znodes = client.subtreeCount(path) + 1;
    String quota = "/zookeeper/quota" + path;
    get(Parents.create(client, quota));
    client.create(
        quota + "/zookeeper_limits",
        ("count=-1,bytes=-1=;countHardLimit=" + znodes).getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> get(queue.putAsync("one more")))
        .isInstanceOf(QuotaExceededException.class);

    assertThat(takeAll(queue, 5)).isEqualTo(items(0, 5));
  }

  @Test
  void q12_itemRequeuedManyTimes_keepsItsIdAndOneRecord() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client).maxAttempts(100);
    String id = queue.put("x");
    for (int i = 1; i <= 12; i++) {
      Item<String> item = take(queue);
      assertThat(item.id()).isEqualTo(id);
      assertThat(item.attempt()).isEqualTo(i);
      assertThat(client.subtreeCount(path + "/returns")).isEqualTo(i == 1 ? 0 : 1);
      item.retry("again");
    }
  }

  @Test
  void q13_queueDeletedWhileConsumersWait_nextPutWakesThem() throws InterruptedException {
    QuorateClient producing = client("p");
    WorkQueue<String> producer = queue(producing);
    WorkQueue<String> consumer = queue(client("c"));
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    consumer.consumer(executor, item -> seen.add(item.value())).onProblem(problems::add).start();
    producer.put("before");
    assertThat(poll(seen)).isEqualTo("before");
    awaitSizes(producer, new QueueSizes(0, 0, 0, 0));

    deleteAll(producing, path);
    producer.put("after");

    assertThat(poll(seen)).isEqualTo("after");
    assertThat(poll(problems)).hasMessageContaining("deleted queue " + path);
  }

  private static void deleteAll(QuorateClient client, String at) {
    for (String name : get(client.childrenAsync(at)).names()) {
      deleteAll(client, at + "/" + name);
    }
    get(client.deleteAsync(at).exceptionally(gone -> null));
  }

  @Test
  void q14_partitionLongerThanTheSession_consumptionResumes() throws InterruptedException {
    WorkQueue<String> producer = queue(client("p"));
    QuorateClient consuming = client("c");
    WorkQueue<String> consumer = queue(consuming);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    consumer.consumer(executor, item -> seen.add(item.value())).concurrency(2).start();
    producer.put("before");
    assertThat(poll(seen)).isEqualTo("before");
    awaitSizes(producer, new QueueSizes(0, 0, 0, 0));

    long session = consuming.sessionId();
    Subscription frozen = ensemble.freeze(consuming);
    ensemble.expireSession(session);
    producer.put("during");
    frozen.close();

    assertThat(poll(seen)).isEqualTo("during");
    assertThat(consuming.sessionId()).isNotEqualTo(session);
  }

  @Test
  void q15_handlerThatHangs_losesItsItem_isTold_andOthersGoOn() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a")).maxHold(Duration.ofMinutes(1));
    CountDownLatch hangs = new CountDownLatch(1);
    CountDownLatch free = new CountDownLatch(1);
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    BlockingQueue<String> done = new LinkedBlockingQueue<>();
    queue
        .consumer(
            executor,
            item -> {
              if (item.value().equals("hangs") && item.attempt() == 1) {
                try {
                  hangs.countDown();
                  new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                  free.await();
                }
              }
              done.add(item.value() + item.attempt());
            })
        .concurrency(2)
        .onProblem(problems::add)
        .start();
    queue.putAll(List.of("hangs", "goes on"));

    assertThat(poll(done)).isEqualTo("goes on1");
    hangs.await();
    awaitSizes(queue, new QueueSizes(0, 1, 0, 0));
    ensemble.advance(Duration.ofMinutes(1));
    assertThat(poll(done)).isEqualTo("hangs2");
    assertThat(poll(problems)).hasMessageContaining("maxHold");
    free.countDown();
    assertThat(poll(done)).isEqualTo("hangs1");
    awaitSizes(queue, new QueueSizes(0, 0, 0, 0));
  }

  @Test
  void itemOfATakerThatIsGone_isInFlightUntilSomebodyTakes() throws InterruptedException {
    QuorateClient producing = client("p");
    WorkQueue<String> producer = queue(producing);
    producer.put("x");
    QuorateClient gone = client("gone");
    take(queue(gone));
    gone.close();
    producing.sync(); // the two clients may use different servers
    assertThat(producer.sizes()).isEqualTo(new QueueSizes(0, 1, 0, 0));

    assertThat(take(producer).attempt()).isEqualTo(2);
  }

  @Test
  void q15_executorThatRejects_isTold_andTheItemComesAgain() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    AtomicInteger refusals = new AtomicInteger(2);
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    BlockingQueue<Integer> done = new LinkedBlockingQueue<>();
    queue
        .consumer(
            task -> {
              if (refusals.getAndDecrement() > 0) {
                throw new RejectedExecutionException("full");
              }
              executor.execute(task);
            },
            item -> done.add(item.attempt()))
        .onProblem(problems::add)
        .start();
    queue.put("x");

    assertThat(poll(done)).as("a refusal is no attempt").isEqualTo(1);
    assertThat(poll(problems)).hasRootCauseMessage("full");
  }

  @Test
  void q16_closeWithItemsInFlight_finishesTheRunningOnes_andTakesNoMore()
      throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    WorkQueue<String> watcher = queue(client("b"));
    queue.putAll(items(0, 10));
    CountDownLatch free = new CountDownLatch(1);
    CountDownLatch begun = new CountDownLatch(2);
    AtomicInteger done = new AtomicInteger();
    QueueConsumer consumer =
        queue
            .consumer(
                executor,
                item -> {
                  begun.countDown();
                  free.await();
                  done.incrementAndGet();
                })
            .concurrency(2)
            .start();
    assertThat(begun.await(LONG.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    CompletableFuture<Void> closed = consumer.closeAsync();
    free.countDown();
    get(closed);

    assertThat(done).hasValue(2);
    awaitSizes(watcher, new QueueSizes(8, 0, 0, 0));
    consumer.close();
    consumer.close();
  }

  @Test
  void q17_foreignZnodes_areSkipped_andWhatLooksLikeAnItemIsBuried() throws InterruptedException {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    queue.put("first");
    String ready = path + "/items/ready";
    client.create(ready + "/README", "hello".getBytes(StandardCharsets.UTF_8));
    client.create(path + "/held/notes", null);
    client.create(path + "/consumers/notes", null);
    client.create(ready + "/5b@", "junk".getBytes(StandardCharsets.UTF_8));
    queue.put("second");

    assertThat(takeAll(queue, 2)).containsExactly("first", "second");
    assertThat(get(client.existsAsync(ready + "/README"))).isPresent();
    ensemble.await("a dead letter", () -> get(queue.deadLettersAsync()).size() == 1);
    assertThat(queue.deadLetters().get(0).payload())
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("junk");
  }

  @Test
  void q18_fiftyIdleConsumers_onePut_wakesFewOfTenClients() throws InterruptedException {
    List<SimpleMeterRegistry> registries = new ArrayList<>();
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    WorkQueue<String> producer = queue(client("p"));
    producer.put("warm");
    assertThat(takeAll(producer, 1)).containsExactly("warm");
    for (int c = 0; c < 10; c++) {
      SimpleMeterRegistry registry = new SimpleMeterRegistry();
      QuorateClient client =
          ensemble.client(
              ensemble
                  .clientBuilder("c" + c)
                  .sessionTimeout(Duration.ofSeconds(5))
                  .meters(registry));
      clients.add(client);
      registries.add(registry);
      queue(client).consumer(executor, item -> seen.add(item.value())).concurrency(5).start();
    }
    awaitIdleClients(10);
    double before = wakeUps(registries);

    producer.put("x");

    assertThat(poll(seen)).isEqualTo("x");
    awaitSizes(producer, new QueueSizes(0, 0, 0, 0));
    assertThat(wakeUps(registries) - before).isBetween(1.0, 4.0);
  }

  private static double wakeUps(List<SimpleMeterRegistry> registries) {
    return registries.stream()
        .mapToDouble(registry -> registry.get("quorate.recipes.queue.wakeups").counter().count())
        .sum();
  }
}
