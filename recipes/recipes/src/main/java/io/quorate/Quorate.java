package io.quorate;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.GrantInfo;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.RequestCounts;
import io.quorate.recipes.Task;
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
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.internal.secret.Decryption;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.internal.ServiceNames;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.group.Group;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.group.internal.KeptZnode;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.job.Schedule;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.DistributedReadWriteLock;
import io.quorate.recipes.lock.DistributedSemaphore;
import io.quorate.recipes.lock.MultiLock;
import io.quorate.recipes.lock.internal.GrantRegistry;
import io.quorate.recipes.lock.internal.LockKeys;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.recipes.lock.internal.work.RunningWork;
import io.quorate.recipes.queue.WorkQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Locks, leader election, configuration and service discovery for the processes that use the same
 * ensemble.
 *
 * <pre>{@code
 * try (Quorate quorate = Quorate.connect("host1,host2,host3");
 *     Grant grant = quorate.lock("/locks/invoice-7").acquire(Duration.ofSeconds(5))) {
 *   charge(invoice);
 * }
 * }</pre>
 *
 * <p>A process needs one object of this class, and uses it for everything. It is thread-safe. The
 * methods that return a recipe send no request. They throw {@link IllegalArgumentException} if a
 * path or a name is invalid. All recipes follow the same {@linkplain io.quorate.recipes rules for
 * threads and failures}.
 *
 * <p>Set the options, such as {@link #keepLocalCopy}, before you create a configuration or a
 * discovery. Later they throw {@link IllegalStateException}.
 */
public final class Quorate implements AutoCloseable {
  private final QuorateClient client;

  /** The same client, with callbacks on threads of its own. */
  private final QuorateClient internal;

  private final Setup setup = new Setup();

  private Quorate(QuorateClient client) {
    this.client = client;
    this.internal = client.spi().forRecipes();
  }

  /**
   * Connects to an ensemble with the default settings. Returns at once, and connects in the
   * background.
   *
   * @param servers the servers as {@code host:port,host:port}; the default port is 2181
   * @return the connection, which you must close
   * @throws IllegalArgumentException if {@code servers} is malformed
   */
  public static Quorate connect(String servers) {
    return on(QuorateClient.connect(servers));
  }

  /**
   * {@return the recipes for a client with your own settings}
   *
   * @param client the client from {@link QuorateClient#builder}; {@link #close} closes it
   */
  public static Quorate on(QuorateClient client) {
    return new Quorate(client);
  }

  /**
   * Keeps configuration and service instances in files, so that the process can start while no
   * server answers. It applies to all users of the client.
   *
   * <p>After 2 s without an answer, each {@link Config}, {@link ConfigTree} and {@link Discovery}
   * starts with its file, and {@link #services} returns its last result. Data from the servers
   * replaces the copy as soon as it arrives. Writes never rely on the copy.
   *
   * <p>Choose a directory that survives a restart and that other users cannot write. A file can be
   * a second behind the servers. {@link #close} waits for the last write, at most for the request
   * timeout. It does not wait in a callback, or on an interrupted thread.
   *
   * @param directory created if it is missing; processes of one user can share it
   * @return this
   * @throws java.io.UncheckedIOException if the directory is not writable
   * @throws IllegalStateException if the client already uses another directory
   */
  public Quorate keepLocalCopy(Path directory) {
    setup.allow("this Quorate", "keepLocalCopy");
    CopyDirectory.open(internal, directory);
    return this;
  }

  /**
   * Sets the keys with which each {@link Config} and {@link ConfigTree} decrypts its values. It
   * applies to all users of the client. Without a fitting key, an encrypted value is invalid.
   *
   * @param secrets the private keys
   * @return this
   */
  public Quorate decryptWith(Secrets secrets) {
    setup.allow("this Quorate", "decryptWith");
    Decryption.of(internal).use(Objects.requireNonNull(secrets, "secrets"));
    return this;
  }

  /**
   * Describes this process to the writers of its configuration. The name of the process is that of
   * its client.
   *
   * @param application the same in all processes of one application
   * @param labels at most 20. A stage such as {@code zone=a} chooses processes by them. The label
   *     {@code host} replaces the name of this machine for the restarts of a rollout
   * @return this
   */
  public Quorate identify(String application, Map<String, String> labels) {
    setup.allow("this Quorate", "identify");
    ThisProcess.of(internal).identify(application, labels);
    return this;
  }

  /**
   * Sets the health check of this process. A stage of a rollout fails if a component begins to
   * fail, see also {@link Config#health}. Elections, jobs and partitioners run the check once a
   * second, and prefer healthy processes. A healthy process stays so while it waits for a late
   * answer, for up to a minute. The first check, and those after a failure, have 4 s.
   *
   * @param failures returns a text for each failing component, and must not block. All readers of
   *     the configuration or of an election can see the texts, so they must quote no secret
   * @return this
   */
  public Quorate health(Supplier<CompletableFuture<Map<String, String>>> failures) {
    setup.allow("this Quorate", "health");
    ThisProcess.of(internal).setHealth(failures);
    return this;
  }

  /**
   * Lets the stages of a rollout compare the failed requests of this process with those of others.
   *
   * @param counts returns the numbers since the start of the process. It must not block
   * @return this
   */
  public Quorate countRequests(Supplier<RequestCounts> counts) {
    setup.allow("this Quorate", "countRequests");
    ThisProcess.of(internal).setRequests(counts::get);
    return this;
  }

  /**
   * {@return whether this process may take requests} Use it in your readiness probe. It is false
   * only if the process has started with the values of a rollout, until its health checks pass or
   * after they have failed. A {@link Registration} follows it by itself.
   */
  public boolean isReady() {
    return ThisProcess.of(internal).isReady();
  }

  /** {@return the client, which reads and writes single znodes} */
  public QuorateClient client() {
    return client;
  }

  /** {@return the locks, leaderships, permits and other grants that this process holds} */
  public List<GrantInfo> grants() {
    return GrantRegistry.of(internal).list();
  }

  /**
   * Adds a listener for the loss of any grant of this process.
   *
   * @param listener called as in {@link io.quorate.recipes.Grant#onLost}
   * @return a subscription; close it to remove the listener
   */
  public Subscription onGrantLost(Consumer<GrantLoss> listener) {
    return GrantRegistry.of(internal).onLost(listener);
  }

  /**
   * Closes the client when no work runs under its locks. Then all grants are released, and
   * everything that was started ends.
   *
   * <p>The call waits for the locks and permits that other live threads have acquired, and for
   * those that your code has received from {@code acquireAsync} and {@code callAsync}. A leader
   * steps down first. New work fails with {@code ClientClosedException}. After the request timeout
   * the call returns, and the client stays open until the work or the process ends.
   *
   * <p>It does not wait for grants that the calling thread got from a blocking call. {@link
   * QuorateClient#close} waits for no work at all.
   */
  @Override
  public void close() {
    ThisProcess.of(internal).stop();
    RunningWork.of(internal).closeClient();
    CopyDirectory.of(internal).ifPresent(CopyDirectory::flush);
  }

  /**
   * {@return a lock that processes take in turns} Its znode and the missing parents are created
   * when first needed.
   *
   * @param path the path of the lock; all clients that use it compete
   */
  public DistributedLock lock(String path) {
    return new DistributedLock(internal, path);
  }

  /**
   * {@return the lock of a key, which may come from user input} Each key has its own child of
   * {@code parent}, whatever characters it contains. The Spring Boot starter gives a key the same
   * lock.
   *
   * @param parent the znode above the locks, for example {@code /locks}
   * @param key identified by its {@code toString}, so {@code 7} and {@code "7"} are the same key
   * @throws IllegalArgumentException if the key is null or empty, or has no {@code toString} of its
   *     own
   */
  public DistributedLock lock(String parent, Object key) {
    return lock(ZnodePath.child(RecipePaths.validOrRoot(parent, "the locks"), LockKeys.name(key)));
  }

  /**
   * {@return the holders and the waiters at a path} The holders come first, then the waiting
   * requests in their order. The threads of one client share one request for an exclusive lock, and
   * {@code LockHolder.waiting()} counts them. The result is for display only, because clients can
   * come and go during the read.
   *
   * @param path the path of a lock, read-write lock, semaphore or election
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<LockRequest> requests(String path) throws InterruptedException {
    return Waits.forAnswer(client, "the requests at " + path, () -> requestsAsync(path));
  }

  /**
   * {@return the result of {@link #requests} as a future}
   *
   * @param path the path of a lock, read-write lock, semaphore or election
   */
  public CompletableFuture<List<LockRequest>> requestsAsync(String path) {
    return RemoteTree.read(internal, tree -> QueueInspector.describe(tree, path));
  }

  /**
   * {@return a new configuration: a value that every process has in memory} Call {@code start} to
   * load it.
   *
   * @param <T> the type of the values
   * @param path the znode that stores the value
   * @param codec converts the values
   */
  public <T> Config<T> config(String path, Codec<T> codec) {
    setup.end();
    return new Config<>(internal, path, codec);
  }

  /**
   * {@return a new configuration whose values have the {@linkplain Codec#of(Class) usual format} of
   * their class}
   *
   * @param <T> the type of the values
   * @param path the znode that stores the value
   * @param type the class of the values
   */
  public <T> Config<T> config(String path, Class<T> type) {
    return config(path, Codec.of(type));
  }

  /**
   * {@return the releases of the values below a path} Use them to change several values atomically,
   * to list the changes and to roll them back.
   *
   * @param root a folder of values, such as {@code /config}, or a single value
   */
  public Releases releases(String root) {
    return new Releases(internal, root);
  }

  /**
   * {@return a new configuration of several texts that change together} Call {@code start} to load
   * it.
   *
   * @param path the znode above the texts
   */
  public ConfigTree configTree(String path) {
    setup.end();
    return new ConfigTree(internal, path);
  }

  /**
   * {@return a new copy of all znodes at and below a path} Call {@code start} to load it.
   *
   * @param path the root of the subtree
   */
  public TreeCache treeCache(String path) {
    return new TreeCache(internal, path);
  }

  /**
   * {@return a new registration, by which callers {@link #discover} an instance} Call {@code start}
   * to register.
   *
   * @param service the name of the service
   * @param instance the address and the attributes to publish
   */
  public Registration register(String service, Instance instance) {
    return register(ServiceZnodes.ROOT, service, instance);
  }

  /**
   * {@return a new registration below another znode than {@code /services}}
   *
   * @param root the znode above the services
   * @param service the name of the service
   * @param instance the address and the attributes to publish
   */
  public Registration register(String root, String service, Instance instance) {
    return new Registration(internal, root, service, instance);
  }

  /**
   * {@return a new discovery, which chooses an instance for each call} Call {@code start} to load
   * the instances.
   *
   * @param service the name of the service
   */
  public Discovery discover(String service) {
    return discover(ServiceZnodes.ROOT, service);
  }

  /**
   * {@return a new discovery below another znode than {@code /services}}
   *
   * @param root the znode above the services
   * @param service the name of the service
   */
  public Discovery discover(String root, String service) {
    setup.end();
    return new Discovery(internal, root, service);
  }

  /**
   * {@return the names of the services that have an instance}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<String> services() throws InterruptedException {
    return Waits.forAnswer(client, "the names of the services", this::servicesAsync);
  }

  /** {@return the result of {@link #services} as a future} */
  public CompletableFuture<List<String>> servicesAsync() {
    setup.end();
    return ServiceNames.list(internal, ServiceZnodes.ROOT);
  }

  /**
   * {@return a new znode that exists while this process lives} Call {@code start} to create it.
   *
   * @param <T> the type of the values
   * @param path the path of the znode
   * @param codec converts the values
   * @param value the first value
   * @throws IllegalArgumentException if the encoded value exceeds 1 MiB
   */
  public <T> PersistentNode<T> persistentNode(String path, Codec<T> codec, T value) {
    return new KeptZnode<>(internal, path, codec, value);
  }

  /**
   * {@return a new persistent znode whose values have the {@linkplain Codec#of(Class) usual format}
   * of their class}
   *
   * @param <T> the type of the values
   * @param path the path of the znode
   * @param type the class of the values
   * @param value the first value
   */
  public <T> PersistentNode<T> persistentNode(String path, Class<T> type, T value) {
    return persistentNode(path, Codec.of(type), value);
  }

  /**
   * {@return a new member that divides a set of items with others} Call {@code start} to take part,
   * and {@code setItems} to store the items.
   *
   * @param path the path that all members share
   * @param memberId unique id of the member; a second member with the same id waits
   */
  public SetPartitioner partitioner(String path, String memberId) {
    return new SetPartitioner(internal, path, memberId);
  }

  /**
   * {@return a new job, which one of its processes runs at each planned time} Call {@code start} to
   * take part.
   *
   * @param path the path that all processes of this job share
   * @param schedule the planned times, for example from {@link Schedule#daily}
   * @param executor runs the task, but not on the calling thread. After a rejection, the run is
   *     repeated, by another process if there is one. A run that it discards silently counts as
   *     hanging
   * @param task the work of one run. It is interrupted if this process loses the job
   */
  public RecurringJob job(
      String path, Schedule schedule, Executor executor, Task<? super JobRun, Exception> task) {
    return new RecurringJob(internal, path, schedule, executor, task);
  }

  /**
   * {@return a new job that runs at each multiple of a period}
   *
   * @param path the path that all processes of this job share
   * @param period see {@link Schedule#every}
   * @param executor runs the task
   * @param task the work of one run
   */
  public RecurringJob job(
      String path, Duration period, Executor executor, Task<? super JobRun, Exception> task) {
    return job(path, Schedule.every(period), executor, task);
  }

  /**
   * {@return a work queue, whose items all clients of the path share} The first put or take creates
   * it.
   *
   * @param <T> the type of the values
   * @param path the path of the queue
   * @param codec converts the values
   */
  public <T> WorkQueue<T> queue(String path, Codec<T> codec) {
    return new WorkQueue<>(internal, path, codec);
  }

  /**
   * {@return a work queue whose values have the {@linkplain Codec#of(Class) usual format} of their
   * class}
   *
   * @param <T> the type of the values
   * @param path the path of the queue
   * @param type the class of the values
   */
  public <T> WorkQueue<T> queue(String path, Class<T> type) {
    return queue(path, Codec.of(type));
  }

  /**
   * {@return a new participant in an election, whose id is the name of the client} Call {@code
   * start} to take part.
   *
   * @param path the path of the election
   */
  public LeaderLatch leader(String path) {
    return leader(path, client.clientName());
  }

  /**
   * {@return a new participant in an election, with an id of your choice} Call {@code start} to
   * take part.
   *
   * @param path the path of the election
   * @param id shown to the other participants; should be unique
   * @throws IllegalArgumentException if {@code id} is empty
   */
  public LeaderLatch leader(String path, String id) {
    return new LeaderLatch(internal, path, id);
  }

  /**
   * {@return a lock for many readers or one writer}
   *
   * @param path the path of the lock
   */
  public DistributedReadWriteLock readWriteLock(String path) {
    return new DistributedReadWriteLock(internal, path);
  }

  /**
   * {@return a semaphore, whose permits all clients of the path share}
   *
   * @param path the path of the semaphore
   * @param limit the number of permits, 1 to 1,000,000. It counts only if the path stores no limit
   *     yet; {@link DistributedSemaphore#setLimit} changes a stored one
   * @throws IllegalArgumentException if {@code limit} is out of range
   */
  public DistributedSemaphore semaphore(String path, int limit) {
    return new DistributedSemaphore(internal, path, limit);
  }

  /**
   * {@return a lock that acquires several locks at once, without deadlocks}
   *
   * @param paths the paths of the locks, in any order
   * @throws IllegalArgumentException if there is no path
   */
  public MultiLock lockAll(String... paths) {
    return new MultiLock(internal, List.of(paths));
  }

  /**
   * {@return a new cache of the values below a path} Call {@code start} to use it.
   *
   * @param <T> the type of the values
   * @param path the znode above the values
   * @param codec converts the values
   */
  public <T> NearCache<T> nearCache(String path, Codec<T> codec) {
    return new NearCache<>(internal, path, codec);
  }

  /**
   * {@return a new cache whose values have the {@linkplain Codec#of(Class) usual format} of their
   * class}
   *
   * @param <T> the type of the values
   * @param path the znode above the values
   * @param type the class of the values
   */
  public <T> NearCache<T> nearCache(String path, Class<T> type) {
    return nearCache(path, Codec.of(type));
  }

  /**
   * {@return a new view of a group} Call {@code start} to load its members.
   *
   * @param <T> the type of the values
   * @param path the path of the group
   * @param codec converts the values
   */
  public <T> Group<T> group(String path, Codec<T> codec) {
    return new Group<>(internal, path, codec);
  }

  /**
   * {@return a new view of a group whose values have the {@linkplain Codec#of(Class) usual format}
   * of their class}
   *
   * @param <T> the type of the values
   * @param path the path of the group
   * @param type the class of the values
   */
  public <T> Group<T> group(String path, Class<T> type) {
    return group(path, Codec.of(type));
  }

  /**
   * {@return an atomic long that all clients of the path share} It begins with 0.
   *
   * @param path the znode that stores the number
   */
  public DistributedLong atomicLong(String path) {
    return new DistributedLong(internal, path);
  }

  /**
   * {@return an atomic value that all clients of the path share}
   *
   * @param <T> the type of the values
   * @param path the znode that stores the value
   * @param codec converts the values
   * @param initial the value until the first change
   */
  public <T> DistributedValue<T> atomicValue(String path, Codec<T> codec, T initial) {
    return new DistributedValue<>(internal, path, codec, initial);
  }

  /**
   * {@return a new atomic value whose values have the {@linkplain Codec#of(Class) usual format} of
   * their class}
   *
   * @param <T> the type of the values
   * @param path the znode that stores the value
   * @param type the class of the values
   * @param initial the value until the first change
   */
  public <T> DistributedValue<T> atomicValue(String path, Class<T> type, T initial) {
    return atomicValue(path, Codec.of(type), initial);
  }

  /**
   * {@return a source of ids that are unique among all clients of the path}
   *
   * @param path the znode that stores the next free id
   * @param blockSize the number of ids taken from the ensemble at a time, 1 to 10^9; a crash may
   *     leave a gap of this size
   * @throws IllegalArgumentException if {@code blockSize} is out of range
   */
  public IdAllocator ids(String path, int blockSize) {
    return new IdAllocator(internal, path, blockSize);
  }

  /**
   * {@return a latch that opens after {@code count} counts}
   *
   * @param path the path of the latch
   * @param count 1 to 100,000; must be the same for all clients of the path
   * @throws IllegalArgumentException if {@code count} is out of range
   */
  public DistributedCountDownLatch countDownLatch(String path, int count) {
    return new DistributedCountDownLatch(internal, path, count);
  }

  /**
   * {@return a barrier that stops its waiters while a client keeps it closed}
   *
   * @param path the path of the barrier
   */
  public DistributedBarrier barrier(String path) {
    return new DistributedBarrier(internal, path);
  }

  /**
   * {@return a barrier that lets {@code size} members begin together and end together}
   *
   * @param path the path of the barrier
   * @param size 1 to 1,000; must be the same for all clients of the path
   * @throws IllegalArgumentException if {@code size} is out of range
   */
  public DistributedDoubleBarrier doubleBarrier(String path, int size) {
    return new DistributedDoubleBarrier(internal, path, size);
  }
}
