package io.quorate.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.Subscription;
import io.quorate.recipes.GrantLoss;
import java.nio.file.Path;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/**
 * Creates a client, the recipes on it, and the application's part in an election if it has one. A
 * bean of the application replaces each of them. Starting never waits for a server.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "quorate.enabled", matchIfMissing = true)
@EnableConfigurationProperties(QuorateProperties.class)
public class QuorateAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean
  QuorateClient quorateClient(
      QuorateProperties properties,
      ObjectProvider<MeterRegistry> meters,
      ObjectProvider<QuorateClientCustomizer> customizers) {
    QuorateClientBuilder builder =
        QuorateClient.builder(String.join(",", properties.connect()))
            .namespace(properties.namespace())
            .sessionTimeout(properties.sessionTimeout())
            .requestTimeout(properties.requestTimeout());
    if (properties.clientName() != null) {
      builder.clientName(properties.clientName());
    }
    if (properties.tls() != null) {
      builder.tls(Path.of(properties.tls()));
    }
    if (properties.tokenFile() != null) {
      builder.tokenFile(Path.of(properties.tokenFile()));
    }
    properties.credentials().forEach(builder::credential);
    meters.ifUnique(builder::meters);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return builder.build();
  }

  @Bean
  @ConditionalOnMissingBean
  Quorate quorateRecipes(QuorateClient client) {
    return Quorate.on(client);
  }

  /** Publishes each {@link GrantLoss} as an event of the application. */
  @Bean
  @Lazy(false)
  Subscription quorateGrantLosses(Quorate quorate, ApplicationEventPublisher events) {
    return quorate.onGrantLost(events::publishEvent);
  }

  @Bean
  @ConditionalOnMissingBean
  @ConditionalOnProperty("quorate.leader.path")
  Leadership quorateLeadership(
      QuorateClient client, Quorate quorate, QuorateProperties properties) {
    String path = Objects.requireNonNull(properties.leader().path());
    return new Leadership(
        quorate.leader(path, client.clientName()).handOver(properties.leader().handOver()));
  }
}
