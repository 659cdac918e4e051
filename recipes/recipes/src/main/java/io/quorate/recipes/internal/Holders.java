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
            Holders::counts)
        .thenApply(all -> all.stream().findFirst());
  }

  /** Returns the first matching clients of the queue, in its order. */
  public CompletableFuture<List<LockHolder>> first(int most, Predicate<Contender> matches) {
    return each(all -> all.stream().filter(matches).limit(most).toList(), Holders::counts);
  }

  private static CompletableFuture<Boolean> counts(String path, Znode znode) {
    return CompletableFuture.completedFuture(true);
  }

  /**
   * Asks clients to release what they hold, by writing the data of their znodes again. A holder
   * watches its znode anyway.
   *
   * @param whom chooses from the queue
   * @param sparedSession is not asked; 0 to spare nobody
   * @return the clients that were asked, in the order of the queue
   */
  public CompletableFuture<List<LockHolder>> recall(
      UnaryOperator<List<Contender>> whom, long sparedSession) {
    return each(
        whom,
        (path, znode) ->
            znode.stat().ephemeralOwner() == sparedSession
                ? CompletableFuture.completedFuture(false)
                : client
                    .multiAsync(
                        Op.checkCzxid(path, znode.stat().czxid()), Op.set(path, znode.data()))
                    .thenApply(done -> true));
  }

  /**
   * @param action does something with the path and the znode of a client, and returns whether the
   *     client counts
   */
  private CompletableFuture<List<LockHolder>> each(
      UnaryOperator<List<Contender>> whom,
      BiFunction<String, Znode, CompletableFuture<Boolean>> action) {
    return QueueView.read(client, directory, "", labelOf)
        .thenCompose(
            queue ->
                Settled.all(
                    whom.apply(queue.contenders()).stream()
                        .map(each -> one(ZnodePath.child(directory, each.name()), action))
                        .toList()))
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  private CompletableFuture<Optional<LockHolder>> one(
      String path, BiFunction<String, Znode, CompletableFuture<Boolean>> action) {
    CompletableFuture<Optional<LockHolder>> found =
        client
            .getAsync(path)
            .thenCompose(
                znode ->
                    action
                        .apply(path, znode)
                        .thenApply(
                            counts -> Optional.of(LockHolder.of(znode)).filter(holder -> counts)));
    return Settled.orIfGone(found, Optional.empty());
  }
}
