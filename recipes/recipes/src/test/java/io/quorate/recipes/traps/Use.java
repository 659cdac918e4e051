package io.quorate.recipes.traps;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One client's use of a recipe, the same for all of them.
 *
 * @param begun completes when it has what it wants: the grant, the title, the item, the value
 * @param held whether it has it now, by its own clock
 * @param refusedAlso whether it was told of a refusal in another way than by {@code begun}
 * @param end gives up or gives back; waits for it, within the time-outs of its client
 */
record Use(
    CompletableFuture<?> begun, BooleanSupplier held, BooleanSupplier refusedAlso, Runnable end)
    implements AutoCloseable {
  Use(CompletableFuture<?> begun, BooleanSupplier held, Runnable end) {
    this(begun, held, () -> false, end);
  }

  /** A wish for something, which is something to hold then. */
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

  /** Something that is done and over: nothing to hold, so it is in effect as long as its client. */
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
