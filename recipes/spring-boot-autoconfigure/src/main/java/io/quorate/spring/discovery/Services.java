package io.quorate.spring.discovery;

import io.quorate.Quorate;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.spring.QuorateProperties;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PatternMatchUtils;

/**
 * The services that this process keeps in memory. Thread-safe.
 *
 * <p>It loads them before their first call, which can come during an outage. A name without a
 * service of its own means the service whose name differs only in case.
 */
final class Services implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Health indicators list the services. The local copy answers within this time. */
  private static final Duration FIRST_LIST = Duration.ofSeconds(3);

  /** Names can come from user input, and each costs a watch. */
  private static final int UNKNOWN_MAX = 256;

  private final Quorate quorate;
  private final QuorateClient client;
  private final Strategy strategy;
  private final String[] preload;
  private final Map<String, Map<String, String>> required =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Map<String, Service> services = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> named = new CompletableFuture<>();
  private final CompletableFuture<Boolean> listable = new CompletableFuture<>();
  private volatile Set<String> names = Set.of();
  private volatile Runnable listener = () -> {};

  // ---- guarded by this object
  private @Nullable Catalog catalog;
  private final ArrayDeque<String> unknown = new ArrayDeque<>();
  private boolean closed;

  Services(Quorate quorate, QuorateProperties.Discovery settings, Strategy strategy) {
    this.quorate = quorate;
    this.client = quorate.client().spi().forRecipes();
    this.strategy = strategy;
    this.preload = settings.preload().stream().map(Services::lowerCase).toArray(String[]::new);
    required.putAll(settings.require());
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** Begins to load. An application that cannot call services never does that. */
  synchronized Services start() {
    if (catalog == null) {
      catalog = new Catalog(client, this::onNames);
      giveUp(named, client.requestTimeout());
      client.spi().schedule(FIRST_LIST, () -> listable.complete(true));
    }
    return this;
  }

  /** Sets the listener for changes of the names, and of the instances in memory. */
  void onChange(Runnable action) {
    listener = action;
  }

  private synchronized void onNames(List<String> now) {
    if (closed) {
      return;
    }
    Set<String> before = names;
    names = Set.copyOf(now);
    now.stream()
        .filter(name -> PatternMatchUtils.simpleMatch(preload, lowerCase(name)))
        .forEach(this::follow);
    services.values().forEach(this::dropIfRetired);
    named.complete(true);
    listable.complete(true);
    if (!before.equals(names)) {
      listener.run();
    }
  }

  /** A service that is still called stays, so that operators see a caller without an instance. */
  private synchronized void dropIfRetired(Service service) {
    String name = service.name();
    if (!names.contains(name)
        && service.isEmpty()
        && ((service.hasExisted() && !service.isCalled()) || !resolve(name).equals(name))
        && services.remove(name, service)) {
      service.close();
    }
  }

  private String resolve(String name) {
    Set<String> present = names;
    if (present.contains(name)) {
      return name;
    }
    Stream<String> former =
        services.values().stream().filter(Service::hasExisted).map(Service::name);
    return present.stream()
        .filter(name::equalsIgnoreCase)
        .max(String::compareTo)
        .or(() -> former.filter(name::equalsIgnoreCase).findFirst())
        .orElse(name);
  }

  /** Returns a service at once, even if it is not loaded. */
  Service get(String name) {
    String exact = resolve(name);
    Service service = services.get(exact);
    return service != null ? service : follow(exact);
  }

  /**
   * Returns a discovery with the strategy and the routing of this application. It is not started.
   */
  Discovery newDiscovery(String name) {
    Predicate<Map<String, String>> requirement = requirement(name);
    return quorate
        .discover(name)
        .strategy(strategy)
        .only(instance -> requirement.test(instance.attributes()));
  }

  private Predicate<Map<String, String>> requirement(String name) {
    Map<String, String> wanted = required.getOrDefault(name, Map.of());
    return attributes -> attributes.entrySet().containsAll(wanted.entrySet());
  }

  private synchronized Service follow(String name) {
    if (!names.contains(name) && !services.containsKey(name)) {
      unknown.add(name);
      Service oldest = unknown.size() > UNKNOWN_MAX ? services.get(unknown.remove()) : null;
      if (oldest != null && !oldest.hasExisted()) {
        services.remove(oldest.name());
        oldest.close();
      }
    }
    return services.computeIfAbsent(
        name,
        key -> {
          Service service = new Service(name, newDiscovery(name), requirement(name));
          service.start(
              () -> {
                dropIfRetired(service);
                listener.run();
              });
          giveUp(service.tried(), client.requestTimeout());
          return service;
        });
  }

  /**
   * Completes when the service is loaded, or no server has answered. Only the first calls ever
   * wait.
   */
  CompletableFuture<Service> load(String name) {
    if (!named.isDone()) {
      return start().named.thenCompose(done -> load(name));
    }
    Service service = get(name);
    // A service of another registry must not wait for our servers.
    boolean isForeign = !names.isEmpty() && !names.contains(service.name());
    return isForeign && client.state() != ConnectionState.CONNECTED
        ? CompletableFuture.completedFuture(service)
        : service.tried().thenApply(done -> service);
  }

  private void giveUp(CompletableFuture<Boolean> wait, Duration left) {
    client
        .spi()
        .schedule(
            PATIENCE,
            () -> {
              if (wait.isDone() || client.spi().isOutOfReach() || left.compareTo(PATIENCE) <= 0) {
                wait.complete(true);
              } else {
                giveUp(wait, left.minus(PATIENCE));
              }
            });
  }

  /** Returns the sorted names, without those that are known to have no instance. Never fails. */
  CompletableFuture<List<String>> names() {
    return start()
        .listable
        .thenApply(done -> names.stream().filter(this::mayHaveInstances).sorted().toList());
  }

  private boolean mayHaveInstances(String name) {
    Service service = services.get(name);
    return service == null || !service.tried().isDone() || !service.isEmpty();
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (catalog != null) {
      catalog.close();
    }
    services.values().forEach(Service::close);
    named.complete(true);
    listable.complete(true);
  }
}
