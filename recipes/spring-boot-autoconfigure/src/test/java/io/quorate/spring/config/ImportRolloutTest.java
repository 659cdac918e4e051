package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.Stages;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.Applications;
import io.quorate.spring.config.ConfigImportTest.Limits;
import io.quorate.spring.config.ConfigImportTest.Shop;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.actuate.autoconfigure.health.HealthEndpointAutoConfiguration;
import org.springframework.boot.actuate.health.CompositeHealthContributor;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.ReactiveHealthIndicator;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;
import reactor.core.publisher.Mono;

/**
 * Goal: an application takes part in rollouts without any code. Method: a real server and driver.
 */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class ImportRolloutTest {
  private static final Stages ONE = Stages.parse("1").observe(Duration.ofMillis(1));

  @RegisterExtension final Applications applications = new Applications();
  @TempDir Path directory;

  private EmbeddedEnsemble ensemble;
  private Releases releases;
  private ConfigurableApplicationContext shop;

  @BeforeEach
  void connect(EmbeddedEnsemble servers, QuorateClient operator) throws Exception {
    ensemble = servers;
    releases = Quorate.on(operator).releases("/" + directory.getFileName() + "/config");
    document("limits.max: 5").publish();
  }

  private void start(Object... more) {
    Stream<Object> common =
        Stream.of(
            Shop.class,
            "spring.application.name=shop",
            "spring.config.import=quorate:" + releases.root(),
            "logging.level.root=OFF");
    shop = applications.start(ensemble, Stream.concat(common, Stream.of(more)).toArray());
    ensemble.await("the report", () -> !readers().isEmpty());
  }

  private List<ReaderStatus> readers() {
    return releases.readersAsync().join();
  }

  private Draft document(String text) {
    return releases.draft().put("shop.yml", text.getBytes(UTF_8));
  }

  private static Rollout rollout(Draft draft) {
    return draft.rollout().deadline(Applications.TIMEOUT);
  }

  private RolloutStatus ask(String text) throws InterruptedException {
    return rollout(document(text)).dryRun().start().await();
  }

  /** Returns when the application uses the candidate. */
  private Rollout hold(Draft draft) {
    return hold(rollout(draft));
  }

  private Rollout hold(Rollout rollout) {
    rollout.stages(ONE.withApproval()).start();
    ensemble.await(
        "the first stage",
        () -> Set.of(Phase.WAITING, Phase.ENDED).contains(rollout.status().phase()));
    assertThat(rollout.status().phase()).as("%s", rollout.status()).isEqualTo(Phase.WAITING);
    return rollout;
  }

  private String failureOf(Draft draft) throws InterruptedException {
    RolloutStatus status = rollout(draft).stages(ONE).start().await();
    assertThat(status.outcome()).as("%s", status).isEqualTo(Outcome.ROLLED_BACK);
    awaitMax(5);
    return status.reason();
  }

  private Limits limits() {
    return shop.getBean(Shop.class).limits.get();
  }

  private void awaitMax(int max) {
    ensemble.await("the limit " + max, () -> limits().max() == max);
  }

  static class Listener {
    final List<Object> heard = new CopyOnWriteArrayList<>();

    @EventListener({ConfigurationChanged.class, ConfigurationRejected.class})
    void hear(Object event) {
      heard.add(event);
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Database {
    @Bean
    @ConfigurationProperties("db")
    HikariDataSource database() {
      return new HikariDataSource();
    }

    @Bean
    @ConditionalOnProperty(name = "feature.on", havingValue = "true")
    String feature() {
      return "";
    }
  }

  /** Nacos #337 and #6687. */
  @Test
  void invalidValue_isRefusedWithAReason_thatHasNoSecret() throws Exception {
    start(Database.class, "local=only-here");
    Map<String, String> reasons =
        Map.of(
            "limits.max: sixty", "limits.max: \"sixty\" is not a number",
            "limits.max: 0", "limits.max: \"0\" must be greater than or equal to 1",
            "greeting.count: x", "greeting.count: \"x\" is not a number",
            "db.maximum-pool-size: ten", "db.maximum-pool-size: \"ten\" is not a number",
            "logging.level.a: loud", "logging.level.a: \"loud\" is not one of [TRACE,",
            "pool.size: 100", "threw IllegalArgumentException",
            "limits.max: ${local}", "limits.max: \"${local}\" is not a number",
            "spring.config.import: ${local}.yml", "no configuration",
            "spring.config.import: ${lo${x:}cal}.yml", "no configuration",
            "spring.config.import: missing.yml", "no configuration");
    for (var each : reasons.entrySet()) {
      RolloutStatus status = rollout(document(each.getKey())).start().await();

      assertThat(status.outcome()).as(each.getKey()).isEqualTo(Outcome.REFUSED);
      assertThat(String.join("\n", status.lines()))
          .contains("shop (1 of 1)", each.getValue())
          .doesNotContain("only-here");
    }
    assertThat(rollout(releases.draft().delete("shop.yml")).start().await().reason())
        .contains("found no configuration");
    assertThat(shop.getBean(Reloader.class).problem()).isEmpty();
  }

  @ConfigurationProperties("global")
  public static class Global {
    private static volatile int rate;

    public void setRate(int next) {
      rate = next;
    }
  }

  @ConfigurationProperties("wired")
  public static class Wired {
    @Autowired Listener other;

    public void setRate(int rate) {
      other.heard.add(rate);
    }
  }

  /** The environment variable MAIL gives such a text to the prefix "mail". */
  @Test
  void textUnderThePrefixOfABean_doesNotPreventItsCheck() throws Exception {
    start("limits=/var/limits");

    assertThat(ask("limits.max: 0").reason()).contains("must be greater than or equal to 1");
  }

  /** Spring Cloud Commons #260 and Apollo #3792: a refresh touched loggers and data sources. */
  @Test
  void asking_changesNothing() throws Exception {
    start(Listener.class, Global.class, Wired.class, Database.class);
    Limits before = limits();

    RolloutStatus status =
        ask(
            "{limits.max: 6, global.rate: 1, wired.rate: 1, db.minimum-idle: 3,"
                + " logging.level.asked: debug, spring.profiles.include: sale}");

    assertThat(status.outcome()).isEqualTo(Outcome.CHECKED);
    assertThat(status.unvalidatedKeys()).contains("global.rate", "wired.rate");
    assertThat(ask("global.rate: x").outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(limits()).isSameAs(before);
    assertThat(Global.rate).isZero();
    assertThat(shop.getBean(HikariDataSource.class).getMinimumIdle()).isNotEqualTo(3);
    assertThat(shop.getEnvironment().getProperty("limits.max")).isEqualTo("5");
    assertThat(shop.getEnvironment().getActiveProfiles()).isEmpty();
    assertThat(LoggerFactory.getLogger("asked").isDebugEnabled()).isFalse();
    assertThat(shop.getBean(Listener.class).heard).isEmpty();
  }

  @Test
  void keysThatNeedARestart_orThatNobodyValidates_areNamed() throws Exception {
    start(Database.class, "limits.min=${low:1}", "pool.size=4");

    RolloutStatus status =
        ask(
            "{limits: {hosts: [a], labels.Big: b}, low: 2, greeting.count: 2, feature.on: true,"
                + " db.minimum-idle: 1}");
    assertThat(status.unprovenKeys())
        .containsOnly("greeting.count", "feature.on", "db.minimum-idle");
    assertThat(status.unvalidatedKeys()).containsOnly("feature.on", "db.minimum-idle");
    assertThat(ask("{limits.max: 5, pool.size: 9}").lines())
        .contains("No effect in shop, which overrides pool.size.");

    status = rollout(document("{limits.max: 5, greeting.count: 2}")).start().await();
    assertThat(String.join("\n", status.lines()))
        .contains("Unproven: shop", "greeting.count", "not tried")
        .doesNotContain("Applied by 1");
    assertThat(readers().get(0).state()).isEqualTo(ReaderStatus.State.UNPROVEN);
    rollout(document("{limits.max: 6, greeting.count: 2}")).start().await();
    assertThat(readers().get(0).unprovenKeys()).containsExactly("greeting.count");
    assertThat(rollout(document("limits.max: 6")).stages(ONE).start().await().outcome())
        .isEqualTo(Outcome.RELEASED);
    assertThat(readers().get(0).state()).isEqualTo(ReaderStatus.State.APPLIED);
  }

  @Test
  void removal_showsTheValueThatTakesItsPlace_unlessItCouldBeASecret() throws Exception {
    releases
        .draft()
        .put("application.yml", "{limits.min: 2, 'limits.labels.db': hunter2}".getBytes(UTF_8))
        .publish();
    document("{limits: {max: 5, min: 3, labels.db: x}, greeting.count: 7}").publish();
    start();

    assertThat(ask("logging.level.a: info").lines())
        .contains(
            "Without limits.min, shop gets 2 from znode " + releases.root() + "/application.yml.",
            "Without limits.labels.db, shop gets the value from znode "
                + releases.root()
                + "/application.yml.",
            "Without limits.max, shop gets 10 from its code.",
            "Without greeting.count, shop gets 1 from its code.");
  }

  @Test
  void keyThatOnlyRequestsRead_isProvenByARead_andNeedsAStartWithoutOne() throws Exception {
    document("{limits.max: 5, lazy: 1}").publish();
    start();
    Supplier<CompletableFuture<?>> request =
        () -> completedFuture(shop.getEnvironment().getProperty("lazy"));
    request.get().join();

    RolloutStatus unread =
        rollout(document("{limits.max: 5, lazy: 2}"))
            .stages(ONE)
            .restartTimeout(Duration.ofMillis(1))
            .start()
            .await();
    assertThat(unread.missingEvidence()).containsExactly("lazy");

    RolloutStatus read =
        rollout(document("{limits.max: 5, lazy: 3}"))
            .stages(ONE)
            .check(now -> request.get())
            .start()
            .await();
    assertThat(read.lines()).endsWith("Applied by 1 of 1 process.");
  }

  /** Like a pool of connections, it keeps the address that it got at the start. */
  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration(HealthEndpointAutoConfiguration.class)
  static class Ledger {
    @Bean
    HealthIndicator db(@Value("${db.host}") String host) {
      Assert.state(!host.equals("fatal"), "no such host");
      return () -> (host.startsWith("db") ? Health.up() : Health.down()).build();
    }
  }

  private Rollout restarting(String host, List<CompletableFuture<?>> starts) throws Exception {
    document("db.host: db-1").publish();
    start(Ledger.class, "quorate.labels.host=ledger-0");
    return rollout(document("db.host: " + host))
        .stages(ONE)
        .restartOnlyInstance()
        .restart(
            process -> {
              starts.add(
                  CompletableFuture.runAsync(
                      () -> {
                        shop.close();
                        start(
                            Ledger.class,
                            "quorate.labels.host=ledger-0",
                            "quorate.local-copy=" + directory);
                      },
                      task -> new Thread(task).start()));
              return completedFuture(true);
            },
            ReaderStatus.UNAUTHENTICATED)
        .start();
  }

  private RolloutStatus withoutRestart(String text) throws Exception {
    return rollout(document(text)).stages(ONE).restartTimeout(Duration.ofMillis(1)).start().await();
  }

  @Configuration(proxyBeanMethods = false)
  static class CopiesValue {
    CopiesValue(@Value("${limits.max}") int max) {}
  }

  @Configuration(proxyBeanMethods = false)
  static class CopiesBean {
    CopiesBean(Limits limits) {}
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnProperty(name = "limits.max", havingValue = "1")
  static class HasCondition {}

  @Lazy
  @Configuration(proxyBeanMethods = false)
  static class CopiesValueLater {
    CopiesValueLater(@Value("${limits.max}") int max) {}
  }

  @ParameterizedTest
  @ValueSource(
      classes = {CopiesValue.class, CopiesValueLater.class, CopiesBean.class, HasCondition.class})
  void keyThatABeanCopiesBesideLive_needsAStart(Class<?> bean) throws Exception {
    start(bean);
    shop.getBeansOfType(bean); // creates a lazy one

    assertThat(withoutRestart("limits.max: 9").missingEvidence()).containsExactly("limits.max");
  }

  @ParameterizedTest
  @ValueSource(strings = {"db.host: fatal", "{}"})
  void changeThatALaterDocumentOverrides_hasNoReader(String first) throws Exception {
    String second = "\n---\nspring.config.activate.on-profile: prod\ndb.host: db-prod";
    document("db.host: db-1" + second).publish();
    start(Ledger.class, "spring.profiles.active=prod");

    assertThat(withoutRestart(first + second).reason())
        .contains("No running process reads db.host");
  }

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration(HealthEndpointAutoConfiguration.class)
  static class FailsLater {
    final AtomicBoolean isLate = new AtomicBoolean();

    @Bean
    HealthIndicator db(@Value("${db.host}") String host) {
      return () -> (host.startsWith("db") || !isLate.get() ? Health.up() : Health.down()).build();
    }
  }

  @Test
  void processWhoseStartHasFailed_isNoEvidenceForTheSameValue_andHasOneReport() throws Exception {
    document("db.host: db-1").publish();
    start(FailsLater.class);
    Rollout first =
        rollout(document("db.host: typo"))
            .stages(ONE)
            .check(
                status -> {
                  shop.getBean(FailsLater.class).isLate.set(true);
                  return completedFuture(true);
                })
            .start();
    ensemble.await("the wait", () -> first.status().phase() == Phase.RESTARTING);
    shop.close();
    start(FailsLater.class);
    assertThat(first.await().outcome()).isEqualTo(Outcome.ROLLED_BACK);
    ensemble.await("one report", () -> readers().size() == 1);

    assertThat(withoutRestart("db.host: typo").missingEvidence()).containsExactly("db.host");
  }

  @ConfigurationProperties("link")
  record Link(String url, String password) implements Validator {
    @Override
    public boolean supports(Class<?> type) {
      return type == Link.class;
    }

    @Override
    public void validate(Object target, Errors errors) {
      if ("broken".equals(url)) {
        errors.rejectValue("url", "login", "refuses " + password);
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableConfigurationProperties(Link.class)
  static class WithLink {}

  @Configuration(proxyBeanMethods = false)
  static class Feature {
    @Bean
    @ConditionalOnProperty("feature.on")
    Object feature(@Value("${feature.url:}") String url) {
      return url;
    }
  }

  @Test
  void keyThatIsRemovedWithItsFeature_isProvenByAStartThatNoLongerReadsIt() throws Exception {
    document("feature: {'on': true, url: a}").publish();
    start(Feature.class);
    Rollout rollout = rollout(document("feature: {'on': false}")).stages(ONE).start();
    ensemble.await("the wait", () -> rollout.status().phase() == Phase.RESTARTING);
    shop.close();
    start(Feature.class);

    assertThat(rollout.await().reason()).isEmpty();
  }

  @Test
  void documentThatAnotherEnsembleLacks_comesFromTheLocalCopy(@TempDir Path volumes)
      throws Exception {
    Path data = volumes.resolve("data");
    try (EmbeddedEnsemble own = EmbeddedEnsemble.builder().servers(1).directory(data).start()) {
      connect(own, own.client("operator"));
      start("quorate.local-copy=" + directory);
      shop.close();
      own.kill(1);
      Files.move(data, volumes.resolve("unmounted"));
      own.restart(1);
      own.awaitServing();
      releases = Quorate.on(own.client("later")).releases(releases.root());

      for (int i = 0; i < 2; i++) {
        start("quorate.local-copy=" + directory);
        own.await(
            "the status",
            () ->
                readers().stream().anyMatch(it -> it.state() == ReaderStatus.State.OTHER_ENSEMBLE));
        assertThat(limits().max()).isEqualTo(5);
        shop.close();
      }
    }
  }

  @Test
  void messageOfAValidator_staysInTheProcess() throws Exception {
    start(WithLink.class, "link.password=hunter2");

    assertThat(ask("{limits.max: 5, link.url: broken}").reason())
        .contains("link.url")
        .doesNotContain("hunter2");
  }

  @Test
  void keyThatABeanReadsAtItsStart_isProvenByOneStart() throws Exception {
    List<CompletableFuture<?>> starts = new CopyOnWriteArrayList<>();

    RolloutStatus status = restarting("db-2", starts).await();

    assertThat(status.lines())
        .endsWith("Applied by 1 of 1 process.")
        .anyMatch(it -> it.contains("has started with the new values"));
    assertThat(starts).hasSize(1).allSatisfy(CompletableFuture::join);
    assertThat(shop.getEnvironment().getProperty("db.host")).isEqualTo("db-2");
    ensemble.await(
        "one report",
        () ->
            readers().stream()
                .map(ReaderStatus::state)
                .toList()
                .equals(List.of(ReaderStatus.State.APPLIED)));
  }

  @ParameterizedTest
  @CsvSource({
    "fatal, its start threw IllegalStateException",
    "typo, did not become ready (db: DOWN)"
  })
  @Tag("long")
  void failedStart_neverBecomesReady_andTheNextOneGetsTheStoredValue(String host, String reason)
      throws Exception {
    List<CompletableFuture<?>> starts = new CopyOnWriteArrayList<>();

    RolloutStatus status = restarting(host, starts).await();

    assertThat(status.reason()).contains(reason);
    starts.get(1).join();
    assertThat(starts.get(0).isDone() && !starts.get(0).isCompletedExceptionally()).isFalse();
    assertThat(shop.getEnvironment().getProperty("db.host")).isEqualTo("db-1");
    assertThat(releases.list()).hasSize(2);
  }

  @ConfigurationProperties("nested")
  public static class Nested {
    public record Item(String name) {}

    public void setItems(List<Item> items) {}

    public void setSize(Integer size) {}
  }

  @ConfigurationProperties("injected")
  public static class Injected {
    @Autowired
    Injected(Listener other) {}

    public void setRate(int rate) {}
  }

  @Configuration(proxyBeanMethods = false)
  static class Switches {
    @Value("${camel.maxSize:1}")
    int size;

    @Bean
    @ConditionalOnProperty(
        prefix = "two",
        name = {"a", "b"})
    String both() {
      return "";
    }

    @Bean
    @ConditionalOnExpression("${expression.on:false}")
    String computed() {
      return "";
    }
  }

  @Test
  void newKey_isRefused_unlessTheApplicationKnowsIt() throws Exception {
    start(
        Listener.class,
        Database.class,
        Global.class,
        Nested.class,
        Injected.class,
        Switches.class,
        "limits.min=${low:1}");
    assertThat(shop.getEnvironment().getProperty("asked.by-code")).isNull();

    for (String key :
        List.of(
            "limits.mxa",
            "limtis.max",
            "greeting.cuont",
            "db.minimum-idel",
            "global.raet",
            "nested.items[0].nmae",
            "feature.no",
            "camel.max-size",
            "spring.main.banner-mode.x",
            "logging.levle.shop",
            "spring.main.baner-mode",
            "spring.profiles.inculde",
            "spring.config.improt",
            "spring.redis.host")) {
      assertThat(ask("{limits.max: 5, 'nested.items[0].name': a, '" + key + "': 1}").reason())
          .isEqualTo("No running process knows the new key " + key + ".");
    }
    for (String line :
        List.of(
            "limits: {max: 5, hosts: [a], labels: {Big: b, a/b: c}}",
            "{limits.max: 5, low: 1}",
            "{limits.max: 5, two: {a: true, b: true}, expression.on: true, camel.maxSize: 1}",
            "{limits.max: 5, greeting.count: 1, asked.by-code: 1}",
            "{limits.max: 5, db: {minimumIdle: 1, jdbc-url: x, data-source-properties.a: b}}",
            "{limits.max: 5, global.rate: 1, injected.rate: 1, feature.on: false}",
            "{limits.max: 5, nested: {size: '', items: [{name: a}]}}",
            "{limits.max: '${high}', high: 5}",
            "{limits.max: 5, logging: {level.shop: info, group.web: a, pattern.console: x}}",
            "{limits.max: 5, spring: {main.banner-mode: log, threads.virtual.enabled: false}}",
            "{limits.max: 5, spring.profiles.include: [sale]}")) {
      assertThat(ask(line).reason()).as(line).isEmpty();
    }
  }

  @Test
  void fileThatGetsAMisspelledName_isRefused() throws Exception {
    byte[] text = "limits.max: 6".getBytes(UTF_8);
    releases.draft().put("shop-prod.yml", text).publish();
    start("spring.profiles.active=prod");

    Draft typo = releases.draft().delete("shop-prod.yml").put("shop-prd.yml", text);
    assertThat(rollout(typo).start().await().reason()).contains("/config/shop-prd.yml");

    Draft renamed = releases.draft().delete("shop-prod.yml").put("shop-prod.yaml", text);
    assertThat(rollout(renamed).start().await().outcome()).isEqualTo(Outcome.RELEASED);
    Draft ofANewService = document("limits.max: 7").put("pay.yml", text);
    assertThat(rollout(ofANewService).start().await().outcome()).isEqualTo(Outcome.RELEASED);
    assertThat(limits().max()).isEqualTo(6);
  }

  @ConfigurationProperties(value = "strict", ignoreUnknownFields = false)
  public static class Strict {
    public void setRate(int rate) {}
  }

  @Test
  void misspelledKey_isRefusedByABeanThatAllowsNoUnknownFields() throws Exception {
    start(Strict.class);

    RolloutStatus status = ask("strict.raet: 1");

    assertThat(status.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(status.reason()).contains("strict.raet");
    assertThat(ask("strict.rate: 1").outcome()).isEqualTo(Outcome.CHECKED);
  }

  /** Apollo #4539 and #5581: no deletion in a stage. Nacos #13057: deaf after an abort. */
  @Test
  void candidate_addsDeletesAndImportsFiles_andLeavesNoTrace() throws Exception {
    releases
        .draft()
        .put("application.yml", "limits.min: 1".getBytes(UTF_8))
        .put("shop-sale.yml", "limits.hosts: [sale]".getBytes(UTF_8))
        .publish();
    start(Listener.class, Global.class, "quorate.local-copy=" + directory);
    LoggingSystem logging = shop.getBean(LoggingSystem.class);
    logging.setLogLevel("tried", LogLevel.WARN);
    Limits before = limits();
    Draft draft =
        document(
                "{spring.config.import: sub/db.yml, spring.profiles.include: sale,"
                    + " logging.level.tried: debug}")
            .put("sub/db.yml", "limits.max: 77".getBytes(UTF_8))
            .put("shop/global.rate", "3".getBytes(UTF_8))
            .delete("application.yml");

    Rollout rollout = hold(rollout(draft).withoutEvidence("shop"));
    assertThat(limits()).isEqualTo(new Limits(77, 10, List.of("sale"), Map.of()));
    assertThat(Global.rate).isZero();
    assertThat(LoggerFactory.getLogger("tried").isDebugEnabled()).isTrue();
    assertThat(
            shop.getBean(ConfigImport.class)
                .localCopy(shop.getBean(QuorateClient.class))
                .orElseThrow()
                .read()
                .orElseThrow()
                .entries()
                .toString())
        .contains("limits.max: 5")
        .doesNotContain("db.yml");

    rollout.abort();

    ensemble.await("the second event", () -> shop.getBean(Listener.class).heard.size() == 2);
    assertThat(limits()).isSameAs(before);
    assertThat(Global.rate).isZero();
    assertThat(shop.getEnvironment().getActiveProfiles()).isEmpty();
    assertThat(logging.getLoggerConfiguration("tried").getConfiguredLevel())
        .isEqualTo(LogLevel.WARN);
    document("limits.max: 6").publish();
    awaitMax(6);
  }

  @Test
  void failedRepairOfAnInvalidValue_returnsToTheLastValidOne() throws Exception {
    start(Fragile.class);
    rollout(document("limits.max: many")).force().start().await();

    RolloutStatus status =
        rollout(document("limits.max: 2")).stages(Stages.parse("100%")).start().await();

    assertThat(status.outcome()).isEqualTo(Outcome.ROLLED_BACK);
    awaitMax(5);
    assertThat(shop.getBean(Reloader.class).problem()).isPresent();
  }

  public record Money(long cents) {
    public static Money valueOf(String text) {
      return new Money(Long.parseLong(text.replace(" ct", "")));
    }
  }

  @Validated
  @ConfigurationProperties("partial")
  record Partial(
      @NotNull URL url, List<Path> files, Money price, @DefaultValue("1") @Min(1) int size) {}

  @Validated
  public static class Made {
    @Min(1)
    int size;

    public void setSize(int size) {
      this.size = size;
    }
  }

  @EnableConfigurationProperties(Partial.class)
  static class Incomplete {
    @Bean
    @ConfigurationProperties("made")
    Made made() {
      Made made = new Made();
      made.setSize(7);
      return made;
    }
  }

  /** The check converts no URL and calls no factory method. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {partial: {url: 'http://b', size: -5}, made.size: 2}   | partial.size: "-5"
          {partial: {url: 'http://b', size: x}, made.size: 2}    | partial.size: "x"
          {partial.url: 'http://a', made.size: -1}               | made.size: "-1"
          {partial: {url: 'http://a', price: 5 cd}}              | partial.price: "5 cd"
          {partial: {url: 'http://b', size: 2, files: [a, b]}}   |
          """)
  void objectThatTheCheckCannotComplete_isRefusedOnlyForANewValue(String text, String reason)
      throws Exception {
    document("{partial.url: 'http://a', made.size: 2}").publish();
    start(Incomplete.class);

    RolloutStatus status = ask(text);

    assertThat(status.succeeded()).as(status.reason()).isEqualTo(reason == null);
    assertThat(status.reason()).contains(Objects.toString(reason, "")).doesNotContain("null");
  }

  /** Resolves placeholders as Feign does for the attributes of its annotation. */
  static class Placeholders {
    Placeholders(Environment environment) {
      environment.resolvePlaceholders(
          "${pay.url} ${pay.path:/} ${pay.name:${other:a}} ${pay.whole} ${pay.new:${pay.old}}");
      environment.getRequiredProperty("pay.required");
      environment.getProperty("pay.plain");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "pay.url, REFUSED",
    "pay.part, REFUSED",
    "pay.part|pay.whole, REFUSED",
    "pay.required, REFUSED",
    "pay.old, CHECKED",
    "pay.path, CHECKED",
    "pay.name, CHECKED",
    "pay.plain, CHECKED",
    "pay.unused, CHECKED"
  })
  void removal_isRefused_ifAPlaceholderWithoutADefaultNeedsTheKey(String keys, Outcome expected)
      throws Exception {
    String all =
        """
        pay.url: a
        pay.path: b
        pay.name: c
        pay.plain: d
        pay.unused: e
        pay.required: e
        pay.old: e
        pay.part: f
        pay.whole: ${pay.part}
        """;
    document(all).publish();
    start(Placeholders.class);

    RolloutStatus status = ask(all.replaceAll("(?m)^(" + keys + "):.*", ""));

    assertThat(status.outcome()).as(status.reason()).isEqualTo(expected);
    assertThat(ask(all.replaceAll(".*pay.part.*", "") + "pay.whole: g").reason()).isEmpty();
  }

  /** Apollo #2932: stages by label. */
  @Test
  void goodValue_reachesTheLabelledProcessFirst_withOneEvent() throws Exception {
    start();
    Live<Limits> other = shop.getBean(Shop.class).limits;
    start(Listener.class, "quorate.labels.ring=1", "quorate.registration.zone=a");
    ensemble.await("both reports", () -> readers().size() == 2);
    assertThat(readers())
        .extracting(ReaderStatus::labels)
        .contains(Map.of("ring", "1", "zone", "a"));

    Rollout rollout =
        rollout(document("limits.max: 6"))
            .stages(Stages.parse("ring=1").observe(ONE.observation()).withApproval())
            .start();
    ensemble.await("the first stage", () -> rollout.status().phase() == Phase.WAITING);
    assertThat(List.of(limits().max(), other.get().max())).containsExactly(6, 5);
    releases.approve(rollout.id(), 1);

    assertThat(rollout.await().outcome()).isEqualTo(Outcome.RELEASED);
    assertThat(other.get().max()).isEqualTo(6);
    assertThat(shop.getBean(Listener.class).heard).hasSize(1);
    assertThat(readers()).extracting(ReaderStatus::release).containsOnly(2L);
  }

  /** Apollo #1677: a write during a rollout. */
  @Test
  void candidate_endsWithTheSession_andWithAnInvalidWrite() throws Exception {
    start();
    Rollout first = hold(document("limits.max: 6"));
    ensemble.expireSession(shop.getBean(QuorateClient.class));
    assertThat(first.await().outcome()).isEqualTo(Outcome.ROLLED_BACK);
    awaitMax(5);
    ensemble.await("the new report", () -> !readers().isEmpty());

    hold(document("limits.max: 7"));
    document("limits.max: many").publish();

    awaitMax(5);
    ensemble.await(
        "the rejection", () -> readers().get(0).reason().contains("limits.max is not a number"));
    assertThat(rollout(document("limits.max: 5")).start().await().outcome())
        .isEqualTo(Outcome.RELEASED);
    assertThat(readers().get(0).state()).isEqualTo(ReaderStatus.State.APPLIED);
  }

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration(HealthEndpointAutoConfiguration.class)
  static class Fragile {
    final AtomicBoolean broken = new AtomicBoolean();
    final CompletableFuture<Health> late = new CompletableFuture<>();
    @Autowired Live<Limits> limits;

    private Health failAt(int max, String message) {
      return (limits.get().max() == max
              ? Health.down(new IllegalStateException(message))
              : Health.up())
          .build();
    }

    @Bean
    CompositeHealthContributor db() {
      HealthIndicator orders =
          () -> failAt(1, "hunter2 fails at db://ann:tiger@host?password=lion");
      return CompositeHealthContributor.fromMap(Map.of("orders", orders));
    }

    @Bean
    ReactiveHealthIndicator cache() {
      return () -> limits.get().max() == 4 ? Mono.fromFuture(late) : Mono.just(failAt(2, "full"));
    }

    @Bean
    HealthIndicator mail() {
      return () -> Health.down().build();
    }

    @Bean
    HealthIndicator flags() {
      return () -> (broken.get() ? Health.outOfService() : Health.up()).build();
    }

    @EventListener
    void resize(ConfigurationChanged event) {
      Assert.state(limits.get().max() != 3, "cannot resize");
    }
  }

  /** Apollo #2933: received is not applied. */
  @Test
  void worseHealth_orAFailingListener_rollsBack() throws Exception {
    start(Fragile.class, "db.password=hunter2");

    assertThat(failureOf(document("limits.max: 1")))
        .contains("db/orders: IllegalStateException")
        .doesNotContain("hunter2", "tiger", "lion", "mail");
    assertThat(failureOf(document("limits.max: 2"))).contains("(cache: IllegalStateException)");
    assertThat(failureOf(document("limits.max: 3"))).contains("threw IllegalStateException");
    assertThat(rollout(document("limits.max: 6")).stages(ONE).start().await().outcome())
        .isEqualTo(Outcome.RELEASED);
  }

  @Test
  @Tag("long")
  void componentThatHangs_isNamed() throws Exception {
    start(Fragile.class);
    assertThat(failureOf(document("limits.max: 4"))).contains("cache: no answer within 3 s");
    shop.getBean(Fragile.class).late.complete(Health.up().build());
  }

  @Test
  void configTree_hasTheNameAndTheHealthOfItsApplication() throws Exception {
    releases.draft().put("flags/a", "1".getBytes(UTF_8)).publish();
    start(Fragile.class);
    try (var tree =
        shop.getBean(Quorate.class)
            .configTree(releases.root() + "/flags")
            .onChange(now -> {})
            .start()) {
      tree.await(Applications.TIMEOUT);
      ensemble.await("both reports", () -> readers().size() == 2);
      assertThat(readers()).extracting(ReaderStatus::application).containsOnly("shop");
      Rollout rollout = hold(releases.draft().put("flags/a", "2".getBytes(UTF_8)));

      shop.getBean(Fragile.class).broken.set(true);

      assertThat(rollout.await().reason()).contains("flags: OUT_OF_SERVICE");
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class OwnValidation {
    final CompletableFuture<Boolean> entered = new CompletableFuture<>();
    final CompletableFuture<Boolean> proceed = new CompletableFuture<>();
    final AtomicBoolean failing = new AtomicBoolean();

    /** Each binding calls the advisors of the application. */
    @Bean
    ConfigurationPropertiesBindHandlerAdvisor gate() {
      return parent ->
          new AbstractBindHandler(parent) {
            @Override
            public Object onSuccess(
                ConfigurationPropertyName name,
                Bindable<?> target,
                BindContext context,
                Object result) {
              Assert.state(!failing.get(), "the validation is broken");
              if (result.equals(9)) {
                entered.complete(true);
                proceed.join();
              }
              return super.onSuccess(name, target, context, result);
            }
          };
    }
  }

  @Test
  void validationThatHangsOrBreaks_holdsUpNeitherAStoredValueNorTheReturnToIt() throws Exception {
    start(OwnValidation.class);
    OwnValidation validation = shop.getBean(OwnValidation.class);
    Rollout question =
        rollout(releases.draft().put("shop/limits.max", "9".getBytes(UTF_8))).dryRun().start();
    validation.entered.join();
    document("limits.max: 6").publish();
    awaitMax(6);
    validation.proceed.complete(true);
    question.await();

    Rollout rollout = hold(document("limits.max: 7"));
    validation.failing.set(true);
    rollout.abort();
    awaitMax(6);
  }

  @Test
  void applicationThatMayReadOnlyItsDocument_takesPart() throws Exception {
    try (QuorateClient owner =
        QuorateClient.builder(ensemble.connectString()).credential("digest", "ann:x").build()) {
      Acl all = new Acl(Acl.ALL, new Identity("auth", ""));
      owner.setAcl(
          releases.root() + "/shop.yml",
          List.of(all, new Acl(Acl.READ, new Identity("world", "anyone"))));
      owner.setAcl(releases.root(), List.of(all));
      releases = Quorate.on(owner).releases(releases.root());
      start();

      assertThat(ask("limits.max: x").outcome()).isEqualTo(Outcome.REFUSED);
      hold(document("limits.max: 6"));
      assertThat(limits().max()).isEqualTo(6);
    }
    awaitMax(5);
  }
}
