package io.quorate.recipes.internal.attempts;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.BadVersionException;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.Deadline;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SessionLostException;
import io.quorate.recipes.internal.async.Retries;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An operator's change to a job or a queue, such as the repetition of failed work.
 *
 * <p>It reads the present state, lets the recipe decide, and writes on condition that the state
 * still holds. After a conflict it decides again. So it never creates the job or the queue, and of
 * two equal requests, the second one sees the effect of the first.
 *
 * @param write fails with an {@link OperationException} if the state has changed
 * @param answer is asked after the write
 */
public record Intervention<R>(
    Supplier<CompletableFuture<?>> write, Supplier<CompletableFuture<R>> answer) {
  private static final Duration PAUSE_FIRST = Duration.ofMillis(2);
  private static final Duration PAUSE_LONGEST = Duration.ofMillis(200);

  /** Returns an intervention whose answer is known beforehand. */
  public static <R> Intervention<R> of(Supplier<CompletableFuture<?>> write, R answer) {
    return new Intervention<>(write, () -> CompletableFuture.completedFuture(answer));
  }

  /** Returns an intervention that has nothing to write. */
  public static <R> Intervention<R> none(R answer) {
    return of(() -> CompletableFuture.completedFuture(true), answer);
  }

  /**
   * Carries out an intervention. Conflicts are retried for the request timeout.
   *
   * @param look reads the state, including all earlier writes of other clients
   * @param decide refuses by throwing an exception
   */
  public static <S, R> CompletableFuture<R> run(
      QuorateClient client, Function<ZnodeReader, S> look, Function<S, Intervention<R>> decide) {
    Deadline end = Deadline.after(client.requestTimeout(), client.spi()::nanoTime);
    Retry retry =
        Retries.withBackoff(
            client.spi(), PAUSE_FIRST, PAUSE_LONGEST, it -> isConflict(it) && !end.hasPassed());
    return Retries.run(
            retry,
            Retries.whileInSession(client),
            () ->
                client
                    .syncAsync()
                    .thenCompose(synced -> RemoteTree.read(client, look))
                    .thenCompose(seen -> write(seen, decide)))
        .thenCompose(Supplier::get);
  }

  /** A refusal becomes the answer, so that it is not taken for a conflict. */
  private static <S, R> CompletableFuture<Supplier<CompletableFuture<R>>> write(
      S seen, Function<S, Intervention<R>> decide) {
    Intervention<R> decided;
    try {
      decided = decide.apply(seen);
    } catch (QuorateException refusal) {
      return CompletableFuture.completedFuture(() -> CompletableFuture.failedFuture(refusal));
    }
    return decided.write().get().thenApply(written -> decided.answer());
  }

  private static boolean isConflict(Throwable failure) {
    return failure instanceof BadVersionException
        || failure instanceof CzxidMismatchException
        || failure instanceof NodeExistsException
        || failure instanceof NoNodeException
        || failure instanceof SessionLostException;
  }
}
