package io.quorate.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.spring.internal.Actuator;
import io.quorate.spring.internal.ProblemSource;
import io.quorate.spring.internal.ProcessLabels;
import io.quorate.spring.internal.SecretsPostProcessor;
import io.quorate.spring.internal.SupportedVersions;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Creates the client, the recipes, the events and the election. A bean of the application replaces
 * the client or the recipes. Creating them never waits for a server.
 */
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "quorate.enabled", matchIfMissing = true)
@EnableConfigurationProperties(QuorateProperties.class)
@Import(AnnotationsAutoConfiguration.class) // also for an application that lists its configurations
public class QuorateAutoConfiguration {
  /** Called by Spring Boot. */
  public QuorateAutoConfiguration() {
    SupportedVersions.require();
  }

  @Bean
  @ConditionalOnMissingBean
  QuorateClient quorateClient(
      QuorateProperties properties,
      Environment environment,
      ObjectProvider<MeterRegistry> meters,
      ObjectProvider<ObservationRegistry> observations,
      ObjectProvider<QuorateClientCustomizer> customizers) {
    QuorateClientBuilder builder =
        properties.clientBuilder(environment.getProperty("spring.application.name"));
    meters.ifUnique(builder::meters);
    observations.ifUnique(builder::observations);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return builder.build();
  }

  @Bean
  @ConditionalOnMissingBean
  Quorate quorateRecipes(QuorateClient client) {
    return Quorate.on(client);
  }

  /** A post-processor, so that the properties also apply to a bean of the application. */
  @Bean
  static BeanPostProcessor quorateSettings(Environment environment) {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof Quorate given) {
          // The options belong to the client. The bean refuses them if it has recipes already.
          Quorate quorate = Quorate.on(given.client());
          if (ThisProcess.of(quorate.client()).application().isEmpty()) {
            quorate.identify(
                environment.getProperty("spring.application.name", ""),
                ProcessLabels.of(environment));
          }
          Secrets keys = SecretsPostProcessor.keys(Binder.get(environment));
          if (!keys.isEmpty()) {
            quorate.decryptWith(keys);
          }
          String directory = environment.getProperty("quorate.local-copy", "");
          if (!directory.isEmpty()) {
            quorate.keepLocalCopy(Path.of(directory));
          }
        }
        return bean;
      }
    };
  }

  /** Waits for all beans, because a health indicator can depend on the recipes. */
  @Bean
  SmartInitializingSingleton quorateProcessHealth(
      ObjectProvider<Quorate> recipes, BeanFactory beans, QuorateProperties properties) {
    return () -> {
      String group = properties.leader().healthGroup();
      Actuator actuator = Actuator.of(beans).orElse(null);
      if (actuator == null && !group.isEmpty()) {
        throw WorkHealth.missing(group);
      } else if (actuator != null) {
        ProcessHealth whole = new ProcessHealth(actuator);
        WorkHealth forWork = new WorkHealth(actuator, group, poolsOf(beans));
        recipes.stream()
            .map(each -> ThisProcess.of(each.client()))
            .filter(each -> each.health() == null)
            .forEach(
                each -> {
                  each.setHealth(whole::failures);
                  each.setWorkHealth(forWork::failures);
                });
      }
    };
  }

  private static WorkHealth.Pools poolsOf(BeanFactory beans) {
    boolean hasJdbc =
        Stream.of(
                "org.springframework.boot.jdbc.DataSourceBuilder",
                "org.springframework.jdbc.datasource.SimpleDriverDataSource")
            .allMatch(name -> ClassUtils.isPresent(name, WorkHealth.class.getClassLoader()));
    return hasJdbc ? new JdbcPools(beans) : WorkHealth.Pools.NONE;
  }

  /** Comes before the drain, during which a chosen process would look unhealthy. */
  @Bean
  @Lazy(false)
  Farewell quorateFarewell(Quorate quorate, ApplicationContext context) {
    return new Farewell(ThisProcess.of(quorate.client()), context);
  }

  @Order(Ordered.HIGHEST_PRECEDENCE)
  record Farewell(ThisProcess process, ApplicationContext context)
      implements ApplicationListener<ContextClosedEvent> {
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
      if (event.getApplicationContext().equals(context)) {
        process.stop();
      }
    }
  }

  @Bean
  @Lazy(false)
  QuorateEvents quorateEvents(Quorate quorate, ApplicationEventPublisher application) {
    return new QuorateEvents(quorate, application);
  }

  @Bean
  @Lazy(false)
  ApplicationStart quorateApplicationStart(ApplicationContext context) {
    return new ApplicationStart(context);
  }

  @Bean
  ScheduledJobs quorateJobs(
      Quorate quorate, BeanFactory beans, Environment environment, QuorateProperties properties) {
    return new ScheduledJobs(quorate, beans, environment, properties.leader().handOver());
  }

  @Bean
  QueueListeners quorateQueueListeners(
      Quorate quorate, ConfigurableListableBeanFactory beans, QuorateProperties properties) {
    return new QueueListeners(quorate, beans, properties.leader().handOver());
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.transaction.ConfigurableTransactionManager")
  static class WithTransactions {
    @Bean
    static TransactionalPuts quorateTransactionalPuts(ConfigurableListableBeanFactory beans) {
      return new TransactionalPuts(beans);
    }
  }

  @Bean
  @Primary
  @ConditionalOnProperty("quorate.leader.path")
  @ConditionalOnMissingBean(name = "quorateLeadership")
  Leadership quorateLeadership(Quorate quorate, QuorateProperties properties) {
    return new Leadership(quorate, Objects.requireNonNull(properties.leader().path()));
  }

  @Bean
  ProblemSource quorateElectionProblem(ObjectProvider<Leadership> elections) {
    return () ->
        elections.stream()
            .flatMap(election -> election.problem().stream())
            .findFirst()
            .map(it -> "The election fails: " + it.getMessage());
  }
}
