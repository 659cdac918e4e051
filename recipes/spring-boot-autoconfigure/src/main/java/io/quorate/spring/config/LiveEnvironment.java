package io.quorate.spring.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.spring.QuorateEvents;
import io.quorate.spring.internal.PlaceholderUser;
import io.quorate.spring.internal.SecretMask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Checks loaded values against the running application, and puts them into effect. One thread
 * changes the application, while others may ask.
 */
final class LiveEnvironment {
  private static final Logger LOG = LoggerFactory.getLogger(LiveEnvironment.class);

  private final ConfigImport imported;
  private final ConfigurableEnvironment environment;
  private final ConfigurableListableBeanFactory beans;
  private final LiveObjects objects;
  private final QuorateEvents events;
  private final boolean refreshes;
  private final ConfigurableApplicationContext context;
  private final SecretMask mask;
  private final List<GatewayRoutes> gateways;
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
   * @param refreshes whether Spring Cloud refreshes its beans after a change
   */
  LiveEnvironment(
      ConfigImport imported,
      ConfigurableApplicationContext context,
      LiveObjects objects,
      QuorateEvents events,
      boolean refreshes) {
    this.imported = imported;
    this.environment = context.getEnvironment();
    this.beans = context.getBeanFactory();
    this.objects = objects;
    this.events = events;
    this.refreshes = refreshes;
    this.context = context;
    this.mask = beans.getBean(SecretMask.class);
    this.gateways = GatewayRoutes.of(context);
  }

  /**
   * Checks values without any effect.
   *
   * @param stored the stored values, loaded for a check like the next ones
   * @throws RuntimeException if they are invalid
   */
  Verdict ask(Loading.Result stored, Loading.Result next, Values values) {
    TrialEnvironment trial = trial(replacedBy(stored), stored, next);
    Check check = new Check(trial, beans, imported.asked, objects, true);
    gatewaysOf(trial).forEach(it -> it.check(trial.after));
    Set<String> keys = trial.effectiveKeys();
    keys.addAll(derivedKeys(trial, stored));
    keys.addAll(next.reordered(stored));
    keys.removeIf(LiveEnvironment::isOfTheLoading);
    return new KeyUses(trial, check, imported.asked, this::isReloaded)
        .verdict(
            keys,
            KeyUses.written(values, List.of(stored, next)),
            key -> trial.newValue(key).equals(unproven.get(key)),
            imported.trial != null,
            beans.getBeanClassLoader());
  }

  private boolean isReloaded(String key) {
    return refreshes && gateways.stream().anyMatch(it -> it.follows(key));
  }

  /** Returns the gateways whose routes a change can affect. */
  private List<GatewayRoutes> gatewaysOf(TrialEnvironment trial) {
    return trial.keysBelow(ConfigurationPropertyName.of(GatewayRoutes.PREFIX)).isEmpty()
        ? List.of()
        : gateways;
  }

  /** Returns whether the application uses the present value of a key. */
  boolean hasUsed(String key) {
    return !unproven.containsKey(key)
        || (imported.asked.sinceChange().test(key) && !imported.asked.atStart().test(key));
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

  /** Returns the keys that the application reads, but not through {@link Live}. */
  private Set<String> unprovenKeys(TrialEnvironment trial, Check check) {
    KeyUses uses = new KeyUses(trial, check, imported.asked, this::isReloaded);
    Set<String> keys = trial.effectiveKeys();
    keys.removeIf(
        key ->
            check.used.contains(key)
                || isOfTheLoading(key)
                || isReloaded(key)
                || !uses.of(key).reads());
    return keys;
  }

  /** Such a key only selects other keys. */
  static boolean isOfTheLoading(String key) {
    return key.matches("spring\\.config\\.(import|activate)\\b.*");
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
    gatewaysOf(trial).forEach(it -> it.check(trial.after));
    Check check = new Check(trial, beans, imported.asked, objects, false);
    mask.add(next.environment());
    onValid.run();
    unproven.keySet().removeIf(this::hasUsed);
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
          imported.asked.changed();
          objects.replace(trial, created);
          logLevels.apply(trial, beans);
        };
    if (keys.isEmpty()) {
      change.run();
      return;
    }
    CompletableFuture<?> refreshed = completedFuture(null);
    try {
      if (refreshes) {
        Runnable refresh = () -> CloudRefresh.run(context, change);
        // An application is either reactive or has servlets.
        Optional<GatewayRoutes> gateway = gatewaysOf(trial).stream().findFirst();
        if (gateway.isPresent()) {
          refreshed = gateway.get().during(refresh);
        } else {
          refresh.run();
        }
      } else {
        change.run();
      }
    } catch (RuntimeException | LinkageError e) {
      LOG.error("The configuration has changed, but the refresh of the beans has failed.", e);
      refreshed = CompletableFuture.failedFuture(e);
    }
    beans.getBeanProvider(PlaceholderUser.class).forEach(PlaceholderUser::reread);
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
    return heard.thenApply(
        done ->
            Verdict.VALID.with(
                Use.START,
                unproven.keySet().stream()
                    .filter(key -> !hasUsed(key))
                    .map(key -> new Key("", key))
                    .toList()));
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

  /** Explains a failure for the log of this process, without decrypted values. */
  String details(Throwable failure, Loading.Result values) {
    String text = String.valueOf(Reasons.of(failure).getMessage());
    return mask.apply(SecretMask.of(values.environment()).apply(text));
  }

  /** Names the key and the kind of a failure for other clients. */
  static Verdict rejection(Throwable failure, Values values, Loading.Result loaded) {
    Reasons.Invalid invalid = Reasons.of(failure);
    ConfigurationPropertyName name = TrialEnvironment.nameOf(invalid.key);
    Key key =
        KeyUses.written(values, List.of(loaded)).keySet().stream()
            .filter(it -> TrialEnvironment.nameOf(it.field()).equals(name))
            .findFirst()
            .orElse(new Key("", invalid.key));
    return Verdict.rejected(invalid.key.isEmpty() ? null : key, invalid.problem);
  }
}
