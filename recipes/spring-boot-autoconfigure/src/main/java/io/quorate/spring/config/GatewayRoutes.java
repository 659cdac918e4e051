package io.quorate.spring.config;

import io.quorate.spring.internal.OptionalBeans;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;

/** The routes of a Spring Cloud Gateway, which it builds from its properties. */
interface GatewayRoutes {
  /** All keys of both gateways begin with it. */
  String PREFIX = "spring.cloud.gateway";

  /** Returns the gateways of an application. It loads no class of a gateway that is missing. */
  static List<GatewayRoutes> of(ConfigurableApplicationContext context) {
    List<GatewayRoutes> found = new ArrayList<>();
    if (OptionalBeans.exists(
        context, "org.springframework.cloud.gateway.config.GatewayProperties")) {
      found.add(ReactiveRoutes.of(context));
    }
    if (context.containsBeanDefinition(ServletRoutes.HOLDER)) {
      found.add(new ServletRoutes(context.getBeanFactory()));
    }
    return found;
  }

  /** Returns whether a refresh builds the routes from this key. */
  boolean follows(String key);

  /**
   * Builds the routes of an environment, without putting them into effect.
   *
   * @throws Reasons.Invalid if the gateway cannot build one
   */
  void check(ConfigurableEnvironment environment);

  /**
   * Runs a refresh.
   *
   * @return completes when the gateway has its new routes, and fails if it keeps the old ones
   */
  CompletableFuture<?> during(Runnable refresh);

  /**
   * Explains a route that cannot be built. The arguments of a route can contain secrets.
   *
   * @param key of the route; empty if it is unknown
   */
  static Reasons.Invalid invalid(String key, RuntimeException failure) {
    String message =
        String.valueOf(NestedExceptionUtils.getMostSpecificCause(failure).getMessage());
    String cause =
        message.startsWith("Unable to find")
            ? message.replaceFirst("(?s) with args.*", "")
            : "its arguments are invalid; see the log of the process";
    String problem =
        (key.isEmpty()
            ? "the gateway cannot build a route: "
            : "is a route that the gateway cannot build: ");
    return new Reasons.Invalid(key, problem + cause, (key + " " + problem + message).strip());
  }
}
