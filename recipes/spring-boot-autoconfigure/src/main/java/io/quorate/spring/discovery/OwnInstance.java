package io.quorate.spring.discovery;

import io.quorate.client.QuorateClient;
import io.quorate.grpc.QuorateNameResolverProvider;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.internal.process.OwnAddress;
import io.quorate.spring.QuorateProperties;
import io.quorate.spring.internal.OptionalBeans;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.util.ClassUtils;

/** Finds the name, the address and the attributes under which this application registers. */
record OwnInstance(
    ApplicationContext application, QuorateClient client, QuorateProperties.Registration settings) {
  private static final String WEB_ACTUATOR =
      "org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier";

  String service() {
    return Objects.requireNonNullElseGet(
        settings.name(), () -> property("spring.application.name", ""));
  }

  /** The port is 0 while it is unknown. */
  Instance instance() {
    int port = localPort();
    String scheme = usesTls("server") ? "https" : "http";
    int number = Objects.requireNonNullElse(settings.port(), port);
    Instance instance =
        Instance.at(host(), Math.max(0, number))
            .scheme(Objects.requireNonNullElse(settings.scheme(), scheme))
            .zone(settings.zone())
            .weight(settings.weight());
    if (grpcPort() > 0 && grpcPort() != port) {
      instance = instance.with(QuorateNameResolverProvider.PORT_ATTRIBUTE, "" + grpcPort());
    }
    String id = settings.id();
    return withAttributes(
        id == null || id.isEmpty() ? instance : instance.id(id), management(port, number));
  }

  static Instance withAttributes(Instance instance, Map<String, String> attributes) {
    Instance result = instance;
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      result = result.with(attribute.getKey(), attribute.getValue());
    }
    return result;
  }

  /** Returns whether the application is a WAR in a server that Spring Boot has not started. */
  boolean isDeployed() {
    return property("local.server.port", "").isEmpty()
        && application.containsBean("servletContext")
        && !application.getBean("servletContext").getClass().getName().contains(".mock.");
  }

  /** Returns the port of the embedded server, or 0. A WAR does not know the port of its server. */
  private int localPort() {
    if (isDeployed()) {
      return 0;
    }
    int web = number("local.server.port");
    return web > 0 ? web : grpcPort();
  }

  /** Returns the port of Spring's gRPC server, or 0. A server inside the process has none. */
  private int grpcPort() {
    int port = 0;
    if (ClassUtils.isPresent(
        "org.springframework.grpc.server.lifecycle.GrpcServerLifecycle",
        getClass().getClassLoader())) {
      for (GrpcServerLifecycle server : application.getBeanProvider(GrpcServerLifecycle.class)) {
        port = Math.max(port, server.getPort());
      }
    }
    return port;
  }

  private String host() {
    String host = settings.host();
    if (host != null && !host.isEmpty()) {
      return host;
    }
    String bound = boundAddress("server");
    if (!bound.isEmpty()) {
      return bound;
    }
    String preferred = property("spring.cloud.client.ip-address", "");
    return !preferred.isEmpty() && isConfigured("spring.cloud.inetutils")
        ? preferred
        : OwnAddress.find(client.server(), "quorate.registration.host");
  }

  private String boundAddress(String server) {
    String bound = property(server + ".address", "");
    return bound.matches("[0.:\\[\\]]*") ? "" : bound.replaceAll("[\\[\\]]", "");
  }

  /** Returns the attributes from which Spring Boot Admin builds the URL of the actuator. */
  private Map<String, String> management(int localPort, int publicPort) {
    if (!OptionalBeans.exists(application, WEB_ACTUATOR) || number("management.server.port") < 0) {
      return Map.of();
    }
    Map<String, String> attributes = new HashMap<>();
    int port = number("local.management.port");
    String path;
    if (port == 0 || port == localPort) {
      port = publicPort;
      // The name of a servlet application is its context path.
      path =
          application.getApplicationName()
              + path("spring.mvc.servlet.path", "")
              + path("spring.webflux.base-path", "");
    } else {
      path = path("management.server.base-path", "");
      if (isConfigured("management.server.ssl")) {
        attributes.put("management.scheme", usesTls("management.server") ? "https" : "http");
      }
      attributes.put("management.address", boundAddress("management.server"));
    }
    path += path("management.endpoints.web.base-path", "/actuator");
    attributes.put("management.port", String.valueOf(port));
    attributes.put("management.context-path", path.isEmpty() ? "/" : path);
    attributes.put("health.path", property("management.endpoints.web.path-mapping.health", ""));
    attributes.values().removeIf(String::isEmpty);
    return attributes;
  }

  private boolean usesTls(String server) {
    return Stream.of("bundle", "key-store", "key-store-type", "certificate")
            .anyMatch(name -> !property(server + ".ssl." + name, "").isEmpty())
        && application.getEnvironment().getProperty(server + ".ssl.enabled", Boolean.class, true);
  }

  private boolean isConfigured(String prefix) {
    return Binder.get(application.getEnvironment())
        .bind(prefix, Bindable.mapOf(String.class, Object.class))
        .isBound();
  }

  private String path(String name, String fallback) {
    return ("/" + property(name, fallback)).replaceAll("^/+", "/").replaceAll("/$", "");
  }

  private int number(String name) {
    return application.getEnvironment().getProperty(name, Integer.class, 0);
  }

  private String property(String name, String fallback) {
    return application.getEnvironment().getProperty(name, fallback);
  }
}
