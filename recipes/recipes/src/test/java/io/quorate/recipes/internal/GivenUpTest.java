package io.quorate.recipes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.DistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: a caller that stops waiting leaves nothing behind, in every recipe and for every way of
 * stopping. Method: real clients request something that another client holds. At the end, the
 * caller's session must have no ephemeral znode.
 */
class GivenUpTest extends EnsembleFixture {
  /** Longer than any test waits, so that no request ends by itself. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final Map<String, BiFunction<Quorate, String, CompletableFuture<?>>> REQUESTS =
      Map.of(
          "lock", (quorate, path) -> quorate.lock(path).acquireAsync(TIMEOUT),
          "two locks",
              (quorate, path) -> quorate.lockAll("/a-free-one" + path, path).acquireAsync(TIMEOUT),
          "read lock",
              (quorate, path) -> quorate.readWriteLock(path).readLock().acquireAsync(TIMEOUT),
          "write lock",
              (quorate, path) -> quorate.readWriteLock(path).writeLock().acquireAsync(TIMEOUT),
          "permits", (quorate, path) -> quorate.semaphore(path, 2).acquireAsync(TIMEOUT),
          "double barrier", (quorate, path) -> quorate.doubleBarrier(path, 2).enterAsync(TIMEOUT));

  private static final Map<String, Consumer<CompletableFuture<?>>> WAYS =
      Map.of(
          "cancel", future -> future.cancel(false),
          "orTimeout", future -> future.completeExceptionally(new TimeoutException()),
          "completeOnTimeout", future -> future.complete(null));

  @AfterEach
  void forgetInterrupt() {
    boolean unused = Thread.interrupted();
  }

  @Test
  void requestThatItsCallerEnds_isWithdrawn() throws Exception {
    Quorate other = Quorate.on(client("other"));
    QuorateClient caller = client("caller");
    for (String what : REQUESTS.keySet()) {
      for (String way : WAYS.keySet()) {
        String place = path + "/" + what.replace(' ', '-') + "/" + way;
        hold(other, what, place);
        CompletableFuture<?> request = REQUESTS.get(what).apply(Quorate.on(caller), place);
        int places = what.equals("two locks") ? 2 : 1;
        await(
            what + " to be waited for", () -> withoutAliases(caller.ephemerals()).size() == places);

        WAYS.get(way).accept(request);

        await(
            "nothing to be left of " + what + " after " + way, () -> caller.ephemerals().isEmpty());
      }
    }
  }

  /** Lets another client hold the requested resource. A barrier needs no other client. */
  private static void hold(Quorate other, String what, String place) throws InterruptedException {
    switch (what) {
      case "lock", "two locks" -> other.lock(place).acquire(LONG);
      case "read lock", "write lock" -> other.readWriteLock(place).writeLock().acquire(LONG);
      case "permits" -> other.semaphore(place, 2).withPermits(2).acquire(LONG);
      default -> assertThat(what).isEqualTo("double barrier");
    }
  }

  /** The servers can be faster than the caller. Then it has a grant, which it must close. */
  @Test
  void requestThatItsCallerEndsAtOnce_isWithdrawn() throws Exception {
    QuorateClient caller = client("caller");
    for (String what : REQUESTS.keySet()) {
      for (String way : WAYS.keySet()) {
        String place = path + "/" + what.replace(' ', '-') + "/" + way;
        CompletableFuture<?> request = REQUESTS.get(what).apply(Quorate.on(caller), place);
        WAYS.get(way).accept(request);
        if (!request.isCompletedExceptionally() && request.join() instanceof AutoCloseable grant) {
          grant.close();
        }
      }
    }

    await("nothing to be left of them", () -> caller.ephemerals().isEmpty());
  }

  @Test
  void asynchronousWork_runsUnderTheLock_whichIsFreeAfterwards() throws Exception {
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path);
    CompletableFuture<String> work = new CompletableFuture<>();

    CompletableFuture<String> result = lock.callAsync(TIMEOUT, grant -> work);
    await("the lock to be held", () -> withoutAliases(client.ephemerals()).size() == 1);
    assertThat(lock.tryAcquire()).isEmpty();
    work.complete("done");

