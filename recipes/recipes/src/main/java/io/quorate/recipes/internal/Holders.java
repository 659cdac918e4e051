package io.quorate.recipes.internal;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.Contender;
import io.quorate.recipes.LockHolder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The clients in a queue. A client that leaves during the read is left out.
 *
 * @param labelOf as for {@link QueueView#of}
 */
public record Holders(
    QuorateClient client, String directory, Function<String, @Nullable String> labelOf) {
  /** The first one can leave during the read, so this reads some more. */
  private static final int TO_FIND_THE_FIRST = 3;

  /** Returns the first client of the queue; empty if there is none. */
  public CompletableFuture<Optional<LockHolder>> first() {
    return firstIf(any -> true);
  }

  /** Returns the first client of the queue; empty if there is none, or if it does not match. */
  public CompletableFuture<Optional<LockHolder>> firstIf(Predicate<Contender> matches) {
    return each(
            all -> all.stream().limit(TO_FIND_THE_FIRST).takeWhile(matches).toList(),
            Holders::noAction)
        .thenApply(all -> all.stream().findFirst());
  }

  /** Returns the first matching clients of the queue, in its order. */
  public CompletableFuture<List<LockHolder>> first(int most, Predicate<Contender> matches) {
    return each(all -> all.stream().filter(matches).limit(most).toList(), Holders::noAction);
  }

  private static CompletableFuture<?> noAction(String path, Znode znode) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Asks clients to release what they hold, by writing the data of their znodes again. A holder
   * watches its znode anyway.
   *
   * @param whom chooses from the queue
   * @return the clients that were asked, in the order of the queue
   */
  public CompletableFuture<List<LockHolder>> recall(UnaryOperator<List<Contender>> whom) {
    return each(
        whom,
        (path, znode) ->
            client.multiAsync(
                Op.checkCzxid(path, znode.stat().czxid()), Op.set(path, znode.data())));
  }

  /**
   * @param action does something with the path and the znode of a client
   */
  private CompletableFuture<List<LockHolder>> each(
      UnaryOperator<List<Contender>> whom, BiFunction<String, Znode, CompletableFuture<?>> action) {
    return QueueView.read(client, directory, "", labelOf)
        .thenCompose(
            queue ->
                Futures.all(
                    whom.apply(queue.contenders()).stream()
                        .map(each -> one(ZnodePath.child(directory, each.name()), action))
                        .toList()))
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  private CompletableFuture<Optional<LockHolder>> one(
      String path, BiFunction<String, Znode, CompletableFuture<?>> action) {
    CompletableFuture<Optional<LockHolder>> found =
        client
            .getAsync(path)
            .thenCompose(
                znode ->
                    action.apply(path, znode).thenApply(done -> Optional.of(LockHolder.of(znode))));
    return Futures.orIfGone(found, Optional.empty());
  }
}
