package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.NoInstanceException;
import java.io.IOException;
import java.net.URI;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.HttpRequestLoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.core.env.Environment;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/**
 * Balances the calls of {@code @LoadBalanced} clients. It leaves a service to Spring Cloud if the
 * service is not in Quorate, or if the application has its own load balancer configuration.
 */
final class CloudBalancer extends BlockingLoadBalancerClient {
  private final Balancer balancer;
  private final LoadBalancerClientFactory configurations;
  private final Environment environment;

  CloudBalancer(
      Balancer balancer, LoadBalancerClientFactory configurations, Environment environment) {
    super(configurations);
    this.balancer = balancer;
    this.configurations = configurations;
    this.environment = environment;
  }

  private boolean isOurs(String service) {
    boolean customized =
        environment.containsProperty("spring.cloud.loadbalancer.configurations")
            || configurations.getConfigurations().values().stream()
                .filter(it -> it.getName().equals(service) || it.getName().startsWith("default."))
                .flatMap(it -> Stream.of(it.getConfiguration()))
                .anyMatch(type -> !type.getName().startsWith("org.springframework."));
    return !customized && balancer.canCall(service);
  }

  @Override
  public <T> T execute(String service, LoadBalancerRequest<T> request) throws IOException {
    balancer.loaded(service).join();
    if (!isOurs(service)) {
      return super.execute(service, request);
    }
    String method =
        request instanceof HttpRequestLoadBalancerRequest<?> http
            ? http.getHttpRequest().getMethod().name()
            : null;
    return balancer.call(
        service,
        method,
        instance -> super.execute(service, new CloudDiscovery.View(service, instance), request));
  }

  /** With Spring Retry, Spring Cloud calls {@link #choose} and then this method. */
  @Override
  public <T> T execute(String service, ServiceInstance instance, LoadBalancerRequest<T> request)
      throws IOException {
    if (instance instanceof Chosen chosen) {
      return balancer.call(
          service,
          chosen.instance(),
          each -> super.execute(service, new CloudDiscovery.View(service, each), request));
    }
    return super.execute(service, instance, request);
  }

  /** An instance that the caller has not asked for by name, so another one can replace it. */
  private static final class Chosen extends CloudDiscovery.View {
    Chosen(String service, Instance instance) {
      super(service, instance);
    }
  }

  /** Feign calls this, and sends the request itself. */
  @Override
  public <T> @Nullable ServiceInstance choose(String service, Request<T> request) {
    balancer.loaded(service).join();
    if (!isOurs(service)) {
      return super.choose(service, request);
    }
    try (Balancer.Target target = balancer.new Call(service, null).first()) {
      return new Chosen(service, target.instance());
    } catch (NoInstanceException e) {
      return null; // The last instance has just left.
    }
  }

  /** The same for {@code WebClient}. */
  record Filter(CloudBalancer cloud, ObjectProvider<LoadBalancedExchangeFilterFunction> all)
      implements LoadBalancedExchangeFilterFunction {

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
      String service = Balancer.serviceOf(request.url());
      BiFunction<Instance, URI, URI> address =
          (instance, url) -> cloud.reconstructURI(new CloudDiscovery.View(service, instance), url);
      return LoadBalancingFilter.loaded(cloud.balancer, service)
          .flatMap(
              loaded ->
                  cloud.isOurs(service)
                      ? new LoadBalancingFilter(cloud.balancer).filter(request, next, address)
                      : springClouds().filter(request, next));
    }

    private ExchangeFilterFunction springClouds() {
      return all.stream().filter(each -> !(each instanceof Filter)).findFirst().orElseThrow();
    }
  }
}
