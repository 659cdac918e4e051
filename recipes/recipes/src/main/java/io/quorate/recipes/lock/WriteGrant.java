package io.quorate.recipes.lock;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A write lock that this client holds. Thread-safe. */
public final class WriteGrant extends ForwardingGrant {
  private final QuorateClient client;
  final ZnodeGrant grant;
  private final List<CompletableFuture<?>> downgrades = new CopyOnWriteArrayList<>();

  WriteGrant(QuorateClient client, ZnodeGrant grant) {
    super(grant);
    this.client = client;
    this.grant = grant;
  }

  /**
   * Changes this into a read lock, without another writer in between. Waiting readers get the lock,
   * too. This grant is then over. An interrupt does not end the call, and stays set.
   *
   * @return the read lock, which has the same token; close it to release it
   * @throws io.quorate.client.GrantLostException if it is not held any more
   */
  public Grant downgrade() {
    return Waits.uninterrupted(
        client, "the downgrade of " + grant, () -> downgradeFor(Thread.currentThread()));
  }

  /**
   * {@return the result of {@link #downgrade} as a future} If you end the future in any way, the
   * lock is released.
   */
  public CompletableFuture<Grant> downgradeAsync() {
    return downgradeFor(null);
  }

  boolean isDowngraded() {
    return downgrades.stream().anyMatch(it -> it.isDone() && !it.isCompletedExceptionally());
  }

  /**
   * @param thread holds the read lock afterwards; null for the owner of this grant
   */
  private CompletableFuture<Grant> downgradeFor(@Nullable Thread thread) {
    // The reader takes the number of the writer, so it is before all waiters.
    String reader = RequestNames.READ + grant.node().name().substring(RequestNames.WRITE.length());
    byte[] data = LockHolder.data(client.clientName(), 0, false);
    CompletableFuture<ZnodeGrant> moved = grant.moveTo(reader, data, thread);
    downgrades.add(moved);
    // The move may still succeed and let readers in, so this grant must not look held.
    var unused =
        moved.whenComplete(
            (read, failure) -> {
              if (moved.isCancelled()) {
                var unusedRelease = releaseAsync();
              }
            });
    return Waits.forCaller(client, moved, Grant::close);
  }
}
