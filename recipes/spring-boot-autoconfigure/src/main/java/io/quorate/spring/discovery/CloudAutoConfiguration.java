package io.quorate.spring.discovery;

import io.quorate.Quorate;
import io.quorate.spring.QuorateEvents;
import io.quorate.spring.QuorateProperties;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.cloud.client.actuator.HasFeatures;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.MapPropertySource;
import org.springframework.http.HttpMethod;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import reactor.core.publisher.Flux;

/** Connects Spring Cloud's discovery and load balancing to Quorate, if the application has them. */
@AutoConfiguration(
    after = DiscoveryAutoConfiguration.class,
    afterName = "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration",
    beforeName = {
      "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration",
      "org.springframework.cloud.client.CommonsClientAutoConfiguration",
      "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
      "org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration"
    })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBooleanProperty(name = "quorate.discovery.spring-cloud", matchIfMissing = true)
@ConditionalOnBooleanProperty(name = "spring.cloud.discovery.enabled", matchIfMissing = true)
@ConditionalOnBean(Services.class)
public class CloudAutoConfiguration {
  /** Called by Spring Boot. */
  public CloudAutoConfiguration() {}

  @Bean
  @ConditionalOnBooleanProperty(
      name = "spring.cloud.discovery.blocking.enabled",
      matchIfMissing = true)
  CloudDiscovery quorateDiscoveryClient(Services services, EurekaInstances eureka) {
    return new CloudDiscovery(services, eureka);
  }

  @Bean
  HasFeatures quorateFeature() {
    return HasFeatures.namedFeature("Quorate Discovery", Quorate.class);
  }

  @Bean
  @Lazy(false)
  Heartbeats quorateHeartbeats(Services services, QuorateEvents events) {
    Heartbeats heartbeats = new Heartbeats(events);
    services.onChange(heartbeats::changed);
    services.start();
    return heartbeats;
  }

  /** Spring Cloud demands a single bean, so that of another starter comes first. */
  @Bean
  @Fallback
  CloudRegistration quorateCloudRegistration(
      SelfRegistration self,
      ApplicationEventPublisher events,
      ObjectProvider<RegistrationLifecycle<Registration>> callbacks) {
    return new CloudRegistration(self, events, callbacks);
  }

  @Bean
  @Primary
  CloudRegistry quorateServiceRegistry(
      ApplicationContext application, Quorate quorate, SelfRegistration self) {
    return new CloudRegistry(application, quorate.client(), self);
  }

  @Bean
  EurekaInstances quorateEurekaInstances(ApplicationContext application) {
    return new EurekaInstances(application);
  }

  @Bean
  @ConditionalOnClass(name = EurekaInstances.CLIENT)
  static BeanFactoryPostProcessor quorateEurekaMark(ConfigurableApplicationContext application) {
    return beans -> {
      if (SelfRegistration.isAutomatic(application)) {
        Map<String, Object> mark =
            Map.of("eureka.instance.metadata-map." + EurekaInstances.MARK, "true");
        application
            .getEnvironment()
            .getPropertySources()
            .addLast(new MapPropertySource("quorateEurekaMark", mark));
      }
    };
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
  @ConditionalOnBooleanProperty(
      name = "spring.cloud.discovery.reactive.enabled",
      matchIfMissing = true)
  static class Reactive {
    @Bean
    CloudDiscovery.Reactive quorateReactiveDiscoveryClient(
        Services services, EurekaInstances eureka) {
      return new CloudDiscovery.Reactive(new CloudDiscovery(services, eureka));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({LoadBalancerClientFactory.class, HttpMethod.class})
  @ConditionalOnBooleanProperty(name = "spring.cloud.loadbalancer.enabled", matchIfMissing = true)
  static class Balancing {
    @Bean
    LoadBalancerClientSpecification quorateLoadBalancerConfiguration() {
      return new LoadBalancerClientSpecification(
          "default.quorate", new Class<?>[] {CloudBalancer.PerService.class});
    }

    @Bean
    @ConditionalOnMissingBean(LoadBalancerClient.class)
    BlockingAdapter quorateLoadBalancerClient(LoadBalancerClientFactory factory) {
      return new BlockingAdapter(factory);
    }

    @Bean
    SmartInitializingSingleton quorateLoadBalancerZone(
        LoadBalancerZoneConfig config, QuorateProperties properties) {
      return () -> {
        if (config.getZone() == null && !properties.registration().zone().isEmpty()) {
          config.setZone(properties.registration().zone());
        }
      };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ExchangeFilterFunction.class)
    static class ForWebClient {
      @Bean
      @Primary
      WebClientAdapter quorateLoadBalancedFilter(
          ObjectProvider<LoadBalancedExchangeFilterFunction> all) {
        return new WebClientAdapter(
            SingletonSupplier.of(
                () ->
                    all.stream()
                        .filter(each -> !(each instanceof WebClientAdapter))
                        .findFirst()
                        .orElseThrow()));
      }

      @Bean
      LoadBalancerClientRequestTransformer quorateWebClientChoice() {
        return WebClientAdapter::withChoice;
      }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(FeignBlockingLoadBalancerClient.class)
    static class ForFeign {
      @Bean
      static FeignAdapter.Installer quorateFeignAdapter(BeanFactory beans) {
        return new FeignAdapter.Installer(beans);
      }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(GlobalFilter.class)
    static class ForGateway {
      @Bean
      GatewayAdapter quorateGatewayAdapter() {
        return new GatewayAdapter();
      }

      @Bean
      GatewayAdapter.Closer quorateGatewayCloser() {
        return new GatewayAdapter.Closer();
      }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ProxyExchange.class)
    static class ForMvcGateway {
      @Bean
      static MvcGatewayAdapter.Installer quorateMvcGatewayAdapter() {
        return new MvcGatewayAdapter.Installer();
      }

      @Bean
      MvcGatewayAdapter.Closer quorateMvcGatewayCloser() {
        return new MvcGatewayAdapter.Closer();
      }
    }
  }
}
