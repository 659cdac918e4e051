package io.quorate.samples.benchmark;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.connection.ClientIo;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.client.connection.ConnectionSecurity;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.recipes.lock.Acquirable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Quorate's client and recipes. */
final class QuorateContender implements TreeCoordinator {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final List<QuorateClient> clients = new ArrayList<>();
  private final List<QuorateClient> fleet = new ArrayList<>();
  private final Map<String, ClientPlatform> fleetPlatforms = new HashMap<>();
  private final List<String> servers;

  QuorateContender(List<String> servers) {
    this.servers = servers;
  }

  private synchronized QuorateClient quorate(int number) {
    while (clients.size() <= number) {
      clients.add(QuorateClient.connect(servers.get(clients.size() % servers.size())));
    }
    return clients.get(number);
  }

  /**
   * Returns one of many clients that share their threads. Thousands of threads would take the
   * processors from the servers, which clients on other machines do not.
   */
  Quorate ofFleet(int number) {
    while (fleet.size() <= number) {
      String server = servers.get(fleet.size() % servers.size());
      fleet.add(
          QuorateClient.builder(server)
              .spi()
              .platform(
                  security ->
                      fleetPlatforms.computeIfAbsent(server, any -> sharedPlatform(security)))
              .build());
    }
    return Quorate.on(fleet.get(number));
  }

  /** Its threads are daemons that outlive each client. */
  static ClientPlatform sharedPlatform(ConnectionSecurity security) {
    ClientPlatform jvm =
        ClientPlatform.ofJvm(
            new ClientIo("fleet", security) {
              @Override
              public void shutDown() {}
            });
    return new ClientPlatform(jvm.clock(), jvm.random(), jvm.io(), new ForkJoinPool(1));
  }

  /** Waits for the reports of so many readers. */
  static void awaitReaders(Releases releases, int count) throws InterruptedException {
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    for (int found = releases.readers().size(); found != count; found = releases.readers().size()) {
      if (System.nanoTime() - endNanos > 0) {
        throw new IllegalStateException("Expected %d reports, found %d.".formatted(count, found));
      }
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
  }

  Quorate recipes(int client) {
    return Quorate.on(quorate(client));
  }

  @Override
  public List<String> servers() {
    return servers;
  }

  @Override
  public Client client(int number) {
    return new Blocking(quorate(number));
  }

  private record Blocking(QuorateClient client) implements Client {
    @Override
    public void create(String path, byte[] data) throws InterruptedException {
      client.create(path, data);
    }

    @Override
    public void delete(String path) throws InterruptedException {
      client.delete(path);
    }

    @Override
    public void set(String path, byte[] data) throws InterruptedException {
      client.set(path, data);
    }

    @Override
    public byte[] get(String path) throws InterruptedException {
      return client.get(path).data();
    }

    @Override
    public boolean exists(String path) throws InterruptedException {
      return client.exists(path).isPresent();
    }

    @Override
    public List<String> children(String path) throws InterruptedException {
      return client.children(path).names();
    }
  }

  @Override
  public Lock lock(int client, String path) {
    return adapt(recipes(client).lock(path));
  }

  @Override
  public Lock cachedLock(int client, String path) {
    return adapt(recipes(client).lock(path).cached());
  }

  @Override
  public Lock permit(int client, String path, int limit) {
    return adapt(recipes(client).semaphore(path, limit));
  }

  private static Lock adapt(Acquirable<Grant> lock) {
    return new Lock() {
      private @Nullable Grant held;

      @Override
      public void acquire() throws InterruptedException {
        held = lock.acquire(TIMEOUT);
      }

      @Override
      public OptionalLong token() {
        return OptionalLong.of(Objects.requireNonNull(held).fencingToken());
      }

      @Override
      public boolean wasAlwaysSafe() {
        return Objects.requireNonNull(held).isHeld();
      }

      @Override
      public void release() {
        Grant grant = held;
        if (grant != null) {
          grant.close();
        }
      }
    };
  }

  @Override
  public Writer value(String path, Consumer<String> onChange) throws InterruptedException {
    Config<String> written = recipes(0).config(path, Codec.TEXT).initially("").start();
    Config<String> read = recipes(1).config(path, Codec.TEXT).initially("").start();
    written.await(TIMEOUT);
    read.await(TIMEOUT);
    awaitReaders(recipes(0).releases(path), 2);
    read.onChange(now -> onChange.accept(now));
    return new Writer() {
      @Override
      public void write(String value) {
        written.setAsync(value).join();
      }

      @Override
      public void close() {
        written.close();
        read.close();
      }
    };
  }

  @Override
  public Handle watchService(String service, Consumer<Collection<String>> onChange)
      throws InterruptedException {
    Discovery discovery = recipes(1).discover(service).strategy(Strategy.roundRobin()).start();
    discovery.await(TIMEOUT);
    discovery.onChange(
        instances -> onChange.accept(instances.list().stream().map(Instance::id).toList()));
    return discovery::close;
  }

  @Override
  public Registry registry(int client, String service) throws InterruptedException {
    Quorate quorate = recipes(client);
    quorate.client().sync();
    return new Registry() {
      @Override
      public void register(String host) throws InterruptedException {
        quorate.register(service, Instance.at(host, FleetWorkloads.PORT)).start().await(TIMEOUT);
      }

      @Override
      public Caller follow() throws InterruptedException {
        Discovery discovery = quorate.discover(service).start();
        discovery.await(TIMEOUT);
        return new Caller(() -> discovery.instances().list().size(), discovery::close);
      }
    };
  }

  @Override
  public Handle register(String service, String id) throws InterruptedException {
    Registration registration =
        recipes(0).register(service, Instance.at("127.0.0.1", 8080).id(id)).start();
    registration.await(TIMEOUT);
    return registration::close;
  }

  @Override
  public QueueSide queue(String name) {
    return new QuorateQueueSide(this, "/queues/" + name, QueueSide.CLIENTS, QueueSide.CLIENTS);
  }

  @Override
  public SharedRecipes sharedRecipes() {
    return new QuorateRecipes(this);
  }

  @Override
  public void close() {
    clients.forEach(QuorateClient::close);
    fleet.forEach(QuorateClient::close);
  }
}
