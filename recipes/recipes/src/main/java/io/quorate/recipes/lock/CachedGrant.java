package io.quorate.recipes.lock;

import io.quorate.client.Deadline;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.HeldGrants;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.ZnodeGrant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One use of a {@link KeptZnode}. It has listeners of its own, so that they end with this use and
 * do not accumulate at the znode.
 */
final class CachedGrant implements Grant {

  private final QuorateClient client;
  private final ZnodeGrant znode;
  private final RecipeMeters meters;
  private final Predicate<CachedGrant> takeBack;
  private final CompletableFuture<GrantLoss> lost = new CompletableFuture<>();
  private final CompletableFuture<Void> recalled = new CompletableFuture<>();

  // Written with the monitor of the cache.
  private List<Subscription> untilOver = List.of();
  private volatile boolean over;
  private volatile boolean superseded;

  /**
   * @param takeBack ends this grant, and returns whether the cache keeps the znode
   */
  CachedGrant(
      QuorateClient client,
      ZnodeGrant znode,
      RecipeMeters meters,
      Predicate<CachedGrant> takeBack) {
    this.client = client;
    this.znode = znode;
    this.meters = meters;
    this.takeBack = takeBack;
  }

  void begin() {
    untilOver = List.of(meters.held(), HeldGrants.of(client).add(this, lost));
  }

  void end() {
    over = true;
    untilOver.forEach(Subscription::close);
    untilOver = List.of();
  }

  boolean isOver() {
    return over;
  }

  void supersede() {
    superseded = true;
  }

  void lose(GrantLoss loss) {
    meters.lost();
    lost.complete(loss);
  }

  void recall() {
    recalled.complete(null);
  }

  @Override
  public String path() {
    return znode.path();
  }

  @Override
  public long fencingToken() {
    return znode.fencingToken();
  }

  @Override
  public boolean isSuperseded() {
    return superseded;
  }

  @Override
  public Deadline safeUntil() {
    return over ? Deadline.at(client.spi().nanoTime(), client.spi()::nanoTime) : znode.safeUntil();
  }

  @Override
  public boolean isHeld() {
    return !safeUntil().hasPassed();
  }

  @Override
  public Grant onLost(Consumer<GrantLoss> listener) {
    var unused = lost.thenAccept(loss -> znode.tell("onLost", () -> listener.accept(loss)));
    return this;
  }

  @Override
  public Grant onRecall(Runnable listener) {
    var unused = recalled.thenRun(() -> znode.tell("onRecall", listener));
    return this;
  }

  @Override
  public Op guard() {
    return over ? znode.node().failingGuard() : znode.guard();
  }

  @Override
  public CompletableFuture<Void> releaseAsync() {
    return takeBack.test(this) ? CompletableFuture.completedFuture(null) : znode.releaseAsync();
  }

  @Override
  public void close() {
    if (!takeBack.test(this)) {
      znode.close();
    }
  }

  @Override
  public String toString() {
    return "Grant(%s, token %s, %s)"
        .formatted(znode.node().path(), fencingToken(), isHeld() ? "held" : "over");
  }
}
