package io.quorate.spring.discovery;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.internal.OwnAddress;
import io.quorate.spring.ProblemSource;
import io.quorate.spring.QuorateProperties;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.ContextStoppedEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Registers this instance while it accepts traffic.
 *
 * <p>At shutdown it drains before everything else stops. Callers need a moment to hear of that, so
 * the instance answers their calls for the drain time.
 */
final class SelfRegistration implements SmartApplicationListener, ProblemSource {
  private static final Logger LOG = LoggerFactory.getLogger(SelfRegistration.class);

  /** How long the start and the shutdown wait for the servers. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ApplicationContext application;
  private final Quorate quorate;
  private final QuorateProperties.Registration settings;

  /** Writers hold the lock of this object. */
  private volatile @Nullable Registration registration;

  private boolean ready;
  private boolean closed;

  SelfRegistration(
      ApplicationContext application, Quorate quorate, QuorateProperties.Registration settings) {
    this.application = application;
    this.quorate = quorate;
    this.settings = settings;
  }

  @Override
  public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
    return AvailabilityChangeEvent.class.isAssignableFrom(type)
        || ApplicationContextEvent.class.isAssignableFrom(type);
  }

  /** Comes first, because Spring's executors reject tasks after they have heard of the close. */
  @Override
  public int getOrder() {
    return Ordered.HIGHEST_PRECEDENCE;
  }

  @Override
  public synchronized void onApplicationEvent(ApplicationEvent event) {
    // The events of child contexts, such as that of the management port, arrive here as well.
    if (closed || (event.getSource() instanceof ApplicationContext other && other != application)) {
      return;
    }
    try {
      if (event instanceof ContextClosedEvent) {
        closed = true;
        leave();
      } else if (event instanceof ContextStoppedEvent && registration != null) {
        registration.close();
        registration = null; // The web server can get another port at its next start.
      } else if (event instanceof ContextStartedEvent) {
        update();
      } else if (event instanceof AvailabilityChangeEvent<?> change
          && change.getState() instanceof ReadinessState state) {
        ready = state == ReadinessState.ACCEPTING_TRAFFIC;
        update();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void update() throws InterruptedException {
    Registration present = registration;
    if (present != null) {
      var unused = ready ? present.resumeAsync() : present.drainAsync();
    } else if (ready) {
      register();
    }
  }

  private void register() throws InterruptedException {
    Environment environment = application.getEnvironment();
    String service = environment.getProperty("spring.application.name", "");
    Integer port = settings.port();
    if (port == null) {
      port = environment.getProperty("local.server.port", Integer.class);
    }
    boolean demanded = Boolean.TRUE.equals(settings.enabled());
    if (service.isEmpty() || port == null || port <= 0) {
      if (demanded) {
        throw new IllegalStateException(
            "The registration needs spring.application.name, and a web server or"
                + " quorate.registration.port.");
      }
      return;
    }
    if (!demanded && application.containsBean("zookeeperAutoServiceRegistration")) {
      LOG.info("Spring Cloud Zookeeper registers this instance, so Quorate's starter does not.");
      return;
    }
    Instance instance =
        Instance.at(host(environment), port)
            .scheme(usesTls(environment) ? "https" : "http")
            .zone(settings.zone());
    for (Map.Entry<String, String> attribute : settings.attributes().entrySet()) {
      instance = instance.with(attribute.getKey(), attribute.getValue());
    }
    Registration started = quorate.register(service, instance).start();
    registration = started;
    LOG.info("Registering {} as an instance of {}.", instance.uri(), service);
    awaitBriefly(started.awaitAsync());
  }

  private String host(Environment environment) {
    String host = settings.host();
    if (host != null && !host.isEmpty()) {
      return host;
    }
    String bound = environment.getProperty("server.address", "");
    return bound.matches("[0.:\\[\\]]*")
        ? OwnAddress.find(quorate.client().server(), "quorate.registration.host")
        : bound.replaceAll("[\\[\\]]", "");
  }

  private static boolean usesTls(Environment environment) {
    Binder binder = Binder.get(environment);
    boolean configured =
        Stream.of("bundle", "key-store", "key-store-type", "certificate")
            .anyMatch(name -> binder.bind("server.ssl." + name, String.class).isBound());
    return configured && binder.bind("server.ssl.enabled", Boolean.class).orElse(true);
  }

  private void leave() throws InterruptedException {
    Registration present = registration;
    if (present == null) {
      return;
    }
    try {
      awaitBriefly(present.drainAsync());
      LOG.info(
          "This instance waits {} ms for its callers to stop using it.",
          settings.drainTime().toMillis());
      TimeUnit.NANOSECONDS.sleep(settings.drainTime().toNanos());
    } finally {
      var unused = present.closeAsync();
    }
  }

  private void awaitBriefly(CompletableFuture<?> write) throws InterruptedException {
    try {
      if (!quorate.client().spi().isOutOfReach()) {
        write.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("The servers have not confirmed the registration yet. The client keeps trying.");
    }
  }

  @Override
  public Optional<String> problem() {
    return Optional.ofNullable(registration)
        .flatMap(Registration::problem)
        .map(problem -> "This instance is not registered: " + problem.getMessage());
  }
}
