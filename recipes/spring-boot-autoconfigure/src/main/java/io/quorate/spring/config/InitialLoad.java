package io.quorate.spring.config;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import io.quorate.spring.QuorateProperties;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

  /** How long an optional import waits for the servers. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

  /**
   * What the import has read. Other libraries can wrap the property source, so this is a bean.
   *
   * @param namespace of the client that has read it
   * @param isLive whether a server has answered
   */
  record Result(CentralProperties central, String namespace, boolean isLive) {}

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
    QuorateClientBuilder builder = properties.clientBuilder(application);
    if (location.optional && properties.requestTimeout().compareTo(SHORT_WAIT) > 0) {
      builder.requestTimeout(SHORT_WAIT);
    }
    try (QuorateClient client = builder.build()) {
      String directory = properties.localCopy();
      if (directory != null && !directory.isEmpty()) {
        CopyDirectory.open(client, Path.of(directory));
      }
      return readOrFallBack(client, location, levels);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The import of " + location + " was interrupted.", e);
    }
  }

  private static Result readOrFallBack(QuorateClient client, ImportLocation location, Levels levels)
      throws InterruptedException {
    Optional<CopyFile> file = levels.localCopy(client);
    Optional<CopyFile.Content> copy = Optional.empty();
    try {
      if (file.isPresent()) {
        CompletableFuture<Optional<CopyFile.Content>> answer =
            client.syncAsync().thenApply(done -> Optional.empty());
        copy = client.join(file.get().fallBack(answer, Optional::of));
      }
      if (copy.isEmpty()) {
        Map<String, String> texts = levels.read(client, Map.of());
        LOG.info("Read {} configuration znodes from {}.", texts.size(), levels.paths());
        return new Result(new CentralProperties(levels, texts), client.namespace(), true);
      }
    } catch (UnavailableException | SessionLostException e) {
      copy = file.flatMap(CopyFile::read);
      if (copy.isEmpty() && !location.optional) {
        throw new IllegalStateException(
            ("Cannot import the configuration %s, because no server answers and there is no local"
                    + " copy of it. Check quorate.connect. To start without servers, set"
                    + " quorate.local-copy or import optional:quorate:. %s")
                .formatted(location, e.getMessage()),
            e);
      }
    }
    LOG.warn(
        "No server answers, so the application starts {}. The client is {}",
        copy.isEmpty() ? "without its central configuration" : "with its local copy",
        client.describeConnection());
    Map<String, String> texts = copy.map(CopyFile.Content::entries).orElse(Map.of());
    return new Result(new CentralProperties(levels, texts), client.namespace(), false);
  }
}
