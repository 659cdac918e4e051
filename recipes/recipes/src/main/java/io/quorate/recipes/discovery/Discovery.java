package io.quorate.recipes.discovery;

import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LocalCopy;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the instances of a service in memory, and picks one for each request.
 *
 * <p>If an instance stores data that cannot be read, its last valid data stays in use, and {@link
 * #onProblem} reports it.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class Discovery extends LocalCopy<Instances> {
  static final String ROOT = "/services";

  private final String service;
  private final Strategy strategy;
  private final Endpoints endpoints;
  private volatile @Nullable Instances instances;

  /** Confined to the updates. */
  private final TreeMap<String, Endpoints.Known> known = new TreeMap<>();

  /**
   * Use {@code Quorate.discover}.
   *
   * @param client the client that sends the requests
   * @param service the name of the service
   */
  public Discovery(QuorateClient client, String service) {
    this(client, ROOT, RecipePaths.validName(service, "name of a service"), Strategy.random());
  }

  private Discovery(QuorateClient client, String root, String service, Strategy strategy) {
    super(
        client,
        "discovery",
        ZnodePath.child(RecipePaths.valid(root, "the services"), service),
        (earlier, later) -> later);
    this.service = service;
    this.strategy = strategy;
    this.endpoints = new Endpoints(strategy, client.spi()::nanoTime, client.spi()::nextLong);
  }

  /**
   * {@return a new discovery with another strategy} It is not started.
   *
   * @param choice the strategy; {@link Strategy#random} by default
   */
  public Discovery strategy(Strategy choice) {
    return new Discovery(client, ZnodePath.parent(path()), service, choice);
  }

  /**
   * {@return a new discovery that looks below another znode} It is not started.
   *
   * @param root the znode above the services; {@code /services} by default
   * @throws IllegalArgumentException if the path is invalid
   */
  public Discovery root(String root) {
    return new Discovery(client, root, service, strategy);
  }

  /**
   * Begins to load the instances in the background.
   *
   * @return this
   */
  public Discovery start() {
    begin(1);
    return this;
  }

  /**
   * Picks an instance for a request. Does not wait.
   *
   * <p>It leaves out instances that are draining or {@link Health#DOWN}, and those that have failed
   * lately. {@link Health#UP} comes before {@link Health#DEGRADED}. Then the strategy decides. If
   * all have failed, it picks the one that can be tried first.
   *
   * @return the pick; close it after the request
   * @throws NoInstanceException if there is none, or nothing is loaded yet
   */
  public Pick pick() {
    if (isClosed() || !isReady()) {
      throw new NoInstanceException(
          service,
          isClosed() ? "the discovery is closed" : String.valueOf(notReady().getMessage()));
    }
    return endpoints.pick(service);
  }

  /**
   * Picks an instance for a retry, like {@link #pick}.
   *
   * @param tried the ids of the instances that this request has tried
   * @return empty if no other instance takes requests
   */
  public Optional<Pick> pickExcept(Set<String> tried) {
    return isClosed() ? Optional.empty() : endpoints.pickExcept(tried);
  }

  /**
   * {@return all instances} Does not wait.
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  public Instances instances() {
    Instances now = instances;
    if (now == null) {
      throw notReady();
    }
    return now;
  }

  /** {@return the ids of the instances that are not picked because they have failed lately} */
  public List<String> resting() {
    return endpoints.resting();
  }

  /**
   * {@return the number of open picks of an instance}
   *
   * @param id the id of the instance
   */
  public int outstanding(String id) {
    return endpoints.outstanding(id);
  }

  /**
   * Adds a listener for changes.
   *
   * @param listener gets all instances when they are loaded, and after each change
   */
  public void onChange(Consumer<? super Instances> listener) {
    addListener(listener);
  }

  @Override
  protected @Nullable Instances present() {
    return instances;
  }

  @Override
  protected @Nullable Instances update(
      long zxid, SortedMap<String, Znode> znodes, List<ZnodeChange> changes) {
    for (ZnodeChange change : changes) {
      String at = change.path();
      String id = ZnodePath.name(at);
      Znode now = change.now();
      if (now == null) {
        known.remove(id);
        checked(at, null);
      } else if (!at.equals(path())) {
        Instance read = read(at, now, znode -> InstancePayload.decode(id, znode.data()));
        if (read != null) {
          known.put(id, new Endpoints.Known(read, now.stat().czxid()));
        }
      }
    }
    endpoints.replace(known.values());
    Instances was = instances;
    Instances now =
        new Instances(known.values().stream().map(Endpoints.Known::instance).toList(), zxid);
    instances = now;
    return was != null && was.list().equals(now.list()) ? null : now;
  }

  /**
   * {@return a future of the services that have an instance} Use {@code Quorate.servicesAsync}.
   *
   * @param client the client that sends the requests
   */
  public static CompletableFuture<List<String>> services(QuorateClient client) {
    return services(client, ROOT);
  }

  /**
   * Lists the services that have instances below another root.
   *
   * @param client the client that reads
   * @param root see {@link #root}
   * @return a future of the names, in their order
   */
  public static CompletableFuture<List<String>> services(QuorateClient client, String root) {
    CompletableFuture<List<String>> live = listServices(client, root);
    CopyFile file =
        CopyDirectory.of(client).map(directory -> directory.file("services " + root)).orElse(null);
    if (file == null) {
      return live;
    }
    return file.fallBack(
        live.thenApply(
            names -> {
              Map<String, String> entries =
                  names.stream().collect(Collectors.toMap(name -> name, name -> ""));
              file.save(() -> Optional.of(new CopyFile.Content(entries, Duration.ZERO)));
              return names;
            }),
        saved -> List.copyOf(saved.entries().keySet()));
  }

  private static CompletableFuture<List<String>> listServices(QuorateClient client, String root) {
    return children(client, root)
        .thenCompose(
            services ->
                Futures.all(
                    services.stream().map(service -> ifUsed(client, root, service)).toList()))
        .thenApply(used -> used.stream().flatMap(Optional::stream).toList());
  }

  /** A service that this client may not read can have instances. */
  private static CompletableFuture<Optional<String>> ifUsed(
      QuorateClient client, String root, String service) {
    return Futures.orIf(
        OperationException.class,
        children(client, ZnodePath.child(root, service))
            .thenApply(instances -> Optional.of(service).filter(used -> !instances.isEmpty())),
        Optional.of(service));
  }

  private static CompletableFuture<List<String>> children(QuorateClient client, String path) {
    return Futures.names(client.childrenAsync(path))
        .thenApply(names -> names.stream().filter(name -> !RecipePaths.isInternal(name)).toList());
  }
}
