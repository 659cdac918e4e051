package io.quorate.recipes.barrier;

import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.barrier.RoundPolicy.Range;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This process's membership in one round of a double barrier. {@code close} leaves without waiting
 * for the others. After a lost session, the others do not wait for this member.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class BarrierRound extends ForwardingGrant {
  private final QuorateClient client;
  private final String path;
  private final ZnodeGrant grant;
  private final RecipeMeters meters;

  BarrierRound(QuorateClient client, String path, ZnodeGrant grant, RecipeMeters meters) {
    super(grant);
    this.client = client;
    this.path = path;
    this.grant = grant;
    this.meters = meters;
  }

  /**
   * Leaves, and waits until all other members of this round have left or died.
   *
   * @param timeout the longest time to wait
   * @throws WaitTimeoutException if other members did not leave in time. This one has left
   * @throws GrantLostException if this member was lost or has already left
   * @throws IllegalStateException on a callback thread of the client
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void leave(Duration timeout) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> beginLeave(timeout));
  }

  /**
   * {@return a future that completes when {@link #leave} would return} If you cancel the future,
   * this member still leaves.
   *
   * @param timeout the longest time to wait
   */
  public CompletableFuture<@Nullable Void> leaveAsync(Duration timeout) {
    return Waits.forCaller(client, beginLeave(timeout));
  }

  private CompletableFuture<@Nullable Void> beginLeave(Duration timeout) {
    String own = grant.node().path();
    if (!isHeld()) {
      return CompletableFuture.failedFuture(lost(own));
    }
    CompletableFuture<Range> range =
        client
            .spi()
            .onIoThread()
            .spi()
            .withoutRequestTimeout()
            .getAsync(own)
            .handle((znode, gone) -> range(own, znode));
    // The ensemble applies this after the read, because it is sent later.
    var unused = releaseAsync();
    return new ZnodeWait(
            client,
            "the round of " + own + " is not over",
            timeout,
            untimed -> range.thenCompose(members -> obstacle(untimed, members)))
        // The range is known before the first watch.
        .judgingSiblings(names -> lastOf(range.join(), names))
        .begin(meters);
  }

  /**
   * @param znode null if the session was lost or the znode was deleted
   */
  private Range range(String own, @Nullable Znode znode) {
    Range range =
        znode == null || znode.stat().czxid() != grant.node().czxid()
            ? null
            : Range.parse(znode.data());
    if (range == null) {
      throw lost(own);
    }
    return range;
  }

  private GrantLostException lost(String own) {
    return new GrantLostException(
        own + " was lost or has already left", own, 0, grant.fencingToken(), 0);
  }

  private CompletableFuture<List<String>> obstacle(QuorateClient untimed, Range members) {
    return Futures.names(untimed.childrenAsync(path)).thenApply(names -> lastOf(members, names));
  }

  /** Returns the last member that is still there. So a member that leaves earlier wakes nobody. */
  private List<String> lastOf(Range members, List<String> names) {
    return RoundPolicy.members(names).stream()
        .filter(member -> members.contains(member.number()))
        .reduce((earlier, later) -> later)
        .map(member -> List.of(ZnodePath.child(path, member.name())))
        .orElse(List.of());
  }
}
