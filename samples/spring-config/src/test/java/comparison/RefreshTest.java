package comparison;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.QuorateAutoConfiguration;
import io.quorate.spring.config.ConfigImportAutoConfiguration;
import io.quorate.spring.config.ConfigurationChanged;
import io.quorate.spring.config.ConfigurationRejected;
import jakarta.annotation.PostConstruct;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.util.Assert;

/** A change does to each kind of bean what Config Server and {@code /actuator/refresh} do. */
@QuorateEnsemble(servers = 1)
class RefreshTest {
  private static final String FIRST =
      "{plain: {size: 1, hosts: [a, b]}, frozen.size: 1, scoped.size: 1, library.size: 1, size: 1}";

  /** The third one breaks the constructor of a bean (Spring Cloud Commons #648). */
  private static final List<String> CHANGES =
      List.of(
          "{plain: {size: 2, hosts: [c]}, frozen.size: 2, scoped.size: 2, library.size: 2, size: 2,"
              + " feature: true}",
          "{frozen.size: 2, size: 3}",
          "{frozen.size: 2, size: 0}",
          FIRST);

  @TempDir Path directory;
  private EmbeddedEnsemble ensemble;
  private Releases releases;

  public static class Sized {
    final List<String> hosts = new ArrayList<>();
    private int size = 9;
    private String url;
    private int starts;

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      this.size = size;
    }

    public List<String> getHosts() {
      return hosts;
    }

    void use(String byCode) {
      url = byCode;
    }

    @PostConstruct
    void start() {
      starts++;
    }

