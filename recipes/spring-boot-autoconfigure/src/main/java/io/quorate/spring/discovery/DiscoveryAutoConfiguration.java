package io.quorate.spring.discovery;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.spring.QuorateAutoConfiguration;
import io.quorate.spring.QuorateProperties;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;

/** Registers this instance, and creates the load balancers for Spring's HTTP clients. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnBean({Quorate.class, QuorateProperties.class})
public class DiscoveryAutoConfiguration {
  /** Called by Spring Boot. */
  public DiscoveryAutoConfiguration() {}

  @Bean
  SelfRegistration quorateRegistration(
      ApplicationContext application, Quorate quorate, QuorateProperties properties) {
    return new SelfRegistration(application, quorate, properties.registration());
  }

  @Bean
  SelfRegistration.ContextListener quorateShutdownListener(SelfRegistration self) {
    return new SelfRegistration.ContextListener(self);
  }

  @Bean
  Services quorateServices(
      Quorate quorate, QuorateProperties properties, ObjectProvider<Strategy> own) {
    String zone = properties.registration().zone();
    Strategy strategy = own.getIfAvailable(Strategy::weighted);
    return new Services(
        quorate, properties.discovery(), zone.isEmpty() ? strategy : strategy.preferZone(zone));
  }

  /** An application that injects all interceptors or filters must not get ours. */
  private static BeanFactoryPostProcessor injectOnlyAs(Class<?> type) {
    return beans ->
        beans.registerResolvableDependency(type, (ObjectFactory<?>) () -> beans.getBean(type));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ClientHttpRequestInterceptor.class)
  static class Blocking {
    @Bean
    static BeanFactoryPostProcessor quorateInterceptorInjection() {
      return injectOnlyAs(LoadBalancingInterceptor.class);
    }

    @Bean(defaultCandidate = false)
    @Lazy
    LoadBalancingInterceptor quorateLoadBalancingInterceptor(Services services) {
      return new LoadBalancingInterceptor(services.start());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ExchangeFilterFunction.class)
  static class Reactive {
    @Bean
    static BeanFactoryPostProcessor quorateFilterInjection() {
      return injectOnlyAs(LoadBalancingFilter.class);
    }

    @Bean(defaultCandidate = false)
    @Lazy
    LoadBalancingFilter quorateLoadBalancingFilter(Services services) {
      return new LoadBalancingFilter(services.start());
    }
  }

  /** The resolver needs this class, which old versions of gRPC lack. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.grpc.StatusOr")
  static class Grpc {
    @Bean
    static GrpcScheme quorateGrpcScheme() {
      return new GrpcScheme();
    }
  }
}
