package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.SessionLoss;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.Applications;
import io.quorate.spring.QuorateClientCustomizer;
import io.quorate.spring.internal.ProblemSource;
import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Min;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.Assert;
import org.springframework.validation.annotation.Validated;

/** Goal: an application always has complete and valid values. Method: a real server. */
@QuorateEnsemble(servers = 1, scope = QuorateEnsemble.Scope.METHOD)
@Tag("slow")
class ConfigImportTest {
  private static final String IMPORT = "spring.config.import=optional:quorate:";
  private static final String REQUIRED = "spring.config.import=quorate:";
  private static final String NAME = "spring.application.name=shop";

  @RegisterExtension final Applications applications = new Applications();

  private EmbeddedEnsemble ensemble;
  private QuorateClient client;
  private ConfigurableApplicationContext shop;

  @BeforeEach
  void connect(EmbeddedEnsemble servers, QuorateClient operator) {
    ensemble = servers;
    client = operator;
  }

  @Validated
  @ConfigurationProperties("limits")
  record Limits(
      @DefaultValue("10") @Min(1) int max,
      @DefaultValue("10") int min,
      @DefaultValue List<String> hosts,
      @DefaultValue Map<String, String> labels) {}

  /** Has setters, and a rule of its own. */
  @ConfigurationProperties("pool")
  public static class Pool {
    private int size = 3;

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      Assert.isTrue(size < 100, "the pool is too large");
      this.size = size;
    }
  }

  /** A class of a library. */
  public static class Retry extends Pool {}

  /** Has an init method. */
  @ConfigurationProperties("queue")
  public static class Queue {
    private int size = 3;
    private int half;

    public void setSize(int size) {
      this.size = size;
    }

    @PostConstruct
    void derive() {
      Assert.isTrue(size < 100, "the queue is too large");
      half = size / 2;
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableConfigurationProperties({Limits.class, Pool.class, Queue.class})
  static class Shop {
    @Autowired Live<Limits> limits;
    @Autowired Live<Queue> queue;
    @Autowired Live<Retry> retries;

    @Value("${greeting.count:1}")
    int greetings;

    @Bean
    @ConfigurationProperties("retry")
    static Retry retry() {
      Retry retry = new Retry();
      retry.setSize(7);
      return retry;
    }
  }

  private void start(Object... more) {
    Object[] parts = Stream.concat(Stream.of(Shop.class, NAME), Stream.of(more)).toArray();
    shop = applications.start(ensemble, parts);
  }

  private Limits limits() {
    return shop.getBean(Shop.class).limits.get();
  }

  private Pool pool() {
    return shop.getBean("pool-" + Pool.class.getName(), Pool.class);
  }

  private <T> T next(Class<T> event) throws InterruptedException {
    return shop.getBean(Applications.Events.class).next(event);
  }

  private static void logTo(Appender<ILoggingEvent> appender) {
    appender.start();
    ((ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.quorate.spring"))
        .addAppender(appender);
  }

  private List<String> problems() {
    return ProblemSource.problems(shop.getBeanProvider(ProblemSource.class).stream().toList());
  }

  /** Stores keys such as {@code shop/limits.max} and their texts in one transaction. */
  private void set(String... keysAndTexts) throws InterruptedException {
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < keysAndTexts.length; i += 2) {
      values.put(keysAndTexts[i], keysAndTexts[i + 1]);
    }
    Quorate.on(client).configTree("/config").update(values);
  }

  /** The refresh of Spring Cloud loads the documents of all active profiles. */
  @Test
  void includedProfile_endsWithItsValues() throws Exception {
    set("shop.yml", "spring.profiles.include: sale", "shop-sale.yml", "limits.max: 99");
    start(IMPORT, "spring.profiles.active=prod");
    assertThat(limits().max()).isEqualTo(99);

    set("shop.yml", "a: 1");

    next(ConfigurationChanged.class);
    assertThat(limits().max()).isEqualTo(10);
    assertThat(shop.getEnvironment().getActiveProfiles()).containsExactly("prod");
  }

  /** Spring Cloud Consul #702, Spring Cloud Zookeeper #281. */
  @Test
  void levels_overrideEachOther_andTheLocalFiles(@TempDir Path directory) throws Exception {
    Files.writeString(
        directory.resolve("application.properties"),
        IMPORT + "\na=file\nquorate.connect=127.0.0.1:1");
    Files.writeString(
        directory.resolve("application-prod.properties"),
        "c=file\nfile=file\nquorate.connect=" + ensemble.connectString());
    List<String> levels = List.of("application", "shop", "application,prod", "shop,prod");
    for (int level = 0; level < levels.size(); level++) {
      for (String key : List.of("a", "b", "c", "d", "e").subList(level, 5)) {
        set(levels.get(level) + "/" + key, levels.get(level));
      }
    }
    set("shop,test/a", "other profile", "pay/a", "other application");

    start(
        "spring.config.additional-location=" + directory + "/",
        "spring.profiles.active=prod",
        "e=argument");

    assertThat(Stream.of("a", "b", "c", "d", "e", "file").map(shop.getEnvironment()::getProperty))
        .containsExactly(
            "application", "shop", "application,prod", "shop,prod", "argument", "file");
  }

  /** Spring Cloud Consul #235. */
  @Test
  void documents_areRead_andKeysOverrideThem() throws Exception {
    set(
        "application/application.properties",
        "limits.labels.city=Z\\u00fcrich\nlimits.hosts[0]=a\nlimits.hosts[1]=b\nlimits.MIN=1",
        "shop/application.yaml",
        """
        limits: {max: 20, min: 2, hosts: [c]}
        ---
        spring.config.activate.on-profile: prod
        limits.min: 3
        ---
        spring.config.activate.on-profile: "!prod"
        limits.min: 4
        """,
        "shop/limits/max",
        "30");

    start(IMPORT, "spring.profiles.active=prod");

    assertThat(limits()).isEqualTo(new Limits(30, 3, List.of("c"), Map.of("city", "Zürich")));
  }

  /** Spring Cloud Commons #1133, #1161 and #1372. */
  @Tag("smoke")
  @Test
  void changesArrive_andDeletedKeysReturnToTheirDefaults() throws Exception {
    start(IMPORT);
    Shop beans = shop.getBean(Shop.class);
    Queue first = beans.queue.get();

    set(
        "shop/a.yml",
        "{limits: {max: 5, hosts: [a, b], labels.x: y}, pool.size: 4, queue.size: 6, retry.size:"
            + " 8}");

    assertThat(next(ConfigurationChanged.class).keys()).contains("limits.max", "pool.size");
    assertThat(limits()).isEqualTo(new Limits(5, 10, List.of("a", "b"), Map.of("x", "y")));
    assertThat(List.of(beans.queue.get().half, beans.retries.get().getSize()))
        .containsExactly(3, 8);
    assertThat(List.of(pool().getSize(), shop.getBean(Queue.class).size, first.size))
        .as("no bean changes")
        .containsOnly(3);

    set("shop/a.yml", "limits.hosts: [a]");

    next(ConfigurationChanged.class);
    assertThat(limits()).isEqualTo(new Limits(10, 10, List.of("a"), Map.of()));
    assertThat(List.of(beans.queue.get().half, beans.retries.get().getSize()))
        .containsExactly(1, 7);
  }

  @Test
  void layers_mergeLikeLocalFiles() throws Exception {
    set(
        "application/a.yml",
        "{limits: {hosts: [a, b], labels: {404: nf, 500: err}}, my.maxSize: 5}");
    start(IMPORT, "unused=${unused:circular}");

    set(
        "shop/a.yml",
        "limits.hosts: [a]",
        "shop/limits.labels.404",
        "own",
        "shop/my.max-size",
        "6");

    next(ConfigurationChanged.class);
    assertThat(limits().hosts()).containsExactly("a");
    assertThat(limits().labels()).isEqualTo(Map.of("404", "own", "500", "err"));
    assertThat(shop.getEnvironment().getProperty("my.maxSize")).isNotNull();
  }

  @ConfigurationProperties("late")
  record LateValues(int size) {}

  @Lazy
  @EnableConfigurationProperties(LateValues.class)
  record LateReader(Live<LateValues> values) {}

  @Test
  void liveThatIsInjectedAfterAChange_hasTheNewValues() throws Exception {
    start(IMPORT, LateReader.class);
    set("shop/late.size", "5");
    next(ConfigurationChanged.class);

    assertThat(shop.getBean(LateReader.class).values().get().size()).isEqualTo(5);
  }

  static class OwnNamespace implements QuorateClientCustomizer {
    @Override
    public void customize(QuorateClientBuilder builder) {
      builder.namespace("/team");
    }
  }

  @Test
  void placeholderInALocalValue_followsTheCentralOne() throws Exception {
    start(IMPORT, "limits.max=${size:2}");

    set("application/size", "9");

    next(ConfigurationChanged.class);
    assertThat(limits().max()).isEqualTo(9);
  }

  /** Spring Cloud Commons #1129. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop/limits.max         | -5             | limits.max: "-5" must be greater than or equal to 1
          shop/limits.max         | many           | limits.max
          shop/pool.size          | 100            | the pool is too large
          shop/retry.size         | x              | retry.size
          shop/greeting.count     | x              | greeting.count
          shop/logging.level.shop | LOUD           | logging.level.shop
          shop/quorate.conect     | x              | quorate.conect
          shop/application.yaml   | a: [           | application.yaml is invalid
          shop/limits/min         | 1              | Two znodes
          shop/queue.size         | 100            | the queue is too large
          shop.yml                | spring.profiles: dev | spring.profiles
          shop/spring.config.import | missing.yml  | /config/shop/missing.yml
          shop/quorate.namespace  | /other         | Set it locally
          shop/[quorate].connect  | other          | Set it locally
          shop/quorate.secret-keys | a.key         | Set it locally
          shop/logging.level[a.B] | LOUD           | logging.level
          shop/quorate.config.allowed-imports | file:a.yml | Set it locally
          shop/spring.config.import | file:a.yml   | allowed-imports does not list
          shop/Quorate.Name-Space | /other         | Set it locally
          """)
  void invalidChange_changesNothing_untilItIsCorrected(String key, String text, String reason)
      throws Exception {
    start(IMPORT, "logging.level.root=OFF");

    // A plain write, because a release refuses a broken document.
    client.multi(
        Op.create("/config", null),
        Op.create("/config/shop", null),
        Op.create("/config/shop/limits", null),
        Op.create("/config/" + key, text.getBytes(UTF_8)),
        Op.create("/config/shop/limits.min", "2".getBytes(UTF_8)));

    assertThat(next(ConfigurationRejected.class).reason()).contains(reason);
    assertThat(problems()).singleElement().asString().contains(reason);
    assertThat(limits()).isEqualTo(new Limits(10, 10, List.of(), Map.of()));
    assertThat(shop.getEnvironment().getProperty("limits.min")).isNull();
    assertThat(pool().getSize()).isEqualTo(3);

    client.delete("/config/" + key);

    next(ConfigurationChanged.class);
    assertThat(limits().min()).isEqualTo(2);
    assertThat(problems()).isEmpty();
  }

  /** Spring Cloud Commons #1727. */
  @Test
  void transactionOverTwoLevels_arrivesAsOne() throws Exception {
    start(IMPORT);
    AtomicBoolean writing = new AtomicBoolean(true);
    Live<Limits> live = shop.getBean(Shop.class).limits;
    CompletableFuture<Set<Limits>> seen =
        CompletableFuture.supplyAsync(
            () -> {
              Set<Limits> all = new HashSet<>();
              do {
                all.add(live.get());
                Thread.onSpinWait();
              } while (writing.get());
              return all;
            });

    for (int value = 11; value <= 200; value++) {
      set("application/limits.min", "" + value, "shop/limits.max", "" + value);
      if (value % 20 == 0) {
        int last = value;
        ensemble.await("the value " + last, () -> limits().max() == last);
      }
    }
    writing.set(false);

    assertThat(seen.join()).hasSizeGreaterThan(1).allMatch(each -> each.min() == each.max());
  }

  /** Spring Cloud Commons #260. */
  @Test
  void logLevel_isSetAtTheStart_andReset() throws Exception {
    Logger logger = LoggerFactory.getLogger("shop.Billing");
    set("shop/logging.level.shop.Billing", "debug");
    start(IMPORT);
    assertThat(logger.isDebugEnabled()).isTrue();

    client.delete("/config/shop/logging.level.shop.Billing");

    next(ConfigurationChanged.class);
    assertThat(logger.isDebugEnabled()).isFalse();
  }

  @Test
  void logLevels_ofANewGroupAndOfAQuotedName_areSet() throws Exception {
    start(IMPORT);

    set("shop.yml", "logging: {group.g: [in.group], level: {g: debug, '[quoted.A]': debug}}");

    next(ConfigurationChanged.class);
    assertThat(List.of("in.group", "quoted.A"))
        .allMatch(name -> LoggerFactory.getLogger(name).isDebugEnabled());
  }

  @Test
  void unprovenAndOverriddenKeys_areNamedInTheLog() throws Exception {
    start(IMPORT, "pool.size=5", "logging.level.io.quorate.spring=INFO");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    logTo(log);

    set("shop/limits.max", "5", "shop/greeting.count", "2", "shop/pool.size", "6");

    next(ConfigurationChanged.class);
    log.stop();
    assertThat(log.list.toString())
        .contains("The configuration has changed: [greeting.count, limits.max, pool.size]")
        .contains("unproven, and may need a restart: [greeting.count]")
        .contains("pool.size has no effect, because commandLineArgs overrides it");
  }

  @Test
  void localCopy_startsTheApplicationInAnOutage_withTheLastValidValues(@TempDir Path directory)
      throws Exception {
    Path copies = directory.resolve("copies/shop");
    String copy = "quorate.local-copy=" + copies;
    set("shop/limits.max", "5");
    start(REQUIRED, copy, "logging.level.root=OFF");
    set("shop/limits.max", "6");
    next(ConfigurationChanged.class);
    set("shop/limits.max", "-1");
    next(ConfigurationRejected.class);
    shop.close();
    set("shop/limits.max", "7");
    ensemble.kill(1);

    start(REQUIRED, copy, "quorate.request-timeout=1s");

    assertThat(limits().max()).isEqualTo(6);
    assertThat(copies.toFile().list())
        .as("no copy of an unchecked level")
        .filteredOn(name -> name.contains("config"))
        .hasSize(1);
    assertThat(
            applications.refusal(
                ensemble,
                REQUIRED,
                "spring.application.name=pay",
                copy,
                "quorate.request-timeout=200ms"))
        .contains("no local copy");
    ensemble.restart(1);
    next(ConfigurationChanged.class);
    assertThat(limits().max()).isEqualTo(7);
  }

  /** A listener may end the process, so that it restarts with the new values. */
  @Test
  void change_isInTheLocalCopy_beforeTheApplicationHearsOfIt(@TempDir Path copies)
      throws Exception {
    start(IMPORT, "quorate.local-copy=" + copies, "logging.level.io.quorate.spring=INFO");
    CompletableFuture<String> copy = new CompletableFuture<>();
    logTo(
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("has changed")) {
              copy.complete(
                  contentOf(copies.toFile().listFiles(it -> it.getName().contains("config"))[0]));
            }
          }
        });

    set("shop/limits.max", "12345");

    assertThat(copy.get()).contains("12345");
  }

  /** Spring Boot #35683. */
  @Test
  void withoutAServer_onlyAnOptionalImportStarts_andCatchesUp() throws Exception {
    set("shop/limits.max", "5");
    ensemble.kill(1);

    assertThat(applications.refusal(ensemble, REQUIRED, NAME, "quorate.request-timeout=200ms"))
        .contains("No server answers", "optional:quorate:");
    start("spring.config.import=optional:quorate:", "quorate.request-timeout=1s");

    assertThat(limits().max()).isEqualTo(10);
    ensemble.restart(1);
    next(ConfigurationChanged.class);
    assertThat(limits().max()).isEqualTo(5);
  }

  @Test
  void changeAfterALostSession_arrives() throws Exception {
    start(IMPORT);
    QuorateClient own = shop.getBean(QuorateClient.class);
    own.sync();

    ensemble.expireSession(own);
    next(SessionLoss.class);
    set("shop/limits.max", "5");

    ensemble.await("the new limit", () -> limits().max() == 5);
  }

  @Test
  void importThatCannotWork_failsTheStart() throws Exception {
    assertThat(applications.refusal(ensemble, Shop.class)).contains("would never change");
    assertThat(applications.refusal(ensemble, OwnNamespace.class, IMPORT, NAME))
        .contains("uses /team");
    assertThat(applications.refusal(ensemble, IMPORT)).contains("spring.application.name");
    assertThat(applications.refusal(ensemble, "spring.config.import=quorate:host:2181"))
        .contains("quorate.connect");
    set("pay.yml", "a: b", "db-default.yml", "a: b");
    for (String path : List.of("", "/confg", "/config/db.yml", "/config/shared/*")) {
      assertThat(applications.refusal(ensemble, REQUIRED + path, NAME))
          .contains("found no configuration", "namespace '/'");
    }

    set("shop/limits.max", "-5");
    assertThat(applications.refusal(ensemble, Shop.class, IMPORT, NAME)).contains("Min.limits.max");

    client.setAcl("/config/shop", List.of(new Acl(Acl.ALL, new Identity("ip", "10.9.9.9"))));
    assertThat(applications.refusal(ensemble, "spring.config.import=optional:quorate:", NAME))
        .contains("/config/shop");
  }

  @Test
  void severalImports_areOfOneZxid_alsoAtTheStart() throws Exception {
    set(
        "shop.yml",
        "{spring.config.import: 'quorate:/config/shared/*', limits.min: 1}",
        "shared/limits.max",
        "1");
    AtomicBoolean writing = new AtomicBoolean(true);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 2; writing.get(); i++) {
                String document =
                    "{spring.config.import: 'quorate:/config/shared/*', limits.min: %d}"
                        .formatted(i);
                client
                    .multiAsync(
                        Op.set("/config/shop.yml", document.getBytes(UTF_8)),
                        Op.set("/config/shared/limits.max", ("" + i).getBytes(UTF_8)))
                    .join();
              }
            });
    try {
      start(REQUIRED);
    } finally {
      writing.set(false);
    }
    writer.join();

    assertThat(List.of(shop.getBean(Limits.class), limits())).allMatch(it -> it.min() == it.max());
  }

  @Test
  void applicationThatMayReadOnlyItsOwnValues_followsThem() throws Exception {
    set("shop.yml", "limits.max: 5", "pay.yml", "a: b");
    List<Acl> closed = List.of(new Acl(Acl.ALL, new Identity("ip", "10.9.9.9")));
    client.setAcl("/config/pay.yml", closed);
    client.setAcl("/config", closed);
    start(REQUIRED);

    client.set("/config/shop.yml", "limits.max: 6".getBytes(UTF_8));

    next(ConfigurationChanged.class);
    assertThat(limits().max()).isEqualTo(6);
    assertThat(shop.getBean(ConfigImport.class).accepted().lookup().snapshot.values())
        .containsOnlyKeys("/config/shop.yml");
  }

  @Test
  void importOfAMissingDocument_isRejected_untilTheDocumentExists() throws Exception {
    start(IMPORT, "logging.level.root=OFF");
    set("shop.yml", "spring.config.import: db.yml");
    next(ConfigurationRejected.class);

    set("db.yml", "limits.max: 6");

    next(ConfigurationChanged.class);
    assertThat(limits().max()).isEqualTo(6);
  }

  @Test
  void firstDocument_overridesTheLocalFile() throws Exception {
    start(IMPORT);
    set("shop.yml", "spring.main.banner-mode: log");
    next(ConfigurationChanged.class);
    assertThat(shop.getEnvironment().getProperty("spring.main.banner-mode")).isEqualTo("log");
  }

  @Test
  void centralDocument_importsOnlyListedLocations_alsoAtTheStart(@TempDir Path directory)
      throws Exception {
    String file = "file:" + Files.writeString(directory.resolve("a.yml"), "limits.max: 4");
    set("shop.yml", "spring.config.import: optional:" + file);

    assertThat(applications.refusal(ensemble, REQUIRED, NAME)).contains(file, "allowed-imports");

    start(REQUIRED, "quorate.config.allowed-imports=" + file);
    assertThat(limits().max()).isEqualTo(4);
  }

  @Test
  void centralValue_choosesNoImportOfALocalFile_alsoAtTheStart(@TempDir Path directory)
      throws Exception {
    Files.writeString(
        directory.resolve("application-default.yml"),
        "spring.config.import: optional:${extra:none.yml}");
    set("shop/extra", "http://127.0.0.1:1/a.yml");

    assertThat(
            applications.refusal(
                ensemble, REQUIRED, NAME, "spring.config.additional-location=" + directory + "/"))
        .contains("a local file imports optional:http://127.0.0.1:1/a.yml");
  }

  @Test
  void disabled_importsNothing() {
    start(IMPORT, "quorate.enabled=false", "limits.max=2");

    assertThat(limits().max()).isEqualTo(2);
  }
}
