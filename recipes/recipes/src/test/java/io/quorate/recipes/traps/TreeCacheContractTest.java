package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.internal.znodes.Parents;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** A copy of everything. */
@Tag("slow")
class TreeCacheContractTest extends StoredDataContract {
  @Override
  String recipe() {
    return "tree cache";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    TreeCache cache = Quorate.on(client).treeCache(path).start();
    CompletableFuture<Boolean> seen = new CompletableFuture<>();
    cache.onChange(
        change -> {
          if (!change.changes().isEmpty()) {
            heard.run();
          }
          // This data was prepared last, so no further change follows.
          if (change.changes().stream().anyMatch(each -> isWritten(each, path + "/k"))) {
            seen.complete(true);
          }
        });
    // Tie the use to a read of the same client, so that it ends with that client.
    return new Use(
        client.syncAsync().thenCompose(done -> seen),
        () -> seen.isDone() && cache.age().compareTo(client.sessionTimeout()) < 0,
        () -> cache.problem().isPresent(),
        () -> {
          cache.close();
          seen.cancel(false);
        });
  }

  private static boolean isWritten(ZnodeChange change, String path) {
    Znode now = change.now();
    return change.path().equals(path) && now != null && now.stat().dataLength() == 1;
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (TreeCache cache = Quorate.on(client).treeCache(path).start()) {
      cache.await(timeout);
    }
  }

  @Override
  void prepare(QuorateClient client, String path) {
    get(Parents.create(client, path + "/k"));
    get(client.setAsync(path + "/k", new byte[1]));
    get(client.syncAsync());
  }

  @Override
  void shutOut(QuorateClient owner) {
    CreateOptions closed = CreateOptions.of(CreateMode.PERSISTENT).withAcl(Acl.CREATOR_ALL);
    get(owner.createAsync(path, null, closed));
    get(owner.createAsync(path + "/k", null, closed));
  }

  @Override
  Map<CommonTrap, String> instead() {
    return reasons(
        CACHE,
        Map.of(
            CommonTrap.C6,
            "The data outlives the session. See `TreeCacheTest`.",
            CommonTrap.C10,
            "`TreeCacheTest` shows that the age grows and missed changes are reported.",
            CommonTrap.C18,
            "Listeners are not called when a session ends. `TreeCacheTest` uses changes instead.",
            CommonTrap.C19,
            "Listeners are not called when a session ends. `TreeCacheTest` uses changes instead."));
  }
}