    @Override
    public String toString() {
      return Arrays.asList(size, hosts, url, starts).toString();
    }
  }

  @ConfigurationProperties("plain")
  public static class Plain extends Sized {}

  @ConfigurationProperties("frozen")
  record Frozen(int size) {}

  static class Pool {
    private final int size;

    Pool(int size) {
      Assert.isTrue(size > 0, "the pool is empty");
      this.size = size;
    }

    @Override
    public String toString() {
      return "pool of " + size;
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableConfigurationProperties({Plain.class, Frozen.class})
  @ImportAutoConfiguration({
    QuorateAutoConfiguration.class,
    ConfigImportAutoConfiguration.class,
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  static class Shop {
    final BlockingQueue<Object> changes = new LinkedBlockingQueue<>();
    final List<Object> refreshes = new CopyOnWriteArrayList<>();
    private final int copied;

    @Autowired ConfigurableApplicationContext beans;

    @Value("${size}")
    int injected;

    /** It copies a value as Resilience4j does, and sets one as springdoc does. */
    Shop(Plain plain) {
      copied = plain.getSize();
      plain.use("set by code");
    }

    @Bean
    @RefreshScope
    Pool pool(@Value("${size}") int size) {
      return new Pool(size);
    }

    @Bean
    @RefreshScope
    @ConfigurationProperties("scoped")
    Sized scoped() {
      return new Sized();
    }

    @Bean
    @ConfigurationProperties("library")
    Sized library() {
      Sized library = new Sized();
      library.setSize(7);
      return library;
    }

    @Bean
    @ConditionalOnProperty("feature")
    String feature() {
      return "";
    }

    @EventListener({ConfigurationChanged.class, ConfigurationRejected.class})
    void changed(Object event) {
      changes.add(event);
    }

    @EventListener({EnvironmentChangeEvent.class, RefreshScopeRefreshedEvent.class})
    void refreshed(Object event) {
      refreshes.add(
          event instanceof EnvironmentChangeEvent change
              ? new TreeSet<>(change.getKeys())
              : "scope");
    }

    Map<String, Object> view() {
      Map<String, Object> view = new TreeMap<>();
      for (String name : List.of("pool", "scoped", "library")) {
        try {
          view.put(name, beans.getBean(name).toString());
        } catch (RuntimeException e) {
          view.put(name, e.getClass());
        }
      }
      view.put("plain", beans.getBean(Plain.class).getClass() + " " + beans.getBean(Plain.class));
      view.put("frozen", beans.getBean(Frozen.class));
      view.put("copied", copied);
      view.put("injected", injected);
      view.put("feature", beans.containsBean("feature"));
      view.put("environment", beans.getEnvironment().getProperty("size"));
      view.put("events", List.copyOf(refreshes));
      return view;
    }

    Object nextChange() throws InterruptedException {
      return changes.poll(30, TimeUnit.SECONDS);
    }
  }

  @BeforeEach
  void connect(EmbeddedEnsemble servers, QuorateClient client) throws Exception {
    ensemble = servers;
    releases = Quorate.on(client).releases("/" + directory.getFileName() + "/config");
    store(FIRST);
  }

  private void store(String document) throws Exception {
    Files.writeString(directory.resolve("shop.yml"), document);
    releases.draft().put("shop.yml", document.getBytes(UTF_8)).publish();
  }

  private ConfigurableApplicationContext start(String location, String setting) {
    return SpringApplication.run(
        Shop.class,
        "--spring.config.import=" + location,
        "--spring.cloud.config.enabled=" + location.startsWith("configserver:"),
        "--quorate.enabled=" + location.startsWith("quorate:"),
        "--quorate.connect=" + ensemble.connectString(),
        "--" + setting);
  }

  @Test
  void eachKindOfBean_behavesAsWithConfigServer_butABadValueIsRefused() throws Exception {
    try (var server =
            SpringApplication.run(
                DifferentialTest.ConfigServer.class,
                "--server.port=0",
                "--quorate.enabled=false",
                "--spring.main.web-application-type=servlet",
                "--spring.profiles.active=native",
                "--spring.cloud.config.server.native.search-locations=file:" + directory);
        var reference =
            start(
                "configserver:http://127.0.0.1:"
                    + server.getEnvironment().getProperty("local.server.port"),
                "a=b");
        var local = start("file:" + directory + "/shop.yml", "a=b");
        var application = start("quorate:" + releases.root(), "a=b")) {
      Shop shop = application.getBean(Shop.class);
      Shop expected = reference.getBean(Shop.class);
      assertThat(shop.view())
          .isEqualTo(expected.view())
          .isEqualTo(local.getBean(Shop.class).view());

      for (String document : CHANGES) {
        Map<String, Object> before = shop.view();
        store(document);
        reference.getBean(ContextRefresher.class).refresh();

        assertThat(shop.nextChange()).isInstanceOf(ConfigurationChanged.class);
        assertThat(shop.view()).as(document).isEqualTo(expected.view()).isNotEqualTo(before);
      }

      Map<String, Object> before = shop.view();
      store("{plain.size: many, size: 4}");
      assertThat(shop.nextChange()).isInstanceOf(ConfigurationRejected.class);
      assertThat(shop.view()).isEqualTo(before);
      assertThat(catchThrowable(reference.getBean(ContextRefresher.class)::refresh)).isNotNull();
    }
  }

  @Test
  void withoutTheRefresh_onlyTheEnvironmentChanges() throws Exception {
    try (var application = start("quorate:" + releases.root(), "quorate.config.refresh=false")) {
      Shop shop = application.getBean(Shop.class);
      Map<String, Object> expected = shop.view();
      expected.put("environment", "2");

      store(CHANGES.get(0));

      assertThat(shop.nextChange()).isInstanceOf(ConfigurationChanged.class);
      assertThat(shop.view()).isEqualTo(expected);
    }
  }

  @Test
  void refreshedKey_isUnproven() throws Exception {
    try (var application = start("quorate:" + releases.root(), "a=b")) {
      ensemble.await("the report", () -> !releases.readersAsync().join().isEmpty());

      RolloutStatus status =
          releases
              .draft()
              .put("shop/plain.size", "5".getBytes(UTF_8))
              .rollout()
              .deadline(Duration.ofSeconds(30))
              .start()
              .await();

      assertThat(application.getBean(Plain.class).getSize()).isEqualTo(5);
      assertThat(status.unprovenKeys()).containsExactly("plain.size");
    }
  }
}
