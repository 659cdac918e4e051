package io.quorate.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;

/** Changes of the properties {@code logging.level.*}. */
final class LogLevels {
  static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("logging.level");

  private static final ConfigurationPropertyName GROUPS =
      ConfigurationPropertyName.of("logging.group");

  /** The level that each logger had before a new property set it, for example from logback.xml. */
  private final Map<String, @Nullable LogLevel> original = new HashMap<>();

  /**
   * @param name of a logger or a group
   * @param level null if the property is deleted
   */
  record Level(String name, @Nullable LogLevel level, boolean isNew) {}

  /**
   * Returns the levels that a change sets or deletes.
   *
   * @throws org.springframework.boot.context.properties.bind.BindException if one is invalid
   */
  static List<Level> of(TrialEnvironment trial) {
    if (trial.keysBelow(PREFIX).isEmpty()) {
      return List.of();
    }
    Map<String, LogLevel> before = levelsIn(trial.before);
    Map<String, LogLevel> after = levelsIn(trial.after);
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .filter(name -> before.get(name) != after.get(name))
        .map(name -> new Level(name, after.get(name), !before.containsKey(name)))
        .toList();
  }

  private static Map<String, LogLevel> levelsIn(Environment environment) {
    return Binder.get(environment)
        .bind(PREFIX, Bindable.mapOf(String.class, LogLevel.class))
        .orElse(Map.of());
  }

  void apply(TrialEnvironment change, BeanFactory beans) {
    LoggerGroups groups =
        beans.getBeanProvider(LoggerGroups.class).getIfAvailable(LoggerGroups::new);
    if (!change.keysBelow(GROUPS).isEmpty()) {
      Binder.get(change.after)
          .bind(GROUPS, Bindable.mapOf(String.class, String[].class))
          .orElse(Map.of())
          .forEach((name, members) -> groups.putAll(Map.of(name, List.of(members))));
    }
    for (Level each : of(change)) {
      LoggerGroup group = groups.get(each.name());
      if (group != null) {
        group.configureLogLevel(each.level(), (member, same) -> set(member, each));
      } else {
        set(each.name(), each);
      }
    }
  }

  private void set(String name, Level change) {
    LoggingSystem logging = LoggingSystem.get(LogLevels.class.getClassLoader());
    boolean isRoot = name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME);
    String logger = isRoot ? LoggingSystem.ROOT_LOGGER_NAME : name;
    if (change.isNew() && !original.containsKey(logger)) {
      LoggerConfiguration old = logging.getLoggerConfiguration(logger);
      original.put(logger, old == null ? null : old.getConfiguredLevel());
    }
    LogLevel level = change.level() == null ? original.remove(logger) : change.level();
    logging.setLogLevel(logger, level == null && isRoot ? LogLevel.INFO : level);
  }
}
