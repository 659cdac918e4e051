package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.PlatformTransactionManager;

/** {@link Fenced} with a database for each tenant, and none at the start. */
@QuorateEnsemble(servers = 1)
class FencedTenantsTest {
  @RegisterExtension final Applications applications = new Applications();

  static class Tenants extends AbstractRoutingDataSource {
    String current;

    Tenants() {
      Map<Object, Object> all = new HashMap<>();
      for (String name : List.of("north", "south")) {
        all.put(name, new DriverManagerDataSource("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1"));
      }
      all.put("down", new DriverManagerDataSource("jdbc:h2:mem:down;IFEXISTS=TRUE"));
      setTargetDataSources(all);
    }

    @Override
    protected Object determineCurrentLookupKey() {
      return current;
    }
  }

  static class Database {
    @Bean
    Tenants tenants() {
      return new Tenants();
    }

    @Bean
    PlatformTransactionManager transactionManager(DataSource source) {
      return new DataSourceTransactionManager(source);
    }
  }

  static class Billing {
    @Autowired DataSource source;

    @Locked("/locks/#{#invoice}")
    @Fenced
    public List<String> charge(String invoice) {
      return new JdbcTemplate(source)
          .queryForList("SELECT path FROM quorate_fence WHERE kind = 'lock'", String.class);
    }
  }

  @Test
  void eachTenant_getsItsTable(EmbeddedEnsemble ensemble) {
    ConfigurableApplicationContext shop =
        applications.start(ensemble, Database.class, Billing.class);
    Billing billing = shop.getBean(Billing.class);
    Tenants tenants = shop.getBean(Tenants.class);

    tenants.current = "down";
    assertThatThrownBy(() -> billing.charge("a"))
        .isInstanceOf(CannotCreateTransactionException.class);
    for (String tenant : List.of("north", "south", "north", "south")) {
      tenants.current = tenant;
      assertThat(billing.charge(tenant)).containsExactly("/locks/" + tenant);
    }
  }
}
