package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.server.faults.FaultProxy;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the requests on the paths where users wait. */
@Tag("slow")
class RequestCountsTest extends EnsembleFixture {
  private final AtomicInteger names = new AtomicInteger();
  private FaultProxy proxy;
  private QuorateClient client;
  private Quorate counted;

  @BeforeEach
  void connect() throws IOException {
    proxy = new FaultProxy(ensemble.connectString(ensemble.followers().get(0)));
    client = client(QuorateClient.builder(proxy.address()).clientName("counted"));
    counted = Quorate.on(client);
  }

  @AfterEach
  void disconnect() throws IOException {
    closeClients();
    proxy.close();
  }

  private interface Use {
    void at(String path) throws Exception;
  }

  /** Uses a path whose three last parents are missing. */
  private void assertWrites(long expected, Use use) throws Exception {
    assertMeasured(
        expected,
        () -> {
          long before = proxy.writes();
          use.at(path + names.incrementAndGet() + "/a/b/c");
          return proxy.writes() - before;
        });
  }

  @Test
  void newName_costsNoWriteForItsParents() throws Exception {
    assertWrites(2, at -> counted.lock(at).acquire(LONG).close());
    assertWrites(2, at -> counted.readWriteLock(at).readLock().acquire(LONG).close());
    assertWrites(2, at -> counted.readWriteLock(at).writeLock().acquire(LONG).close());
    assertWrites(1, at -> counted.persistentNode(at, Codec.TEXT, "a").start().await(LONG));
    assertWrites(1, at -> counted.atomicLong(at).incrementAndGet());
    assertWrites(1, at -> counted.config(at, Codec.TEXT).set("a"));
    assertWrites(1, at -> counted.configTree(at).update(Map.of("folder/key", "a")));
  }

  @Test
  void newSemaphore_costsOneMoreWrite_forItsLimit() throws Exception {
    assertWrites(3, at -> counted.semaphore(at, 2).acquire(LONG).close());
  }

  @Test
  void parentsThatTheEnsembleDoesNotCreate_areCreatedOneByOne() throws Exception {
    String deep = "/a".repeat(20);

    counted.lock(path + "1" + deep).acquire(LONG).close();
    counted.semaphore(path + "2" + deep, 2).acquire(LONG).close();
    counted.persistentNode(path + "3" + deep, Codec.TEXT, "a").start().await(LONG);
    counted.config(path + "4" + deep, Codec.TEXT).history(2).set("a");
    counted.configTree(path + "5" + deep).update(Map.of("key", "a"));

    assertThat(client.get(path + "5" + deep + "/key").data()).asString().isEqualTo("a");
  }

  @Test
  void deletedNamespace_doesNotComeBackAsAContainer() throws Exception {
    QuorateClient inside = client(ensemble.clientBuilder("inside").namespace(path));
    client.delete(path);

    assertThatThrownBy(() -> inside.create("/a/b", null, CreateOptions.DEFAULT.withParents()))
        .isInstanceOf(NoNodeException.class);
  }
}
