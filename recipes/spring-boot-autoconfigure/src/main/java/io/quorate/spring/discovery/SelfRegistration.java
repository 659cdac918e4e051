package io.quorate.spring.discovery;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.spring.Leadership;
import io.quorate.spring.QuorateProperties;
import io.quorate.spring.internal.Actuator;
import io.quorate.spring.internal.OptionalBeans;
import io.quorate.spring.internal.ProblemSource;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.ContextStoppedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Registers this instance when it is ready, and keeps its state current. Thread-safe.
 *
 * <p>The instance is draining while it refuses traffic or is out of service. It is {@code DOWN}
 * while its health group fails. At shutdown it drains before everything else stops.
 */
final class SelfRegistration
    implements ApplicationListener<AvailabilityChangeEvent<ReadinessState>>,
        ProblemSource,
        AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SelfRegistration.class);

  private static final String ZOOKEEPER_REGISTRATION =
      "org.springframework.cloud.zookeeper.serviceregistry.ZookeeperAutoServiceRegistration";

  /** How long the start waits for the servers. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Runs Spring Cloud's events and callbacks around the two steps. */
  interface Hooks {
    default void register(Runnable step) {
      step.run();
    }

    default void deregister(Runnable step) {
      step.run();
    }
  }

  private final ApplicationContext application;
  private final Quorate quorate;
  private final QuorateProperties.Registration settings;
  private final OwnInstance own;
  private final Map<String, String> attributes;

  // ---- writers hold the lock of this object
  private volatile @Nullable Registration registration;
  private volatile @Nullable String obstacle;
  private @Nullable HealthWatch health;
  private boolean wanted;
  private boolean ready;
  private boolean stopped;
  private boolean outOfService;

  SelfRegistration(
      ApplicationContext application, Quorate quorate, QuorateProperties.Registration settings) {
    this.application = application;
    this.quorate = quorate;
    this.settings = settings;
    this.own = new OwnInstance(application, quorate.client(), settings);
    this.attributes = new ConcurrentHashMap<>(settings.attributes());
    this.wanted = isAutomatic(application);
  }

  /** Our own property decides if it is set, and otherwise those of Spring Cloud do. */
  static boolean isAutomatic(ApplicationContext application) {
    Environment environment = application.getEnvironment();
    return environment.getProperty(
        "quorate.registration.enabled",
        Boolean.class,
        environment.getProperty("spring.cloud.discovery.enabled", Boolean.class, true)
            && environment.getProperty(
                "spring.cloud.service-registry.auto-registration.enabled", Boolean.class, true)
            // Spring Cloud Zookeeper writes to the same servers.
            && !OptionalBeans.exists(application, ZOOKEEPER_REGISTRATION));
  }

  @Override
  public synchronized void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
    if (isOwn(event)) {
      // The health group reads the state from this listener, which may come after us.
      application
          .getBeanProvider(ApplicationAvailabilityBean.class)
          .ifUnique(states -> states.onApplicationEvent(event));
      ready = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
      update();
    }
  }

  /** The events of child contexts, such as that of the management port, arrive here as well. */
  private boolean isOwn(ApplicationEvent event) {
    return !(event.getSource() instanceof ApplicationContext other) || other == application;
  }

  /** Comes early, because Spring's executors reject tasks after they have heard of the close. */
  @Order(Ordered.HIGHEST_PRECEDENCE + 1)
  record ContextListener(SelfRegistration self)
      implements ApplicationListener<ApplicationContextEvent> {
    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
      if (self.isOwn(event)) {
        self.onContextEvent(event);
      }
    }
  }

  private synchronized void onContextEvent(ApplicationContextEvent event) {
    if (event instanceof ContextClosedEvent) {
      stopped = true;
      deregister();
    } else if (event instanceof ContextStoppedEvent) {
      stopped = true;
      close(); // The web server can get another port at its next start.
    } else if (event instanceof ContextStartedEvent) {
      stopped = false;
      update();
    }
  }

  String service() {
    return own.service();
  }

  Instance instance() {
    return registration().map(Registration::get).orElseGet(own::instance);
  }

  Optional<Registration> registration() {
    return Optional.ofNullable(registration);
  }

  /** Changes to this map take effect with {@link #register}. */
  Map<String, String> attributes() {
    return attributes;
  }

  /** Registers the instance as soon as it is ready. */
  synchronized void register() {
    wanted = true;
    update();
  }

  /** Drains the instance, and then removes it. */
  synchronized void deregister() {
    wanted = false;
    if (health != null) {
      health.close(); // The readiness fails during each shutdown, which is no reason for a warning.
    }
    Registration present = registration;
    if (present != null) {
      hooks()
          .deregister(
              () -> {
                drain(present);
                close();
              });
    }
  }

  synchronized void setOutOfService(boolean out) {
    outOfService = out;
    update();
    if (out && registration != null) {
      drain(registration);
    }
  }

  private Hooks hooks() {
    return application.getBeanProvider(Hooks.class).getIfAvailable(() -> new Hooks() {});
  }

  private synchronized void update() {
    Registration present = registration;
    if (present != null) {
      var unused = present.updateAsync(this::withState);
    } else if (wanted && ready && !stopped && canRegister()) {
      hooks().register(this::begin);
    }
  }

  private Instance withState(Instance instance) {
    String reason = health == null ? "" : health.reason();
    return OwnInstance.withAttributes(instance, attributes)
        .draining(!ready || outOfService)
        .health(reason.isEmpty() ? Health.UP : Health.DOWN, reason);
  }

  private boolean canRegister() {
    if (!own.service().isEmpty() && own.instance().port() > 0) {
      return true;
    }
    String needs =
        "The registration needs spring.application.name, and an embedded web server or"
            + " quorate.registration.port.";
    if (Boolean.TRUE.equals(settings.enabled())) {
      throw new IllegalStateException(needs);
    }
    if (own.isDeployed()) {
      obstacle = needs;
      LOG.warn("This instance is not registered. {}", needs);
    }
    return false;
  }

  private void begin() {
    watchHealth();
    Instance instance = own.instance();
    instance.attributes().forEach(attributes::putIfAbsent);
    registration = start(own.service(), withState(instance));
  }

  private void watchHealth() {
    String name = settings.healthGroup();
    Optional<Supplier<Map<String, String>>> group =
        Actuator.of(application).flatMap(it -> it.group(name));
    if (group.isPresent()) {
      health = new HealthWatch(name, group.get());
      health.start(this::update);
    } else if (!name.isEmpty() && !name.equals("readiness")) {
      throw new IllegalStateException(
          "quorate.registration.health-group is '%s', but the actuator has no such group."
              .formatted(name));
    }
  }

  /** Registers an instance with the application's settings, and waits briefly for the servers. */
  Registration start(String service, Instance instance) {
    Registration started =
        quorate
            .register(service, instance)
            .warmUp(settings.warmUp())
            .keepIfMissing(settings.keepIfMissing())
            .drainTimeout(settings.drainTimeout());
    if (service.equals(own.service()) && instance.id().equals(own.instance().id())) {
      application.getBeanProvider(Leadership.class).stream()
          .map(Leadership::path)
          .forEach(started::leaderOf);
    }
    Duration drainTime = settings.drainTime();
    (drainTime == null ? started : started.minDrainTime(drainTime)).start();
    LOG.info("Registering {} as an instance of {}.", instance.uri(), service);
    if (!quorate.client().spi().isOutOfReach() && !completes(started.awaitAsync(), TIMEOUT)) {
      LOG.warn("The servers have not confirmed the registration yet. The client keeps trying.");
    }
    return started;
  }

  /** Waits until the callers have finished. During an outage they cannot hear of the drain. */
  void drain(Registration leaving) {
    LOG.info("The instance {} waits for its callers to stop using it.", leaving.get().id());
    Duration limit = Objects.requireNonNullElse(settings.drainTime(), Duration.ZERO);
    if (!quorate.client().spi().isOutOfReach()) {
      limit = limit.plus(settings.drainTimeout()).plus(TIMEOUT);
    }
    if (!completes(leaving.drainAsync(), limit)) {
      LOG.warn("The servers have not confirmed the drain, so calls can still arrive.");
    }
  }

  private static boolean completes(CompletableFuture<?> step, Duration limit) {
    try {
      step.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  @Override
  public Optional<String> problem() {
    return registration()
        .flatMap(Registration::problem)
        .map(Throwable::getMessage)
        .or(() -> Optional.ofNullable(obstacle))
        .map(problem -> "This instance is not registered: " + problem);
  }

  @Override
  public synchronized void close() {
    if (health != null) {
      health.close();
      health = null;
    }
    if (registration != null) {
      var unused = registration.closeAsync();
      registration = null;
    }
  }
}
