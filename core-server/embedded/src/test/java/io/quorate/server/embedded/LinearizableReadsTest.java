package io.quorate.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: a linearizable read or a sync reflects everything that any client saw before it was called
 * (D7, R29). This holds on every server, even on a deposed leader.
 *
 * <p>Method: three real voters and an observer. Each client connects to only one of them.
 */
@QuorateEnsemble(servers = 3, observers = 1)
class LinearizableReadsTest {
  private static final int ROUNDS = 60;

  private final EmbeddedEnsemble ensemble;

  LinearizableReadsTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  @AfterEach
  void healAll() {
    ensemble.heal();
    ensemble.awaitServing();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(Znode znode) {
    return new String(znode.data(), UTF_8);
  }

  private void assertSeesEveryWrite(int reading, String path) throws InterruptedException {
    QuorateClient writer = ensemble.clientOf(ensemble.followers().get(0), "writer");
    QuorateClient reader = ensemble.clientOf(reading, "reader");
    writer.create(path, bytes("0"));
    for (int i = 1; i <= ROUNDS; i++) {
      writer.set(path, bytes(String.valueOf(i)));
      if (i % 2 == 0) {
        Znode read = reader.get(path, Consistency.LINEARIZABLE);
        assertThat(text(read)).isEqualTo(String.valueOf(i));
      } else {
        reader.sync();
        assertThat(text(reader.get(path))).isEqualTo(String.valueOf(i));
      }
    }
    writer.close();
    reader.close();
  }

  @Test
  void linearizableReadAndSyncAtTheLeader_seeEveryWriteBefore() throws InterruptedException {
    assertSeesEveryWrite(ensemble.leader(), "/leader");
  }

  @Test
  void linearizableReadAndSyncAtAFollower_seeEveryWriteBefore() throws InterruptedException {
    assertSeesEveryWrite(ensemble.followers().get(1), "/follower");
  }

  @Test
  void linearizableReadAndSyncAtAnObserver_seeEveryWriteBefore() throws InterruptedException {
    assertSeesEveryWrite(ensemble.observers().get(0), "/observer");
  }

  /**
   * The isolated leader still believes that it leads. It is asked before and after its replacement.
   */
  @Test
  void deposedLeader_neverAnswersALinearizableReadOrASyncFromItsOldState()
      throws InterruptedException {
    int old = ensemble.leader();
    QuorateClient there = ensemble.clientOf(old, "at the old leader");
    there.create("/a", bytes("old"));
    QuorateClient here = ensemble.clientOf(ensemble.followers().get(0), "at the others");
    assertThat(text(here.get("/a", Consistency.LINEARIZABLE))).isEqualTo("old");

    ensemble.isolate(old);
    List<CompletableFuture<Znode>> reads = new ArrayList<>();
    // Without a quorum it still answers ordinary reads from its own state.
    assertThat(text(there.get("/a"))).isEqualTo("old");
    CompletableFuture<Void> sync = there.syncAsync();
    CompletableFuture<String> afterSync =
        sync.thenCompose(done -> there.getAsync("/a")).thenApply(LinearizableReadsTest::text);
    reads.add(there.getAsync("/a", Consistency.LINEARIZABLE));
    assertThat(ensemble.leader()).isNotEqualTo(old);
    here.set("/a", bytes("new"));
    reads.add(there.getAsync("/a", Consistency.LINEARIZABLE));
    assertThat(reads).noneMatch(CompletableFuture::isDone);
    assertThat(sync).isNotDone();
    ensemble.heal();

    for (CompletableFuture<Znode> read : reads) {
      assertThat(text(there.join(read))).isEqualTo("new");
    }
    assertThat(afterSync).succeedsWithin(20, TimeUnit.SECONDS).isEqualTo("new");
  }
}
