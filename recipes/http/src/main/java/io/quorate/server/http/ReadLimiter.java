package io.quorate.server.http;

import io.quorate.client.QuorateClient;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Limits the reads of one user that can be large, such as all instances of a service. An ordinary
 * client collects their results in its own heap, but here they are in that of the server.
 */
final class ReadLimiter {
  /** This also bounds the work that one user can queue in front of the others. */
  private static final int RUNNING_MAX = 4;

  /** A version from the history of a configuration needs a few znodes of the largest size. */
  private static final long BYTES_MIN = 4 << 20;

  private final Executor userQueue;
  private final long bytesMax;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int running;

  /**
   * @param bytesMax for all running reads together
   */
  ReadLimiter(Executor userQueue, long bytesMax) {
    this.userQueue = userQueue;
    this.bytesMax = Math.max(BYTES_MIN, bytesMax / RUNNING_MAX);
  }

  /** Runs a read after the earlier ones, with a view of the client that limits its size. */
  <T> CompletableFuture<T> run(
      QuorateClient client, Function<QuorateClient, CompletableFuture<T>> read) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    if (running < RUNNING_MAX) {
      running++;
      turn.complete(null);
    } else {
      long since = System.nanoTime();
      waiting.add(() -> admit(turn, since));
    }
    return turn.thenCompose(begun -> read.apply(client.spi().withReadLimit(bytesMax)))
        .whenComplete((result, failure) -> next());
  }

  /** Without a quorum, each read would otherwise wait for the timeouts of all earlier ones. */
  private static void admit(CompletableFuture<Void> turn, long sinceNanos) {
    if (System.nanoTime() - sinceNanos < LocalClients.TIMEOUT.toNanos()) {
      turn.complete(null);
    } else {
      turn.completeExceptionally(
          HttpProblem.Code.UNAVAILABLE.because(
              "The request has waited more than %d ms for earlier reads of the same user. Try"
                  + " again, or use another server.",
              LocalClients.TIMEOUT.toMillis()));
    }
  }

  private void next() {
    Runnable oldest = waiting.poll();
    if (oldest == null) {
      running--;
    } else {
      userQueue.execute(oldest); // a long line would overflow the stack
    }
  }
}
