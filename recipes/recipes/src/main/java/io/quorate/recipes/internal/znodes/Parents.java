package io.quorate.recipes.internal.znodes;

import io.quorate.client.BadVersionException;
import io.quorate.client.CreateOptions;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates missing znodes and the parents that they need.
 *
 * <p>Parents are containers: the ensemble deletes a container some time after its last child. So a
 * lock for each invoice leaves nothing behind, and every write has to expect that a parent is gone.
 * Each new znode inherits the access control list of its parent.
 *
 * <p>The ensemble creates missing parents in the transaction of their child. If it cannot, see
 * {@link CreateOptions#withParents}, they are created one by one.
 */
public final class Parents {
  /**
   * While parents are created one by one, the ensemble can delete an empty container before its
   * child is created. The next retry creates a new container, which is kept for longer.
   */
  private static final int RETRIES = 3;

  private Parents() {}

  /** Creates {@code path} and its missing parents as containers. */
  public static CompletableFuture<@Nullable Void> create(QuorateClient client, String path) {
    return path.equals(ZnodePath.ROOT) ? done() : create(client, path, null);
  }

  /**
   * Creates {@code path} as a container with data, and its missing parents as empty containers.
   *
   * @param data also written to a znode that exists only as a parent
   */
  public static CompletableFuture<@Nullable Void> create(
      QuorateClient client, String path, byte @Nullable [] data) {
    return create(client, path, data, CreateMode.CONTAINER);
  }

  /** As {@link #create(QuorateClient, String, byte[])}, for a znode that is no container. */
  public static CompletableFuture<@Nullable Void> create(
      QuorateClient client, String path, byte @Nullable [] data, CreateMode mode) {
    CreateOptions options = CreateOptions.of(mode).withParents();
    return write(client, path, () -> createOne(client, path, data, options));
  }

  /**
   * Sends a write that creates a znode with its parents. If the ensemble does not create the
   * parents, this method creates them one by one and sends the write again.
   *
   * @param path the path of the new znode
   * @param send sends the write. It must fail with {@link NoNodeException} only for a missing
   *     parent
   */
  public static <T extends @Nullable Object> CompletableFuture<T> write(
      QuorateClient client, String path, Supplier<CompletableFuture<T>> send) {
    return Futures.recover(
        NoNodeException.class,
        send.get(),
        () ->
            Retries.run(
                Retries.immediate(RETRIES, NoNodeException.class::isInstance),
                (pause, task) -> task.run(),
                () -> below(createParents(client, path), send.get())));
  }

  /**
   * Returns the operation that creates a znode and its missing parents. Send it through {@link
   * #write} or {@link Attempts}, because the ensemble may not create them.
   */
  public static Op child(String path, byte @Nullable [] data, CreateMode mode) {
    return Op.create(path, data, CreateOptions.of(mode).withParents());
  }

  /**
   * Returns whether a znode has never had data. Then it may exist only as the parent of another
   * recipe, for example of a lock at the same path.
   */
  public static boolean isUnwritten(ZnodeStat stat) {
    return stat.version() == 0 && stat.dataLength() == 0;
  }

  /**
   * Reads the value that a recipe stores in a znode; such a value is never empty. A znode that
   * exists only as a parent counts as missing: this fails with {@link NoNodeException}, and {@link
   * #create} writes the value.
   */
  public static CompletableFuture<Znode> value(QuorateClient client, String path) {
    return client
        .getAsync(path)
        .thenCompose(
            znode ->
                isUnwritten(znode.stat())
                    ? CompletableFuture.failedFuture(
                        new NoNodeException(path + " stores no value", path, 0))
                    : CompletableFuture.completedFuture(znode));
  }

  /**
   * Keeps a container for good. Belongs into the multi that writes lasting data to it: otherwise
   * the ensemble deletes the data with the last child.
   */
  public static Op keep(String path) {
    return Op.create(ZnodePath.child(path, RecipePaths.KEPT), null);
  }

  /**
   * Returns operations that write data to a znode if it is still as it was read. The first of them
   * returns the new stat.
   *
   * @param read null if the znode did not exist
   */
  public static List<Op> replace(String path, @Nullable Znode read, byte @Nullable [] data) {
    List<Op> ops = new ArrayList<>();
    if (read == null) {
      ops.add(child(path, data, CreateMode.PERSISTENT));
      return ops;
    }
    ops.add(Op.set(path, data, read.stat().version()));
    ops.add(Op.checkCzxid(path, read.stat().czxid()));
    if (isUnwritten(read.stat())) {
      ops.add(keep(path));
    }
    return ops;
  }

  /** As {@link #keep}, but also succeeds if the container is kept already. */
  public static CompletableFuture<@Nullable Void> keepAsync(QuorateClient client, String path) {
    return createOne(client, ZnodePath.child(path, RecipePaths.KEPT), null, CreateOptions.DEFAULT);
  }

  private static CompletableFuture<@Nullable Void> createParents(
      QuorateClient client, String path) {
    CompletableFuture<@Nullable Void> all = done();
    for (String parent : parentsOf(path)) {
      all = below(all, createOne(client, parent, null, CreateOptions.of(CreateMode.CONTAINER)));
    }
    return all;
  }

  /**
   * A missing permission for a parent counts only if its child finds it missing. A parent that
   * exists may belong to somebody else.
   */
  private static <T extends @Nullable Object> CompletableFuture<T> below(
      CompletableFuture<@Nullable Void> parent, CompletableFuture<T> child) {
    return child.exceptionallyCompose(
        failure ->
            Futures.unwrap(failure) instanceof NoNodeException
                ? after(parent, child)
                : after(Futures.recover(NoAuthException.class, parent, Parents::done), child));
  }

  /** The first failure counts, because it may have caused the others. */
  private static <T extends @Nullable Object> CompletableFuture<T> after(
      CompletableFuture<@Nullable Void> before, CompletableFuture<T> sent) {
    return before.thenCompose(done -> sent);
  }

  private static List<String> parentsOf(String path) {
    List<String> parents = new ArrayList<>();
    for (String at = ZnodePath.parent(path);
        !at.equals(ZnodePath.ROOT);
        at = ZnodePath.parent(at)) {
      parents.add(0, at);
    }
    return parents;
  }

  private static CompletableFuture<@Nullable Void> createOne(
      QuorateClient client, String path, byte @Nullable [] data, CreateOptions options) {
    return Futures.recover(
        NodeExistsException.class,
        client.createAsync(path, data, options).<@Nullable Void>thenApply(created -> null),
        () -> data == null || data.length == 0 ? done() : fill(client, path, data));
  }

  /** Writes the first data to a znode that was created as a parent. */
  private static CompletableFuture<@Nullable Void> fill(
      QuorateClient client, String path, byte[] data) {
    return client
        .existsAsync(path)
        .thenCompose(
            stat ->
                stat.isEmpty() || !isUnwritten(stat.get())
                    ? done()
                    : client
                        .multiAsync(
                            Op.checkCzxid(path, stat.get().czxid()),
                            Op.set(path, data, stat.get().version()))
                        .<@Nullable Void>thenApply(written -> null))
        .exceptionallyCompose(
            failure -> {
              Throwable cause = Futures.unwrap(failure);
              return cause instanceof BadVersionException || cause instanceof CzxidMismatchException
                  ? done() // another client was faster
                  : CompletableFuture.failedFuture(cause);
            });
  }

  private static CompletableFuture<@Nullable Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
