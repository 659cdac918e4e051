package io.quorate.recipes.lock.internal;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps our tools from deleting a znode for which the next holder waits. That holder would begin
 * while the present one still works. A waiter is refused too, because it can become the holder at
 * any moment.
 */
public final class DeletionGuard {
  private DeletionGuard() {}

  /** Returns whether a deletion needs {@link #conditions}. Other names cost no read. */
  public static boolean applies(String path) {
    if (!ZnodePath.isValid(path) || path.equals(ZnodePath.ROOT)) {
      return false;
    }
    String name = ZnodePath.name(path);
    return LockQueue.isEntry(name) || RequestNames.isAlias(name) || Claim.fits(name);
  }

  /**
   * Returns the operations that must precede a deletion in its transaction. They fail if a holder
   * has replaced the znode meanwhile.
   *
   * @return fails with a {@link GrantedRequest.RefusedException} for the znode of a holder
   */
  public static CompletableFuture<List<Op>> conditions(QuorateClient client, String path) {
    if (!applies(path)) {
      return CompletableFuture.completedFuture(List.of());
    }
    // The znode may be younger than the state of this client's server.
    return client
        .syncAsync()
        .thenCompose(synced -> RemoteTree.read(client, tree -> conditions(tree, path)));
  }

  private static List<Op> conditions(ZnodeReader tree, String path) {
    ZnodeStat stat = tree.stat(path);
    if (stat == null) {
      // No znode has this czxid, so the transaction fails.
      return List.of(Op.checkCzxid(path, Long.MAX_VALUE));
    }
    String name = ZnodePath.name(path);
    String recipe = ZnodePath.parent(path);
    boolean isGrant = !Claim.fits(name) || LockQueue.isEntry(name) || Claim.isAt(tree, path);
    if (isGrant && stat.ephemeralOwner() != 0) {
      throw new GrantedRequest.RefusedException(
          ("%s is in use. Deleting %s could start the next holder while the present one still"
                  + " works. Stop the holder, or remove it with: quorate break %1$s")
              .formatted(recipe, name));
    }
    if (Placeholder.of(name) != null || Claim.isAt(tree, path)) {
      throw new GrantedRequest.RefusedException(
          ("%s is kept for a former holder, which may still work. Wait, or end that time with:"
                  + " quorate break %1$s --unsafe")
              .formatted(recipe));
    }
    return List.of(Op.checkCzxid(path, stat.czxid()));
  }
}
