package io.quorate.recipes.traps;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.cache.NearCache;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** Values read on demand. */
@Tag("slow")
class NearCacheContractTest extends StoredDataContract {
  @Override
  String recipe() {
    return "near cache";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    NearCache<String> cache = Quorate.on(client).nearCache(path, Codec.TEXT).start();
    // Its server may not have the prepared znode yet. The cache would then store the absence and
    // drop it later.
    CompletableFuture<Optional<String>> read =
        client.syncAsync().thenCompose(done -> cache.getAsync("k"));
    return new Use(
        read,
        () -> cache.size() > 0 && cache.age().compareTo(client.sessionTimeout()) < 0,
        cache::close);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (NearCache<String> cache = Quorate.on(client).nearCache(path, Codec.TEXT).start()) {
      assertThat(cache.get("k")).isNotNull();
    }
  }

  @Override
  void prepare(QuorateClient client, String path) {
    String at = "";
    for (String name : (path + "/k").substring(1).split("/")) {
      at += "/" + name;
      if (get(client.existsAsync(at)).isEmpty()) {
        get(client.createAsync(at, name.equals("k") ? new byte[1] : null));
      }
    }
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
            CommonTrap.C5,
            "It has no listeners. `NearCacheTest` shows that it stays coherent.",
            CommonTrap.C6,
            "It holds no grant. Its age shows how outdated a value can be.",
            CommonTrap.C10,
            "`ConfigCommonTrapsTest` shows that the age grows.",
            CommonTrap.C13,
            "A deletion is an ordinary change. See `NearCacheTest`.",
            CommonTrap.C18,
            "It has no listeners.",
            CommonTrap.C19,
            "It has no listeners."));
  }
}
