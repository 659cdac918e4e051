package io.quorate.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;

/** Changes of the properties {@code logging.level.*}. */
final class LogLevels {
  private static final String PREFIX = "logging.level.";

  /** The level that each logger had before a new property set it, for example from logback.xml. */
  private final Map<String, @Nullable LogLevel> original = new HashMap<>();

  /**
   * @param name of a logger or a group
   * @param level null if the property is deleted
   */
  record Level(String name, @Nullable LogLevel level, boolean isNew) {}

  /**
   * Reads the levels among the changed keys.
   *
   * @throws org.springframework.boot.context.properties.bind.BindException if one is invalid
   */
  static List<Level> of(TrialEnvironment trial) {
    List<Level> levels = new ArrayList<>();
    for (String key : trial.keys()) {
      if (key.startsWith(PREFIX)) {
        BindResult<LogLevel> level =
            Binder.get(trial.environment())
                .bind(TrialEnvironment.nameOf(key), Bindable.of(LogLevel.class));
        levels.add(
            new Level(
                key.substring(PREFIX.length()),
                level.isBound() ? level.get() : null,
                trial.oldValue(key).isEmpty()));
        trial.uses.add(new TrialEnvironment.Use(trial.withSources(Set.of(key)), true, ""));
      }
    }
    return levels;
  }

  void apply(List<Level> levels, BeanFactory beans) {
    for (Level each : levels) {
      LoggerGroups groups = beans.getBeanProvider(LoggerGroups.class).getIfAvailable();
      LoggerGroup group = groups == null ? null : groups.get(each.name());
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
