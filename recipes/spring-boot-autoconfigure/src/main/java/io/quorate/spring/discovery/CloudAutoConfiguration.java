package io.quorate.spring.discovery;

import io.quorate.Quorate;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpMethod;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import reactor.core.publisher.Flux;

/** Connects Spring Cloud's discovery and load balancing to Quorate, if the application has them. */
@AutoConfiguration(
    after = DiscoveryAutoConfiguration.class,
    afterName = "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration",
    beforeName = {
      "org.springframework.cloud.client.CommonsClientAutoConfiguration",
      "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
      "org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration"
    })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBooleanProperty(name = "quorate.discovery.spring-cloud", matchIfMissing = true)
@ConditionalOnBooleanProperty(name = "spring.cloud.discovery.enabled", matchIfMissing = true)
@ConditionalOnBean(Balancer.class)
public class CloudAutoConfiguration {
  /** Called by Spring Boot. */
  public CloudAutoConfiguration() {}

  @Bean
  CloudDiscovery quorateDiscoveryClient(Quorate quorate, Balancer balancer) {
    return new CloudDiscovery(quorate, balancer);
  }

  /** Without its load balancer, Spring Cloud would ignore {@code @LoadBalanced} silently. */
  @Bean
  @ConditionalOnMissingClass(
      "org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory")
  SmartInitializingSingleton quorateLoadBalancedCheck(ListableBeanFactory beans) {
    return () -> {
      String[] marked = beans.getBeanNamesForAnnotation(LoadBalanced.class);
      if (marked.length > 0 && beans.getBeanNamesForType(LoadBalancerClient.class).length == 0) {
        throw new IllegalStateException(
            "@LoadBalanced has no effect on %s. Add spring-cloud-starter-loadbalancer, or use the bean LoadBalancingInterceptor."
                .formatted(List.of(marked)));
      }
    };
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(Flux.class)
  static class Reactive {
    @Bean
    CloudDiscovery.Reactive quorateReactiveDiscoveryClient(CloudDiscovery blocking) {
      return new CloudDiscovery.Reactive(blocking);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({LoadBalancerClientFactory.class, HttpMethod.class})
  @ConditionalOnBooleanProperty(name = "spring.cloud.loadbalancer.enabled", matchIfMissing = true)
  static class Balancing {
    @Bean
    @ConditionalOnMissingBean(LoadBalancerClient.class)
    CloudBalancer quorateLoadBalancerClient(
        Balancer balancer, LoadBalancerClientFactory configurations, Environment environment) {
      return new CloudBalancer(balancer, configurations, environment);
    }

    /** The gateway uses Spring Cloud's cache, which keeps an instance for 35 s. */
    @Bean
    SmartInitializingSingleton quorateLoadBalancerCacheEviction(
        Balancer balancer, ListableBeanFactory beans) {
      String name = CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME;
      return () ->
          beans.getBeansOfType(LoadBalancerCacheManager.class).values().stream()
              .map(manager -> manager.getCache(name))
              .filter(Objects::nonNull)
              .forEach(cache -> balancer.onChange(cache::evict));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ExchangeFilterFunction.class)
    static class ForWebClient {
      @Bean
      @Primary
      CloudBalancer.Filter quorateLoadBalancedFilter(
          Balancer balancer,
          LoadBalancerClientFactory configurations,
          Environment environment,
          ObjectProvider<LoadBalancedExchangeFilterFunction> all) {
        return new CloudBalancer.Filter(
            new CloudBalancer(balancer, configurations, environment), all);
      }
    }
  }
}
