package io.quorate.recipes.lock.internal.work;

import io.quorate.client.Created;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Turns a <i>claim</i> into a grant. A claim is an ephemeral znode with a fixed name, so only one
 * session can have it: the run of a job, or an item of a partitioner. Its czxid is the fencing
 * token.
 *
 * @param executor the serial executor of the recipe
 * @param leave ends the recipe, because the client is about to close
 */
public record Claimant(
    QuorateClient client, RecipeMeters meters, Executor executor, Runnable leave) {
  /**
   * Waits until a read has shown that no operator has broken a new claim.
   *
   * @param path see {@code Grant.path}
   * @param next gets the grant on the executor. It can be lost already, and must be released
   */
  public void confirm(String path, Created claim, Consumer<ZnodeGrant> next) {
    ZnodeGrant grant = new ZnodeGrant(client, path, Ephemeral.of(claim), null, List.of(), meters);
    Futures.then(grant.beginClaim(), executor, confirmed -> next.accept(grant), never -> {});
  }

  /**
   * Keeps the client open while work runs under a grant.
   *
   * @return false if the client is closing. The recipe has then been told to leave
   */
  public boolean beginWork(ZnodeGrant grant) {
    boolean isAdmitted = RunningWork.of(client).addTask(grant, () -> executor.execute(leave));
    if (!isAdmitted) {
      leave.run();
    }
    return isAdmitted;
  }
}