    assertThat(get(result)).isEqualTo("done");
    assertThat(lock.tryAcquire()).isPresent();
  }

  @Test
  void asynchronousWorkThatFails_releasesTheLock() throws Exception {
    DistributedLock lock = Quorate.on(client("a")).lock(path);

    CompletableFuture<?> failed =
        lock.callAsync(
            TIMEOUT, grant -> CompletableFuture.failedFuture(new ArithmeticException("no")));
    assertThatThrownBy(() -> get(failed)).isInstanceOf(ArithmeticException.class);
    CompletableFuture<?> thrown =
        lock.callAsync(
            TIMEOUT,
            grant -> {
              throw new ArithmeticException("no");
            });
    assertThatThrownBy(() -> get(thrown)).isInstanceOf(ArithmeticException.class);

    assertThat(lock.tryAcquire()).isPresent();
  }

  @Test
  void asynchronousWorkWhoseCallerGaveUp_neverBegins() throws Exception {
    QuorateClient holder = client("holder");
    QuorateClient caller = client("caller");
    Grant held = Quorate.on(holder).lock(path).acquire(LONG);
    AtomicBoolean begun = new AtomicBoolean();
    CompletableFuture<String> result =
        Quorate.on(caller)
            .lock(path)
            .callAsync(
                TIMEOUT,
                grant -> {
                  begun.set(true);
                  return CompletableFuture.completedFuture("done");
                });
    await("the request to wait", () -> withoutAliases(caller.ephemerals()).size() == 1);

    result.completeExceptionally(new TimeoutException());

    await("nothing to be left of it", () -> caller.ephemerals().isEmpty());
    held.close();
    assertThat(Quorate.on(holder).lock(path).tryAcquire()).isPresent();
    assertThat(begun).isFalse();
  }

  @Test
  void asynchronousWorkThatLostItsLock_saysSo() throws Exception {
    QuorateClient client = client("a");
    CompletableFuture<String> work = new CompletableFuture<>();
    BlockingQueue<Grant> grants = new LinkedBlockingQueue<>();
    CompletableFuture<String> result =
        Quorate.on(client)
            .lock(path)
            .callAsync(
                TIMEOUT,
                grant -> {
                  grants.add(grant);
                  return work;
                });
    Grant grant = take(grants);

    ensemble.expireSession(client);
    await("the loss", () -> !grant.isHeld());
    work.complete("done");

    assertThatThrownBy(() -> get(result)).isInstanceOf(GrantLostException.class);
  }

  @Test
  void interruptThatComesAfterTheGrant_leavesTheGrantToTheCaller() throws InterruptedException {
    QuorateClient client = client("a");
    CompletableFuture<String> grantedInThatInstant =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterruptIfRunning) {
            complete("granted");
            return super.cancel(mayInterruptIfRunning);
          }
        };

    Thread.currentThread().interrupt();
    String answer = Waits.forAnswer(client, "a grant", () -> grantedInThatInstant);

    assertThat(answer).isEqualTo("granted");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void interruptWhileWaiting_isThrown() {
    QuorateClient client = client("a");
    CompletableFuture<String> request = new CompletableFuture<>();

    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> Waits.forAnswer(client, "a grant", () -> request))
        .isInstanceOf(InterruptedException.class);
    assertThat(request).isCancelled();
  }

  @Test
  void failureThatSeveralWaitFor_keepsItsStack() {
    QuorateClient client = client("a");
    WaitTimeoutException shared = new WaitTimeoutException("too late");
    StackTraceElement[] origin = {new StackTraceElement("Origin", "method", "Origin.java", 1)};
    shared.setStackTrace(origin);

    assertThatThrownBy(
            () -> Waits.forAnswer(client, "it", () -> CompletableFuture.failedFuture(shared)))
        .isInstanceOfSatisfying(
            WaitTimeoutException.class,
            thrown -> assertThat(thrown.getStackTrace()).isNotEqualTo(origin));
    assertThat(shared.getStackTrace()).isEqualTo(origin);
  }

  @Test
  void lockOfTheJdk_ignoresInterruptsAndKeepsItsPlace() throws Exception {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    Grant held = Quorate.on(holder).lock(path).acquire(LONG);
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              Quorate.on(waiter).lock(path).asLock().lock();
              interrupted.complete(Thread.interrupted());
            });
    thread.start();
    await("the waiter to queue", () -> withoutAliases(waiter.ephemerals()).size() == 1);
    List<String> place = waiter.ephemerals();

    thread.interrupt();
    // Wait until the requests that the interrupt caused have been sent.
    await("the interrupt to arrive", () -> !thread.isInterrupted() || !thread.isAlive());
    held.close();

    assertThat(get(interrupted)).isTrue();
    assertThat(waiter.ephemerals()).isEqualTo(place);
  }

  @Test
  void freeLock_isNeverRefusedToAnInterruptedThread() throws InterruptedException {
    QuorateClient client = client("a");

    for (int round = 0; round < 20; round++) {
      Thread.currentThread().interrupt();
      boolean locked = Quorate.on(client).lock(path + round).asLock().tryLock();

      assertThat(locked).isTrue();
      assertThat(Thread.interrupted()).isTrue();
    }
  }
}
