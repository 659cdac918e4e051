package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.recipes.config.internal.Verdict;
import io.quorate.spring.QuorateEvents;
import io.quorate.spring.internal.SecretMask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Checks loaded values against the running application, and puts them into effect. One thread
 * changes the application, while others may ask.
 */
final class LiveEnvironment {
  private static final Logger LOG = LoggerFactory.getLogger(LiveEnvironment.class);

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]+)");

  /** A placeholder whose name is composed or escaped, so that it can refer to any property. */
  private static final Pattern INDIRECT =
      Pattern.compile("\\$\\{[^$\\\\}:]*+[$\\\\]|\\$\\\\|\\\\[xuU]0*+24");

  private final ConfigImport imported;
  private final ConfigurableEnvironment environment;
  private final ConfigurableListableBeanFactory beans;
  private final LiveObjects objects;
  private final QuorateEvents events;
  private final Consumer<Runnable> refresh;
  private final SecretMask mask;
  private final LogLevels logLevels = new LogLevels();

  /** The unproven keys, each with the value that it had at the start. */
  private final Map<String, List<String>> unproven = new ConcurrentHashMap<>();

  /** The refresh and the listeners of the last change. */
  private CompletableFuture<Void> heard = completedFuture(null);

  /** Undoes a candidate. It is null while the stored values are in effect. */
  private @Nullable Checkpoint checkpoint;

  /** The state that the stored values had before a candidate. */
  private record Checkpoint(Map<String, Object> objects, Map<String, List<String>> unproven) {}

  /**
   * @param refresh runs a change of the environment, and lets Spring Cloud refresh its beans
   */
  LiveEnvironment(
      ConfigImport imported,
      ConfigurableApplicationContext context,
      LiveObjects objects,
      QuorateEvents events,
      Consumer<Runnable> refresh) {
    this.imported = imported;
    this.environment = context.getEnvironment();
    this.beans = context.getBeanFactory();
    this.objects = objects;
    this.events = events;
    this.refresh = refresh;
    this.mask = beans.getBean(SecretMask.class);
  }

  /**
   * Checks values without any effect.
   *
   * @param stored the stored values, loaded for a check like the next ones
   * @throws RuntimeException if they are invalid
   */
  Verdict ask(Loading.Result stored, Loading.Result next) {
    TrialEnvironment trial = trial(replacedBy(stored), stored, next);
    Check check = new Check(trial, beans, imported.asked, objects, true);

    Set<String> derived = derivedKeys(trial, stored);
    Set<String> keys = trial.effectiveKeys();
    keys.addAll(derived);
    if (keys.isEmpty()) {
      return next.reordered(stored).isEmpty() ? Verdict.UNAFFECTED : Verdict.ACCEPTED;
    }
    Set<String> doubtful = unprovenKeys(trial, check);
    doubtful.removeIf(key -> trial.newValue(key).equals(unproven.get(key)));
    doubtful.addAll(derived);
    Set<String> validated = trial.effectiveKeys();
    validated.retainAll(check.validated);
    keys.removeAll(validated);
    Set<String> unknown = check.unknownAmong(keys);
    keys.removeIf(key -> unknown.contains(key) || isOfTheLoading(key));
    return Verdict.ACCEPTED
        .unproven(doubtful)
        .validated(validated)
        .unvalidated(keys)
        .unknown(unknown);
  }

  /**
   * Returns the changed keys that are also in a source that the check has not loaded again. A
   * post-processor may have derived their values from the old ones, so they can have an effect.
   */
  private Set<String> derivedKeys(TrialEnvironment trial, Loading.Result stored) {
    List<PropertySource<?>> kept = new ArrayList<>(imported.accepted().added());
    kept.removeAll(replacedBy(stored));
    Set<String> keys = new TreeSet<>(trial.keys());
    keys.removeAll(trial.effectiveKeys());
    keys.removeIf(key -> kept.stream().noneMatch(it -> it.containsProperty(key)));
    return keys;
  }

  /** Returns the sources in effect that a partial loading replaces, such as that of a check. */
  private List<PropertySource<?>> replacedBy(Loading.Result partial) {
    return imported.accepted().added().stream()
        .filter(it -> ZnodeResource.isCentral(it) || partial.added().contains(it))
        .toList();
  }

  private static Set<String> unprovenKeys(TrialEnvironment trial, Check check) {
    Set<String> keys = trial.effectiveKeys();
    keys.removeIf(key -> check.used.contains(key) || isOfTheLoading(key));
    return keys;
  }

  /** Such a key only selects other keys. */
  private static boolean isOfTheLoading(String key) {
    return key.startsWith("spring.config.");
  }

  private TrialEnvironment trial(
      List<PropertySource<?>> replaced, Loading.Result before, Loading.Result next) {
    RuntimeException failure = next.failure();
    if (failure != null) {
      throw failure;
    }
    return new TrialEnvironment(
        copyWith(replaced, before), copyWith(replaced, next), next.difference(before));
  }

  /** Returns the change from the values in effect. */
  private TrialEnvironment trial(Loading.Result next) {
    return trial(imported.accepted().added(), imported.accepted(), next);
  }

  /** Returns a copy of the environment with other values. Reading it does not count as a use. */
  private ConfigurableEnvironment copyWith(List<PropertySource<?>> replaced, Loading.Result next) {
    ConfigurableEnvironment copy = environmentWith(replaced, next);
    copy.getPropertySources().remove(ImportSource.NAME);
    return copy;
  }

  private synchronized ConfigurableEnvironment environmentWith(
      List<PropertySource<?>> replaced, Loading.Result next) {
    ConfigurableEnvironment result =
        Sources.environment(Sources.merge(environment, replaced, next));
    result.setActiveProfiles(environment.getActiveProfiles());
    result.setConversionService(environment.getConversionService());
    Jasypt.wrap(result, beans);
    return result;
  }

  /**
   * Checks values, and puts them into effect.
   *
   * @param onValid runs before the application sees them
   * @throws RuntimeException if they are invalid. Nothing has changed then
   */
  void apply(Loading.Result next, boolean isCandidate, Runnable onValid) {
    TrialEnvironment trial = trial(next);
    Check check = new Check(trial, beans, imported.asked, objects, false);
    mask.add(next.environment());
    onValid.run();
    if (!isCandidate) {
      checkpoint = null;
    } else if (checkpoint == null) {
      checkpoint = new Checkpoint(objects.current(), Map.copyOf(unproven));
    }
    unprovenKeys(trial, check).forEach(key -> unproven.putIfAbsent(key, trial.oldValue(key)));
    unproven
        .entrySet()
        .removeIf(
            it ->
                check.used.contains(it.getKey())
                    || it.getValue().equals(trial.newValue(it.getKey())));
    install(
        next,
        trial,
        check.objects,
        isCandidate
            ? "A rollout tries new values in this process"
            : "The configuration has changed");
  }

  /**
   * Ends the use of a candidate, if there is one. It loads nothing, and no check can prevent it.
   */
  void returnTo(Loading.Result stored) {
    Checkpoint saved = checkpoint;
    if (saved != null) {
      checkpoint = null;
      unproven.clear();
      unproven.putAll(saved.unproven());
      install(
          stored, trial(stored), saved.objects(), "This process has returned to the stored values");
    }
  }

  private void install(
      Loading.Result next, TrialEnvironment trial, Map<String, Object> created, String message) {
    Set<String> keys = next.difference(imported.accepted());
    Runnable change =
        () -> {
          replaceSources(next);
          objects.replace(trial, created);
          logLevels.apply(trial, beans);
        };
    if (keys.isEmpty()) {
      change.run();
      return;
    }
    CompletableFuture<Void> refreshed = completedFuture(null);
    try {
      refresh.accept(change);
    } catch (RuntimeException | LinkageError e) {
      LOG.error("The configuration has changed, but the refresh of the beans has failed.", e);
      refreshed = CompletableFuture.failedFuture(e);
    }
    LOG.info("{}: {}", message, keys);
    if (!unproven.isEmpty()) {
      LOG.info(
          "These keys are unproven, and may need a restart: {}", new TreeSet<>(unproven.keySet()));
    }
    imported.warnOfOverrides(environment, keys::contains);
    heard = CompletableFuture.allOf(refreshed, events.publish(new ConfigurationChanged(keys)));
  }

  private synchronized void replaceSources(Loading.Result next) {
    // The application can have added a source since the check.
    SourceList.replace(
        environment, () -> Sources.of(environmentWith(imported.accepted().added(), next)));
    followProfiles(next);
    imported.accept(next);
  }

  /** Returns the state of the values in effect, after their listeners have returned. */
  CompletableFuture<Verdict> state() {
    Verdict applied = Verdict.ACCEPTED.unproven(Set.copyOf(unproven.keySet()));
    return heard.thenApply(done -> applied);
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

  /**
   * Explains a failure without secrets. It also hides the values that a document fetches from
   * elsewhere, or else a dry run with a placeholder could read any environment variable.
   */
  String reason(Throwable failure, Loading.Result values) {
    ConfigurableEnvironment all = copyWith(replacedBy(values), values);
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
