package io.quorate.spring.config;

import io.quorate.Quorate;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.spring.QuorateAutoConfiguration;
import io.quorate.spring.QuorateEvents;
import io.quorate.spring.QuorateProperties;
import io.quorate.spring.SecretsAutoConfiguration;
import io.quorate.spring.internal.OptionalBeans;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.ConfigurableEnvironment;

/** Applies changes of the configuration that {@code spring.config.import=quorate:} has loaded. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@Import(SecretsAutoConfiguration.class)
public class ConfigImportAutoConfiguration {
  private static final String REFRESH_SCOPE =
      "org.springframework.cloud.context.scope.refresh.RefreshScope";

  /** Called by Spring Boot. */
  public ConfigImportAutoConfiguration() {}

  @Bean
  LiveObjects quorateLiveObjects(
      ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
    return new LiveObjects(beans, environment);
  }

  @Bean
  @Scope(BeanDefinition.SCOPE_PROTOTYPE)
  @SuppressWarnings("unchecked") // T is the type that the injection point declares
  <T> Live<T> quorateLive(
      InjectionPoint point,
      LiveObjects objects,
      ConfigurableEnvironment environment,
      ObjectProvider<Quorate> quorate) {
    Class<?> type = ((DependencyDescriptor) point).getResolvableType().getGeneric(0).toClass();
    if (!ConfigImport.isUsed(environment) && quorate.getIfAvailable() != null) {
      throw new IllegalStateException(
          "Live<%s> would never change. Add the property spring.config.import=quorate:"
              .formatted(type.getSimpleName()));
    }
    return objects.live((Class<T>) type);
  }

  /** The import has waited for the servers, so the application's client does not wait again. */
  @Bean
  @ConditionalOnBean(ConfigImport.class)
  static BeanPostProcessor quorateImportOutage(ConfigImport imported) {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Quorate quorate && imported.outage != null) {
          CopyDirectory.of(quorate.client()).ifPresent(CopyDirectory::noServerAnswers);
        }
        return bean;
      }
    };
  }

  /** Spring Boot passes each observation to the handlers among the beans. */
  @Bean
  RequestCounter quorateRequestCounter(ConfigurableEnvironment environment) {
    return new RequestCounter(environment);
  }

  @Bean
  SmartInitializingSingleton quorateRequests(
      RequestCounter counter, ObjectProvider<Quorate> recipes) {
    return () ->
        recipes.forEach(each -> ThisProcess.of(each.client()).setRequests(counter::counts));
  }

  /** A child context must not consume the changes of its parent's import. */
  @Bean
  @ConditionalOnBean(
      value = {ConfigImport.class, QuorateEvents.class},
      search = SearchStrategy.CURRENT)
  Reloader quorateConfigReloader(
      ConfigImport imported,
      ConfigurableApplicationContext context,
      LiveObjects objects,
      QuorateProperties properties,
      Quorate quorate,
      QuorateEvents events) {
    if (!imported.namespace.equals(quorate.client().namespace())) {
      throw new IllegalStateException(
          "The import has read the namespace %s, but the application's client uses %s. Set it with quorate.namespace."
              .formatted(imported.namespace, quorate.client().namespace()));
    }
    boolean refreshes =
        properties.config().refresh() && OptionalBeans.exists(context, REFRESH_SCOPE);
    LiveEnvironment live = new LiveEnvironment(imported, context, objects, events, refreshes);
    return new Reloader(imported, live, quorate.client(), events, context);
  }
}
