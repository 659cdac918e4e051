package io.quorate.server.node;

import static io.quorate.server.node.TestClient.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.protocol.message.ServerMessage.Fired;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventContentsTest {
  private static final List<Acl> UNREADABLE =
      List.of(new Acl(Acl.ALL & ~Acl.READ, Identity.ANYONE));

  private TestEnsemble ensemble;
  private TestClient client;

  private void start(Object... settings) {
    ensemble = new TestEnsemble(1, settings);
    ensemble.awaitServing();
    client = TestClient.open(ensemble, ensemble.server(1));
    write(
        TestClient.create("/q", ""), TestClient.create("/q/a", ""), TestClient.create("/q/b", ""));
  }

  private void watch(TestClient watcher, String path, WatchKind kind) {
    long xid = watcher.nextXid();
    watcher.send(new ClientMessage.AddWatch(xid, xid, path, kind));
  }

  /** Returns the events that the transaction causes for the writer. */
  private List<Fired> write(WriteOp... ops) {
    int before = client.all(ServerMessage.Events.class).size();
    client.write(new WriteOp.Multi(List.of(ops)));
    ensemble.settle();
    return client.all(ServerMessage.Events.class).stream()
        .skip(before)
        .flatMap(events -> events.fired().stream())
        .toList();
  }

  @Test
  void events_carryTheStateAfterTheWholeTransaction() {
    start();
    watch(client, "/q", WatchKind.PERSISTENT_RECURSIVE);
    client.read(new ReadOp.Get("/q/a"), 100, false);

    assertThat(write(set("/q/a", "1"), set("/q/a", "2")))
        .hasSize(3)
        .allSatisfy(
            event -> {
              assertThat(event.znode().data()).asString().isEqualTo("2");
              assertThat(event.znode().stat().version()).isEqualTo(2);
            });
  }

  @Test
  void names_goOnlyToPersistentWatchesOfOneZnode() {
    start();
    watch(client, "/q/a", WatchKind.PERSISTENT);
    watch(client, "/q", WatchKind.PERSISTENT_RECURSIVE);
    watch(client, "/q", WatchKind.PERSISTENT);

    assertThat(write(new WriteOp.Delete("/q/a", -1)))
        .extracting(Fired::names)
        .containsExactly(List.of("b"), null, List.of("b"));
  }

  @Test
  void contents_needThePermissionToReadThem() {
    start();
    watch(client, "/q/a", WatchKind.PERSISTENT);

    assertBare(write(set("/q/a", "secret"), new WriteOp.SetAcl("/q/a", UNREADABLE, -1)));

    watch(client, "/q/b", WatchKind.PERSISTENT);
    write(new WriteOp.SetAcl("/q", UNREADABLE, -1));
    assertBare(write(new WriteOp.Delete("/q/b", -1)));
  }

  @Test
  void largeData_andManyNames_areLeftOut() {
    start();
    write(
        IntStream.range(0, 256)
            .mapToObj(i -> TestClient.create("/q/" + i, ""))
            .toArray(WriteOp[]::new));
    watch(client, "/q/a", WatchKind.PERSISTENT);

    assertBare(write(set("/q/a", "x".repeat(16 << 10))));
    assertBare(write(new WriteOp.Delete("/q/a", -1)));
  }

  @Test
  void names_doNotDependOnTheDataOfTheirParent() {
    start();
    write(set("/q", "x".repeat(16 << 10)));
    watch(client, "/q/a", WatchKind.PERSISTENT);
    watch(client, "/q", WatchKind.PERSISTENT);

    assertThat(write(new WriteOp.Delete("/q/a", -1)))
        .extracting(Fired::names)
        .containsExactly(List.of("b"), List.of("b"));
  }

  @Test
  void names_areCompleteOrLeftOut_alsoBesideTheBuiltInZnode() {
    start();
    write(
        IntStream.range(0, 253)
            .mapToObj(i -> TestClient.create("/" + i, ""))
            .toArray(WriteOp[]::new));
    watch(client, "/", WatchKind.PERSISTENT);

    assertThat(write(TestClient.create("/x", "")).get(0).names()).hasSize(256);
    assertThat(write(TestClient.create("/y", "")).get(0).names()).isNull();
  }

  @Test
  void manyWatches_doNotMultiplyTheDataBeyondTheLimitOfAMessage() {
    start();
    for (int i = 0; i < 100; i++) {
      watch(client, "/q/a", WatchKind.PERSISTENT);
    }

    List<Fired> events = write(set("/q/a", "x".repeat(15_000)));

    assertThat(events).hasSize(100).anyMatch(event -> event.znode() != null);
    assertThat(NativeCodec.encode(new ServerMessage.Events(1, events)).length).isLessThan(150_000);
  }

  @Test
  void manyConnections_shareAPartOfTheMemoryBudget() {
    start("limits.memory.budget", 16 << 20);
    List<TestClient> watchers =
        Stream.generate(() -> TestClient.open(ensemble, ensemble.server(1))).limit(100).toList();
    watchers.forEach(watcher -> watch(watcher, "/q/a", WatchKind.PERSISTENT));

    write(set("/q/a", "x".repeat(15_000)));

    assertThat(
            watchers.stream()
                .map(each -> each.only(ServerMessage.Events.class).fired().get(0))
                .filter(event -> event.znode() != null)
                .count())
        .isBetween(1L, (1L << 20) / 15_000 + 1);
  }

  @Test
  void manyConnections_shareALimitedNumberOfNames() {
    start("limits.memory.budget", 1 << 30);
    write(
        IntStream.range(0, 250)
            .mapToObj(i -> TestClient.create("/q/" + i, ""))
            .toArray(WriteOp[]::new));
    List<TestClient> watchers =
        Stream.generate(() -> TestClient.open(ensemble, ensemble.server(1))).limit(300).toList();
    watchers.forEach(watcher -> watch(watcher, "/q", WatchKind.PERSISTENT));

    write(TestClient.create("/q/c", ""));
    write(TestClient.create("/q/d", ""));

    assertThat(
            watchers.stream()
                .map(each -> each.all(ServerMessage.Events.class).get(1).fired().get(0).names())
                .mapToInt(names -> names == null ? 0 : names.size())
                .sum())
        .isBetween(65_000, 65_536);
  }

  @Test
  void withAuditedReads_eventsCarryNothing(@TempDir Path directory) {
    start("audit.file", directory.resolve("audit.log"), "audit.reads", "on");
    watch(client, "/q/a", WatchKind.PERSISTENT);

    assertBare(write(set("/q/a", "1")));
  }

  private static void assertBare(List<Fired> events) {
    assertThat(events)
        .singleElement()
        .matches(event -> event.znode() == null && event.names() == null);
  }
}
