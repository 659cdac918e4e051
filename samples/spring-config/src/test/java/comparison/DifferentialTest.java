package comparison;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Recipients;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.Stages;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.QuorateAutoConfiguration;
import io.quorate.spring.config.ConfigImportAutoConfiguration;
import io.quorate.spring.config.ConfigurationChanged;
import io.quorate.spring.config.ConfigurationRejected;
import io.quorate.spring.config.Live;
import io.quorate.spring.internal.SecretMask;
import java.io.IOException;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jasypt.util.text.BasicTextEncryptor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.config.server.EnableConfigServer;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.springframework.util.Assert;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;

/** The same documents give the same application: as files, from Config Server, and from Quorate. */
@QuorateEnsemble(servers = 1)
class DifferentialTest {
  @TempDir Path directory;
  private EmbeddedEnsemble ensemble;
  private Releases releases;
  private String root;
  private int folders;

  @ConfigurationProperties
  record Values(Map<String, Object> p) {}

  @ConfigurationProperties("q")
  record Typed(List<String> list, int maxSize) {}

  /** Stands for a library that adds a format. */
  public static class TextLoader implements PropertySourceLoader {
    @Override
    public String[] getFileExtensions() {
      return new String[] {"txt"};
    }

    @Override
    public List<PropertySource<?>> load(String name, Resource file) throws IOException {
      String text = file.getContentAsString(UTF_8);

      return List.of(new MapPropertySource(name, Map.of("p.text", text)));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableEncryptableProperties
  @EnableConfigurationProperties({Values.class, Typed.class})
  @ImportAutoConfiguration({
    QuorateAutoConfiguration.class,
    ConfigImportAutoConfiguration.class,
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  static class Shop {
    final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    @Autowired Live<Values> values;
    @Autowired Live<Typed> typed;
    @Autowired Environment environment;

    @EventListener({
      EnvironmentChangeEvent.class,
      ConfigurationChanged.class,
      ConfigurationRejected.class
    })
    void hear(Object event) {
      events.add(event);
    }

    <T> T next(Class<T> type) throws InterruptedException {
      Object event = events.poll(30, TimeUnit.SECONDS);
      assertThat(event).isInstanceOf(type);
      return type.cast(event);
    }

    List<Object> view() {
      return List.of(
          values.get(), typed.get(), Binder.get(environment).bindOrCreate("", Values.class));
    }
  }

  /**
   * @param imports with @ in place of the folder or the root
   * @param before names and texts of the documents
   * @param expected a part of the values after the change
   */
  record Case(
      String name,
      String imports,
      Map<String, String> before,
      Map<String, String> after,
      String expected) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Case> cases() {
    return Stream.of(
        new Case(
            "cipher (Spring Cloud Commons #580 and #955)",
            "@/",
            Map.of("shop.properties", "p.a=%s\np.gone=%s".formatted(cipher("one"), cipher("x"))),
            Map.of(
                "shop.properties",
                "p.a=" + cipher("low"),
                "shop-prod.yml",
                "{p.a: '%s', q.list: [a, '%s']}".formatted(cipher("two"), cipher("b"))),
            "a=two"),
        new Case(
            "Jasypt (#267, #343 and #397)",
            "@/",
            Map.of("shop.yml", "p.a: " + jasypt("one")),
            Map.of("shop.yml", "p.b: ${p.a}\np.a: " + jasypt("two")),
            "b=two"),
        new Case(
            "profiles (Spring Cloud Alibaba #2450)",
            "@/",
            Map.of(
                "shop.yml",
                """
                spring.profiles: {include: eu, group.prod: db}
                ---
                {spring.config.activate.on-profile: 'db & !dev', p.a: db}
                ---
                {spring.config.activate.on-profile: dev, p.a: dev}
                ---
                {spring.config.activate.on-cloud-platform: heroku, p.a: heroku}
                """,
                "application-eu.yml",
                "p.region: eu"),
            Map.of(
                "shop.yml",
                "spring.profiles.include: us",
                "application-us.properties",
                "p.region=us\n#---\nspring.config.activate.on-profile=dev\np.region=dev"),
            "region=us"),
        new Case(
            "nested imports (Spring Boot #26858, Spring Cloud Config #1542)",
            "@/shop.yml",
            Map.of(
                "shop.yml",
                "spring.config.import: [sub/a.yml, b.yml]",
                "sub/a.yml",
                "p.a: a",
                "b.yml",
                "p.a: b",
                "b-prod.yml",
                "p.b: prod"),
            Map.of(
                "shop.yml",
                "spring.config.import: [b.yml, sub/a.yml]",
                "sub/a.yml",
                "{p.a: a, spring.config.import: ../c.txt}",
                "b.yml",
                "p.a: b",
                "c.txt",
                "c"),
            "a=a"),
        new Case(
            "several imports, lists (Spring Cloud Alibaba #3552)",
            "@/a.yml;@/plain[.yml],optional:@/later.yml",
            Map.of(
                "a.yml",
                "q: {list: [a, b, c], maxSize: 1}",
                "plain",
                "p: {local: central, empty: null}"),
            Map.of(
                "a.yml",
                "q: {list: [a, b, c], maxSize: 1}",
                "plain",
                "",
                "later.yml",
                "q: {list: [a], max-size: 2}"),
            "list=[a], maxSize=2"),
        new Case(
            "an element moves to the list that overrides",
            "@/",
            Map.of("shop.yml", "q.list: [a, b]", "shop-prod.yml", "q.list: [a]"),
            Map.of("shop.yml", "q.list: [a]", "shop-prod.yml", "q.list: [a, b]"),
            "list=[a, b]"),
        new Case(
            "encodings and formats",
            "@/",
            Map.of(
                "shop.yml",
                "\uFEFFp.a: Zürich\r\np.b: 010",
                "shop.properties",
                // Spring Boot would garble UTF-8 in the local file, unlike in the central one.
                "p.c=Z\\u00fcrich \\u6771"),
            Map.of(
                "shop.yaml",
                "p: {a: &city 東京, b: *city, c: yaml}",
                "shop.yml",
                "p.c: yml",
                "shop.xml",
                "<!DOCTYPE properties SYSTEM"
                    + " \"http://java.sun.com/dtd/properties.dtd\"><properties><entry"
                    + " key=\"p.c\">xml</entry></properties>"),
            "b=東京"));
  }

  private static String cipher(String text) {
    return "{cipher}" + new EncryptorFactory().create("cloud").encrypt(text);
  }

  private static String jasypt(String text) {
    BasicTextEncryptor encryptor = new BasicTextEncryptor();
    encryptor.setPassword("jasypt");
    return "ENC(" + encryptor.encrypt(text) + ")";
  }

  @BeforeEach
  void connect(EmbeddedEnsemble servers, QuorateClient client) {
    ensemble = servers;
    root = "/" + directory.getFileName() + "/config";
    releases = Quorate.on(client).releases(root);
  }

  private void publish(Map<String, String> documents) throws Exception {
    draft(documents).publish();
  }

  private void awaitReport() {
    ensemble.await("the report", () -> !releases.readersAsync().join().isEmpty());
  }

  private Rollout firstStage(Map<String, String> documents) throws Exception {
    return draft(documents)
        .rollout()
        .withoutEvidence("shop", "p.a", "p.text", "p.local", "p.empty")
        .withoutEvidence(documents.keySet().toArray(String[]::new))
        .deadline(Duration.ofSeconds(30))
        .stages(Stages.parse("1"))
        .start();
  }

  private Draft draft(Map<String, String> documents) throws Exception {
    Draft draft = releases.draft();
    for (String key : releases.values().keySet()) {
      if (!documents.containsKey(key)) {
        draft = draft.delete(key);
      }
    }
    for (String key : documents.keySet()) {
      draft = draft.put(key, documents.get(key).getBytes(UTF_8));
    }
    return draft;
  }

  private String write(Map<String, String> documents) throws IOException {
    Path folder = directory.resolve("files" + folders++);
    for (String key : documents.keySet()) {
      Files.createDirectories(folder.resolve(key).getParent());
      Files.writeString(folder.resolve(key), documents.get(key));
    }
    return "file:" + folder;
  }

  private ConfigurableApplicationContext start(String imports, String profiles) {
    return SpringApplication.run(
        Shop.class,
        "--spring.config.import=" + imports,
        "--spring.config.name=application,shop",
        "--spring.profiles.active=" + profiles,
        "--quorate.enabled=" + imports.contains("quorate:"),
        "--quorate.connect=" + ensemble.connectString());
  }

  private List<Object> view(String imports, String profiles) {
    try (var application = start(imports, profiles)) {
      return application.getBean(Shop.class).view();
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void centralEqualsLocal_atTheStart_andAfterAChange(Case it) throws Exception {
    List<Object> before = view(it.imports().replace("@", write(it.before())), "prod");
    List<Object> after = view(it.imports().replace("@", write(it.after())), "prod");
    publish(it.before());
    try (var application = start(it.imports().replace("@", "quorate:" + root), "prod")) {
      Shop shop = application.getBean(Shop.class);
      assertThat(shop.view()).isEqualTo(before).isNotEqualTo(after);

      awaitReport();
      Rollout rollout = firstStage(it.after());
      shop.next(EnvironmentChangeEvent.class);
      shop.next(ConfigurationChanged.class);
      assertThat(shop.view()).as("the candidate").isEqualTo(after);
      rollout.abort();
      shop.next(EnvironmentChangeEvent.class);
      shop.next(ConfigurationChanged.class);
      assertThat(shop.view()).isEqualTo(before);

      publish(it.after());
      shop.next(EnvironmentChangeEvent.class);
      shop.next(ConfigurationChanged.class);
      assertThat(shop.view()).isEqualTo(after).asString().contains(it.expected());

      publish(it.before());
      shop.next(EnvironmentChangeEvent.class);
      assertThat(shop.view()).isEqualTo(before);
    }
  }

  @Test
  void documentThatFailsLocally_isRejected_andLeavesNoTrace() throws Exception {
    List<String> faults =
        List.of("spring.profiles: dev", "p.b: '{cipher}00'", "p.b: ENC(00)", "q.max-size: many");
    Function<String, Map<String, String>> with =
        fault ->
            Map.of(
                "shop.yml",
                "{spring.config.import: a.txt, logging.level.shop: debug, %s}".formatted(fault),
                "a.txt",
                "rejected");
    for (String fault : faults) {
      String files = write(with.apply(fault));
      assertThatRuntimeException().as(fault).isThrownBy(() -> view(files + "/", "prod"));
    }
    publish(
        Map.of(
            "shop.yml",
            "{spring.config.import: a.txt, logging.level.shop: warn, p.a: '%s'}"
                .formatted(cipher("one")),
            "a.txt",
            "valid"));
    try (var application = start("quorate:" + root, "prod")) {
      Shop shop = application.getBean(Shop.class);
      List<Object> before = shop.view();
      for (String fault : faults) {
        publish(with.apply(fault));

        shop.next(ConfigurationRejected.class);
        assertThat(shop.view()).isEqualTo(before);

        assertThat(LoggerFactory.getLogger("shop").isDebugEnabled()).isFalse();
      }
      application.getBean(ContextRefresher.class).refresh();
      assertThat(shop.view()).isEqualTo(before);
    }
    publish(with.apply(faults.get(0)));
    assertThatRuntimeException()
        .isThrownBy(() -> view("quorate:" + root, "prod"))
        .withMessageContaining("spring.profiles");
  }

  @RefreshScope
  static class Pool {
    private final int size;

    Pool(@Value("${size}") int size) {

      this.size = size;
    }

    int size() {
      return size;
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Probed {
    /** The package of a reactive indicator differs in Spring Boot 3 and 4. */
    @Bean
    static BeanFactoryPostProcessor cacheIndicator(Environment environment) throws Exception {
      String name =
          SpringBootVersion.getVersion().startsWith("3.") ? "actuate.health" : "health.contributor";
      Class<?> type =
          Class.forName("org.springframework.boot." + name + ".ReactiveHealthIndicator");
      Mono<?> health =
          Mono.fromRunnable(
              () -> Assert.state(!"2".equals(environment.getProperty("size")), "full"));
      Object indicator =
          MethodHandleProxies.asInterfaceInstance(type, MethodHandles.constant(Mono.class, health));
      return beans -> beans.registerSingleton("cache", indicator);
    }

    @Autowired ApplicationContext context;
    @Autowired Environment environment;

    @EventListener(ConfigurationChanged.class)
    void changed() {
      boolean works = !"1".equals(environment.getProperty("size"));
      AvailabilityChangeEvent.publish(
          context, works ? LivenessState.CORRECT : LivenessState.BROKEN);
    }
  }

  @Test
  void worseHealth_endsARollout_andItsRollbackRefreshesTheBeans() throws Exception {
    publish(Map.of("shop.yml", "size: 5"));
    try (var application =
        new SpringApplication(Probed.class, Pool.class)
            .run(
                "--spring.config.import=quorate:" + root,
                "--management.endpoint.health.probes.enabled=true",
                "--quorate.connect=" + ensemble.connectString())) {
      awaitReport();

      assertThat(firstStage(Map.of("shop.yml", "size: 1")).await().reason())
          .contains("livenessState: DOWN");
      assertThat(firstStage(Map.of("shop.yml", "size: 2")).await().reason())
          .contains("cache: threw IllegalStateException");
      ensemble.await("the old pool", () -> application.getBean(Pool.class).size() == 5);
    }
  }

  /** Spring Cloud Config #1567: a refresh brought the ciphertext back. */
  @Test
  void secret_staysDecrypted_andMasked_besideJasyptAndSpringCloud() throws Exception {
    Secrets.NewKey key = Secrets.newKey();
    Path file = Files.writeString(directory.resolve("key"), key.privateKey());
    Recipients readers =
        Recipients.read(Files.writeString(directory.resolve("pub"), key.publicKey()));
    Function<String, Map<String, String>> with =
        secret -> Map.of("shop.yml", "p.a: " + readers.encrypt(secret));
    publish(with.apply("first"));
    try (var application =
        SpringApplication.run(
            Shop.class,
            "--spring.config.import=quorate:" + root,
            "--quorate.secret-keys=" + file,
            "--quorate.connect=" + ensemble.connectString())) {
      publish(with.apply("${p.local}"));
      application.getBean(Shop.class).next(EnvironmentChangeEvent.class);
      application.getBean(Shop.class).next(ConfigurationChanged.class);
      application.getBean(ContextRefresher.class).refresh();

      assertThat(application.getEnvironment().getProperty("p.a")).isEqualTo("${p.local}");
      assertThat(application.getBean(SecretMask.class).apply("first")).isEqualTo("******");
    }
  }

  @Test
  void orderOfAMap_andPlaceholderBesideARandomValue_followAChange() throws Exception {
    String random = "q.list: ${zone},${random.uuid}\n";
    publish(Map.of("shop.yml", random + "zone: eu\np: {a: 1, b: 2}"));
    try (var application = start("quorate:" + root, "prod")) {
      Shop shop = application.getBean(Shop.class);
      publish(Map.of("shop.yml", random + "zone: us\np: {a: 1, b: 2}"));
      shop.next(EnvironmentChangeEvent.class);
      shop.next(ConfigurationChanged.class);
      List<String> list = shop.typed.get().list();

      publish(Map.of("shop.yml", random + "zone: us\np: {b: 2, a: 1}"));
      shop.next(EnvironmentChangeEvent.class);
      assertThat(shop.values.get().p().keySet()).containsSubsequence("b", "a");
      assertThat(shop.typed.get().list()).startsWith("us").isEqualTo(list);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"application.yml", "bootstrap.yml"})
  void bootstrapContext_followsChanges_butNoRejectedOne(String file) throws Exception {
    publish(Map.of("shop.yml", "p.a: '%s'".formatted(cipher("one"))));
    String folder = write(Map.of(file, "spring.config.import: quorate:" + root)) + "/";
    try (var application =
        SpringApplication.run(
            Shop.class,
            "--spring.cloud.bootstrap.enabled=true",
            "--spring.cloud.config.enabled=false",
            "--spring.application.name=shop",
            "--encrypt.key=cloud",
            "--spring.config.additional-location=" + folder,
            "--quorate.connect=" + ensemble.connectString())) {
      Shop shop = application.getBean(Shop.class);
      assertThat(shop.values.get().p()).containsEntry("a", "one");
      publish(Map.of("shop.yml", "p.a: '%s'".formatted(cipher("two"))));
      shop.next(EnvironmentChangeEvent.class);
      shop.next(ConfigurationChanged.class);
      assertThat(shop.values.get().p()).containsEntry("a", "two");

      publish(Map.of("shop.yml", "{p.a: three, q.max-size: many}"));
      shop.next(ConfigurationRejected.class);
      application.getBean(ContextRefresher.class).refresh();
      assertThat(shop.environment.getProperty("p.a")).isEqualTo("two");
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({QuorateAutoConfiguration.class, ConfigImportAutoConfiguration.class})
  static class Child {}

  @Configuration(proxyBeanMethods = false)
  @org.springframework.context.annotation.PropertySource("${more}/more.properties")
  static class MoreProperties {}

  /** Spring Cloud neither decrypts nor refuses such a file. */
  @Test
  void damagedSecretInAPropertySourceFile_preventsTheStart() throws IOException {
    String more = "--more=" + write(Map.of("more.properties", "p.a={cipher}00"));
    var application = new SpringApplication(Shop.class, MoreProperties.class);
    assertThatThrownBy(
            () -> application.run(more, "--quorate.connect=" + ensemble.connectString()).close())
        .hasStackTraceContaining("The property p.a of");
  }

  @Test
  void childContext_takesNoChangeAwayFromItsParent() throws Exception {
    publish(Map.of("shop.yml", "p.a: 0"));
    try (var parent = start("quorate:" + root, "prod");
        var child = new SpringApplicationBuilder(Child.class).parent(parent).run()) {
      Shop shop = parent.getBean(Shop.class);
      for (int i = 1; i <= 5; i++) {
        publish(Map.of("shop.yml", "p.a: " + i));
        shop.next(EnvironmentChangeEvent.class);
        shop.next(ConfigurationChanged.class);
        assertThat(shop.values.get().p()).containsEntry("a", i);
      }
    }
  }

  @Test
  void loggingIsCentral_andTheActuatorNamesTheZnode() throws Exception {
    Path log = directory.resolve("shop.log");
    String document = "logging.file.name: " + log;
    publish(Map.of("shop.yml", document));
    try (var application = start("quorate:" + root, "prod")) {
      publish(Map.of("shop.yml", document, "shop/p/a", "b"));
      application.getBean(Shop.class).next(EnvironmentChangeEvent.class);

      assertThat(log).exists();
      var endpoint = new EnvironmentEndpoint(application.getEnvironment(), List.of(), Show.ALWAYS);
      assertThat(
              endpoint.environment(null).getPropertySources().stream()
                  .flatMap(source -> source.getProperties().values().stream())
                  .map(value -> value.getOrigin()))
          .contains("znode " + root + "/shop.yml - 1:20", "znode " + root + "/shop/p/a");
    } finally {
      System.clearProperty("LOG_FILE");
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableConfigServer
  static class ConfigServer {}

  /** The file of a local profile competes with each central document for one key. */
  private Map<String, Object> besideLocalFiles(String location, int documents) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < documents; i++) {
      text.append("p.k%1$dx%1$d: local\n".formatted(i));
    }
    String folder =
        write(
            Map.of(
                "application.yml",
                "spring.config.import: " + location,
                "application-prod.yml",
                text.toString()));
    try (var application =
        SpringApplication.run(
            Shop.class,
            "--spring.config.additional-location=" + folder + "/",
            "--spring.application.name=shop",
            "--spring.profiles.active=prod,eu",
            "--spring.cloud.config.enabled=" + location.startsWith("configserver:"),
            "--quorate.enabled=" + location.startsWith("quorate:"),
            "--quorate.connect=" + ensemble.connectString())) {
      Map<String, Object> values = new HashMap<>(application.getBean(Shop.class).values.get().p());
      values.keySet().removeIf(key -> !text.toString().contains(key + ":"));
      return values;
    }
  }

  /** Each pair of documents shares one key, so equal values prove an equal order. */
  @Test
  void order_isThatOfConfigServer() throws Exception {
    List<String> names =
        List.of(
            "application.yml",
            "application.properties",
            "shop.yaml",
            "shop.yml",
            "shop.properties",
            "application-prod.yml",
            "shop-prod.yml",
            "application-eu.yml",
            "shop-eu.properties",
            "shop-default.yml",
            "pay.yml",
            "shop-admin.yml",
            "application.yml#prod",
            "shop.yml#eu");
    Map<String, String> documents = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      String[] name = names.get(i).split("#");
      StringBuilder text =
          new StringBuilder(
              name.length == 1 ? "" : "---\nspring.config.activate.on-profile: " + name[1] + "\n");
      for (int j = 0; j < names.size(); j++) {
        text.append("p.k%dx%d: %s\n".formatted(Math.min(i, j), Math.max(i, j), names.get(i)));
      }
      documents.merge(name[0], text.toString(), String::concat);
    }
    publish(documents);
    try (var server =
        SpringApplication.run(
            ConfigServer.class,
            "--server.port=0",
            "--quorate.enabled=false",
            "--spring.main.web-application-type=servlet",
            "--spring.profiles.active=native",
            "--spring.cloud.config.server.native.search-locations=" + write(documents))) {
      String url = "http://127.0.0.1:" + server.getEnvironment().getProperty("local.server.port");
      for (String profiles : List.of("default", "prod,eu", "eu,prod")) {
        Map<String, Object> expected = new HashMap<>(Map.of("local", "file"));
        RestClient.create()
            .get()
            .uri(url + "/shop/" + profiles)
            .retrieve()
            .body(org.springframework.cloud.config.environment.Environment.class)
            .getPropertySources()
            .forEach(
                source ->
                    source
                        .getSource()
                        .forEach(
                            (key, value) -> {
                              if (key.toString().startsWith("p.")) {
                                expected.putIfAbsent(key.toString().substring(2), value);
                              }
                            }));

        assertThat(((Values) view("quorate:" + root, profiles).get(0)).p())
            .as(profiles)
            .hasSizeGreaterThan(50)
            .containsExactlyInAnyOrderEntriesOf(expected);
      }
      assertThat(besideLocalFiles("quorate:" + root, names.size()))
          .containsExactlyInAnyOrderEntriesOf(
              besideLocalFiles("configserver:" + url, names.size()));
    }
  }
}
