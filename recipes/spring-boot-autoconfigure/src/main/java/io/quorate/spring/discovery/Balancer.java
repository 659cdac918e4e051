package io.quorate.spring.discovery;

import io.quorate.Quorate;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Pick;
import io.quorate.recipes.discovery.Strategy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Picks the instances for calls to services, from a copy in memory. Thread-safe.
 *
 * <p>An instance rests after a network error. The call then goes to another instance, but only if
 * that cannot run it twice with an effect.
 */
final class Balancer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);

  /** The safe methods of RFC 9110, section 9.2.1. */
  private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS", "TRACE");

  /**
   * After a long outage, the instances have lost their sessions and register again. A service that
   * has none within this time after an outage gets its calls at its last known instances.
   */
  private static final Duration RECOVERY = Duration.ofSeconds(10);

  private static final int PROBE_MILLIS = 250;

  private final Quorate quorate;
  private final QuorateClient client;
  private final Strategy strategy;
  private final Subscription states;
  private volatile boolean away;
  private volatile long recoveredNanos;
  private final Map<String, Service> services = new ConcurrentHashMap<>();
  private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

  /**
   * @param tried completes when the instances are loaded, or after the request timeout
   * @param last the instances that took calls when the service last had any instance
   */
  private record Service(
      Discovery discovery,
      CompletableFuture<Boolean> tried,
      AtomicReference<List<Instance>> last) {}

  /**
   * The instance for one attempt.
   *
   * @param pick null for an instance that is not registered at the moment
   */
  record Target(Instance instance, @Nullable Pick pick) implements AutoCloseable {
    Target(Pick pick) {
      this(pick.instance(), pick);
    }

    @Override
    public void close() {
      if (pick != null) {
        pick.close();
      }
    }
  }

  Balancer(Quorate quorate, Strategy strategy) {
    this.quorate = quorate;
    this.strategy = strategy;
    this.client = quorate.client().spi().forRecipes();
    this.recoveredNanos = client.spi().nanoTime();
    this.states = client.onStateChange(this::onState);
  }

  private void onState(ConnectionState state) {
    if (state == ConnectionState.CONNECTED && away) {
      recoveredNanos = client.spi().nanoTime() + RECOVERY.toNanos();
    }
    away = state != ConnectionState.CONNECTED;
  }

  private boolean isRecovering() {
    return away || recoveredNanos - client.spi().nanoTime() > 0;
  }

  /**
   * Calls the listener with the name of each service whose instances change. It calls it again a
   * second later, because another thread may have been about to cache the old instances.
   */
  void onChange(Consumer<String> listener) {
    listeners.add(listener);
    listeners.add(
        name -> client.spi().schedule(Duration.ofSeconds(1), () -> listener.accept(name)));
  }

  private Service service(String name) {
    return services.computeIfAbsent(
        name,
        key -> {
          Discovery discovery = quorate.discover(name).strategy(strategy).start();
          CompletableFuture<Boolean> tried = new CompletableFuture<>();
          AtomicReference<List<Instance>> last = new AtomicReference<>(List.of());
          discovery.onChange(
              now -> {
                if (!now.list().isEmpty() || !isRecovering()) {
                  last.set(now.available());
                }
                listeners.forEach(listener -> listener.accept(name));
              });
          discovery.onProblem(problem -> tried.complete(true));
          var unused = discovery.awaitAsync().whenComplete((done, e) -> tried.complete(true));
          client.spi().schedule(client.requestTimeout(), () -> tried.complete(true));
          return new Service(discovery, tried, last);
        });
  }

  /** Completes when calls to a service need not wait. Only the first calls ever wait. */
  CompletableFuture<Boolean> loaded(String service) {
    return service(service).tried().copy();
  }

  /** Returns the instances that take calls, and none if they are not loaded yet. */
  List<Instance> available(String service) {
    Discovery discovery = service(service).discovery();
    CompletableFuture<Void> ready = discovery.awaitAsync();
    return ready.isDone() && !ready.isCompletedExceptionally()
        ? discovery.instances().available()
        : List.of();
  }

  /** Returns whether a call to this service has an instance to try. */
  boolean canCall(String service) {
    return !available(service).isEmpty() || !lastKnown(service).isEmpty();
  }

  private List<Instance> lastKnown(String service) {
    return isRecovering() ? Objects.requireNonNull(service(service).last().get()) : List.of();
  }

  /** Returns the name of the service that a URL such as {@code http://pay/orders} calls. */
  static String serviceOf(URI url) {
    // URI has no host if the name contains an underscore.
    String service = url.getHost() != null ? url.getHost() : url.getAuthority();
    if (service == null) {
      throw new IllegalArgumentException(
          "Expected a URL with the name of a service, such as http://pay/orders, found " + url);
    }
    return service;
  }

  /** Returns the URL of a call at one instance. */
  static URI at(Instance instance, URI url) {
    URI base = instance.uri();
    return URI.create(
        "%s://%s%s%s%s"
            .formatted(
                // A caller that asks for TLS must never send plain text.
                "https".equalsIgnoreCase(url.getScheme()) ? "https" : base.getScheme(),
                base.getRawAuthority(),
                Objects.requireNonNullElse(base.getRawPath(), "").replaceAll("/$", ""),
                url.getRawPath(),
                url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
  }

  /** Sends a request to one instance. */
  @FunctionalInterface
  interface Sender<T> {
    T send(Instance instance) throws IOException;
  }

  /**
   * Makes a blocking call.
   *
   * @throws io.quorate.recipes.discovery.NoInstanceException if no instance takes calls
   */
  <T> T call(String service, @Nullable String method, Sender<T> sender) throws IOException {
    loaded(service).join();
    Call call = new Call(service, method);
    return call(call, call.first(), sender);
  }

  /** Makes a blocking call that begins with an instance that was picked earlier. */
  <T> T call(String service, Instance first, Sender<T> sender) throws IOException {
    Set<String> others = new HashSet<>(available(service).stream().map(Instance::id).toList());
    others.remove(first.id());
    Pick pick = service(service).discovery().pickExcept(others).orElse(null);
    return call(
        new Call(service, null), pick == null ? new Target(first, null) : new Target(pick), sender);
  }

  private static <T> T call(Call call, Target first, Sender<T> sender) throws IOException {
    Target target = first;
    while (true) {
      try (Target sent = target) {
        try {
          return sender.send(sent.instance());
        } catch (IOException e) {
          target = call.after(sent, e);
          if (target == null) {
            throw e;
          }
        }
      }
    }
  }

  /** The attempts of one call. */
  final class Call {
    private final String service;
    private final @Nullable String method;
    private final Set<String> tried = ConcurrentHashMap.newKeySet();

    /**
     * @param method null if it is unknown
     */
    Call(String service, @Nullable String method) {
      this.service = service;
      this.method = method;
    }

    Target first() {
      return next().orElseGet(() -> new Target(service(service).discovery().pick()));
    }

    private Optional<Target> next() {
      return service(service)
          .discovery()
          .pickExcept(tried)
          .map(Target::new)
          .or(
              () ->
                  lastKnown(service).stream()
                      .filter(instance -> !tried.contains(instance.id()))
                      .findFirst()
                      .map(instance -> new Target(instance, null)));
    }

    /**
     * Notes a failure, and returns the next instance. Returns null if the call must fail. Can
     * block.
     */
    @Nullable Target after(Target failed, Throwable failure) {
      Failure kind = Failure.of(failure);
      boolean safe = method != null && SAFE.contains(method);
      // The instance may have run the request, and redirected the client to a dead address.
      if (kind == Failure.OTHER
          || (kind == Failure.NOT_CONNECTED && !safe && acceptsConnections(failed.instance()))) {
        return null;
      }
      Optional.ofNullable(failed.pick()).ifPresent(Pick::failed);
      tried.add(failed.instance().id());
      LOG.info(
          "Calls avoid the instance {} of {} for a while, after {}",
          failed.instance().id(),
          service,
          "" + failure);
      boolean repeatable = kind == Failure.NOT_CONNECTED || (kind == Failure.BROKEN && safe);
      return repeatable ? next().orElse(null) : null;
    }

    private boolean acceptsConnections(Instance instance) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(instance.host(), instance.port()), PROBE_MILLIS);
        return true;
      } catch (IOException e) {
        return false;
      }
    }
  }

  @Override
  public void close() {
    states.close();
    services.values().forEach(service -> service.discovery().close());
  }
}
