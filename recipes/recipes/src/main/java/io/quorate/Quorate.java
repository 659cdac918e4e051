package io.quorate;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Codec;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.HeldGrant;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.atomic.DistributedLong;
import io.quorate.recipes.atomic.DistributedValue;
import io.quorate.recipes.atomic.IdAllocator;
import io.quorate.recipes.barrier.DistributedBarrier;
import io.quorate.recipes.barrier.DistributedCountDownLatch;
import io.quorate.recipes.barrier.DistributedDoubleBarrier;
import io.quorate.recipes.cache.NearCache;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.group.Group;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.HeldGrants;
import io.quorate.recipes.internal.RemoteTree;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.DistributedReadWriteLock;
import io.quorate.recipes.lock.DistributedSemaphore;
import io.quorate.recipes.lock.LockQueue;
import io.quorate.recipes.lock.MultiLock;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.recipes.reaper.ParentReaper;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Locks, leader election, configuration, queues and service discovery for the processes that use
 * the same ensemble.
 *
 * <pre>{@code
 * try (Quorate quorate = Quorate.connect("host1,host2,host3");
 *     Grant grant = quorate.lock("/locks/invoice-7").acquire(Duration.ofSeconds(5))) {
 *   charge(invoice);
 * }
 * }</pre>
 *
 * <p>A process needs one object of this class, and uses it for everything. It is thread-safe.
 */
public final class Quorate implements AutoCloseable {
  private final QuorateClient client;

  /** The same client, with callbacks on threads of its own. */
  private final QuorateClient internal;

  private Quorate(QuorateClient client) {
    this.client = client;
    this.internal = client.spi().forRecipes();
  }

  /**
   * Connects to an ensemble with the default settings. Returns at once, and connects in the
   * background.
   *
   * @param servers the servers as {@code host:port,host:port}; the default port is 2181
   */
  public static Quorate connect(String servers) {
    return on(QuorateClient.connect(servers));
  }

  /** Uses a client with settings of your own, see {@link QuorateClient#builder}. */
  public static Quorate on(QuorateClient client) {
    return new Quorate(client);
  }

  /** Returns the client, which reads and writes single znodes. */
  public QuorateClient client() {
    return client;
  }

  /** Returns the locks, leaderships, permits and other grants that this process holds. */
  public List<HeldGrant> grants() {
    return HeldGrants.of(internal).list();
  }

  /**
   * Calls {@code listener} after each loss of a grant of this process. See {@link
   * io.quorate.recipes.Grant#onLost}.
   */
  public Subscription onGrantLost(Consumer<GrantLoss> listener) {
    return HeldGrants.of(internal).onLost(listener);
  }

  /** Closes the client: all grants are released, and everything that was started ends. */
  @Override
  public void close() {
    client.close();
  }

  /**
   * Returns the lock at {@code path}. All clients that use the same path compete for it. The znode
   * and its missing parents are created when first needed.
   */
  public DistributedLock lock(String path) {
    return new DistributedLock(internal, path);
  }

  /**
   * Returns the holders and the waiters of the lock, read-write lock, semaphore or election at
   * {@code path}. The holders come first, then the waiters in the order in which they came. The
   * result is for display only, because clients can come and go during the read.
   */
  public List<LockRequest> requests(String path) throws InterruptedException {
    return Waits.forAnswer(client, "the requests at " + path, () -> requestsAsync(path));
  }

  /** As {@link #requests}, with a future. */
  public CompletableFuture<List<LockRequest>> requestsAsync(String path) {
    return RemoteTree.read(internal, tree -> LockQueue.describe(tree, path));
  }

  /**
   * Creates a configuration: a value in the znode at {@code path} that every process has in memory.
   * Call {@code start} to load it.
   */
  public <T> Config<T> config(String path, Codec<T> codec) {
    return new Config<>(internal, path, codec);
  }

  /**
   * Creates a configuration of several texts below {@code path} that change together. Call {@code
   * start} to load it.
   */
  public ConfigTree configTree(String path) {
    return new ConfigTree(internal, path);
  }

  /** Creates a cache of the values below {@code path}. Call {@code start} to use it. */
  public <T> NearCache<T> nearCache(String path, Codec<T> codec) {
    return new NearCache<>(internal, path, codec);
  }

