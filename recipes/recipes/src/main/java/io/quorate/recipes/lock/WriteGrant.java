package io.quorate.recipes.lock;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.lock.RequestNames;
import io.quorate.recipes.internal.lock.ZnodeGrant;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A write lock that this client holds. Thread-safe. */
public final class WriteGrant extends ForwardingGrant {
  private final QuorateClient client;
  final ZnodeGrant grant;

  WriteGrant(QuorateClient client, ZnodeGrant grant) {
    super(grant);
    this.client = client;
    this.grant = grant;
  }

  /**
   * Changes this into a read lock, without another writer in between. Waiting readers get the lock,
   * too. This grant is then over.
   *
   * @return the read lock, which has the same token; close it to release it
   * @throws io.quorate.client.GrantLostException if it is not held any more
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Grant downgrade() throws InterruptedException {
    return Waits.forAnswer(
        client, "the downgrade of " + grant, () -> downgradeFor(Thread.currentThread()));
  }

  /** {@return the result of {@link #downgrade} as a future} */
  public CompletableFuture<Grant> downgradeAsync() {
    return downgradeFor(null);
  }

  /**
   * @param thread holds the read lock afterwards; null for the owner of this grant
   */
  private CompletableFuture<Grant> downgradeFor(@Nullable Thread thread) {
    // The reader takes the number of the writer, so it is before all waiters.
    String name = ZnodePath.name(grant.node().path());
    String reader =
        ZnodePath.child(
            ZnodePath.parent(grant.node().path()),
            RequestNames.READ + name.substring(RequestNames.WRITE.length()));
    byte[] data = client.clientName().getBytes(StandardCharsets.UTF_8);
    return Waits.forCaller(client, grant.moveTo(reader, data, thread), Grant::close);
  }
}
