package io.quorate.recipes.internal;

import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.data.Zxid;
import io.quorate.recipes.Contender;
import io.quorate.recipes.ZnodeReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a lock or a leadership free for a while after an owner that did not release it.
 *
 * <p>Each grant creates the persistent znode {@code held}, and each release deletes it. So if the
 * first in the queue finds one, the last owner was lost. It then lets the znode expire after the
 * delay, unless an earlier first one has done so, and waits until the ensemble has deleted it.
 */
public final class HeldMarker implements QueuePolicy {
  public static final String NAME = "held";

  private final QuorateClient client;
  private final String path;
  private final Duration delay;

  HeldMarker(QuorateClient client, String directory, Duration delay) {
    this.client = client.spi().withoutRequestTimeout();
    this.path = ZnodePath.child(directory, NAME);
    this.delay = delay;
  }

  @Override
  public CompletableFuture<Decision> decide(QueueView queue, Ephemeral own) {
    Contender before = queue.previous();
    if (before != null) {
      return CompletableFuture.completedFuture(Decision.waitFor(before));
    }
    if (!queue.others().contains(NAME)) {
      String text = Zxid.format(own.czxid()) + " " + delay.toMillis();
      Op create = Op.create(path, text.getBytes(StandardCharsets.UTF_8));
      return CompletableFuture.completedFuture(new Decision.Granted(List.of(create)));
    }
    return client
        .getAsync(path)
        .thenCompose(
            marker ->
                marker.stat().expiresAtMillis() != 0
                    ? CompletableFuture.completedFuture(null)
                    : client.multiAsync(
                        Op.checkCzxid(path, marker.stat().czxid()), Op.setExpiry(path, delay)))
        .thenApply(expires -> new Decision.Wait(NAME));
  }

  /**
   * Returns the end of the present lock delay by the leader's wall clock, or 0 if there is none.
   *
   * @param names the children of {@code directory}
   */
  public static long delayedUntilMillis(ZnodeReader tree, String directory, List<String> names) {
    ZnodeStat marker = names.contains(NAME) ? tree.stat(ZnodePath.child(directory, NAME)) : null;
    return marker == null ? 0 : marker.expiresAtMillis();
  }

  /** Returns what a release does as well. */
  List<Op> atRelease(MultiResult granted) {
    // The grant created it after the guard.
    return List.of(Op.checkCzxid(path, granted.stat(1).czxid()), Op.delete(path));
  }
}
