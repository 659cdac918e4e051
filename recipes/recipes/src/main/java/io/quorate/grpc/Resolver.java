package io.quorate.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.quorate.client.QuorateException;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.internal.Balancer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives one channel the addresses of its target.
 *
 * <p>It cannot select the load balancing policy. That needs a service config, which would replace
 * the retry policies and timeouts of the application.
 */
final class Resolver extends NameResolver {
  static final Attributes.Key<Resolution> RESOLUTION =
      Attributes.Key.create("io.quorate.resolution");

  private static final Logger LOG = LoggerFactory.getLogger(Resolver.class);

  /** How long calls wait for the first list of instances. */
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(15);

  /** A restarted instance has a new registration, so it does not inherit a reconnect backoff. */
  record Backend(String id, String registration, EquivalentAddressGroup address) {}

  /**
   * The input of {@link DiscoveryBalancer}.
   *
   * @param backends includes those that get calls only if others fail
   * @param onAccepted tells the resolver that the calls of this channel are counted
   */
  record Resolution(SharedDiscovery target, Set<Backend> backends, Runnable onAccepted) {}

  private final SharedDiscovery target;
  private final Args args;
  private final AtomicBoolean isQueued = new AtomicBoolean();

  /** The last address of each host name. Guarded by this. */
  private final Map<String, InetAddress> hosts = new HashMap<>();

  // ---- confined to the synchronization context
  private @Nullable Listener2 listener;
  private SynchronizationContext.@Nullable ScheduledHandle timeout;
  private boolean knowsPolicy;

  Resolver(SharedDiscovery target, Args args) {
    this.target = target;
    this.args = args;
  }

  @Override
  public String getServiceAuthority() {
    return URLEncoder.encode(target.service(), StandardCharsets.UTF_8);
  }

  @Override
  public void start(Listener2 channel) {
    listener = channel;
    target.resolvers().add(this);
    if (target.discovery().awaitAsync().isDone() || target.discovery().problem().isPresent()) {
      refresh();
    } else {
      timeout =
          args.getSynchronizationContext()
              .schedule(
                  this::refresh,
                  LOAD_TIMEOUT.toNanos(),
                  TimeUnit.NANOSECONDS,
                  args.getScheduledExecutorService());
    }
  }

  /** Thread-safe. */
  @Override
  public void refresh() {
    if (isQueued.compareAndSet(false, true)) {
      whileStarted(
          channel -> Objects.requireNonNull(args.getOffloadExecutor()).execute(this::resolve));
    }
  }

  /** Can block in DNS. The lock keeps the results in order. */
  private synchronized void resolve() {
    isQueued.set(false);
    try {
      ResolutionResult result = read();
      whileStarted(channel -> deliver(channel, result));
    } catch (QuorateException e) {
      whileStarted(
          channel ->
              channel.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).withCause(e)));
    }
  }

  private ResolutionResult read() {
    var unused = target.discovery().instances(); // throws if nothing is loaded yet
    Set<Backend> backends = new HashSet<>();
    var eligible = target.balancer().eligible();
    hosts
        .keySet()
        .retainAll(eligible.stream().map(it -> it.instance().host()).collect(Collectors.toSet()));
    for (Instances.Entry entry : eligible) {
      backends.add(
          new Backend(entry.instance().id(), entry.registration(), addressOf(entry.instance())));
    }
    Resolution resolution = new Resolution(target, backends, () -> knowsPolicy = true);
    return ResolutionResult.newBuilder()
        .setAddressesOrError(
            StatusOr.fromValue(target.balancer().usable().stream().map(this::addressOf).toList()))
        .setAttributes(Attributes.newBuilder().set(RESOLUTION, resolution).build())
        .build();
  }

  /**
   * An unknown host stays unresolved. Its connection then fails, and gRPC asks again. A host that
   * was known keeps its address, so that a fault of DNS closes no connection.
   */
  private EquivalentAddressGroup addressOf(Instance instance) {
    InetSocketAddress found =
        new InetSocketAddress(instance.host(), SharedDiscovery.portOf(instance));
    if (!found.isUnresolved()) {
      hosts.put(instance.host(), found.getAddress());
    }
    InetAddress last = hosts.get(instance.host());
    return new EquivalentAddressGroup(
        last == null ? found : new InetSocketAddress(last, found.getPort()));
  }

  private void deliver(Listener2 channel, ResolutionResult result) {
    var unused = channel.onResult2(result);
    if (!knowsPolicy) {
      knowsPolicy = true;
      target.balancer().delayDrains(Balancer.UNCOUNTED_CALLS);
      LOG.warn(
          "A gRPC channel to {} ignores weights, and drains cannot wait for its calls. Set its load"
              + " balancing policy to 'quorate'.",
          target.service());
    }
  }

  private void whileStarted(Consumer<Listener2> task) {
    args.getSynchronizationContext()
        .execute(
            () -> {
              if (listener != null) {
                task.accept(listener);
              }
            });
  }

  @Override
  public void shutdown() {
    listener = null;
    target.resolvers().remove(this);
    if (timeout != null) {
      timeout.cancel();
    }
  }
}
