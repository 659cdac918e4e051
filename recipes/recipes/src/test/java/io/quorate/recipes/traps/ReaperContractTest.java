package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.ConnectionState;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.Parents;
import io.quorate.recipes.reaper.ParentReaper;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;

/** An empty parent that is deleted. */
@Tag("slow")
class ReaperContractTest extends RecipeContract {
  private static final Duration EMPTY_FOR = Duration.ofMillis(40);

  @Override
  String recipe() {
    return "reaper";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    CompletableFuture<String> reaped = new CompletableFuture<>();
    AtomicBoolean refused = new AtomicBoolean();
    ParentReaper reaper =
        Quorate.on(client)
            .reaper(path)
            .emptyFor(EMPTY_FOR)
            .onReaped(reaped::complete)
            .onProblem(problem -> refused.set(true))
            .start();
    // Tie the use to a request of the same client, so that it ends with that client.
    return new Use(
        client.syncAsync().thenCompose(done -> reaped),
        () -> reaped.isDone() && client.state() != ConnectionState.LOST,
        refused::get,
        () -> {
          reaper.close();
          reaped.cancel(false);
        });
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try {
      Quorate.on(client).reaper(path).findAsync().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw (QuorateException) e.getCause();
    } catch (TimeoutException e) {
      return;
    }
  }

  @Override
  void prepare(QuorateClient client, String path) {
    String child = path + "/parent/child";
    get(Parents.create(client, child));
    get(client.deleteAsync(child));
    get(client.syncAsync());
  }

  @Override
  void shutOut(QuorateClient owner) {
    CreateOptions closed = CreateOptions.of(CreateMode.PERSISTENT).withAcl(Acl.CREATOR_ALL);
    get(owner.createAsync(path, null, closed));
  }

  /** A reaper has no znodes. */
  @Override
  boolean counts(String where, ZnodeStat stat) {
    return false;
  }

  @Override
  int znodesInEffect() {
    return 0;
  }

  @Override
  boolean exclusive() {
    return false;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return Map.ofEntries(
        Map.entry(CommonTrap.C22, "Nothing is ordered by sequential names."),
        Map.entry(CommonTrap.C2, "The deletion takes effect, but the reaper cannot report it."),
        Map.entry(CommonTrap.C3, "It releases nothing, and C1 covers each further write."),
        Map.entry(CommonTrap.C6, "It holds no grant."),
        Map.entry(CommonTrap.C8, "It holds no grant."),
        Map.entry(CommonTrap.C10, "It holds no grant."),
        Map.entry(CommonTrap.C11, "Only `CompletableFuture.get` waits."),
        Map.entry(CommonTrap.C13, "It has no znodes."),
        Map.entry(CommonTrap.C17, "Deletions do not wait for each other."),
        Map.entry(CommonTrap.C17B, "It scans at its own intervals, regardless of the connection."),
        Map.entry(CommonTrap.C18, "Listeners are not called when a session ends."),
        Map.entry(CommonTrap.C19, "Listeners are not called when a session ends."));
  }
}
