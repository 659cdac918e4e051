package io.quorate.samples.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.PausedCalls;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The guarantees of each example. Two owners append a word to the same text. The first owner is
 * paused before each of its steps in turn, and loses the lock. It resumes before each step of the
 * second owner in turn.
 */
@Tag("programs")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StoreFencingContract {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  final EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
  private final QuorateClient first = ensemble.client("first");
  private final QuorateClient second = ensemble.client("second");
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** How often {@link #append} calls the store or the lock. */
  abstract int steps();

  /** Reads a text, appends a word, and returns what it read. A new text is empty. */
  abstract String append(
      PausedCalls paused, QuorateClient client, Grant grant, String key, String word)
      throws Exception;

  /** The exception that an owner gets after it has lost the lock. */
  abstract Class<? extends Exception> refusal();

  @AfterAll
  void stop() {
    threads.shutdownNow();
    ensemble.close();
  }

  @Test
  void earlierOwnerWakesUpAtAnyMoment_writesBeforeTheNextOneReadsOrNotAtAll() throws Exception {
    Set<String> outcomes = new TreeSet<>();
    for (int paused = 0; paused < steps(); paused++) {
      for (int wokenUp = 0; wokenUp <= steps(); wokenUp++) {
        outcomes.add(compete(paused, wokenUp));
      }
    }
    assertThat(outcomes).containsExactly("new", "old,new");
  }

  /** Returns the text at the end. */
  private String compete(int pausedBefore, int wokenUpBefore) throws Exception {
    String key = "paused-before-%d-woken-up-before-%d".formatted(pausedBefore, wokenUpBefore);
    PausedCalls earlier = new PausedCalls(pausedBefore);
    PausedCalls later = new PausedCalls(wokenUpBefore);
    Future<String> old = start(earlier, first, key, "old,");
    assertThat(earlier.awaitPause(old)).as(key).isTrue();
    Future<String> next;
    try (Subscription pause = ensemble.freeze(first)) {
      ensemble.expireSession(first);
      next = start(later, second, key, "new");
      assertThat(later.awaitPause(next)).as(key).isEqualTo(wokenUpBefore < steps());
    }
    earlier.resume();
    String before = succeeds(old) ? "old," : "";
    later.resume();

    assertThat(result(next)).as(key).isEqualTo(before);
    Future<String> last = start(new PausedCalls(steps()), first, key, "last");
    assertThat(result(last)).as(key).isEqualTo(before + "new");
    return before + "new";
  }

  private static String result(Future<String> owner) throws Exception {
    return owner.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private Future<String> start(PausedCalls paused, QuorateClient client, String key, String word)
      throws InterruptedException {
    Grant grant = Quorate.on(client).lock("/locks/" + key).acquire(TIMEOUT);
    return threads.submit(
        () -> {
          try (grant) {
            return append(paused, client, grant, key, word);
          }
        });
  }

  /** Whether the earlier owner has written. Otherwise it must have heard that it lost the lock. */
  private boolean succeeds(Future<String> old) throws Exception {
    try {
      result(old);
      return true;
    } catch (ExecutionException e) {
      assertThat(e).hasCauseInstanceOf(refusal());
      return false;
    }
  }
}
