package io.quorate.samples.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.details.ServiceCacheListener;
import org.apache.zookeeper.CreateMode;
import org.jspecify.annotations.Nullable;

/** Curator's client and recipes. */
class CuratorContender implements TreeCoordinator {
  private static final long TIMEOUT_SECONDS = 30;
  private static final String SERVICES = "/services";

  private final List<CuratorFramework> clients = new ArrayList<>();

  /** How often each client has lost its connection. Curator tells its lock holders to stop then. */
  private final List<AtomicInteger> disconnects = new CopyOnWriteArrayList<>();

  private final List<String> servers;

  CuratorContender(List<String> servers) {
    this.servers = servers;
  }

  /** Returns the connected client with this number. */
  final synchronized CuratorFramework curator(int number) throws InterruptedException {
    while (clients.size() <= number) {
      String server = servers.get(clients.size() % servers.size());
      CuratorFramework client =
          CuratorFrameworkFactory.newClient(server, new ExponentialBackoffRetry(100, 5));
      AtomicInteger own = new AtomicInteger();
      client
          .getConnectionStateListenable()
          .addListener((source, state) -> own.addAndGet(state.isConnected() ? 0 : 1));
      disconnects.add(own);
      client.start();
      clients.add(client);
      require(client.blockUntilConnected((int) TIMEOUT_SECONDS, TimeUnit.SECONDS), "connection");
    }
    return clients.get(number);
  }

  private static void require(boolean inTime, String what) {
    if (!inTime) {
      throw new IllegalStateException("no " + what + " within " + TIMEOUT_SECONDS + " s");
    }
  }

  @Override
  public List<String> servers() {
    return servers;
  }

  @Override
  public Client client(int number) throws Exception {
    return new Fluent(curator(number));
  }

  private record Fluent(CuratorFramework client) implements Client {
    @Override
    public void create(String path, byte[] data) throws Exception {
      client.create().forPath(path, data);
    }

    @Override
    public void delete(String path) throws Exception {
      client.delete().forPath(path);
    }

    @Override
    public void set(String path, byte[] data) throws Exception {
      client.setData().forPath(path, data);
    }

    @Override
    public byte[] get(String path) throws Exception {
      return client.getData().forPath(path);
    }

    @Override
    public boolean exists(String path) throws Exception {
      return client.checkExists().forPath(path) != null;
    }

    @Override
    public List<String> children(String path) throws Exception {
      return client.getChildren().forPath(path);
    }
  }

  @Override
  public Lock lock(int client, String path) throws InterruptedException {
    InterProcessMutex mutex = new InterProcessMutex(curator(client), path);
    AtomicInteger own = disconnects.get(client);
    int before = own.get();
    return new Lock() {
      @Override
      public void acquire() throws Exception {
        require(mutex.acquire(TIMEOUT_SECONDS, TimeUnit.SECONDS), "lock");
      }

      @Override
      public boolean wasAlwaysSafe() {
        return own.get() == before;
      }

      @Override
      public void release() throws Exception {
        mutex.release();
      }
    };
  }

  @Override
  public Lock permit(int client, String path, int limit) throws InterruptedException {
    InterProcessSemaphoreV2 semaphore = new InterProcessSemaphoreV2(curator(client), path, limit);
    return new Lock() {
      private @Nullable Lease held;

      @Override
      public void acquire() throws Exception {
        held = semaphore.acquire(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        require(held != null, "permit");
      }

      @Override
      public void release() throws IOException {
        Objects.requireNonNull(held).close();
      }
    };
  }

  @Override
  public Writer value(String path, Consumer<String> onChange) throws Exception {
    CuratorFramework writer = curator(0);
    // The reader creates the znode, so that its server has it when the cache starts.
    curator(1).create().creatingParentsIfNeeded().forPath(path, new byte[0]);
    CountDownLatch loaded = new CountDownLatch(1);
    CuratorCache cache =
        CuratorCache.build(curator(1), path, CuratorCache.Options.SINGLE_NODE_CACHE);
    cache
        .listenable()
        .addListener(
            CuratorCacheListener.builder()
                .forInitialized(loaded::countDown)
                .forChanges((was, now) -> onChange.accept(text(now)))
                .build());
    cache.start();
    require(loaded.await(TIMEOUT_SECONDS, TimeUnit.SECONDS), "initial value");
    return new Writer() {
      @Override
      public void write(String value) throws Exception {
        writer.setData().forPath(path, value.getBytes(StandardCharsets.UTF_8));
      }

      @Override
      public void close() {
        cache.close();
      }
    };
  }

  private static String text(ChildData data) {
    return new String(data.getData(), StandardCharsets.UTF_8);
  }

  @Override
  public Handle watchService(String service, Consumer<Collection<String>> onChange)
      throws Exception {
    ServiceDiscovery<Void> discovery = discovery(1);
    ServiceCache<Void> cache = discovery.serviceCacheBuilder().name(service).build();
    cache.addListener(
        new ServiceCacheListener() {
          @Override
          public void cacheChanged() {
            onChange.accept(cache.getInstances().stream().map(ServiceInstance::getId).toList());
          }

          @Override
          public void stateChanged(CuratorFramework client, ConnectionState newState) {
            // This benchmark never cuts the connection.
          }
        });
    cache.start();
    return () -> {
      cache.close();
      discovery.close();
    };
  }

  @Override
  public Registry registry(int client, String service) throws Exception {
    CuratorFramework curator = curator(client);
    ServiceDiscovery<Void> discovery = discovery(client);
    return new Registry() {
      /** Does what {@code registerService} does, but with the JSON that all sides share. */
      @Override
      public void register(String host) throws Exception {
        curator
            .create()
            .creatingParentContainersIfNeeded()
            .withMode(CreateMode.EPHEMERAL)
            .forPath(FleetWorkloads.path(service, host), FleetWorkloads.json(service, host));
      }

      @Override
      public Caller follow() throws Exception {
        ServiceCache<Void> cache = discovery.serviceCacheBuilder().name(service).build();
        cache.start();
        return new Caller(() -> cache.getInstances().size(), cache::close);
      }
    };
  }

  @Override
  public Handle register(String service, String id) throws Exception {
    ServiceDiscovery<Void> discovery = discovery(0);
    discovery.registerService(
        ServiceInstance.<Void>builder()
            .name(service)
            .id(id)
            .address("127.0.0.1")
            .port(8080)
            .build());
    return discovery::close;
  }

  private ServiceDiscovery<Void> discovery(int client) throws Exception {
    ServiceDiscovery<Void> discovery =
        ServiceDiscoveryBuilder.builder(Void.class)
            .client(curator(client))
            .basePath(SERVICES)
            .build();
    discovery.start();
    return discovery;
  }

  @Override
  public QueueSide queue(String name) throws Exception {
    return new CuratorQueueSide(this, "/queues/" + name);
  }

  @Override
  public SharedRecipes sharedRecipes() {
    return new CuratorRecipes(this);
  }

  @Override
  public void close() {
    clients.forEach(CuratorFramework::close);
  }
}
