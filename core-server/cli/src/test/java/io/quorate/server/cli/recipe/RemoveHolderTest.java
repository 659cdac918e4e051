package io.quorate.server.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.group.OwnedItem;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Term;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.znode.Subtree;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: {@code delete} removes no holder, and {@code break} removes each kind, even if it hangs.
 */
@Tag("slow")
class RemoveHolderTest {
  private static final Duration TIMEOUT = EmbeddedEnsemble.WAIT_TIMEOUT;

  private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
  private final Quorate ann = Quorate.on(ensemble.client("ann"));
  private final Quorate bob = Quorate.on(ensemble.client("bob"));
  private final CompletableFuture<Boolean> hang = new CompletableFuture<>();

  @AfterEach
  void stop() {
    hang.complete(true);
    ensemble.close();
  }

  private CommandRun run(String... words) {
    return CommandRun.of(ensemble.connectString(), words);
  }

  private void assertRefused(String... words) {
    CommandRun run = run(words);
    assertThat(run.exitCode()).as(String.join(" ", words)).isOne();
    assertThat(run.err()).contains("quorate break");
  }

  private void assertKept(String path, String znode) throws InterruptedException {
    List<String> before = bob.client().children(path).names();
    assertRefused("delete", path + "/" + znode);
    assertRefused("delete", path);
    assertRefused("delete", "-r", "/app");
    assertThat(bob.client().children(path).names()).containsAll(before);
  }

  /** Breaks a grant, and lets the pause pass that a deletion must not shorten. */
  private void breakAndWait(String path, Grant grant) {
    String token = Long.toString(grant.fencingToken());
    assertThat(run("break", path).err()).contains("--token " + token);
    assertThat(run("break", path, "--token", token).out()).contains("at the earliest");
    assertRefused("delete", "-r", "/app");
    ensemble.await("the loss", () -> !grant.isHeld());
    ensemble.advance(ann.client().sessionTimeout().plusSeconds(1));
  }

  @Test
  void lockAndPermit_areKeptWithTheRestOfTheSubtree() throws InterruptedException {
    for (boolean isLock : List.of(true, false)) {
      String path = isLock ? "/app/lock" : "/app/permits";
      try (Grant grant = isLock ? ann.lock(path).acquire() : ann.semaphore(path, 2).acquire()) {
        for (String znode : bob.client().children(path).names()) {
          if (!znode.equals(".kept")) { // it preserves the limit, and belongs to no holder
            assertKept(path, znode);
          }
        }
        // This holder has come after the first check of the command.
        assertThatThrownBy(new Subtree(bob.client(), path)::delete)
            .hasMessageContaining("quorate break");
        assertThat(grant.isHeld()).isTrue();
      }
    }
    assertThat(run("delete", "-r", "/app").exitCode()).isZero();
  }

  @Test
  void znodesWithSimilarNames_areDeleted() throws InterruptedException {
    QuorateClient client = ann.client();
    client.create("/app", null);
    client.create("/app/item-1", null, CreateMode.EPHEMERAL);
    client.create("/app/lock-", null, CreateMode.PERSISTENT_SEQUENTIAL);
    client.create("/app/job-run", null);
    client.create("/app/job-run/log", null);

    assertThat(run("delete", "/app/item-2").err()).contains("/app/item-2").doesNotContain("break");
    assertThat(run("delete", "-r", "/app").err()).contains("deleted 5");
  }

  @Test
  void hangingLeader() throws InterruptedException {
    LeaderLatch old = ann.leader("/app/leader", "ann").onDeposed(term -> hang.join()).start();
    Term term = old.await(TIMEOUT);
    LeaderLatch next = bob.leader("/app/leader", "bob").start();
    next.depose();

    assertRefused("delete", "-r", "/app");
    breakAndWait("/app/leader", term);

    next.await(TIMEOUT);
  }

  @Test
  void hangingOwnerOfAnItem() throws InterruptedException {
    SetPartitioner old = member(ann, "ann").handOver(Duration.ZERO).onGivenUp(item -> hang.join());
    old.setItems(List.of("a"));
    old.start().await(TIMEOUT);
    OwnedItem item = old.owned().iterator().next();
    SetPartitioner next = member(bob, "bob").start();
    next.await(TIMEOUT);

    assertKept("/app/shards", "item-a");
    breakAndWait("/app/shards", item);

    ensemble.await("the next owner", () -> next.owned().size() == 1);
  }

  private static SetPartitioner member(Quorate quorate, String id) {
    return quorate.partitioner("/app/shards", id).rebalanceAfter(Duration.ZERO);
  }

  @Test
  void hangingRunOfAJob() throws InterruptedException {
    CompletableFuture<Grant> first = new CompletableFuture<>();
    CompletableFuture<Grant> second = new CompletableFuture<>();
    job(ann, first);
    ensemble.await("the job", () -> run("job", "run", "/app/job").exitCode() == 0);
    assertThat(first).succeedsWithin(TIMEOUT);
    job(bob, second);
    // The random name of an older runner can end like that of a lock's request.
    bob.client()
        .create("/app/job/runner-abcdef0123456789", Codec.TEXT.encode("3"), CreateMode.EPHEMERAL);

    assertThat(run("who", "/app/job").out()).contains("runs the job /app/job");
    assertKept("/app/job", "job-run");
    breakAndWait("/app/job", first.join());

    assertThat(second).succeedsWithin(TIMEOUT);
  }

  private void job(Quorate quorate, CompletableFuture<Grant> begun) {
    quorate
        .job(
            "/app/job",
            after -> null,
            task -> new Thread(task).start(),
            run -> {
              begun.complete(run);
              hang.join();
            })
        .start();
  }
}
