package io.quorate.spring.config;

import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** Warns of central properties that have no effect. */
final class IneffectiveKeys {
  private static final Logger LOG = LoggerFactory.getLogger(IneffectiveKeys.class);

  private static final Pattern READ_EARLIER =
      Pattern.compile(
          "(spring\\.(main|profiles|config)\\.|spring\\.application\\.name$|logging\\.(?!level\\.)).*");

  private IneffectiveKeys() {}

  static void report(ConfigurableEnvironment environment, Set<String> keys) {
    for (String key : keys) {
      if (READ_EARLIER.matcher(key).matches()) {
        LOG.warn(
            "Spring reads {} before the central configuration. Set it in a local file instead.",
            key);
      }
      ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
      for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
        if (source.getUnderlyingSource() instanceof CentralProperties.Layer) {
          break;
        }
        if (source.getConfigurationProperty(name) != null) {
          LOG.warn(
              "The central value of {} has no effect, because {} overrides it.",
              key,
              source.getUnderlyingSource() instanceof PropertySource<?> other
                  ? other.getName()
                  : source);
          break;
        }
      }
    }
  }
}
