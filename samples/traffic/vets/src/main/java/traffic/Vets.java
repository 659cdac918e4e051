package traffic;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * An application without any code for Quorate. It prints each edition of its values that it uses.
 */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class Vets {
  public record Cache(int megabytes) {}

  public record Settings(String edition, Cache cache, int connections) {}

  private final Environment environment;
  private final int ttlSeconds;
  private final Set<String> used = ConcurrentHashMap.newKeySet();
  private volatile byte[] cache = {};
  private boolean hasStarted;

  /** Only a request notices it, so the harm needs load. */
  private volatile boolean exhausted;

  /** A rollout checks the type of the injected value. Each request reads the others again. */
  Vets(Environment environment, @Value("${vets.cache.ttl}") int ttlSeconds) {
    this.environment = environment;
    this.ttlSeconds = ttlSeconds;
  }

  public static void main(String[] args) {
    SpringApplication.run(Vets.class, args);
  }

  /** A key that is read during the start would need a restart. */
  @EventListener(ApplicationReadyEvent.class)
  synchronized void begin() {
    hasStarted = true;
  }

  /** Also runs after each event, to catch values that come and go between two requests. */
  @EventListener(Object.class)
  synchronized void record() {
    if (!hasStarted) {
      return;
    }
    String edition = environment.getProperty("vets.edition");
    if (used.add(edition)) {
      System.out.println("USES " + edition);
    }
  }

  @GetMapping("/vets")
  ResponseEntity<String> vets() {
    Settings settings = Binder.get(environment).bind("vets", Settings.class).get();
    int bytes = settings.cache().megabytes() << 20;
    boolean fails = settings.connections() < 1;
    record();
    try {
      cache = cache.length == bytes ? cache : new byte[bytes];
    } catch (OutOfMemoryError e) {
      Runtime.getRuntime().halt(3); // as with -XX:+ExitOnOutOfMemoryError
    }
    exhausted = fails;
    return ResponseEntity.status(fails ? 503 : 200)
        .header("Cache-Control", "max-age=" + ttlSeconds)
        .body(settings.edition());
  }

  @Bean
  HealthIndicator db() {
    return () ->
        (exhausted
                ? Health.down(new IllegalStateException("no connection available"))
                : Health.up())
            .build();
  }
}
