package io.quorate.spring.config;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.recipes.internal.disk.CopyFile;
import io.quorate.spring.ProblemSource;
import io.quorate.spring.QuorateEvents;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Watches the levels, and applies each valid change. An invalid one changes nothing, and remains a
 * problem until somebody corrects it. All work happens on one thread.
 */
final class Reloader implements SmartLifecycle, ProblemSource {
  private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);

  private static final Pattern SECRET = Pattern.compile("(?i)password|secret|key|token|credential");
  private static final Duration RETRY = Duration.ofSeconds(2);

  private final ConfigurableEnvironment environment;
  private final ConfigurableListableBeanFactory beans;
  private final PropertiesBeans propertiesBeans;
  private final QuorateClient client;
  private final boolean isImportLive;
  private final QuorateEvents events;

  private volatile CentralProperties central;
  private final AtomicBoolean due = new AtomicBoolean();
  private final List<Watch> watches = new CopyOnWriteArrayList<>();
  private volatile @Nullable ExecutorService thread;

  /** Why the configuration is not current or not valid. */
  private volatile @Nullable String problem;

  private volatile @Nullable String copyProblem;

  Reloader(
      InitialLoad.Result imported,
      ConfigurableEnvironment environment,
      ConfigurableListableBeanFactory beans,
      PropertiesBeans propertiesBeans,
      QuorateClient client,
      QuorateEvents events) {
    this.central = imported.central();
    this.environment = environment;
    this.beans = beans;
    this.propertiesBeans = propertiesBeans;
    this.client = client;
    this.isImportLive = imported.isLive();
    this.events = events;
  }

  @Override
  public void start() {
    // The beans have accepted the imported values by now.
    if (isImportLive) {
      saveCopy();
    }
    CustomizableThreadFactory threads = new CustomizableThreadFactory("quorate-config-");
    threads.setDaemon(true);
    thread = Executors.newSingleThreadExecutor(threads);
    for (String level : central.levels.paths()) {
      watches.add(client.spi().forRecipes().watch(level, WatchScope.RECURSIVE, event -> request()));
    }
    request();
  }

  /** Changes that arrive during a reload lead to one more reload. */
  private void request() {
    ExecutorService running = thread;
    if (running != null && due.compareAndSet(false, true)) {
      try {
        running.execute(this::reload);
      } catch (RejectedExecutionException e) {
        LOG.debug("The application has stopped, so it ignores a change.");
      }
    }
  }

  private void reload() {
    due.set(false);
    try {
      Map<String, String> texts = central.levels.read(client, central.texts);
      apply(new CentralProperties(central.levels, texts));
      problem = null;
      saveCopy();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (UnavailableException | SessionLostException | ClientClosedException e) {
      // The client reports an outage itself.
      client.spi().forRecipes().spi().schedule(RETRY, this::request);
    } catch (QuorateException e) {
      report(e);
      // No event tells us that a permission was granted.
      client.spi().forRecipes().spi().schedule(RETRY, this::request);
    } catch (RuntimeException | LinkageError e) {
      report(e);
    }
  }

  private void apply(CentralProperties next) {
    Set<String> keys = Collections.unmodifiableSet(next.difference(central));
    if (keys.isEmpty()) {
      central = next;
      if (problem != null) {
        LOG.info("The configuration is valid again.");
      }
      return;
    }
    Trial trial = new Trial(environment, next, keys, beans, propertiesBeans::isCurrent);
    List<String> stale = new ArrayList<>();
    Map<String, Object> created = propertiesBeans.createAffected(trial, stale);
    ValueInjections.check(beans, trial, stale);
    LogLevels logLevels = LogLevels.of(trial.environment(), trial.keys());

    environment.getPropertySources().replace(CentralProperties.NAME, next);
    central = next;
    propertiesBeans.replace(created);
    problem = null;
    logLevels.apply(beans);
    clearRefreshScope();
    LOG.info("The configuration has changed: {}", keys);
    if (!stale.isEmpty()) {
      LOG.warn(
          "These keep their old values until the application restarts: {}",
          String.join(", ", stale));
    }
    IneffectiveKeys.report(environment, keys);
    var unused = events.publish(new ConfigurationChanged(keys));
  }

  /** Lets Spring Cloud create its {@code @RefreshScope} beans again. We do not depend on it. */
  private void clearRefreshScope() {
    Object scope = beans.getRegisteredScope("refresh");
    Method clear =
        scope == null ? null : ReflectionUtils.findMethod(scope.getClass(), "refreshAll");
    if (clear != null) {
      ReflectionUtils.invokeMethod(clear, scope);
    }
  }

  private void saveCopy() {
    try {
      central
          .levels
          .localCopy(client)
          .ifPresent(file -> file.write(new CopyFile.Content(central.texts, Duration.ZERO)));
      copyProblem = null;
    } catch (UncheckedIOException e) {
      LOG.warn("{}", e.getMessage());
      copyProblem = e.getMessage();
    }
  }

  private void report(Throwable failure) {
    String reason = describe(failure);
    String text = "The configuration was rejected, and the last valid values stay: " + reason;
    if (thread != null && !text.equals(problem)) {
      problem = text;
      LOG.error("{}", text);
      var unused = events.publish(new ConfigurationRejected(reason));
    }
  }

  /** Returns one line. Spring puts the useful part deep into a chain of causes. */
  private static String describe(Throwable failure) {
    String text = String.valueOf(failure.getMessage());
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof BindValidationException invalid) {
        return invalid.getValidationErrors().getAllErrors().stream()
            .map(Reloader::describe)
            .collect(Collectors.joining("; "));
      }
      if (each instanceof BindException || each instanceof BeansException) {
        text =
            (each instanceof BindException ? each.getMessage() + ": " : "")
                + NestedExceptionUtils.getMostSpecificCause(each).getMessage();
      }
    }
    return text.replaceAll("\\s+", " ");
  }

  private static String describe(ObjectError error) {
    return error instanceof FieldError field
        ? "%s.%s %s, found '%s'"
            .formatted(
                field.getObjectName(),
                field.getField(),
                field.getDefaultMessage(),
                SECRET.matcher(field.getField()).find() ? "******" : field.getRejectedValue())
        : error.getObjectName() + " " + error.getDefaultMessage();
  }

  @Override
  public Optional<String> problem() {
    return Optional.ofNullable(problem).or(() -> Optional.ofNullable(copyProblem));
  }

  @Override
  public void stop() {
    ExecutorService running = thread;
    thread = null;
    watches.forEach(Watch::close);
    watches.clear();
    if (running != null) {
      running.shutdownNow();
    }
    due.set(false);
  }

  @Override
  public boolean isRunning() {
    return thread != null;
  }
}
