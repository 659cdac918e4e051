package traffic;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import java.net.InetSocketAddress;
import java.net.URI;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Gives gRPC the instances after each poll of Eureka, whose starter has no name resolver. */
@Component
class EurekaResolver extends NameResolverProvider {
  private final DiscoveryClient discovery;
  private volatile NameResolver.Listener2 channel;

  EurekaResolver(DiscoveryClient discovery) {
    this.discovery = discovery;
    NameResolverRegistry.getDefaultRegistry().register(this);
  }

  @EventListener(HeartbeatEvent.class)
  void resolve() {
    NameResolver.Listener2 listener = channel;
    if (listener != null) {
      listener.onResult(
          NameResolver.ResolutionResult.newBuilder()
              .setAddressesOrError(
                  StatusOr.fromValue(
                      discovery.getInstances("pay").stream().map(EurekaResolver::address).toList()))
              .build());
    }
  }

  private static EquivalentAddressGroup address(ServiceInstance instance) {
    int port = Integer.parseInt(instance.getMetadata().get("gRPC_port"));
    return new EquivalentAddressGroup(new InetSocketAddress(instance.getHost(), port));
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new NameResolver() {
      @Override
      public String getServiceAuthority() {
        return "pay";
      }

      @Override
      public void start(Listener2 listener) {
        channel = listener;
        resolve();
      }

      @Override
      public void shutdown() {
        channel = null;
      }
    };
  }

  @Override
  public String getDefaultScheme() {
    return "eureka";
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 0;
  }
}
