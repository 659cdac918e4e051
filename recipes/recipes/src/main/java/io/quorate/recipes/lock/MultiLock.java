package io.quorate.recipes.lock;

import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Acquires several locks at once, or none. It always acquires them in the order of their paths, so
 * two clients cannot deadlock. If a lock is lost while this waits for the others, for example with
 * the session, it acquires all of them again. Thread-safe.
 */
public final class MultiLock extends Acquirable<MultiGrant> {
  private final List<DistributedLock> locks;

  /**
   * Only for {@code Quorate.lockAll}.
   *
   * @param client the client that sends the requests
   * @param paths the paths of the locks, in any order
   * @hidden
   */
  public MultiLock(QuorateClient client, List<String> paths) {
    super(client, "multi", List.copyOf(new TreeSet<>(paths)));
    if (paths.isEmpty()) {
      throw new IllegalArgumentException("at least one path is needed");
    }
    this.locks =
        new TreeSet<>(paths).stream().map(path -> new DistributedLock(client, path)).toList();
  }

  /** {@return the paths of the locks, in the order in which they are acquired} */
  public List<String> paths() {
    return locks.stream().map(DistributedLock::path).toList();
  }

  @Override
  CompletableFuture<MultiGrant> begin(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    return new MultiAcquisition(client, toString(), locks, timeout).begin();
  }

  @Override
  MultiGrant grants(MultiGrant acquired) {
    return acquired;
  }

  @Override
  public String toString() {
    return "locks " + paths();
  }
}
