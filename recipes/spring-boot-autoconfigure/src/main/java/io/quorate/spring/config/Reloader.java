package io.quorate.spring.config;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.spring.ProblemSource;
import io.quorate.spring.QuorateEvents;
import io.quorate.spring.SecretMask;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
import org.springframework.util.ClassUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Follows the imported znodes, and applies each valid change. An invalid one changes nothing, and
 * remains a problem until somebody corrects it. All work happens on one thread.
 */
final class Reloader implements SmartLifecycle, ProblemSource {
  private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);

  private static final Pattern SECRET = Pattern.compile("(?i)password|secret|key|token|credential");
  private static final Pattern READ_ONCE =
      Pattern.compile(
          "(spring\\.(main|profiles)\\.|spring\\.application\\.name$|logging\\.(?!level\\.)).*");
  private static final String JASYPT = "encryptablePropertySourceConverter";
  private static final String CLOUD_EVENT =
      "org.springframework.cloud.context.environment.EnvironmentChangeEvent";
  private static final Duration RETRY = Duration.ofSeconds(2);

  private final ConfigurableEnvironment environment;
  private final ConfigurableListableBeanFactory beans;
  private final PropertiesBeans propertiesBeans;
  private final QuorateClient client;
  private final ConfigImport imported;
  private final QuorateEvents events;
  private final SecretMask mask;

  private final AtomicBoolean due = new AtomicBoolean();
  private volatile Snapshots snapshots;
  private volatile @Nullable ExecutorService thread;

  /** Why the configuration is not current or not valid. */
  private volatile @Nullable String problem;

  private volatile @Nullable String copyProblem;

  Reloader(
      ConfigImport imported,
      ConfigurableEnvironment environment,
      ConfigurableListableBeanFactory beans,
      PropertiesBeans propertiesBeans,
      QuorateClient client,
      QuorateEvents events) {
    this.imported = imported;
    this.environment = environment;
    this.beans = beans;
    this.propertiesBeans = propertiesBeans;
    this.client = client;
    this.snapshots = new Snapshots(client, this::request);
    this.events = events;
    this.mask = beans.getBean(SecretMask.class);
  }

  @Override
  public void start() {
    // The beans have accepted the imported values by now.
    if (imported.outage == null) {
      saveCopy();
    }
    CustomizableThreadFactory threads = new CustomizableThreadFactory("quorate-config-");
    threads.setDaemon(true);
    thread = Executors.newSingleThreadExecutor(threads);
    snapshots = new Snapshots(client, this::request);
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
      Lookup last = imported.accepted().lookup();
      Snapshot now = snapshots.read(last.asked);
      if (!now.values().equals(last.snapshot.values()) || !now.refused().isEmpty()) {
        apply(check(snapshots::read));
      }
      if (problem != null) {
        LOG.info("The configuration is valid again.");
      }
      problem = null;
      saveCopy();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (UnavailableException | SessionLostException | ClientClosedException e) {
      // The client reports an outage itself.
      client.spi().forRecipes().spi().schedule(RETRY, this::request);
    } catch (QuorateException e) {
      report(e);
      client.spi().forRecipes().spi().schedule(RETRY, this::request);
    } catch (RuntimeException | LinkageError e) {
      report(e);
    }
  }

  /**
   * A valid change that is not in effect yet.
   *
   * @param created the new properties beans by name
   * @param stale the places that would keep their old values until a restart
   */
  record Change(
      Loading.Result loaded,
      Set<String> keys,
      Map<String, Object> created,
      LogLevels logLevels,
      List<String> stale) {}

  /**
   * Tests candidate values without applying them.
   *
   * @throws RuntimeException if they are invalid
   */
  Change check(ConfigImport.Reader candidate) throws InterruptedException {
    Loading.Result next = imported.load(candidate);
    mask.add(next.environment());
    RuntimeException failure = next.failure();
    if (failure != null) {
      throw failure;
    }
    Set<String> keys = next.difference(imported.accepted());
    Trial trial =
        new Trial(environment, environmentWith(next), keys, beans, propertiesBeans::isCurrent);
    List<String> stale =
        new ArrayList<>(keys.stream().filter(READ_ONCE.asMatchPredicate()).toList());
    Map<String, Object> created = propertiesBeans.createAffected(trial, stale);
    ValueInjections.check(beans, trial, stale);
    return new Change(next, keys, created, LogLevels.of(trial.environment(), trial.keys()), stale);
  }

  private ConfigurableEnvironment environmentWith(Loading.Result next) {
    ConfigurableEnvironment result =
        Sources.environment(Sources.merge(environment, imported.accepted(), next));
    result.setActiveProfiles(environment.getActiveProfiles());
    // Jasypt is no post-processor of the environment. One of its beans wraps the sources.
    if (beans.containsBean(JASYPT)) {
      Loading.call(beans.getBean(JASYPT), "convertPropertySources", result.getPropertySources());
    }
    return result;
  }

  private void apply(Change change) {
    // The application can have added a source since the check.
    Sources.replace(environment, () -> Sources.of(environmentWith(change.loaded())));
    change
        .loaded()
        .systemProperties()
        .forEach(
            (key, value) -> environment.getSystemProperties().compute(key, (same, old) -> value));
    followProfiles(change.loaded());
    imported.accept(change.loaded());
    propertiesBeans.replace(change.created());
    Set<String> keys = change.keys();
    if (keys.isEmpty()) {
      return;
    }
    problem = null;
    change.logLevels().apply(beans);
    notifySpringCloud(keys);
    LOG.info("The configuration has changed: {}", keys);
    if (!change.stale().isEmpty()) {
      LOG.warn(
          "These keep their old values until the application restarts: {}",
          String.join(", ", change.stale()));
    }
    imported.warnOfOverrides(environment, keys::contains);
    var unused = events.publish(new ConfigurationChanged(keys));
  }

  /** Spring Cloud's own refresh would bring back the values of a profile that stayed active. */
  private void followProfiles(Loading.Result next) {
    List<String> before = List.of(imported.accepted().environment().getActiveProfiles());
    List<String> now = List.of(next.environment().getActiveProfiles());
    if (!now.equals(before)) {
      Stream<String> own =
          Stream.of(environment.getActiveProfiles()).filter(it -> !before.contains(it));
      environment.setActiveProfiles(Stream.concat(now.stream(), own).toArray(String[]::new));
    }
  }

  /** Renews {@code @RefreshScope} beans and gateway routes. We do not depend on Spring Cloud. */
  private void notifySpringCloud(Set<String> keys) {
    try {
      ClassLoader loader = beans.getBeanClassLoader();
      if (ClassUtils.isPresent(CLOUD_EVENT, loader)) {
        // With the context as the source, Spring Cloud would modify the beans that are in use.
        Object event =
            ClassUtils.forName(CLOUD_EVENT, loader)
                .getConstructor(Object.class, Set.class)
                .newInstance(environment, keys);
        Optional.ofNullable(beans.getRegisteredScope("refresh"))
            .ifPresent(scope -> Loading.call(scope, "refreshAll"));
        var unused = events.publish(event);
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.error("The configuration has changed, but the refresh of Spring Cloud has failed.", e);
    }
  }

  private void saveCopy() {
    try {
      imported
          .localCopy(client)
          .ifPresent(file -> file.write(imported.accepted().lookup().snapshot.toCopy()));
      copyProblem = null;
    } catch (UncheckedIOException e) {
      LOG.warn("{}", e.getMessage());
      copyProblem = e.getMessage();
    }
  }

  private void report(Throwable failure) {
    String reason = mask.apply(describe(failure));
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
    snapshots.close();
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
