package io.quorate.recipes.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A caller that ends a future of a request leaves nothing locked at the servers. */
class DerivedFuturesTest extends LockTestBase {
  @Test
  void endOfADerivedFuture_withdrawsTheRequest() throws Exception {
    QuorateClient client = client("caller");
    DistributedLock lock = Quorate.on(client).lock(path);
    recipes("holder").lock(path).acquire(LONG);
    List<Function<CompletableFuture<?>, CompletableFuture<?>>> chains =
        List.of(
            it -> it.thenApply(grant -> 1),
            it -> it.thenComposeAsync(grant -> completedFuture(1)).thenAccept(one -> {}),
            it -> it.toCompletableFuture().whenComplete((grant, failure) -> {}));
    List<Consumer<CompletableFuture<?>>> ends =
        List.of(
            it -> it.cancel(true),
            it -> it.complete(null),
            it -> assertThat(it.orTimeout(1, TimeUnit.NANOSECONDS)).isSameAs(it),
            it -> assertThat(it.completeOnTimeout(null, 1, TimeUnit.NANOSECONDS)).isSameAs(it));
    boolean tries = false;
    for (var chain : chains) {
      for (var end : ends) {
        tries = !tries;
        CompletableFuture<?> last =
            chain.apply(tries ? lock.tryAcquireAsync(LONG) : lock.acquireAsync());
        awaitQueued(client, 2);
        end.accept(last);
        awaitQueued(client, 1);
      }
    }
  }

  @Test
  void stageThatEndsBeforeItsExecutorRuns_releasesAllLocks() throws Exception {
    QuorateClient client = client("caller");
    BlockingQueue<Runnable> executor = new LinkedBlockingQueue<>();
    List<MultiGrant> received = new ArrayList<>();
    CompletableFuture<String> last =
        Quorate.on(client)
            .lockAll(path, path + "-2")
            .acquireAsync()
            .thenAcceptAsync(received::add, executor::add)
            .thenApply(done -> "done");
    Runnable task = take(executor);

    last.cancel(true);
    task.run();

    assertThat(received).isEmpty();
    recipes("next").lockAll(path, path + "-2").acquire(LONG).close();
  }

  @Test
  void close_freesAGrantThatNobodyHasReceived() throws Exception {
    Quorate caller = Quorate.connect(ensemble.connectString());
    CompletableFuture<Grant> forgotten = caller.lock(path).acquireAsync();
    await("the grant", forgotten::isDone);

    caller.close();

    assertThat(caller.client().state()).isEqualTo(ConnectionState.LOST);
    recipes("next").lock(path).acquire(LONG).close();
    assertThatThrownBy(() -> get(CompletableFuture.allOf(forgotten)))
        .isInstanceOf(ClientClosedException.class);
    assertThatThrownBy(forgotten::join).hasCauseInstanceOf(ClientClosedException.class);
  }

  @Test
  void grantThatAnyOfHasPassedOn_isNotReleased() throws Exception {
    CompletableFuture<Grant> request = recipes("caller").lock(path).acquireAsync();
    await("the grant", request::isDone);

    try (Grant grant = (Grant) get(CompletableFuture.anyOf(request, new CompletableFuture<>()))) {
      assertThat(request.cancel(true)).isFalse();
      assertThat(grant.isHeld()).isTrue();
    }
  }

  @Test
  void tryRun_skipsTheWorkOnlyIfTheLockIsBusy() throws Exception {
    DistributedLock lock = recipes("caller").lock(path);
    List<Grant> runs = new ArrayList<>();

    assertThat(
            lock.tryRun(LONG, held -> assertThat(lock.tryRun(Duration.ZERO, runs::add)).isFalse()))
        .isTrue();
    assertThat(runs).isEmpty();
    assertThat(lock.tryRun(LONG, runs::add)).isTrue();
    assertThat(runs).singleElement().matches(grant -> !grant.isHeld());
  }
}
