package io.quorate.grpc;

import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.quorate.recipes.discovery.Discovery;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Resolves gRPC targets such as {@code quorate:///pay} and {@code quorate:///pay?version=2}.
 *
 * <pre>{@code
 * QuorateNameResolverProvider.register(quorate::discover);
 * ManagedChannel channel = Grpc.newChannelBuilder("quorate:///pay", credentials)
 *     .defaultLoadBalancingPolicy("quorate")
 *     .build();
 * }</pre>
 *
 * <p>The policy {@code quorate} chooses an instance as {@link Discovery#call} does, and makes
 * drains wait for open calls. Thread-safe.
 */
public final class QuorateNameResolverProvider extends NameResolverProvider
    implements AutoCloseable {
  /** The attribute with the gRPC port of an instance that has registered another port. */
  public static final String PORT_ATTRIBUTE = "gRPC_port";

  private final Function<String, Discovery> discover;
  private final LoadBalancerProvider policy = new DiscoveryBalancer.Provider();

  /** A target outlives its resolvers, so that an idle channel can wake up during an outage. */
  private final Map<URI, SharedDiscovery> targets = new ConcurrentHashMap<>();

  private QuorateNameResolverProvider(Function<String, Discovery> discover) {
    this.discover = discover;
  }

  /**
   * Adds the scheme and the load balancing policy {@code quorate} to gRPC's default registries.
   * Call it once, before you build a channel.
   *
   * @param discover returns a new discovery for the name of a service, and does not start it
   * @return the provider; close it after its channels
   */
  public static QuorateNameResolverProvider register(Function<String, Discovery> discover) {
    QuorateNameResolverProvider provider = new QuorateNameResolverProvider(discover);
    // A file in META-INF/services could replace gRPC's own file in the fat jar of an application.
    LoadBalancerRegistry.getDefaultRegistry().register(provider.policy);
    NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
    synchronized (registry) {
      registry.register(provider);
      // gRPC prefers the oldest provider, which in tests belongs to an earlier application.
      while (registry.getProviderForScheme("quorate") instanceof QuorateNameResolverProvider older
          && !older.equals(provider)) {
        registry.deregister(older);
        registry.register(older);
      }
    }
    return provider;
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI uri, NameResolver.Args args) {
    return getDefaultScheme().equals(uri.getScheme())
        ? new Resolver(
            targets.computeIfAbsent(uri, key -> SharedDiscovery.start(uri, discover)), args)
        : null;
  }

  @Override
  public String getDefaultScheme() {
    return "quorate";
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 0; // The provider with the highest priority gets all targets without a scheme.
  }

  /** Removes the scheme and the policy from gRPC's registries, and closes the discoveries. */
  @Override
  public void close() {
    NameResolverRegistry.getDefaultRegistry().deregister(this);
    LoadBalancerRegistry.getDefaultRegistry().deregister(policy);
    targets.values().forEach(target -> target.discovery().close());
  }
}
