package io.quorate.recipes.lock;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.AcquireRequest;
import io.quorate.recipes.lock.internal.GrantRegistry;
import io.quorate.recipes.lock.internal.LocalQueues;
import io.quorate.recipes.lock.internal.LockPolicy;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A lock for many readers or one writer. It is fair: readers and writers share one queue, so a
 * stream of readers cannot block a writer for ever. Not reentrant.
 *
 * <p>All objects of one client for the same path behave like one.
 *
 * <p>Fence writes with the token of a writer. A store must not record the token of a reader.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class DistributedReadWriteLock {
  private final QuorateClient client;
  private final String path;
  private final RecipeMeters meters;
  private final ReadLock readLock;
  private final WriteLock writeLock;
  private final GrantRegistry held;

  /**
   * Only for {@code Quorate.readWriteLock}.
   *
   * @param client the client that sends the requests
   * @param path the path of the lock
   * @hidden
   */
  public DistributedReadWriteLock(QuorateClient client, String path) {
    this.client = Objects.requireNonNull(client, "client");
    this.path = RequestNames.validPath(path, "a read-write lock");
    this.meters = new RecipeMeters(client.spi().meters(), "lock");
    this.held = GrantRegistry.of(client);
    this.readLock = new ReadLock(client);
    this.writeLock = new WriteLock(client);
  }

  /** {@return the path of the lock} */
  public String path() {
    return path;
  }

  /**
   * {@return the read lock, which many can hold at a time}
   *
   * <p>A thread that holds the write lock cannot get it, because it would wait for itself: {@code
   * acquire} throws {@link WaitTimeoutException} at once. Use {@link WriteGrant#downgrade} instead.
   */
  public Acquirable<Grant> readLock() {
    return readLock;
  }

  /**
   * {@return the write lock, which one can hold at a time}
   *
   * <p>A thread that holds the read lock cannot get it, because it would wait for itself: {@code
   * acquire} throws {@link WaitTimeoutException} at once.
   */
  public Acquirable<WriteGrant> writeLock() {
    return writeLock;
  }

  private CompletableFuture<ZnodeGrant> ask(String what, String label, Duration timeout) {
    LockPolicy policy = new LockPolicy(client, path, Duration.ZERO);
    AcquireRequest request = new AcquireRequest(what, path, label, policy, meters);
    return LocalQueues.inWindow(client, request, timeout);
  }

  private final class ReadLock extends Acquirable<Grant> {
    ReadLock(QuorateClient client) {
      super(client, "read", List.of(path));
    }

    @Override
    public Grant acquire(Duration timeout) throws InterruptedException {
      if (held.isHeldByThisThread(path, RequestNames.WRITE)) {
        throw new WaitTimeoutException(
            "This thread holds the write lock of %s, so it would wait for itself.".formatted(path)
                + " Downgrade or release the write lock instead.");
      }
      return super.acquire(timeout);
    }

    @Override
    CompletableFuture<Grant> begin(Duration timeout) {
      return Waits.converted(ask(toString(), RequestNames.READ, timeout), grant -> grant);
    }

    @Override
    public String toString() {
      return "read lock " + path;
    }
  }

  private final class WriteLock extends Acquirable<WriteGrant> {
    WriteLock(QuorateClient client) {
      super(client, "write", List.of(path));
    }

    @Override
    public WriteGrant acquire(Duration timeout) throws InterruptedException {
      if (held.isHeldByThisThread(path, RequestNames.READ)) {
        throw new WaitTimeoutException(
            "This thread holds the read lock of %s, so it would wait for itself.".formatted(path)
                + " Release the read lock before you acquire the write lock.");
      }
      return super.acquire(timeout);
    }

    @Override
    CompletableFuture<WriteGrant> begin(Duration timeout) {
      return Waits.converted(
          ask(toString(), RequestNames.WRITE, timeout), grant -> new WriteGrant(client, grant));
    }

    @Override
    boolean wasKept(WriteGrant acquired) {
      return acquired.isHeld() || acquired.isDowngraded();
    }

    @Override
    public String toString() {
      return "write lock " + path;
    }
  }

  /**
   * Asks the writer or all readers to release the lock; see {@link Grant#onRecall}. A writer can
   * downgrade instead.
   *
   * @return the holders that were asked; empty if there are none
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<LockHolder> recall() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::recallAsync);
  }

  /** {@return the result of {@link #recall} as a future} */
  public CompletableFuture<List<LockHolder>> recallAsync() {
    return new QueueInspector(client, path, LockQueue.Group.LOCKS).recall();
  }

  @Override
  public String toString() {
    return "read-write lock " + path;
  }
}
