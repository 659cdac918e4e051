package io.quorate.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Goal: the traps that all recipes have in common (c5 to c26), and the backlog (q10). Method: real
 * clients on a real ensemble of three servers.
 */
class QueueTrapsTest extends EnsembleFixture {
  private static final int BACKLOG = Boolean.getBoolean("quorate.long") ? 10_000 : 1_000;
  private static final Duration SHORT = Duration.ofMillis(200);

  private WorkQueue<String> queue(QuorateClient client) {
    return Quorate.on(client).queue(path, Codec.TEXT);
  }

  private QuorateClient lonely() {
    return kept(
        QuorateClient.builder("127.0.0.1:1").clientName("lonely").requestTimeout(SHORT).build());
  }

  @Test
  void q10_backlog_isWorkedOffOnceEach_andLeavesNothing() throws InterruptedException {
    QuorateClient producing = client("p");
    WorkQueue<String> producer = queue(producing);
    List<CompletableFuture<List<String>>> puts = new ArrayList<>();
    for (int i = 0; i < BACKLOG; i += 100) {
      puts.add(
          producer.putAllAsync(IntStream.range(i, i + 100).mapToObj(n -> "item-" + n).toList()));
    }
    for (CompletableFuture<List<String>> each : puts) {
      assertThat(get(each)).hasSize(100);
    }
    assertThat(producer.sizes().ready()).isEqualTo(BACKLOG);
    Map<String, Integer> done = new ConcurrentHashMap<>();
    ExecutorService executor = Executors.newFixedThreadPool(16);
    for (String name : List.of("a", "b")) {
      queue(client(name))
          .consumer(executor, item -> done.merge(item.value(), 1, Integer::sum))
          .concurrency(8)
          .start();
    }

    // Each thousand items have their own timeout, so that the long run does not measure speed.
    IntStream.rangeClosed(1, BACKLOG / 1_000)
        .forEach(n -> await(n + " thousand items", () -> done.size() >= n * 1_000));
    await("an empty queue", () -> get(producer.sizesAsync()).equals(new QueueSizes(0, 0, 0, 0)));

    assertThat(done).hasSize(BACKLOG);
    assertThat(done.values()).containsOnly(1);
    assertThat(producing.subtreeCount(path + "/items")).as("the folders").isEqualTo(3);
    executor.shutdown();
  }

  @Test
  void c5_serverKilled_sessionLives_itemStaysWithItsTaker() throws InterruptedException {
    QuorateClient client = kept(ensemble.client(ensemble.clientBuilder("a").sessionTimeout(LONG)));
    WorkQueue<String> queue = queue(client);
    queue.put("x");
    Item<String> item = queue.poll(LONG);

    ensemble.killLeader();
    item.ack();

    assertThat(queue.poll(Duration.ZERO)).isNull();
    assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 0, 0, 0));
  }

  @Test
  void c11_interruptedTake_takesNothing() throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    CompletableFuture<Throwable> thrown = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                thrown.complete(new AssertionError("took " + queue.poll(LONG)));
              } catch (InterruptedException e) {
                thrown.complete(e);
              }
            });
    thread.start();
    await("the thread to wait", () -> thread.getState() != Thread.State.RUNNABLE);
    thread.interrupt();
    assertThat(get(thrown)).isInstanceOf(InterruptedException.class);

    queue.put("x");
    assertThat(queue.poll(LONG).attempt()).isEqualTo(1);
  }

  @Test
  void c12_closedWhileSomebodyWaits_tellsThem() {
    QuorateClient client = client("a");
    WorkQueue<String> queue = queue(client);
    CompletableFuture<Item<String>> waiting = queue.pollAsync(LONG);
    client.close();

    assertThatThrownBy(() -> get(waiting)).isInstanceOf(ClientClosedException.class);
    assertThatThrownBy(() -> get(queue.putAsync("x"))).isInstanceOf(ClientClosedException.class);
  }

  @Test
  void c15_notPermitted_isToldToProducersAndConsumers() throws InterruptedException {
    QuorateClient client = client("a");
    get(client.createAsync(path.substring(0, path.lastIndexOf('/')), null));
    get(
        client.createAsync(
            path,
            null,
            CreateOptions.of(CreateMode.PERSISTENT)
                .withAcl(List.of(new Acl(Acl.READ, Acl.OPEN.get(0).identity())))));
    WorkQueue<String> queue = queue(client);

    assertThatThrownBy(() -> get(queue.putAsync("x"))).isInstanceOf(NoAuthException.class);
    assertThatThrownBy(() -> get(queue.pollAsync(LONG))).isInstanceOf(NoAuthException.class);
  }

  @Test
  void c19_takeAndCloseInACallback_doNotDeadlock_andWaitingThereIsRefused()
      throws InterruptedException {
    WorkQueue<String> queue = queue(client("a"));
    queue.put("x");
    CompletableFuture<Void> closed =
        queue
            .pollAsync(LONG)
            .thenAccept(
                item -> {
                  assertThatThrownBy(() -> queue.poll(SHORT))
                      .isInstanceOf(IllegalStateException.class);
                  assertThatThrownBy(item::ack).isInstanceOf(IllegalStateException.class);
                  item.close();
                });

    get(closed);
  }

  @Test
  void c21_noServer_takeAndPutSayThatInTime() throws InterruptedException {
    WorkQueue<String> queue = queue(lonely());

    assertThatThrownBy(() -> queue.poll(SHORT))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("whether queue " + path + " has an item");
    assertThatThrownBy(() -> queue.poll(Duration.ZERO)).isInstanceOf(UnavailableException.class);
    assertThatThrownBy(() -> get(queue.putAsync("x"))).isInstanceOf(UnavailableException.class);
  }

  @Test
  void c23_namespaceAndOddNames_workAlsoWhenBounded() throws InterruptedException {
    get(client("root").createAsync("/größe", null));
    QuorateClient client = client(ensemble.clientBuilder("ü").namespace("/größe"));
    WorkQueue<String> queue = Quorate.on(client).queue("/wört er", Codec.TEXT).capacity(1);
    queue.put("ä");

    assertThatThrownBy(() -> get(queue.putAsync("ö"))).isInstanceOf(QueueFullException.class);
    assertThat(queue.poll(LONG).value()).isEqualTo("ä");
    queue.put("ö");
  }

  @Test
  void c26_aHundredQueuesOnOneClient_haveNoThreadsOfTheirOwn() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate quorate = Quorate.on(client);
    WorkQueue<String> first = quorate.queue(path + "-first", Codec.TEXT);
    CompletableFuture<Item<String>> alone = first.pollAsync(LONG);
    get(client.syncAsync());
    int before = Thread.activeCount();
    List<CompletableFuture<Item<String>>> waiting = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      waiting.add(quorate.queue(path + i, Codec.TEXT).pollAsync(LONG));
    }
    get(client.syncAsync()); // now all have looked at their queues

    // On a busy machine, delayed callbacks may use a few threads, but not one per object.
    assertThat(Thread.activeCount()).isLessThan(before + 50);
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    waiting.forEach(each -> each.cancel(false));
    alone.cancel(false);
  }
}
