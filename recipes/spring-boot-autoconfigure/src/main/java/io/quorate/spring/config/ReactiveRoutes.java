package io.quorate.spring.config;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.gateway.config.GatewayProperties;
import org.springframework.cloud.gateway.event.RefreshRoutesResultEvent;
import org.springframework.cloud.gateway.filter.factory.GatewayFilterFactory;
import org.springframework.cloud.gateway.handler.predicate.RoutePredicateFactory;
import org.springframework.cloud.gateway.route.CachingRouteLocator;
import org.springframework.cloud.gateway.route.RouteDefinition;
import org.springframework.cloud.gateway.route.RouteDefinitionRouteLocator;
import org.springframework.cloud.gateway.support.ConfigurationService;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.validation.Validator;
import reactor.core.publisher.Flux;

/** The routes of the gateway for WebFlux. */
final class ReactiveRoutes implements GatewayRoutes, ApplicationListener<RefreshRoutesResultEvent> {
  private static final String CONVERSIONS = "webFluxConversionService";

  private final ConfigurableApplicationContext context;
  private volatile CompletableFuture<Boolean> rebuilt = CompletableFuture.completedFuture(true);

  private ReactiveRoutes(ConfigurableApplicationContext context) {
    this.context = context;
  }

  static GatewayRoutes of(ConfigurableApplicationContext context) {
    ReactiveRoutes routes = new ReactiveRoutes(context);
    context.addApplicationListener(routes);
    return routes;
  }

  /** The prefix has changed between the versions of the gateway, so it must not be inlined. */
  private static String prefix() {
    return GatewayProperties.class.getAnnotation(ConfigurationProperties.class).value();
  }

  @Override
  public boolean follows(String key) {
    return Stream.of(".routes[", ".default-filters[").anyMatch(it -> key.startsWith(prefix() + it))
        && announcesRefreshes();
  }

  private boolean announcesRefreshes() {
    return !context.getBeansOfType(CachingRouteLocator.class, false, false).isEmpty();
  }

  /** A start also reads the keys of the older versions. */
  @Override
  public void check(ConfigurableEnvironment environment) {
    for (String prefix : Stream.of(prefix(), PREFIX).distinct().toList()) {
      GatewayProperties properties =
          Binder.get(environment).bindOrCreate(prefix, GatewayProperties.class);
      properties.setFailOnRouteDefinitionError(true);
      for (int i = 0; i < properties.getRoutes().size(); i++) {
        try {
          build(properties.getRoutes().get(i), properties);
        } catch (RuntimeException e) {
          throw GatewayRoutes.invalid(prefix + ".routes[" + i + "]", e);
        }
      }
    }
  }

  private void build(RouteDefinition route, GatewayProperties properties) {
    // Without a publisher of events, it leaves the rate limiters of the present routes alone.
    ConfigurationService arguments =
        new ConfigurationService(
            context,
            () ->
                context.containsBean(CONVERSIONS)
                    ? context.getBean(CONVERSIONS, ConversionService.class)
                    : null,
            context.getBeanProvider(Validator.class)::getIfUnique);
    var unused =
        new RouteDefinitionRouteLocator(
                () -> Flux.just(route),
                context.getBeanProvider(RoutePredicateFactory.class).orderedStream().toList(),
                context.getBeanProvider(GatewayFilterFactory.class).orderedStream().toList(),
                properties,
                arguments)
            .getRoutes()
            .blockLast();
  }

  @Override
  public CompletableFuture<?> during(Runnable refresh) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    rebuilt = result;
    refresh.run();
    return announcesRefreshes() ? result : CompletableFuture.completedFuture(true);
  }

  @Override
  public void onApplicationEvent(RefreshRoutesResultEvent event) {
    if (event.isSuccess()) {
      rebuilt.complete(true);
    } else {
      rebuilt.completeExceptionally(event.getThrowable());
    }
  }
}
