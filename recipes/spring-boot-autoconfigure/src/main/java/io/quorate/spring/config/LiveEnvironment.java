package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.recipes.config.internal.Verdict;
import io.quorate.spring.QuorateEvents;
import io.quorate.spring.internal.SecretMask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Tests loaded values against the running application, and puts them into effect. One thread
 * changes the application, while others may load and ask.
 */
final class LiveEnvironment {
  private static final Logger LOG = LoggerFactory.getLogger(LiveEnvironment.class);

  private static final Pattern READ_ONCE =
      Pattern.compile(
          "(spring\\.(main|profiles)\\.|spring\\.application\\.name$|logging\\.(?!level\\.)).*");
  private static final String JASYPT = "encryptablePropertySourceConverter";
  static final String CLOUD_EVENT =
      "org.springframework.cloud.context.environment.EnvironmentChangeEvent";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]+)");

  /** A placeholder whose name is composed or escaped, so that it can refer to any property. */
  private static final Pattern INDIRECT =
      Pattern.compile("\\$\\{[^$\\\\}:]*+[$\\\\]|\\$\\\\|\\\\[xuU]0*+24");

  /** Spring Boot describes a condition with several names as {@code prefix.[a,b]}. */
  private static final Pattern CONDITION =
      Pattern.compile("@ConditionalOn\\w*Property \\(([^=)]*?)(?:\\[([^\\],]+,[^\\]]+)])?[=)]");

  private final ConfigImport imported;
  private final ConfigurableEnvironment environment;
  private final ConfigurableListableBeanFactory beans;
  private final PropertiesBeans propertiesBeans;
  private final QuorateEvents events;
  private final SecretMask mask;
  private final LogLevels logLevels = new LogLevels();

  /** The keys that need a restart, with the values that their users still have. */
  private final Map<String, List<String>> staleValues = new ConcurrentHashMap<>();

  /** The listeners of the last change. */
  private CompletableFuture<Void> heard = completedFuture(null);

  /** Undoes the effects of a candidate. It is empty while the stored values are in effect. */
  private final List<Runnable> undo = new ArrayList<>();

  LiveEnvironment(
      ConfigImport imported,
      ConfigurableEnvironment environment,
      ConfigurableListableBeanFactory beans,
      PropertiesBeans propertiesBeans,
      QuorateEvents events) {
    this.imported = imported;
    this.environment = environment;
    this.beans = beans;
    this.propertiesBeans = propertiesBeans;
    this.events = events;
    this.mask = beans.getBean(SecretMask.class);
  }

  /** Only one loading runs at a time, because it restores the system properties at its end. */
  synchronized Loading.Result load(Snapshot snapshot) {
    return imported.load(snapshot);
  }

  /**
   * Tests values without applying them.
   *
   * @throws RuntimeException if they are invalid
   */
  Verdict ask(Loading.Result stored, Loading.Result next) {
    TrialEnvironment trial = trial(stored, next);
    test(trial, true);
    LogLevels.of(trial);
    Set<String> keys = new TreeSet<>(trial.keys());
    keys.removeIf(key -> trial.oldValue(key).equals(trial.newValue(key)));
    if (keys.isEmpty()) {
      return next.reordered(stored).isEmpty() ? Verdict.UNAFFECTED : Verdict.ACCEPTED;
    }
    Set<String> restart = keysOf(trial, use -> !use.stale().isEmpty());
    Set<String> validated = keysOf(trial, TrialEnvironment.Use::validates);
    boolean hasEffect =
        !restart.containsAll(keys) || !keysOf(trial, use -> use.stale().isEmpty()).isEmpty();
    restart.removeIf(key -> trial.newValue(key).equals(staleValues.get(key)));
    keys.removeAll(validated);
    Set<String> unknown = trial.unknownAmong(keys);
    keys.removeIf(key -> unknown.contains(key) || key.startsWith("spring.config."));
    return (hasEffect ? Verdict.ACCEPTED : Verdict.UNTESTABLE)
        .needsRestart(restart)
        .validated(validated)
        .unvalidated(keys)
        .unknown(unknown);
  }

  /** Leaves out the keys that another source overrides. */
  private static Set<String> keysOf(TrialEnvironment trial, Predicate<TrialEnvironment.Use> uses) {
    return trial.uses.stream()
        .filter(uses)
        .flatMap(use -> use.keys().stream())
        .filter(key -> !trial.oldValue(key).equals(trial.newValue(key)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private TrialEnvironment trial(Loading.Result before, Loading.Result next) {
    RuntimeException failure = next.failure();
    if (failure != null) {
      throw failure;
    }
    ConfigurableEnvironment old = environmentWith(before);
    old.setConversionService(environment.getConversionService());
    return new TrialEnvironment(
        old, environmentWith(next), next.difference(before), beans, propertiesBeans::isCurrent);
  }

  /** Returns the new properties beans by name. */
  private Map<String, Object> test(TrialEnvironment trial, boolean isQuestion) {
    List<String> outcomes =
        Stream.ofNullable(ConditionEvaluationReport.find(beans))
            .flatMap(report -> report.getConditionAndOutcomesBySource().values().stream())
            .flatMap(all -> all.stream())
            .map(it -> it.getOutcome().toString())
            .toList();
    outcomes.stream().filter(it -> it.contains("${")).forEach(trial.templates::add);
    Set<ConfigurationPropertyName> conditions =
        outcomes.stream()
            .flatMap(it -> CONDITION.matcher(it).results())
            .flatMap(LiveEnvironment::keysOfCondition)
            .map(TrialEnvironment::nameOf)
            .collect(Collectors.toSet());
    conditions.forEach(trial.known::add);
    for (String key : trial.keys()) {
      if (READ_ONCE.matcher(key).matches() || conditions.contains(TrialEnvironment.nameOf(key))) {
        trial.uses.add(new TrialEnvironment.Use(trial.withSources(Set.of(key)), false, key));
      }
    }
    Map<String, Object> created = propertiesBeans.createAffected(trial, isQuestion);
    ValueInjections.check(beans, trial);
    return created;
  }

  private static Stream<String> keysOfCondition(MatchResult match) {
    return match.group(2) == null
        ? Stream.of(match.group(1))
        : Stream.of(match.group(2).split(",", -1)).map(name -> match.group(1) + name);
  }

  private synchronized ConfigurableEnvironment environmentWith(Loading.Result next) {
    ConfigurableEnvironment result =
        Sources.environment(Sources.merge(environment, imported.accepted(), next));
    result.setActiveProfiles(environment.getActiveProfiles());
    // Jasypt is no post-processor of the environment. One of its beans wraps the sources.
    if (beans.containsBean(JASYPT)) {
      Loading.call(beans.getBean(JASYPT), "convertPropertySources", result.getPropertySources());
    }
    return result;
  }

  /**
   * Tests values, and puts them into effect.
   *
   * @param onValid runs before the listeners
   * @throws RuntimeException if they are invalid
   */
  void apply(Loading.Result next, boolean isCandidate, Runnable onValid) {
    if (isCandidate && undo.isEmpty()) {
      undo.add(propertiesBeans.checkpoint());
    }
    TrialEnvironment trial = trial(imported.accepted(), next);
    List<LogLevels.Level> levels = LogLevels.of(trial);
    Map<String, Object> created = test(trial, false);
    mask.add(next.environment());
    onValid.run();
    install(
        next,
        trial,
        levels,
        isCandidate
            ? "A rollout tries new values in this process"
            : "The configuration has changed",
        () -> {
          next.systemProperties().forEach(this::setSystemProperty);
          propertiesBeans.replace(created);
          if (!isCandidate) {
            undo.clear();
          }
        });
  }

  private void setSystemProperty(String key, @Nullable Object value) {
    Map<String, Object> system = environment.getSystemProperties();
    Object old = system.get(key);
    undo.add(0, () -> system.compute(key, (same, now) -> old));
    system.compute(key, (same, now) -> value);
  }

  /** Ends the use of a candidate, if there is one. It loads nothing, and no test can prevent it. */
  void returnTo(Loading.Result stored) {
    if (undo.isEmpty()) {
      return;
    }
    TrialEnvironment trial = trial(imported.accepted(), stored);
    Map<String, Object> created = new HashMap<>();
    try {
      // The checkpoint lacks the lazy beans that Spring has created since.
      created.putAll(test(trial, false));
    } catch (RuntimeException | LinkageError e) {
      LOG.warn("The stored values no longer pass their validation: {}", reason(e, stored));
    }
    install(
        stored,
        trial,
        LogLevels.of(trial),
        "This process has returned to the stored values",
        () -> {
          propertiesBeans.replace(created);
          undo.forEach(Runnable::run);
          undo.clear();
        });
  }

  private void install(
      Loading.Result next,
      TrialEnvironment trial,
      List<LogLevels.Level> levels,
      String message,
      Runnable effects) {
    Set<String> keys = next.difference(imported.accepted());
    Set<String> restart = keysOf(trial, use -> !use.stale().isEmpty());
    restart.forEach(key -> staleValues.putIfAbsent(key, trial.oldValue(key)));
    staleValues.entrySet().removeIf(it -> it.getValue().equals(trial.newValue(it.getKey())));
    synchronized (this) {
      // The application can have added a source since the test.
      Sources.replace(environment, () -> Sources.of(environmentWith(next)));
      followProfiles(next);
      imported.accept(next);
      effects.run();
    }
    if (keys.isEmpty()) {
      return;
    }
    logLevels.apply(levels, beans);
    CompletableFuture<Void> cloud = notifySpringCloud(keys);
    LOG.info("{}: {}", message, keys);
    List<String> stale =
        trial.uses.stream()
            .filter(use -> use.keys().stream().anyMatch(staleValues::containsKey))
            .map(TrialEnvironment.Use::stale)
            .filter(place -> !place.isEmpty())
            .toList();
    if (!stale.isEmpty()) {
      LOG.warn(
          "These keep their old values until the application restarts: {}",
          String.join(", ", stale));
    }
    imported.warnOfOverrides(environment, keys::contains);
    heard = CompletableFuture.allOf(cloud, events.publish(new ConfigurationChanged(keys)));
  }

  /** Returns the state of the values in effect, after their listeners have returned. */
  CompletableFuture<Verdict> state() {
    Verdict applied = Verdict.ACCEPTED.needsRestart(new TreeSet<>(staleValues.keySet()));
    return heard.thenApply(done -> applied);
  }

  /** Spring Cloud would create these beans at their next use, and only that request would fail. */
  CompletableFuture<Void> createRefreshedBeans(Executor threads) {
    return beans.getRegisteredScope("refresh") == null
        ? completedFuture(null)
        : CompletableFuture.runAsync(this::createRefreshedBeans, threads);
  }

  private void createRefreshedBeans() {
    for (String name : beans.getBeanDefinitionNames()) {
      BeanDefinition definition = beans.getBeanDefinition(name);
      if ("refresh".equals(definition.getScope()) && !definition.isLazyInit()) {
        beans.getBean(name);
      }
    }
  }

  /**
   * Activates the profiles of the new configuration, and deactivates those that it has dropped.
   * Otherwise Spring Cloud's refresh would load the values of a dropped profile again.
   */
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
  private CompletableFuture<Void> notifySpringCloud(Set<String> keys) {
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
        return events.publish(event);
      }
      return completedFuture(null);
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.error("The configuration has changed, but the refresh of Spring Cloud has failed.", e);
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Explains a failure without secrets. It also hides the values that a document fetches from
   * elsewhere, or else a dry run with a placeholder could read any environment variable.
   */
  String reason(Throwable failure, Loading.Result values) {
    ConfigurableEnvironment all = environmentWith(values);
    String documents =
        values.used().values().values().stream()
            .map(it -> new String(it.bytes(), UTF_8))
            .collect(Collectors.joining("\n"));
    Stream<String> named = PLACEHOLDER.matcher(documents).results().map(it -> it.group(1));
    Stream<String> others = Stream.empty();
    if (values.failure() == null) {
      others = values.difference(imported.accepted()).stream();
    } else if (INDIRECT.matcher(documents).find()) {
      others = Sources.of(all).stream().flatMap(it -> Loading.keysOf(it).stream());
    }
    List<String> fetched =
        Stream.concat(named, others)
            .map(key -> valueOf(all, key))
            .filter(it -> !documents.contains(it))
            .toList();
    return mask.forReport(Reasons.of(failure), all, fetched);
  }

  private static String valueOf(ConfigurableEnvironment all, String key) {
    try {
      return all.resolvePlaceholders("${" + key + ":}");
    } catch (RuntimeException e) {
      return "";
    }
  }
}
