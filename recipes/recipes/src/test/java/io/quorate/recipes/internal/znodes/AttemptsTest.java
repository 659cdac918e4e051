package io.quorate.recipes.internal.znodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientClosedException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Goal: a write is retried while a retry can help, and its failure says whether it may have been
 * applied.
 */
class AttemptsTest extends EnsembleFixture {
  private static final int WRONG_VERSION = 7;

  private QuorateClient hasty() {
    return client("hasty").withRequestTimeout(Duration.ofMillis(200));
  }

  private static <T> CompletableFuture<T> lost() {
    return CompletableFuture.failedFuture(new SessionLostException("not sent"));
  }

  private static <T> CompletableFuture<T> unanswered() {
    return CompletableFuture.failedFuture(new OutcomeUnknownException("sent"));
  }

  @Test
  void missingParents_areCreated() throws InterruptedException {
    QuorateClient client = client("a");

    get(new Attempts(client, "x").repeat(inTime -> inTime.createAsync(path + "/b/c", null)));

    assertThat(client.exists(path + "/b/c")).isPresent();
  }

  @Test
  void writeThatNeverSucceeds_saysWhy() {
    Attempts attempts = new Attempts(hasty(), "value /x");

    assertThatThrownBy(() -> get(attempts.repeat(inTime -> lost())))
        .isInstanceOf(UnavailableException.class)
        .hasMessage("value /x was not written within 200 ms. The last attempt failed: not sent");
  }

  @Test
  void unknownOutcome_endsAnOrdinaryWrite() {
    AtomicInteger calls = new AtomicInteger();
    CompletableFuture<?> written =
        new Attempts(client("a"), "x")
            .repeat(
                inTime -> {
                  calls.incrementAndGet();
                  return unanswered();
                });

    assertThatThrownBy(() -> get(written)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(calls).hasValue(1);
  }

  /** Otherwise a caller would repeat a write that was applied. */
  @Test
  void unknownOutcome_ofAnIdempotentWrite_isNotForgotten() {
    AtomicInteger calls = new AtomicInteger();

    CompletableFuture<?> written =
        new Attempts(hasty(), "x")
            .repeatIdempotent(inTime -> calls.incrementAndGet() == 1 ? unanswered() : lost());

    assertThatThrownBy(() -> get(written)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(calls).hasValueGreaterThan(1);
  }

  @Test
  void closedClient_endsThePause() throws Exception {
    QuorateClient client = client("a");
    client.create("/closed", null, CreateMode.PERSISTENT);
    AtomicInteger calls = new AtomicInteger();
    CompletableFuture<ZnodeStat> written =
        new Attempts(client, "x")
            .repeat(
                inTime -> {
                  calls.incrementAndGet();
                  return inTime.setAsync("/closed", null, WRONG_VERSION);
                });
    // By now it spends nearly all its time in the backoff.
    await("some attempts", () -> calls.get() > 8 || written.isDone());

    client.close();

    assertThatThrownBy(() -> written.get(LONG.toSeconds(), TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(ClientClosedException.class);
  }
}
