package traffic;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The ledger in Spring Boot, without any code for Quorate. {@code EvidenceMain} has its rules. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableConfigurationProperties(Ledger.Cache.class)
@RestController
public class Ledger {
  @ConfigurationProperties("cache")
  public record Cache(int size) {
    public Cache {
      if (size == 666) {
        System.out.println("DIES");
        Runtime.getRuntime().halt(3);
      }
    }
  }

  private final Environment environment;
  private final JdbcTemplate database;

  Ledger(Environment environment, JdbcTemplate database) {
    this.environment = environment;
    this.database = database;
  }

  public static void main(String[] args) {
    SpringApplication.run(Ledger.class, args);
  }

  @GetMapping("/call")
  ResponseEntity<String> call() {
    int limit = limit();
    String body =
        "limit=%d banner=%s %s login=%s"
            .formatted(
                limit,
                environment.getProperty("banner", "none"),
                "greeting=" + environment.getProperty("greeting"),
                database.queryForObject("select current_user", String.class));
    return ResponseEntity.status(limit > 0 ? 200 : 500).body(body);
  }

  @GetMapping("/export")
  String export() {
    return environment.getRequiredProperty("export");
  }

  @Bean
  HealthIndicator limitIsValid() {
    return () -> (limit() < 0 ? Health.down() : Health.up()).build();
  }

  private int limit() {
    return environment.getRequiredProperty("limit", Integer.class);
  }
}