  /** Creates a copy of all znodes at and below {@code path}. Call {@code start} to load it. */
  public TreeCache treeCache(String path) {
    return new TreeCache(internal, path);
  }

  /** Returns the work queue at {@code path}. Its znodes are created when first needed. */
  public <T> WorkQueue<T> queue(String path, Codec<T> codec) {
    return new WorkQueue<>(internal, path, codec);
  }

  /**
   * Registers an instance of a service, so that callers find it with {@link #discover}. Call {@code
   * start}.
   */
  public Registration register(String service, Instance instance) {
    return new Registration(internal, service, instance);
  }

  /**
   * Finds the instances of a service, and picks one for each request. Call {@code start} to load
   * them.
   */
  public Discovery discover(String service) {
    return new Discovery(internal, service);
  }

  /** Returns the names of the services that have an instance. */
  public List<String> services() throws InterruptedException {
    return Waits.forAnswer(client, "the names of the services", this::servicesAsync);
  }

  /** As {@link #services}. */
  public CompletableFuture<List<String>> servicesAsync() {
    return Discovery.services(internal);
  }

  /** Creates a znode that exists while this process lives. Call {@code start}. */
  public <T> PersistentNode<T> persistentNode(String path, Codec<T> codec, T value) {
    return new PersistentNode<>(internal, path, codec, value);
  }

  /** Creates a view of the group at {@code path}. Call {@code start} to load its members. */
  public <T> Group<T> group(String path, Codec<T> codec) {
    return new Group<>(internal, path, codec);
  }

  /**
   * Creates a member that divides a set of items with others. Call {@code start} to take part.
   *
   * @param memberId unique id of the member; a second member with the same id waits
   * @param items names, the same for all members; at most 10,000
   */
  public SetPartitioner partitioner(String path, String memberId, Collection<String> items) {
    return new SetPartitioner(internal, path, memberId, items);
  }

  /**
   * Creates a participant in the election at {@code path}. Call {@code start} to take part.
   *
   * @param id shown to the other participants; should be unique
   */
  public LeaderLatch leader(String path, String id) {
    return new LeaderLatch(internal, path, id);
  }

  /** A lock for many readers or one writer. */
  public DistributedReadWriteLock readWriteLock(String path) {
    return new DistributedReadWriteLock(internal, path);
  }

  /**
   * Returns a semaphore, whose permits all clients of the path share.
   *
   * @param limit number of permits; must equal the stored limit if the semaphore exists
   */
  public DistributedSemaphore semaphore(String path, int limit) {
    return new DistributedSemaphore(internal, path, limit);
  }

  /** Returns a lock that acquires several locks at once, without deadlocks. */
  public MultiLock lockAll(String... paths) {
    return new MultiLock(internal, List.of(paths));
  }

  /** Deletes parents that stay empty below these paths, once it is started. */
  public ParentReaper reaper(String... paths) {
    return new ParentReaper(internal, List.of(paths));
  }

  /** Returns an atomic long that all clients of the path share. It begins with 0. */
  public DistributedLong atomicLong(String path) {
    return new DistributedLong(internal, path);
  }

  /**
   * Returns an atomic value that all clients of the path share.
   *
   * @param initial the value until the first change
   */
  public <T> DistributedValue<T> atomicValue(String path, Codec<T> codec, T initial) {
    return new DistributedValue<>(internal, path, codec, initial);
  }

  /**
   * Returns a source of ids that are unique among all clients of the path, from 1 on.
   *
   * @param blockSize number of ids taken from the ensemble at a time; a crash may leave a gap of
   *     this size
   */
  public IdAllocator ids(String path, int blockSize) {
    return new IdAllocator(internal, path, blockSize);
  }

  /**
   * Returns a latch that opens after {@code count} counts.
   *
   * @param count must be the same for all clients of the path
   */
  public DistributedCountDownLatch countDownLatch(String path, int count) {
    return new DistributedCountDownLatch(internal, path, count);
  }

  /** Returns a barrier that stops its waiters while a client keeps it closed. */
  public DistributedBarrier barrier(String path) {
    return new DistributedBarrier(internal, path);
  }

  /**
   * Returns a barrier that lets {@code size} members begin together and end together.
   *
   * @param size must be the same for all clients of the path
   */
  public DistributedDoubleBarrier doubleBarrier(String path, int size) {
    return new DistributedDoubleBarrier(internal, path, size);
  }
}
