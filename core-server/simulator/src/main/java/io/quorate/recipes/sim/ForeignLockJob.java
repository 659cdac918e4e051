package io.quorate.recipes.sim;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Takes the lock of the {@link TurnJob} like Curator's {@code InterProcessMutex}. It knows nothing
 * of turns, and its token is the czxid of its znode.
 */
final class ForeignLockJob implements Job {
  private static final String MARKER = "lock-";
  private static final String PREFIX =
      TurnJob.LOCK + "/_c_00000000-0000-0000-0000-000000000000-" + MARKER;

  private final ClientContext context;
  private final QuorateClient client;
  private final RandomStream random;
  private boolean settled;

  ForeignLockJob(ClientContext context) {
    this.context = context;
    // After a timeout, a znode with an unknown name could stay in the queue.
    this.client = context.client().spi().withoutRequestTimeout();
    this.random = context.random("foreign lock");
  }

  @Override
  public void begin() {
    settled = context.isSettling();
    if (!settled) {
      context.after(random.between(1, 2_000) * RandomStream.MILLI, this::enqueue);
    }
  }

  @Override
  public void settle() {
    // The current request is the last one.
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  private void enqueue() {
    long wished = context.monitor().nowNanos();
    Op create = Parents.child(PREFIX, null, CreateMode.EPHEMERAL_SEQUENTIAL);
    context.then(
        Parents.write(client, PREFIX, () -> client.multiAsync(create)),
        done -> queued(Ephemeral.of(done.created(0)), wished),
        failure -> {
          context.failed("foreign request", failure);
          begin();
        });
  }

  private void queued(Ephemeral znode, long wished) {
    RecipeMeters meters = new RecipeMeters(client.spi().meters(), "lock");
    ZnodeGrant request = new ZnodeGrant(client, TurnJob.LOCK, znode, null, List.of(), meters);
    request.begin();
    CompletableFuture<?> first = untilFirst(znode.name());
    request.onLost(loss -> first.cancel(false));
    context.then(
        first,
        done -> work(request, wished),
        failure -> context.afterwards(request.releaseAsync(), this::begin));
  }

  private CompletableFuture<Void> untilFirst(String own) {
    return client
        .childrenAsync(TurnJob.LOCK)
        .thenCompose(
            children ->
                children.names().stream()
                    .filter(name -> name.contains(MARKER) && number(name) < number(own))
                    .max(Comparator.comparingInt(ForeignLockJob::number))
                    .map(before -> untilChanged(before).thenCompose(changed -> untilFirst(own)))
                    .orElseGet(() -> CompletableFuture.completedFuture(null)));
  }

  private CompletableFuture<Void> untilChanged(String name) {
    CompletableFuture<Void> changed = new CompletableFuture<>();
    return Futures.orIfGone(
        client
            .getAsync(TurnJob.LOCK + "/" + name, event -> changed.complete(null))
            .thenCompose(znode -> changed),
        null);
  }

  private static int number(String name) {
    return Integer.parseInt(name.substring(name.lastIndexOf(MARKER) + MARKER.length()));
  }

  private void work(Grant grant, long wished) {
    RecordedGrant held = new RecordedGrant(context, TurnJob.LOCK, GrantWeight.ALL, grant, wished);
    held.store();
    context.after(
        random.between(0, 10 * RandomStream.MILLI),
        () -> context.afterwards(held.release(), this::begin));
  }

  @Override
  public String toString() {
    return "foreign lock";
  }
}
