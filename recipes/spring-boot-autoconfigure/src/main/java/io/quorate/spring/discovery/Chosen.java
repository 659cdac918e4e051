package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Pick;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;

/**
 * The result of the load balancer, which Spring Cloud passes on to an HTTP client. Our adapter for
 * that client turns it into a {@link ServiceCall}.
 *
 * <p>Other code can use the address without telling us. The choice then counts as an open call for
 * {@link Balancer#UNCOUNTED_CALLS}.
 */
final class Chosen extends CloudInstance {
  /** The attribute of a request that carries the choice. */
  static final String ATTRIBUTE = Chosen.class.getName();

  private final Service service;
  private final Pick target;
  private final ServiceCall.Alternatives alternatives;
  private final CompletableFuture<Boolean> called = new CompletableFuture<>();

  Chosen(Service service, Pick target, ServiceCall.Alternatives alternatives) {
    super(service.name(), target.instance());
    this.service = service;
    this.target = target;
    this.alternatives = alternatives;
    var unused =
        called
            .completeOnTimeout(false, Balancer.UNCOUNTED_CALLS.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(
                inTime -> {
                  if (!inTime) {
                    target.close();
                  }
                });
  }

  ServiceCall call(boolean repeatable) {
    Pick first = called.complete(true) ? target : service.track(target.instance());
    return new ServiceCall(service, repeatable, first, alternatives);
  }

  /** Returns the URL for an attempt, given the one that Spring Cloud has built for this choice. */
  URI at(Instance instance, URI url) {
    return instance.equals(target.instance())
        ? url
        : LoadBalancerUriTools.reconstructURI(new CloudInstance(service.name(), instance), url);
  }
}
