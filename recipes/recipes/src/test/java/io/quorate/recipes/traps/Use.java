package io.quorate.recipes.traps;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One client's use of a recipe, in a form that is the same for all recipes.
 *
 * @param begun completes when the client has the grant, the leadership, the item or the value
 * @param held whether the client still has it, by its own clock
 * @param refusedAlso whether a refusal was reported in another way than through {@code begun}
 * @param end cancels or releases the use, and waits for that within the client's timeouts
 */
record Use(
    CompletableFuture<?> begun, BooleanSupplier held, BooleanSupplier refusedAlso, Runnable end)
    implements AutoCloseable {
  Use(CompletableFuture<?> begun, BooleanSupplier held, Runnable end) {
    this(begun, held, () -> false, end);
  }

  /** Creates a use from a request for something that is then held. */
  static <G> Use of(CompletableFuture<G> wish, Predicate<G> held, Consumer<G> giveBack) {
    return new Use(
        wish,
        () -> isGranted(wish) && held.test(wish.join()),
        () -> {
          if (!wish.cancel(false) && isGranted(wish)) {
            giveBack.accept(wish.join());
          }
        });
  }

  static Use ofGrant(CompletableFuture<? extends Grant> wish, Runnable heard) {
    var unused = wish.thenAccept(grant -> grant.onLost(loss -> heard.run()));
    return of(wish, Grant::isHeld, Grant::close);
  }

  /**
   * Creates a use from a one-time operation. It holds nothing, so it is in effect while its client
   * is open.
   */
  static Use ofAnswer(QuorateClient client, CompletableFuture<?> answer) {
    return new Use(
        answer,
        () -> isGranted(answer) && client.state() != ConnectionState.LOST,
        () -> answer.cancel(false));
  }

  private static boolean isGranted(CompletableFuture<?> wish) {
    return wish.isDone() && !wish.isCompletedExceptionally();
  }

  boolean inEffect() {
    return held.getAsBoolean();
  }

  boolean refused() {
    return begun.isCompletedExceptionally() || refusedAlso.getAsBoolean();
  }

  @Override
  public void close() {
    end.run();
  }
}
