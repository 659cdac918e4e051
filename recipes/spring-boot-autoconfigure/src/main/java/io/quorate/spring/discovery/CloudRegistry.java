package io.quorate.spring.discovery;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.TrafficOverride;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ResolvableType;

/**
 * Spring Cloud's {@code ServiceRegistry}, which {@code /actuator/serviceregistry} uses.
 * Thread-safe.
 *
 * <p>Beside another starter, the {@code Registration} bean is that starter's. A call with it then
 * changes both registries.
 */
final class CloudRegistry implements ServiceRegistry<Registration> {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

  private final ApplicationContext application;
  private final QuorateClient client;
  private final SelfRegistration self;

  /** Further instances that the application has registered, by service and id. */
  private final Map<String, io.quorate.recipes.discovery.Registration> further =
      new ConcurrentHashMap<>();

  CloudRegistry(ApplicationContext application, QuorateClient client, SelfRegistration self) {
    this.application = application;
    this.client = client;
    this.self = self;
  }

  /** Returns the registry of another starter if the registration is of its class. */
  @SuppressWarnings("unchecked") // The filter checks the type argument.
  private Optional<ServiceRegistry<Registration>> other(Registration registration) {
    return application.getBeanProvider(ServiceRegistry.class).stream()
        .filter(each -> !(each instanceof CloudRegistry))
        .filter(
            each ->
                ResolvableType.forClass(ServiceRegistry.class, each.getClass())
                    .getGeneric()
                    .isInstance(registration))
        .findFirst()
        .map(each -> (ServiceRegistry<Registration>) each);
  }

  private boolean isSelf(Registration registration) {
    return registration instanceof CloudRegistration
        || (other(registration).isPresent()
            && SelfRegistration.isAutomatic(application)
            && self.service().equalsIgnoreCase(registration.getServiceId()));
  }

  private static String key(Registration registration) {
    return registration.getServiceId() + "/" + CloudInstance.toInstance(registration).id();
  }

  @Override
  public void register(Registration registration) {
    other(registration).ifPresent(other -> other.register(registration));
    if (isSelf(registration)) {
      self.register();
    } else if (other(registration).isEmpty()) {
      Instance instance = CloudInstance.toInstance(registration);
      var unused =
          further
              .computeIfAbsent(
                  key(registration), key -> self.start(registration.getServiceId(), instance))
              .updateAsync(before -> OwnInstance.withAttributes(before, instance.attributes()));
    }
  }

  @Override
  public void deregister(Registration registration) {
    other(registration).ifPresent(other -> other.deregister(registration));
    if (isSelf(registration)) {
      self.deregister();
      return;
    }
    try (var leaving = further.remove(key(registration))) {
      if (leaving != null) {
        self.drain(leaving);
      }
    }
  }

  @Override
  public void setStatus(Registration registration, String status) {
    boolean out =
        switch (status.toUpperCase(Locale.ROOT)) {
          case "UP", "CANCEL_OVERRIDE" -> false;
          case "OUT_OF_SERVICE", "DOWN", "STARTING", "UNKNOWN" -> true;
          default ->
              throw new IllegalArgumentException(
                  "Expected the status UP or OUT_OF_SERVICE, found '" + status + "'.");
        };
    if (isSelf(registration)) {
      self.setOutOfService(out);
    } else {
      var present = further.get(key(registration));
      if (present != null && out) {
        self.drain(present);
      } else if (present != null) {
        var unused = present.resumeAsync();
      }
    }
    other(registration).ifPresent(other -> other.setStatus(registration, status));
  }

  /** Returns a map with the key {@code status}, as Eureka's registry does. */
  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The interface demands it.
  public <T> T getStatus(Registration registration) {
    var present =
        isSelf(registration)
            ? self.registration()
            : Optional.ofNullable(further.get(key(registration)));
    Optional<ServiceRegistry<Registration>> other = other(registration);
    if (present.isEmpty() && other.isPresent()) {
      return other.get().getStatus(registration);
    }
    return (T) Map.of("status", present.map(it -> status(it.path(), it.get())).orElse("UNKNOWN"));
  }

  private String status(String path, Instance instance) {
    if (instance.draining() || isDrainedByOperator(path, instance.id())) {
      return "OUT_OF_SERVICE";
    }
    return instance.health().name();
  }

  private boolean isDrainedByOperator(String path, String id) {
    return RemoteTree.read(
            client.withRequestTimeout(READ_TIMEOUT),
            tree -> Optional.ofNullable(Roster.find(tree, ZnodePath.parent(path), id)))
        .thenApply(
            entry ->
                entry.map(Instances.Entry::override).filter(TrafficOverride::draining).isPresent())
        .exceptionally(outage -> false)
        .join();
  }

  @Override
  public void close() {
    further.values().forEach(each -> each.close());
    further.clear();
  }
}
