package io.quorate.recipes.lock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.Created;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Participant;
import io.quorate.recipes.lock.internal.RequestNames;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Locks, read-write locks and elections share one queue, and their aliases live as long as their
 * requests. {@code MixedLocksTest} has the other libraries.
 */
@Tag("slow")
class OneQueueTest extends LockTestBase {
  private static final String KAZOO_ALIAS = "zk.__lock__";

  private List<String> all(QuorateClient client) throws InterruptedException {
    client.sync();
    return client.exists(path).isEmpty() ? List.of() : client.children(path).names();
  }

  private Created foreign(QuorateClient client, String prefix) throws InterruptedException {
    CreateOptions options = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL).withParents();
    return client.create(path + "/" + prefix, "them".getBytes(UTF_8), options);
  }

  @Test
  @Tag("smoke")
  void lockAndElection_excludeEachOther() throws InterruptedException {
    Quorate script = recipes("script");
    Grant grant = script.lock(path).acquire(LONG);
    try (LeaderLatch latch = recipes("app").leader(path, "node").start()) {
      await("the participant", () -> !latch.participants().isEmpty());

      assertThat(latch.participants()).extracting(Participant::id).containsExactly("node");
      assertThat(latch.leader()).isEmpty();
      assertThat(latch.depose()).isEmpty();
      assertThatThrownBy(() -> latch.await(Duration.ofMillis(50)))
          .message()
          .containsAnyOf("a lock is held by client 'script'", "could not be read");

      grant.close();
      latch.await(LONG);
      assertThat(script.lock(path).tryAcquire()).isEmpty();
      assertThat(script.lock(path).holder().orElseThrow().clientName()).isEqualTo("node");
    }
  }

  @Test
  void leaderOfAnotherLibrary_isTheLeader_butCannotBeDeposed() throws InterruptedException {
    QuorateClient client = client("a");
    foreign(client, "0af14c1e__lock__");
    LeaderLatch latch = Quorate.on(client).leader(path, "node");

    assertThat(latch.leader().orElseThrow().id()).isEqualTo("them");
    assertThat(latch.depose()).isEmpty();
  }

  @Test
  void unknownSequentialZnode_isWaitedFor_andLoggedOnce() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate quorate = Quorate.on(client);
    Created theirs = foreign(client, "x-72057594037927936-");
    Logger logger =
        (Logger) LoggerFactory.getLogger("io.quorate.recipes.lock.internal.QueueWarnings");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      assertThat(quorate.lock(path).tryAcquire()).isEmpty();
      assertThat(quorate.lock(path).tryAcquire()).isEmpty();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains(path, "unknown library", "may not wait for Quorate's lock");
    assertThat(quorate.lock(path).cached().tryAcquire()).isEmpty();
    assertThat(quorate.readWriteLock(path).readLock().tryAcquire()).isEmpty();
    assertThat(quorate.readWriteLock(path).writeLock().tryAcquire()).isEmpty();
    assertThat(quorate.requests(path).get(0).library()).isEqualTo("unknown");
    client.delete(theirs.path());
    quorate.lock(path).acquire(LONG).close();
  }

  @Test
  void storedSequentialZnodes_areNoQueue() throws InterruptedException {
    QuorateClient client = client("a");
    client.create(
        path + "/i-", null, CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL).withParents());

    assertThat(Quorate.on(client).requests(path)).isEmpty();
  }

  @Test
  void holderWhoseZnodeIsDeleted_removesItsAliases() throws InterruptedException {
    QuorateClient operator = client("operator");
    recipes("a").lock(path).acquire(LONG);

    operator.delete(path + "/lock-0000000000");

    await("no alias", () -> all(operator).isEmpty());
  }

  @Test
  void deletedAlias_isReported_andDoesNotPreventTheRelease() throws InterruptedException {
    QuorateClient operator = client("operator");
    Grant grant = recipes("a").lock(path).lockDelay(Duration.ofHours(1)).acquire(LONG);
    operator.delete(path + "/" + KAZOO_ALIAS + "0000000001");
    Created kazoo = foreign(operator, "0af14c1e__lock__");

    assertThat(Quorate.on(operator).requests(path).get(1).warning()).contains("does not wait");
    grant.close();
    assertThat(all(operator)).singleElement().matches(name -> kazoo.path().endsWith(name));
  }

  @Test
  void waiterWhoseAliasIsDeleted_queuesAgain() throws InterruptedException {
    QuorateClient operator = client("operator");
    Grant first = recipes("a").lock(path).acquire(LONG);
    CompletableFuture<Grant> waiter =
        recipes("b").lock(path).maxHold(Duration.ofHours(1)).acquireAsync(LONG);
    awaitQueued(operator, 2);
    operator.delete(path + "/" + KAZOO_ALIAS + "0000000004");

    first.close();

    assertThat(get(waiter).isHeld()).isTrue();
    await("one request with its aliases", () -> all(operator).size() == 3);
  }

  @Test
  void maxHold_endsTheAliasesToo() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate.on(client).lock(path).maxHold(Duration.ofHours(1)).acquire(LONG);

    assertThat(all(client)).hasSize(3);
    for (String name : all(client)) {
      assertThat(client.get(path + "/" + name).stat().expiresAtMillis()).as(name).isPositive();
    }
  }

  @Test
  void downgrade_keepsALockWaiting_andShowsAReaderToCurator() throws InterruptedException {
    QuorateClient client = client("a");
    WriteGrant writer = Quorate.on(client).readWriteLock(path).writeLock().acquire(LONG);
    // With so many names, the event of the deletion does not carry the queue.
    for (int i = 0; i < 300; i++) {
      var unused = client.createAsync(path + "/note" + i, null, CreateMode.EPHEMERAL);
    }
    QuorateClient other = client("b");
    CompletableFuture<Grant> waiter = Quorate.on(other).lock(path).acquireAsync(LONG);
    awaitQueued(other, 302);

    Grant reader = writer.downgrade();

    assertThat(all(other))
        .contains("zk.__READ__0000000002")
        .doesNotContain("zk.__WRIT__0000000002");
    assertThat(Quorate.on(other).requests(path))
        .map(LockRequest::granted)
        .containsExactly(true, false);
    assertThat(waiter).isNotDone();
    reader.close();
    get(waiter).close();
    assertThat(all(other)).noneMatch(RequestNames::isAlias);
  }
}
