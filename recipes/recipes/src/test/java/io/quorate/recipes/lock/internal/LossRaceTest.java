package io.quorate.recipes.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLoss;
import io.quorate.client.internal.ClientSpi;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.FakeClient;
import io.quorate.recipes.internal.RecipeMeters;
import java.lang.reflect.InvocationHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests a session that ends after a recipe has last checked it, but before the recipe receives the
 * loss.
 */
class LossRaceTest extends EnsembleFixture {
  /** Returns a client that runs an action once, before the given method. */
  private static QuorateClient before(QuorateClient client, String method, Runnable happens) {
    AtomicBoolean happened = new AtomicBoolean();
    return wrapped(
        client,
        (name, result) -> result,
        name -> {
          if (name.equals(method) && happened.compareAndSet(false, true)) {
            happens.run();
          }
        });
  }

  private interface Answer {
    Object of(String method, Object result);
  }

  private interface Ahead {
    void of(String method);
  }

  private static QuorateClient wrapped(QuorateClient client, Answer answer, Ahead ahead) {
    return FakeClient.of(forwarding(client, answer, ahead));
  }

  /** Passes calls on to a client or its SPI, and wraps the views that they return. */
  private static InvocationHandler forwarding(Object target, Answer answer, Ahead ahead) {
    return (self, method, arguments) -> {
      ahead.of(method.getName());
      Object result = FakeClient.call(target, method, arguments);
      if (result instanceof ClientSpi spi) {
        return FakeClient.spi(forwarding(spi, answer, ahead));
      }
      return result instanceof QuorateClient other
          ? wrapped(other, answer, ahead)
          : answer.of(method.getName(), result);
    };
  }

  /** Ends the session and waits until all listeners have been notified. */
  private void endSession(QuorateClient client) {
    BlockingQueue<SessionLoss> losses = new LinkedBlockingQueue<>();
    client.onSessionLost(losses::add);
    ensemble.expireSession(client.sessionId());
    try {
      take(losses);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void sessionEndsBeforeAGrantListens_theLossIsTold() throws Exception {
    QuorateClient client = client("holder");
    var created = get(client.createAsync("/race", null, CreateMode.EPHEMERAL));
    Ephemeral own = Ephemeral.of(created);
    QuorateClient late = before(client, "onSessionLost", () -> endSession(client));
    ZnodeGrant grant =
        new ZnodeGrant(
            late,
            own.path(),
            own,
            null,
            List.of(),
            new RecipeMeters(client.spi().meters(), "test"));
    grant.begin();

    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    grant.onLost(losses::add);
    assertThat(take(losses).cause()).isEqualTo(GrantLoss.Cause.SESSION_LOST);
    assertThat(grant.isHeld()).isFalse();
  }

  @Test
  void znodeIsDeletedAtTheEndOfTheLongestHold_beforeTheTimerRuns_theHoldHasExpired()
      throws Exception {
    QuorateClient client = client("holder");
    var created = get(client.createAsync("/held", null, CreateMode.EPHEMERAL));
    Ephemeral own = Ephemeral.of(created);
    AtomicLong now = new AtomicLong(client.spi().nanoTime());
    Deadline holdUntil = Deadline.after(Duration.ofDays(1), now::get);
    RecipeMeters meters = new RecipeMeters(client.spi().meters(), "test");
    ZnodeGrant grant = new ZnodeGrant(client, own.path(), own, holdUntil, List.of(), meters);
    grant.begin();
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    grant.onLost(losses::add);

    now.addAndGet(Duration.ofDays(1).toNanos());
    get(client.deleteAsync(own.path()));

    assertThat(take(losses).cause()).isEqualTo(GrantLoss.Cause.HOLD_EXPIRED);
  }

  @Test
  void answerComesAfterItsSessionsEnd_theWishQueuesAgain() throws Exception {
    QuorateClient client = client("late");
    get(client.createAsync("/late", null));
    AtomicBoolean first = new AtomicBoolean(true);
    CompletableFuture<Void> told = new CompletableFuture<>();
    QuorateClient late =
        wrapped(
            client,
            (method, result) ->
                method.equals("multiAsync") && first.compareAndSet(true, false)
                    ? ((CompletableFuture<?>) result).thenCombine(told, (answer, done) -> answer)
                    : result,
            name -> {});
    var wish = Quorate.on(late).lock("/late").acquireAsync(LONG);
    await("a place in the queue", () -> !get(client.childrenAsync("/late")).names().isEmpty());
    endSession(client);
    await("the next session", () -> client.sessionId() != 0);
    get(client.existsAsync("/late"));
    told.complete(null);

    try (Grant grant = get(wish)) {
      assertThat(grant.isHeld()).isTrue();
      assertThat(EnsembleFixture.withoutAliases(get(client.childrenAsync("/late")).names()))
          .hasSize(1);
    }
  }
}
