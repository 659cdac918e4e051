package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Goal: a setting or an annotation has its effect, or the application does not start. Method:
 * applications without a server.
 */
class SettingsTest {
  private static final String DISABLED = "quorate.enabled=false";
  private static final String ELECTION = "quorate.leader.path=/leaders/report";

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({
    QuorateAutoConfiguration.class,
    QuorateLockRegistryAutoConfiguration.class,
    Boot3HealthAutoConfiguration.class,
    AnnotationsAutoConfiguration.class
  })
  static class Shop {}

  private static ConfigurableApplicationContext start(Supplier<?> bean, String... properties) {
    return new SpringApplicationBuilder(Shop.class)
        .properties("spring.main.banner-mode=off", "logging.level.root=OFF")
        .properties(properties)
        .initializers(
            (GenericApplicationContext context) ->
                context.registerBean("bean", Object.class, bean::get))
        .run();
  }

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration(QuorateAutoConfiguration.class)
  static class OnlyTheClient {
    @Bean
    Unscheduled job() {
      return new Unscheduled();
    }
  }

  static class Unscheduled {
    @ScheduledJob(path = "/jobs/a")
    public void run() {}
  }

  @Test
  void applicationThatImportsOnlyTheClient_stillHasItsAnnotationsChecked() {
    SpringApplicationBuilder application =
        new SpringApplicationBuilder(OnlyTheClient.class)
            .properties("spring.main.banner-mode=off", "logging.level.root=OFF");

    assertThatThrownBy(application::run).hasStackTraceContaining("Set either period, or cron");
  }

  // --- properties ------------------------------------------------------------------------------

  @Test
  void serversInAList_areAllUsed() {
    try (ConfigurableApplicationContext application =
        start(Object::new, "quorate.connect[0]=127.0.0.1:1", "quorate.connect[1]=127.0.0.2:1")) {
      assertThat(application.getBean(QuorateProperties.class).connect())
          .containsExactly("127.0.0.1:1", "127.0.0.2:1");
    }
  }

  @Test
  void tlsAndTokenFile_reachTheClient(@TempDir Path directory) throws Exception {
    Path users = Files.writeString(directory.resolve("users"), Users.tokenLine("shop", "a token"));
    Path token = Files.writeString(directory.resolve("token"), "a token");
    try (EmbeddedEnsemble ensemble =
            EmbeddedEnsemble.builder()
                .servers(1)
                .tls(true)
                .setting("auth.users.file", users.toString())
                .start();
        ConfigurableApplicationContext application =
            start(
                Object::new,
                "quorate.connect=" + ensemble.connectString(),
                "quorate.tls=" + ensemble.certificate("CN=shop"),
                "quorate.token-file=" + token)) {
      assertThat(application.getBean(QuorateClient.class).whoAmI())
          .extracting(Object::toString)
          .contains("x509:CN=shop", "user:shop");
    }
  }

  @Test
  void pathBehindTheServers_isTheNamespace() throws Exception {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
        ConfigurableApplicationContext application =
            start(
                Object::new, "quorate.connect=%1$s,%1$s/app".formatted(ensemble.connectString()))) {
      application.getBean(QuorateClient.class).create("/a", null);

      assertThat(ensemble.client("root").exists("/app/a")).isPresent();
    }
  }

  @Test
  void emptyTlsSetting_doesNotSendALoginInPlainText() {
    assertThatThrownBy(
            () -> start(Object::new, "quorate.tls=", "quorate.credentials.password=a:b").close())
        .hasStackTraceContaining("quorate.tls is empty");
  }

  @Test
  void embeddedServer_withoutTheTestKit_failsTheStart() {
    assertThatThrownBy(() -> start(Object::new, "quorate.connect=embedded").close())
        .hasStackTraceContaining("needs io.quorate:quorate-test-kit");
  }

  @Test
  void unknownProperty_failsTheStart() {
    assertThatThrownBy(() -> start(Object::new, "quorate.conect=127.0.0.1:1"))
        .hasStackTraceContaining("quorate.conect");
  }

  @Test
  void disabled_leavesNoClientAndNothingThatNeedsOne() {
    try (ConfigurableApplicationContext application = start(Object::new, DISABLED, ELECTION)) {
      for (Class<?> type :
          new Class<?>[] {
            QuorateClient.class, Quorate.class, Leadership.class, LockRegistry.class
          }) {
        assertThat(application.getBeanNamesForType(type)).as(type.getName()).isEmpty();
      }
      assertThat(application.containsBean("quorateHealthIndicator")).isFalse();
    }
  }

  // --- @LeaderOnly -----------------------------------------------------------------------------

  interface Task {
    @LeaderOnly
    void run();
  }

  static class Counting implements Task {
    final AtomicInteger runs = new AtomicInteger();

    @Override
    public void run() {
      runs.incrementAndGet();
    }
  }

  static Stream<Supplier<Task>> tasks() {
    return Stream.of(
        Counting::new,
        () -> (Task) new ProxyFactory(new Counting()).getProxy(),
        () -> (Task) proxyOfTheClass(new Counting()));
  }

  private static Object proxyOfTheClass(Object target) {
    ProxyFactory factory = new ProxyFactory(target);
    factory.setProxyTargetClass(true);
    return factory.getProxy();
  }

  private static int runs(Task task) {
    return ((Counting) AopProxyUtils.getSingletonTarget(task)).runs.get();
  }

  @Test
  void disabled_neverLeads() {
    try (ConfigurableApplicationContext application = start(Counting::new, DISABLED)) {
      Task bean = (Task) application.getBean("bean");
      bean.run();
      assertThat(runs(bean)).isZero();
    }
  }

  @ParameterizedTest
  @MethodSource("tasks")
  void taskWithoutAnElection_failsTheStart(Supplier<Task> task) {
    assertThatThrownBy(() -> start(task)).hasStackTraceContaining("quorate.leader.path");
  }
}
