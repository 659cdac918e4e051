package io.quorate.spring.config;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.UnavailableException;
import io.quorate.spring.QuorateProperties;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Reads the configuration when the environment is complete, before Spring creates any bean. It uses
 * a client of its own, and closes it at once.
 */
final class InitialLoad implements ApplicationListener<SpringApplicationEvent> {
  private static final String BEAN = "quorateImport";

  private static final Logger LOG = LoggerFactory.getLogger(InitialLoad.class);

  /** How long an application that can start without servers waits for them. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

  /**
   * What the import has read. Other libraries can wrap the property source, so this is a bean.
   *
   * @param namespace of the client that has read it
   */
  record Result(CentralProperties central, String namespace) {}

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationContextInitializedEvent initialized) {
      load(initialized.getApplicationContext());
    } else if (event instanceof ApplicationPreparedEvent prepared) {
      // Spring Boot has registered its groups of loggers by now.
      ConfigurableApplicationContext context = prepared.getApplicationContext();
      if (context.getBeanFactory().getSingleton(BEAN) instanceof Result result) {
        Set<String> keys = Set.of(result.central().getPropertyNames());
        LogLevels.of(context.getEnvironment(), keys).apply(context.getBeanFactory());
        IneffectiveKeys.report(context.getEnvironment(), keys);
      }
    }
  }

  private static void load(ConfigurableApplicationContext context) {
    ConfigurableEnvironment environment = context.getEnvironment();
    MutablePropertySources sources = environment.getPropertySources();
    List<ImportLocation> imports =
        sources.stream()
            .filter(ImportLocation.Marker.class::isInstance)
            .map(marker -> ((ImportLocation.Marker) marker).location)
            .toList();
    if (imports.isEmpty() || sources.contains(CentralProperties.NAME)) {
      return;
    }
    if (imports.size() > 1) {
      throw new IllegalStateException("Expected one import from Quorate, found " + imports + ".");
    }
    QuorateProperties properties =
        Binder.get(environment)
            .bindOrCreate(
                "quorate",
                Bindable.of(QuorateProperties.class),
                new NoUnboundElementsBindHandler(
                    BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
    if (!properties.enabled()) {
      return;
    }
    ImportLocation location = imports.get(0);
    Levels levels = Levels.of(location.root, environment);
    String application = environment.getProperty("spring.application.name");
    Result result = read(location, levels, properties, application);
    // It overrides all application files, also those of profiles.
    PropertySource<?> firstFile =
        sources.stream()
            .filter(
                each ->
                    each instanceof OriginTrackedMapPropertySource
                        || each instanceof ImportLocation.Marker)
            .findFirst()
            .orElseThrow();
    sources.addBefore(firstFile.getName(), result.central());
    context.getBeanFactory().registerSingleton(BEAN, result);
  }

  private static Result read(
      ImportLocation location,
      Levels levels,
      QuorateProperties properties,
      @Nullable String application) {
    LocalFile copy = LocalFile.of(properties);
    boolean hasFallback = location.optional || (copy != null && Files.exists(copy.file()));
    QuorateClientBuilder builder = properties.clientBuilder(application);
    if (hasFallback && properties.requestTimeout().compareTo(SHORT_WAIT) > 0) {
      builder.requestTimeout(SHORT_WAIT);
    }
    try (QuorateClient client = builder.build()) {
      Map<String, String> texts = readOrFallBack(client, location, levels, properties);
      return new Result(new CentralProperties(levels, texts), client.namespace());
    }
  }

  private static Map<String, String> readOrFallBack(
      QuorateClient client, ImportLocation location, Levels levels, QuorateProperties properties) {
    try {
      Map<String, String> texts = levels.read(client, Map.of());
      LOG.info("Read {} configuration znodes from {}.", texts.size(), levels.paths());
      return texts;
    } catch (UnavailableException e) {
      LocalFile copy = LocalFile.of(properties);
      Map<String, String> copied = copy == null ? null : copy.read(levels, properties);
      if (copied == null && !location.optional) {
        throw new IllegalStateException(
            ("Cannot import the configuration %s, because no server answers. Check quorate.connect."
                    + " To start without servers, set quorate.config.local-copy or import"
                    + " optional:quorate:. %s")
                .formatted(location, e.getMessage()),
            e);
      }
      LOG.warn(
          "No server answers, so the application starts {}. {}",
          copied == null ? "without its central configuration" : "with its local copy",
          e.getMessage());
      return copied == null ? Map.of() : copied;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The import of " + location + " was interrupted.", e);
    }
  }
}
