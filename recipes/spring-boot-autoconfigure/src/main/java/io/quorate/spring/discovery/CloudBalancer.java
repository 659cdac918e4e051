package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Pick;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.DiscoveryClientServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RetryAwareServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Mono;

/**
 * Wraps the load balancer that Spring Cloud creates for a service. All of Spring Cloud's HTTP
 * clients and gateways ask it.
 *
 * <p>Our strategy chooses, unless the application has configured the load balancer or another
 * registry has further instances. Then the wrapped one chooses, and we only count and retry.
 */
final class CloudBalancer implements ReactorServiceInstanceLoadBalancer {
  /** Spring Cloud's load balancers cannot exclude an instance, so a retry asks them repeatedly. */
  private static final int QUESTIONS_MAX = 20;

  private final String name;
  private final Services services;
  private final EurekaInstances eureka;
  private final LoadBalancerClientFactory factory;
  private final ReactorServiceInstanceLoadBalancer wrapped;
  private final boolean customized;

  private CloudBalancer(ApplicationContext context, ReactorServiceInstanceLoadBalancer wrapped) {
    this.name = LoadBalancerClientFactory.getName(context.getEnvironment());
    this.services = context.getBean(Services.class);
    this.eureka = context.getBean(EurekaInstances.class);
    this.factory = context.getBean(LoadBalancerClientFactory.class);
    this.wrapped = wrapped;
    this.customized =
        wrapped.getClass() != RoundRobinLoadBalancer.class
            || !isDefault(context.getBeanProvider(ServiceInstanceListSupplier.class).getIfUnique());
  }

  private static boolean isDefault(@Nullable ServiceInstanceListSupplier supplier) {
    if (supplier instanceof CachingServiceInstanceListSupplier
        || supplier instanceof RetryAwareServiceInstanceListSupplier) {
      return isDefault(((DelegatingServiceInstanceListSupplier) supplier).getDelegate());
    }
    return supplier instanceof DiscoveryClientServiceInstanceListSupplier
        || (supplier != null
            && supplier.getClass().getSimpleName().equals("ZookeeperServiceInstanceListSupplier"));
  }

  @Override
  @SuppressWarnings("rawtypes") // The interface has the raw type.
  public Mono<Response<ServiceInstance>> choose(Request request) {
    return ReactiveCalls.await(() -> services.load(name))
        .flatMap(service -> choose(service, request));
  }

  private Mono<Response<ServiceInstance>> choose(Service service, Request<?> request) {
    if (service.isEmpty()) {
      // A service of another registry must not appear as one that has lost its instances.
      return wrapped.choose(request).doOnNext(response -> service.setCalled(!response.hasServer()));
    }
    service.setCalled(true);
    if (!customized && eureka.beside(service).isEmpty()) {
      return Mono.just(
          service
              .pick(Set.of())
              .map(first -> chosen(service, first, service::pick))
              .orElseGet(EmptyResponse::new));
    }
    service.hideFailedInstances();
    return wrapped
        .choose(request)
        .map(
            response ->
                response.hasServer()
                    ? chosen(
                        service,
                        service.track(CloudInstance.toInstance(response.getServer())),
                        tried -> untried(request, tried).map(service::track))
                    : response);
  }

  private Optional<Instance> untried(Request<?> request, Set<String> tried) {
    return Mono.defer(() -> wrapped.choose(request))
        .repeat(QUESTIONS_MAX - 1)
        .takeWhile(Response::hasServer)
        .map(response -> CloudInstance.toInstance(response.getServer()))
        .filter(instance -> !tried.contains(instance.id()))
        .next()
        .blockOptional();
  }

  private Response<ServiceInstance> chosen(
      Service service, Pick first, ServiceCall.Alternatives others) {
    boolean retries = factory.getProperties(name).getRetry().isEnabled();
    return new DefaultResponse(
        new Chosen(service, first, retries ? others : tried -> Optional.empty()));
  }

  /** Beans for the application context that Spring Cloud creates for each service. */
  static class PerService {
    @Bean
    static BeanPostProcessor quorateLoadBalancer(ApplicationContext context) {
      return new BeanPostProcessor() {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
          return bean instanceof ReactorServiceInstanceLoadBalancer balancer
              ? new CloudBalancer(context, balancer)
              : bean;
        }
      };
    }

    /** Spring Cloud's cache would keep an instance for 35 s, so only other registries use it. */
    @Bean
    LoadBalancerCacheManager quorateLoadBalancerCache(
        ApplicationContext context, Services services) {
      String service = LoadBalancerClientFactory.getName(context.getEnvironment());
      CacheManager shared =
          Objects.requireNonNull(context.getParent())
              .getBeanProvider(LoadBalancerCacheManager.class)
              .getIfUnique();
      return new LoadBalancerCacheManager() {
        @Override
        public @Nullable Cache getCache(String name) {
          return shared == null || services.get(service).hasExisted()
              ? new NoOpCache(name)
              : shared.getCache(name);
        }

        @Override
        public Collection<String> getCacheNames() {
          return List.of(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME);
        }
      };
    }
  }
}
