package io.quorate.server.cli.transfer;

import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeAcl;
import io.quorate.client.ZnodeLifetime;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a znode that an export contains. Zxids, versions and times are not among them. An
 * empty {@code acl} stands for the list of the parent.
 */
record ZnodeContent(
    byte @Nullable [] data, List<Acl> acl, ZnodeLifetime lifetime, boolean ephemeral) {

  /** Reads a znode. The future fails with {@link NoNodeException} if it does not exist. */
  static CompletableFuture<ZnodeContent> read(QuorateClient client, String path) {
    CompletableFuture<Znode> znode = client.getAsync(path);
    CompletableFuture<ZnodeAcl> acl = client.getAclAsync(path);
    CompletableFuture<ZnodeLifetime> lifetime = client.getLifetimeAsync(path);
    return CompletableFuture.allOf(znode, acl, lifetime)
        .thenApply(
            all ->
                new ZnodeContent(
                    znode.join().data(),
                    acl.join().acl(),
                    lifetime.join(),
                    znode.join().stat().ephemeralOwner() != 0));
  }

  /** Returns the mode that creates such a znode. */
  CreateMode mode() {
    if (ephemeral) {
      return lifetime.ttl().isZero() ? CreateMode.EPHEMERAL : CreateMode.EPHEMERAL_TTL;
    }
    if (lifetime.container()) {
      return CreateMode.CONTAINER;
    }
    return lifetime.ttl().isZero() ? CreateMode.PERSISTENT : CreateMode.PERSISTENT_TTL;
  }

  /** Returns the options that create such a znode, without its expiry. */
  CreateOptions options() {
    return new CreateOptions(
        mode(), acl, lifetime.ttl(), Duration.ZERO, /* createsParents= */ false);
  }

  ZnodeContent withoutAcl() {
    return new ZnodeContent(data, List.of(), lifetime, ephemeral);
  }

  int dataLength() {
    return data == null ? 0 : data.length;
  }
}
