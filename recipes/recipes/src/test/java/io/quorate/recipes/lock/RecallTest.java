package io.quorate.recipes.lock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.lock.internal.LockQueue;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/**
 * Goal: L15, a holder that is asked to release is notified once, and nothing else changes. Method:
 * as in {@link LockTrapsTest}.
 */
class RecallTest extends LockTestBase {

  private String dataOf(QuorateClient client, String name) throws InterruptedException {
    byte[] data = client.get(ZnodePath.child(path, name)).data();
    return data == null ? "" : new String(data, UTF_8);
  }

  @Test
  void l15_holder_hearsOnceHoweverOftenAsked_andKeepsLockAndData() throws InterruptedException {
    QuorateClient admin = client("admin");
    QuorateClient asker = client("asker");
    DistributedLock asked = Quorate.on(asker).lock(path);
    assertThat(asked.recall()).as("nobody holds it").isEmpty();
    Grant grant = recipes("holder").lock(path).acquire(LONG);
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    BlockingQueue<GrantLoss> lost = new LinkedBlockingQueue<>();
    grant.onRecall(() -> heard.add("early")).onLost(lost::add);

    asker.sync(); // the two clients may use different servers
    List<LockHolder> who = asked.recall();

    assertThat(take(heard)).isEqualTo("early");
    assertThat(who).extracting(LockHolder::clientName).containsExactly("holder");
    assertThat(who).extracting(LockHolder::fencingToken).containsExactly(grant.fencingToken());
    asked.recall();
    grant.onRecall(() -> heard.add("late"));
    assertThat(take(heard)).isEqualTo("late");
    assertThat(grant.isHeld()).isTrue();
    assertThat(dataOf(admin, names(admin).get(0))).isEqualTo("holder");
    // Events arrive in order. Once this later event is here, a second notification would have
    // arrived too.
    admin.delete(ZnodePath.child(path, names(admin).get(0)));
    assertThat(take(lost).cause()).isEqualTo(GrantLoss.Cause.ZNODE_DELETED);
    assertThat(heard).isEmpty();
  }

  @Test
  void readersAreAskedTogether_andAWriterCanAnswerByADowngrade() throws InterruptedException {
    QuorateClient asker = client("asker");
    DistributedReadWriteLock asked = Quorate.on(asker).readWriteLock(path);
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    Grant one = recipes("one").readWriteLock(path).readLock().acquire(LONG);
    Grant two = recipes("two").readWriteLock(path).readLock().acquire(LONG);
    CompletableFuture<WriteGrant> writing =
        recipes("writer").readWriteLock(path).writeLock().acquireAsync(LONG);
    awaitQueued(asker, 3);

    assertThat(asked.recall()).extracting(LockHolder::clientName).containsExactly("one", "two");

    one.onRecall(() -> heard.add("one"));
    two.onRecall(() -> heard.add("two"));
    assertThat(List.of(take(heard), take(heard))).containsExactlyInAnyOrder("one", "two");
    one.close();
    two.close();
    WriteGrant writer = get(writing);
    writer.onRecall(() -> heard.add("writer"));
    asker.sync(); // the two clients may use different servers
    assertThat(asked.recall()).extracting(LockHolder::clientName).containsExactly("writer");
    assertThat(take(heard)).isEqualTo("writer");
    try (Grant reader = writer.downgrade();
        Grant other = asked.readLock().acquire(LONG)) {
      assertThat(reader.isHeld()).isTrue();
      assertThat(other.isHeld()).isTrue();
    }
  }

  @Test
  void permits_hearOnlyWhenAsked_alsoThoseThatWereWaitedFor() throws InterruptedException {
    QuorateClient client = client("second");
    QuorateClient asker = client("asker");
    DistributedSemaphore asked = Quorate.on(asker).semaphore(path, 2);
    assertThat(asked.recall()).as("no such znode yet").isEmpty();
    Grant first = recipes("first").semaphore(path, 2).withPermits(2).acquire(LONG);
    CompletableFuture<Grant> waiting = Quorate.on(client).semaphore(path, 2).acquireAsync(LONG);
    awaitQueued(client, 2);
    first.close();
    AtomicBoolean mayHear = new AtomicBoolean();
    BlockingQueue<Boolean> heard = new LinkedBlockingQueue<>();
    // The holder wrote its own znode when it got the grant, and its watch reported that write.
    Grant second = get(waiting);
    second.onRecall(() -> heard.add(mayHear.get()));
    for (int i = 0; i < 3; i++) {
      get(client.syncAsync());
    }

    asker.sync(); // the two clients may use different servers
    mayHear.set(true);
    assertThat(asked.recall()).extracting(LockHolder::clientName).containsExactly("second");

    assertThat(take(heard)).isTrue();
    second.close();
  }

  @Test
  void placesThatMayBeOut_areThoseWithinTheLimit() {
    LockQueue queue =
        LockQueue.of(
            List.of("permits-2-0000000001", "permits-1-0000000002", "permits-1-0000000003"));

    assertThat(queue.withLimit(4).holders()).hasSize(3);
    assertThat(queue.withLimit(3).holders()).hasSize(2);
    assertThat(queue.withLimit(1).holders()).isEmpty();
  }

  @Test
  void whoMayNotWriteThePlace_mayNotAsk() throws InterruptedException {
    QuorateClient holder = client("holder");
    try (Grant grant = Quorate.on(holder).lock(path).acquire(LONG)) {
      String place = ZnodePath.child(path, names(holder).get(0));
      holder.setAcl(place, List.of(new Acl(Acl.READ, Identity.ANYONE)));

      assertThatThrownBy(() -> recipes("asker").lock(path).recall())
          .isInstanceOf(NoAuthException.class);
      assertThat(grant.isHeld()).isTrue();
    }
  }
}
