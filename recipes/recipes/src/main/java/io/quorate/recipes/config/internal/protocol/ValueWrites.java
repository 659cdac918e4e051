package io.quorate.recipes.config.internal.protocol;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.BadArgumentsException;
import io.quorate.client.CreateOptions;
import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.ProtectedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Parents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the znode of a configuration value. */
public final class ValueWrites {
  /** Explains a {@link ProtectedException} to the writer of a value. */
  public static final String POLICY_HINT =
      "a policy requires a rollout for this value. Change it with 'quorate config' or"
          + " Draft.rollout(). In an emergency, add --force";

  private ValueWrites() {}

  /** Returns the operations that create a value. The last one returns its stat. */
  public static List<Op> create(String path, byte @Nullable [] data, CreateOptions options) {
    // The second write raises the version, which distinguishes an empty text from a folder.
    Op create = Op.create(path, data, options.withParents());
    return data != null && data.length == 0 ? List.of(create, Op.set(path, data)) : List.of(create);
  }

  /**
   * Stores one value as a release, if it is still as it was read.
   *
   * @param read null if the znode did not exist
   * @param options for a new znode
   */
  public static CompletableFuture<Znode> replace(
      QuorateClient client,
      ReleaseLabel label,
      String path,
      @Nullable Znode read,
      byte[] data,
      CreateOptions options,
      List<Op> guards) {
    requireLasting(path, read, true);
    List<Op> ops = new ArrayList<>(label.begin(path, -1, -1));
    int firstWrite = ops.size();
    ops.addAll(read == null ? create(path, data, options) : Parents.replace(path, read, data));
    int lastWrite = read == null ? ops.size() - 1 : firstWrite;
    ops.addAll(guards);
    return send(client, ops).thenApply(done -> new Znode(data, done.stat(lastWrite), done.zxid()));
  }

  /**
   * Refuses an ephemeral znode, which has no history, and one that a sweep would delete.
   *
   * @param isNewValue false for a deletion or a rollback, which no expiry may hold up
   */
  public static void requireLasting(String path, @Nullable Znode found, boolean isNewValue) {
    if (found != null
        && (found.stat().ephemeralOwner() != 0
            || (isNewValue && found.stat().expiresAtMillis() != 0))) {
      throw new BadArgumentsException(
          path + " is ephemeral or expires, so it cannot hold configuration. Delete it first.",
          path,
          0);
    }
  }

  /** Sends a release, and explains a refusal by a policy. */
  public static CompletableFuture<MultiResult> send(QuorateClient client, List<Op> ops) {
    return client
        .multiAsync(ops)
        .exceptionallyCompose(
            failure ->
                failedFuture(
                    Futures.unwrap(failure) instanceof ProtectedException refusal
                        ? new ProtectedException(
                            refusal.path() + ": " + POLICY_HINT, refusal.path(), refusal.opIndex())
                        : failure));
  }

  /** Returns those keys below a root whose values configuration has neither written nor adopted. */
  public static CompletableFuture<List<String>> foreign(
      QuorateClient client, String root, Collection<String> keys) {
    List<CompletableFuture<Stream<String>>> found =
        keys.stream()
            .map(
                key ->
                    Futures.orIf(
                            BadArgumentsException.class,
                            client
                                .spi()
                                .historyAsync(ZnodePath.pathOf(root, key), "", 0)
                                .thenApply(OpResult.HistoryPage::isOn),
                            false)
                        .thenApply(isOwn -> isOwn ? Stream.<String>empty() : Stream.of(key)))
            .toList();
    return Futures.all(found).thenApply(all -> all.stream().flatMap(it -> it).toList());
  }
}
