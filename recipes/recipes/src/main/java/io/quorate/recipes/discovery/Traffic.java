package io.quorate.recipes.discovery;

import io.quorate.client.BadVersionException;
import io.quorate.client.MultiResult;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.discovery.internal.StoredOverride;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets an operator drain the instances of a service, and change their weights. Thread-safe.
 *
 * <p>An override survives a lost session of the instance. It ends when all processes of the
 * instance have ended. The operator needs the permissions cdrw on the znode of the service.
 *
 * <p>Each change completes with its zxid. It fails with {@link NoInstanceException} if the instance
 * is neither registered nor missing, and with {@link IllegalArgumentException} if {@link
 * TrafficOverride} refuses a value. It fails with {@link UnreadableRecordException} if the instance
 * or its override has a newer version. A damaged override is replaced.
 */
public final class Traffic {
  private static final int RETRIES = 8;

  /** An older override without an instance is deleted with the next change. */
  private static final Duration UNUSED_KEPT = Duration.ofDays(1);

  private final QuorateClient client;
  private final String path;
  private final String author;

  /**
   * Creates the controls for one service.
   *
   * @param client the client that sends the requests
   * @param servicePath the znode above the instances, such as {@code /services/pay}
   * @param author the name of the operator. Only the audit log proves who has made a change
   */
  public Traffic(QuorateClient client, String servicePath, String author) {
    this.client = client;
    this.path = RecipePaths.valid(servicePath, "a service");
    this.author = author;
  }

  /**
   * Stops new requests to an instance. {@link #awaitCallers} tells when the last one has ended.
   *
   * @param id the id of the instance
   * @param reason shown to other operators
   * @return a future of the zxid
   */
  public CompletableFuture<Long> drain(String id, String reason) {
    return change(
        id, was -> new TrafficOverride(was.registration(), true, was.weight(), author, reason));
  }

  /**
   * Undoes {@link #drain}. An instance that has drained itself stays so.
   *
   * @param id the id of the instance
   * @param reason shown to other operators if an overridden weight remains
   * @return a future of the zxid
   */
  public CompletableFuture<Long> resume(String id, String reason) {
    return change(
        id, was -> new TrafficOverride(was.registration(), false, was.weight(), author, reason));
  }

  /**
   * Replaces the weight of an instance.
   *
   * @param id the id of the instance
   * @param weight null to restore the instance's own weight
   * @param reason shown to other operators
   * @return a future of the zxid
   */
  public CompletableFuture<Long> weight(String id, @Nullable Integer weight, String reason) {
    return change(
        id, was -> new TrafficOverride(was.registration(), was.draining(), weight, author, reason));
  }

  /**
   * Waits for the callers, like {@link Registration#drain}.
   *
   * @param id the id of the instance
   * @param zxid the result of {@link #drain}
   * @param timeout the longest time to wait
   * @return a future of their answers, also after the timeout
   */
  public CompletableFuture<DrainResult> awaitCallers(String id, long zxid, Duration timeout) {
    return new Drain(client, ZnodePath.child(path, id), timeout, null).await(zxid);
  }

  private CompletableFuture<Long> change(String id, UnaryOperator<TrafficOverride> change) {
    String at = overridePath(InstanceLimits.validName(id, "id of an instance"));
    return Retries.run(
        Retries.immediate(RETRIES, Traffic::isConflict),
        (pause, task) -> task.run(),
        () ->
            client
                .syncAsync()
                .thenCompose(synced -> RemoteTree.read(client, tree -> find(tree, id, at)))
                .thenCompose(found -> write(id, found, change)));
  }

  /**
   * @param problem why the instance cannot be read; null if it is readable or absent
   */
  private record Found(
      Instances.@Nullable Entry entry,
      @Nullable QuorateException problem,
      @Nullable Znode stored) {}

  private Found find(ZnodeReader tree, String id, String overridePath) {
    Instances.Entry entry = Roster.find(tree, path, id);
    return new Found(
        entry, entry == null ? Roster.problemOf(tree, path, id) : null, tree.get(overridePath));
  }

  private static boolean isConflict(Throwable failure) {
    return failure instanceof BadVersionException
        || failure instanceof NodeExistsException
        || Futures.isGone(failure);
  }

  private CompletableFuture<Long> write(
      String id, Found found, UnaryOperator<TrafficOverride> change) {
    Instances.Entry entry = found.entry();
    if (entry == null) {
      throw found.problem() instanceof UnreadableRecordException newer
          ? newer
          : new NoInstanceException(
              "The service %s has no instance with the id '%s'.".formatted(path, id));
    }
    String at = overridePath(id);
    Znode stored = found.stored();
    TrafficOverride was = stored == null || isDamaged(at, stored) ? null : entry.override();
    TrafficOverride next =
        change.apply(
            was != null ? was : new TrafficOverride(entry.registration(), false, null, author, ""));
    List<Op> ops = new ArrayList<>(stored == null ? List.of() : deletion(at, stored.stat()));
    if (!next.draining() && next.weight() == null) {
      ops.add(Op.exists(at));
      return client.multiAsync(ops).thenApply(MultiResult::zxid);
    }
    byte[] data =
        was == null || stored == null
            ? StoredOverride.JSON.encode(StoredOverride.of(next))
            : StoredOverride.JSON.rewrite(at, stored.data(), StoredOverride.of(next));
    ops.add(Parents.child(at, data, CreateMode.PERSISTENT));
    return Parents.write(client, at, () -> client.multiAsync(ops))
        .thenCompose(
            done ->
                deleteUnused(done.stat(ops.size() - 1).ctimeMillis() - UNUSED_KEPT.toMillis())
                    .handle((deleted, failure) -> done.zxid()));
  }

  /** Throws the refusal of an override with a newer version. */
  private static boolean isDamaged(String at, Znode override) {
    try {
      var unused = StoredOverride.JSON.decode(at, override.data());
      return false;
    } catch (UnreadableRecordException e) {
      if (e.isNewer()) {
        throw e;
      }
      return true;
    }
  }

  private CompletableFuture<?> deleteUnused(long beforeMillis) {
    return RemoteTree.read(
            client,
            tree -> {
              List<List<Op>> deletions = new ArrayList<>();
              for (String id : tree.children(ZnodePath.child(path, Roster.OVERRIDES))) {
                ZnodeStat stat = tree.stat(overridePath(id));
                if (stat != null
                    && stat.mtimeMillis() < beforeMillis
                    && Roster.find(tree, path, id) == null
                    && Roster.problemOf(tree, path, id) == null) {
                  deletions.add(deletion(overridePath(id), stat));
                }
              }
              return deletions;
            })
        .thenCompose(all -> Futures.all(all.stream().map(client::multiAsync).toList()));
  }

  private static List<Op> deletion(String at, ZnodeStat stat) {
    return List.of(Op.checkCzxid(at, stat.czxid()), Op.delete(at, stat.version()));
  }

  private String overridePath(String id) {
    return ZnodePath.child(ZnodePath.child(path, Roster.OVERRIDES), id);
  }
}
