package io.quorate.recipes.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.NoChildrenForEphemeralsException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.server.faults.FaultProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Goal: the znode exists with the user's data for as long as the user wants it. */
class PersistentNodeTest extends EnsembleFixture {

  private PersistentNode<String> keep(QuorateClient client, String value)
      throws InterruptedException {
    PersistentNode<String> node =
        Quorate.on(client).persistentNode(path, Codec.TEXT, value).start();
    node.await(LONG);
    return node;
  }

  /** Reads the current znode from the ensemble. */
  private Znode znode(QuorateClient reader) {
    return get(reader.syncAsync().thenCompose(synced -> reader.getAsync(path)));
  }

  private static String text(Znode znode) {
    byte[] data = znode.data();
    return data == null ? "" : new String(data, UTF_8);
  }

  @Test
  void value_isTheUsersAlone_andChangesInPlace() throws InterruptedException {
    QuorateClient client = client("a");
    PersistentNode<String> node = keep(client, "1");
    Znode first = znode(client);

    get(node.setAsync("2"));
    get(node.updateAsync(value -> value + "3"));

    Znode last = znode(client);
    assertThat(text(first)).isEqualTo("1");
    assertThat(text(last)).isEqualTo("23");
    assertThat(node.get()).isEqualTo("23");
    assertThat(last.stat().czxid()).isEqualTo(first.stat().czxid());
    node.close();
    assertThat(get(client.existsAsync(path))).isEmpty();
    assertThatThrownBy(() -> get(node.setAsync("4"))).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void deletedByAnOperator_orLostWithItsSession_isMadeAgainWithTheNewestValue()
      throws InterruptedException {
    QuorateClient client = client("a");
    QuorateClient operator = client("operator");
    PersistentNode<String> node = keep(client, "1");
    get(node.setAsync("2"));
    long first = znode(operator).stat().czxid();

    operator.delete(path);
    await("another incarnation", () -> isThere(operator, first));
    assertThat(text(znode(operator))).isEqualTo("2");

    long second = znode(operator).stat().czxid();
    ensemble.expireSession(client);
    CompletableFuture<Void> third = node.setAsync("3");
    await("the next session's", () -> isThere(operator, second));
    get(third);
    assertThat(text(znode(operator))).isEqualTo("3");
  }

  private boolean isThere(QuorateClient reader, long butNot) {
    return get(reader.syncAsync().thenCompose(synced -> reader.existsAsync(path)))
        .filter(stat -> stat.czxid() != butNot)
        .isPresent();
  }

  @Test
  void twoAtOnePath_theSecondWaitsVisibly_andFollowsTheFirst() throws InterruptedException {
    QuorateClient reader = client("reader");
    PersistentNode<String> first = keep(client("a"), "a");
    PersistentNode<String> second =
        Quorate.on(client("b")).persistentNode(path, Codec.TEXT, "b").start();
    await("it to wait", () -> second.problem().isPresent());

    assertThat(second.problem().orElseThrow())
        .isInstanceOfSatisfying(
            ZnodeTakenException.class,
            e -> assertThat(e.ownerSession()).isEqualTo(znode(reader).stat().ephemeralOwner()));
    assertThat(second.isPresent()).isFalse();
    assertThatThrownBy(() -> second.await(Duration.ofMillis(1)))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining(path + " belongs to session");
    assertThat(text(znode(reader))).isEqualTo("a");

    first.close();
    second.await(LONG);
    assertThat(text(znode(reader))).isEqualTo("b");
  }

  @Test
  void cutOffUntilItsSessionIsLost_isThereInTheNextOne_whetherTheOldZnodeWasMissedOrNot()
      throws InterruptedException, IOException {
    QuorateClient reader = client("reader");
    try (FaultProxy proxy = new FaultProxy(ensemble.connectString(ensemble.leader()))) {
      QuorateClient client =
          kept(
              QuorateClient.builder(proxy.address())
                  .clientName("a")
                  .sessionTimeout(SESSION)
                  .build());
      PersistentNode<String> node = keep(client, "1");
      long before = client.sessionId();
      // The client notices the loss a tenth of the timeout before the ensemble does.
      Subscription losses = client.onSessionLost(loss -> proxy.heal());

      proxy.blackhole();

      await("the next session", () -> client.sessionId() != before && node.isPresent());
      assertThat(znode(reader).stat().ephemeralOwner()).isEqualTo(client.sessionId());
      assertThat(text(znode(reader))).isEqualTo("1");
      losses.close();
      node.close();
    }
  }

  @Test
  void belowAnEphemeral_itSaysWhy_andGoesOnTrying() throws InterruptedException {
    QuorateClient client = client("a");
    String parent = path.substring(0, path.lastIndexOf('/'));
    client.create(parent, null, CreateMode.EPHEMERAL);
    PersistentNode<String> node = Quorate.on(client).persistentNode(path, Codec.TEXT, "x").start();

    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    node.onProblem(problems::add);

    QuorateException problem = take(problems);
    assertThat(problem).isInstanceOf(NoChildrenForEphemeralsException.class);
    assertThat(node.problem()).contains(problem);
    assertThatThrownBy(() -> node.await(Duration.ofMillis(1)))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining(problem.getMessage());
    client.delete(parent);
    node.await(LONG);
    assertThat(node.problem()).isEmpty();
  }

  @Test
  void afterStartsClosesAndLosses_everybodySeesTheRunningNodes() throws InterruptedException {
    SplittableRandom dice = new SplittableRandom(3);
    List<QuorateClient> clients = List.of(client("a"), client("b"), client("c"));
    List<TreeCache> caches = new ArrayList<>();
    for (QuorateClient client : clients) {
      TreeCache cache = Quorate.on(client).treeCache(path).start();
      cache.await(LONG);
      caches.add(cache);
    }
    TreeMap<String, PersistentNode<String>> running = new TreeMap<>();
    for (int i = 0; i < 300; i++) {
      String name = "m" + dice.nextInt(12);
      PersistentNode<String> node = running.get(name);
      if (node == null) {
        Quorate quorate = Quorate.on(clients.get(dice.nextInt(3)));
        running.put(name, quorate.persistentNode(path + "/" + name, Codec.TEXT, "" + i).start());
      } else if (dice.nextInt(3) == 0) {
        var unused = node.setAsync("" + i);
      } else {
        running.remove(name);
        var unused = node.closeAsync();
      }
      if (i % 100 == 50) {
        ensemble.expireSession(clients.get(dice.nextInt(3)));
      }
    }

    for (TreeCache cache : caches) {
      await("the same names", () -> cache.children(path).equals(List.copyOf(running.keySet())));
      for (PersistentNode<String> node : running.values()) {
        await(
            "the newest value of " + node,
            () -> cache.get(node.path()).filter(it -> text(it).equals(node.get())).isPresent());
      }
    }
  }

  @Test
  void whatCanNotBe_isRefusedAtTheCall() {
    Quorate quorate = Quorate.on(client("a"));

    assertThatThrownBy(() -> quorate.persistentNode("/", Codec.TEXT, "").start())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("the root can't be a persistent node");
    assertThatThrownBy(
            () -> quorate.persistentNode("/a", Codec.BYTES, new byte[(1 << 20) + 1]).start())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("1048576")
        .hasMessageContaining("1048577");
  }
}
