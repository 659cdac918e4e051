package io.quorate.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.spring.CurrentGrant;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.config.Live;
import io.quorate.spring.test.EmbeddedQuorate;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.util.ClassUtils;

/**
 * The published jars in an application without JDBC, transactions, Reactor, web or Spring Cloud.
 */
@SpringBootTest(
    properties = {
      "spring.application.name=shop",
      "spring.config.import=quorate:",
      "quorate.namespace=/team",
      "quorate.leader.path=/leaders/shop",
      "quorate.token-file=/only/in/production"
    })
@EmbeddedQuorate(tls = true, znodes = "/config/shop/limits.max=5")
class SmallestApplicationTest {
  @SpringBootConfiguration
  @EnableAutoConfiguration
  @EnableConfigurationProperties(Limits.class)
  static class Shop {
    @Autowired CurrentGrant grant;

    @Locked("/locks/#{#invoice}")
    @LeaderOnly
    public String charge(String invoice) {
      return grant.get().path();
    }
  }

  @ConfigurationProperties("limits")
  record Limits(int max) {}

  @Autowired private Shop shop;
  @Autowired private Live<Limits> limits;
  @Autowired private Quorate quorate;
  @Autowired private EmbeddedEnsemble ensemble;

  @Test
  void lockAndElection_needNoOtherLibrary() {
    assertThat(ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", null)).isFalse();
    assertThat(shop.charge("7")).isEqualTo("/locks/7");
  }

  @Test
  void configuration_isImportedAndChanges() throws InterruptedException {
    assertThat(limits.get().max()).isEqualTo(5);

    quorate.configTree("/config/shop").update(Map.of("limits.max", "6"));

    ensemble.await("the new limit", () -> limits.get().max() == 6);
  }

  /** Spring Kafka #2692. */
  @Nested
  class Inner {
    @Test
    void sharesTheEnsemble(@Autowired EmbeddedEnsemble own) {
      assertThat(own).isSameAs(ensemble);
    }
  }
}
