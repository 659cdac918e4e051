package io.quorate.spring.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;

/** Changes of the properties {@code logging.level.*}. */
final class LogLevels {
  private static final String PREFIX = "logging.level.";

  /** By logger or group. Null lets a logger inherit its level again. */
  private final Map<String, @Nullable LogLevel> levels = new HashMap<>();

  private LogLevels() {}

  /**
   * Reads the levels among the changed keys.
   *
   * @throws org.springframework.boot.context.properties.bind.BindException if one is invalid
   */
  static LogLevels of(Environment environment, Set<String> changedKeys) {
    LogLevels changes = new LogLevels();
    for (String key : changedKeys) {
      if (key.startsWith(PREFIX)) {
        BindResult<LogLevel> level =
            Binder.get(environment)
                .bind(ConfigurationPropertyName.adapt(key, '.'), Bindable.of(LogLevel.class));
        changes.levels.put(key.substring(PREFIX.length()), level.isBound() ? level.get() : null);
      }
    }
    return changes;
  }

  void apply(BeanFactory beans) {
    if (levels.isEmpty()) {
      return;
    }
    LoggingSystem logging = LoggingSystem.get(LogLevels.class.getClassLoader());
    LoggerGroups groups = beans.getBeanProvider(LoggerGroups.class).getIfAvailable();
    levels.forEach(
        (name, level) -> {
          LoggerGroup group = groups == null ? null : groups.get(name);
          if (group != null) {
            group.configureLogLevel(level, logging::setLogLevel);
          } else if (name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)) {
            logging.setLogLevel(null, level == null ? LogLevel.INFO : level);
          } else {
            logging.setLogLevel(name, level);
          }
        });
  }
}
