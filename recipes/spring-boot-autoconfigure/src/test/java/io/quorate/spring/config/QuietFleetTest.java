package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.Applications;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.FilterType;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Goal: the CI job of the guide passes everyday releases without a request or an exemption. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class QuietFleetTest {
  @RegisterExtension final Applications applications = new Applications();
  @TempDir Path directory;

  private final Map<String, ConfigurableApplicationContext> pods = new ConcurrentHashMap<>();
  private final Map<String, String> values = new TreeMap<>();
  private EmbeddedEnsemble ensemble;
  private Releases releases;

  @ConfigurationProperties("cart")
  record Cart(int max) {}

  public static class Mail {
    private int retries;

    public int getRetries() {
      return retries;
    }

    public void setRetries(int retries) {
      this.retries = retries;
    }
  }

  @Lazy
  @ConfigurationProperties("export")
  public static class Export extends Mail {}

  @Lazy
  @Configuration(proxyBeanMethods = false)
  @ConfigurationProperties("reports")
  public static class Reports extends Mail {}

  /** Spring reads a scanned class without loading it. */
  @Configuration(proxyBeanMethods = false)
  static class Scanned {
    @Bean
    @Lazy
    @ConfigurationProperties("letters")
    Mail letters() {
      return new Mail();
    }
  }

  @ComponentScan(
      useDefaultFilters = false,
      includeFilters = @Filter(type = FilterType.ASSIGNABLE_TYPE, classes = Scanned.class))
  @EnableScheduling
  @Configuration(proxyBeanMethods = false)
  @EnableConfigurationProperties({Cart.class, Export.class})
  static class Store {
    Store(@Value("${greeting:hello}") String greeting, Live<Cart> cart) {}

    @Bean
    @ConfigurationProperties("spring.datasource.hikari")
    HikariDataSource database() {
      return new HikariDataSource();
    }

    @Bean
    @Lazy
    @ConfigurationProperties("mail")
    Mail mail() {
      return new Mail();
    }

    @Bean
    @Lazy
    @ConfigurationProperties("archive")
    Object archive() {
      return new HikariDataSource();
    }

    @Bean
    @ConditionalOnProperty(name = "feature.on", havingValue = "true")
    String feature() {
      return "";
    }

    @Scheduled(cron = "${cleanup.cron}")
    public void cleanUp() {}
  }

  @BeforeEach
  void startFleet(EmbeddedEnsemble servers, QuorateClient operator) throws InterruptedException {
    ensemble = servers;
    releases = Quorate.on(operator).releases("/" + directory.getFileName() + "/config");
    values.putAll(
        Map.of(
            "greeting", "hi",
            "cart.max", "5",
            "cleanup.cron", "0 0 2 * * *",
            "spring.datasource.hikari.maximum-pool-size", "20",
            "spring.datasource.hikari.password", "first"));
    draft().publish();
    List.of("shop-0", "shop-1").forEach(this::start);
    ensemble.await("the reports", () -> releases.readersAsync().join().size() == 2);
  }

  private void start(String host) {
    pods.put(
        host,
        applications.start(
            ensemble,
            Store.class,
            Reports.class,
            "spring.application.name=shop",
            "spring.config.import=quorate:" + releases.root(),
            "quorate.labels.host=" + host,
            "logging.level.root=OFF"));
  }

  private Draft draft() {
    String text = values.entrySet().stream().map(it -> it + "\n").collect(Collectors.joining());
    return releases.draft().put("shop.properties", text.getBytes(UTF_8));
  }

  private Rollout staged() {
    return draft()
        .rollout()
        .deadline(Applications.TIMEOUT)
        .stages(Stages.parse("1,25%,100%").observe(Duration.ofMillis(1)));
  }

  @Test
  void everydayReleases_passWithRestarts() throws InterruptedException {
    for (String change :
        List.of(
            "greeting=welcome",
            "spring.datasource.hikari.maximum-pool-size=10",
            "cleanup.cron=0 0 3 * * *",
            "spring.datasource.hikari.password=second",
            "cart.max=7",
            "logging.level.shop=DEBUG",
            "feature.on=true",
            "mail.retries=3",
            "spring.datasource.hikari.connection-timeout=5000",
            "greeting=")) {
      String[] parts = change.split("=", -1);
      values.compute(parts[0], (key, old) -> parts[1].isEmpty() ? null : parts[1]);
      List<CompletableFuture<?>> restarts = new CopyOnWriteArrayList<>();

      RolloutStatus status =
          staged()
              .restart(
                  process -> {
                    Runnable restart =
                        () -> {
                          pods.get(process.host()).close();
                          start(process.host());
                        };
                    restarts.add(
                        CompletableFuture.runAsync(restart, task -> new Thread(task).start()));
                    return CompletableFuture.completedFuture(true);
                  },
                  ReaderStatus.UNAUTHENTICATED)
              .start()
              .await();

      assertThat(status.succeeded()).as("%s: %s", change, status.lines()).isTrue();
      assertThat(status.withoutEvidence()).isEmpty();
      restarts.forEach(CompletableFuture::join);
    }
  }

  @Test
  void releaseThatNeedsARestart_namesTheOptions() throws InterruptedException {
    values.put("spring.datasource.hikari.password", "second");

    assertThat(staged().restartTimeout(Duration.ofMillis(1)).start().await().reason())
        .endsWith("add --restart COMMAND --restart-identity unauthenticated.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mail", "export", "reports", "letters"})
  void keyOfALazyBean_isKnownAndChecked(String prefix) throws InterruptedException {
    values.put(prefix + ".retries", "many");
    assertThat(ask().reason()).contains("is not a number");

    values.put(prefix + ".retries", "3");
    RolloutStatus known = ask();
    assertThat(known.succeeded()).as("%s", known.lines()).isTrue();

    values.put(prefix + ".retrys", "3");
    assertThat(ask().missingEvidence()).containsExactly(prefix + ".retrys");
  }

  @Test
  void keyOfALazyBean_whoseMethodHidesItsClass_isKnown() throws InterruptedException {
    values.put("archive.maximum-pool-size", "3");

    RolloutStatus known = ask();

    assertThat(known.succeeded()).as("%s", known.lines()).isTrue();
  }

  private RolloutStatus ask() throws InterruptedException {
    return draft().rollout().deadline(Applications.TIMEOUT).dryRun().start().await();
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8, false, Köln 数\\😀 \\\\€",
    "UTF-8, true, Köln",
    "UTF-16LE, true, Köln 数",
    "ISO-8859-1, false, Köln"
  })
  void propertiesAsEditorsSaveThem_arriveAsTyped(Charset charset, boolean hasMark, String city)
      throws InterruptedException {
    byte[] file = ((hasMark ? "\uFEFF" : "") + "city=" + city + "\r\n").getBytes(charset);

    releases.draft().put("application.properties", file).publish();

    Environment environment = pods.get("shop-0").getEnvironment();
    ensemble.await("the key", () -> environment.containsProperty("city"));
    assertThat(environment.getProperty("city")).isEqualTo(city.replaceAll("\\\\(.)", "$1"));
  }
}
