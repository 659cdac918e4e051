package io.quorate.recipes.internal.follow;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.async.ConflatingListener;
import io.quorate.recipes.internal.async.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The listeners for the changes of a {@link FollowedTree}. All methods except {@link #add} run on
 * the executor of that tree.
 *
 * @param <C> the type of the changes
 */
public final class ChangeListeners<C> {
  private final QuorateClient client;
  private final FollowedTree tree;
  private final Supplier<@Nullable C> present;
  private final BiFunction<C, C, @Nullable C> merge;
  private final List<ConflatingListener<C>> listeners = new ArrayList<>();

  /**
   * @param present returns what a new listener hears first; null for nothing
   * @param merge makes one change of an earlier and a later one; null if they cancel each other
   */
  public ChangeListeners(
      QuorateClient client,
      FollowedTree tree,
      Supplier<@Nullable C> present,
      BiFunction<C, C, @Nullable C> merge) {
    this.client = client;
    this.tree = tree;
    this.present = present;
    this.merge = merge;
  }

  public void add(Consumer<? super C> listener) {
    tree.execute(
        () -> {
          ConflatingListener<C> added =
              new ConflatingListener<>(
                  client.spi().newCallbackExecutor("onChange of " + tree),
                  change -> {
                    if (!tree.isClosed()) {
                      listener.accept(change);
                    }
                  },
                  merge);
          listeners.add(added);
          C now = tree.isReady() ? present.get() : null;
          if (now != null) {
            added.offer(now);
          }
        });
  }

  /** Tells a change, if there is one, when the present update has taken effect. */
  public void tellAfterUpdate(@Nullable C change) {
    tree.afterUpdate(() -> tell(change));
  }

  /** Tells everything, after the tree has started with its file. */
  public void tellAfterRestore() {
    tree.afterUpdate(() -> tell(tree.isReady() ? present.get() : null));
  }

  /** Tells a change, if there is one, that comes from no update. */
  public void tell(@Nullable C change) {
    if (change != null) {
      listeners.forEach(listener -> listener.offer(change));
    }
  }

  /** Returns a future that completes when the listeners have returned, and fails if one threw. */
  public CompletableFuture<?> returned() {
    return Futures.all(listeners.stream().map(ConflatingListener::returned).toList());
  }
}
