package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.TestKey;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.spring.config.ConfigurationChanged;
import io.quorate.spring.config.ConfigurationRejected;
import io.quorate.spring.internal.ProblemSource;
import io.quorate.spring.internal.SecretsPostProcessor;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.context.properties.ConfigurationPropertiesReportEndpoint;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.security.crypto.encrypt.Encryptors;

/** Goal: an application gets its secrets unchanged, and Spring's diagnostics do not show them. */
@Tag("slow")
class SpringSecretsTest extends EnsembleFixture {
  private static final String HOSTILE = "a\"'\n${user.home}\\${b}${";

  @RegisterExtension final Applications applications = new Applications();
  @TempDir Path directory;
  private TestKey key;

  @ConfigurationProperties("db")
  public record Database(String password, String url, List<String> tokens, int pool) {}

  @EnableConfigurationProperties(Database.class)
  record Beans(@Value("${db.password:}") String password, @Value("${db.port:0}") int port) {}

  @BeforeEach
  void createKey() throws IOException {
    key = TestKey.in(directory, "shop");
  }

  private Object[] with(String yaml, Object... more) throws IOException {
    Path file = Files.writeString(directory.resolve("shop.yml"), yaml);
    return Stream.concat(
            Stream.of(
                Beans.class,
                "quorate.secret-keys=" + key.file(),
                "spring.config.import=" + file.toUri()),
            Stream.of(more))
        .toArray();
  }

  /** ulisesbocchio/jasypt-spring-boot#26, #148 and #397. */
  @Test
  void secrets_arriveUnchanged_andStayOutOfTheActuator() throws Exception {
    String yaml =
        """
        db:
          password: %s
          url: x://${db.tokens[1]}@host
          tokens: [open, '{cipher}%s', '${missing:%s}']
          pool: jwe~overridden
        """
            .formatted(
                key.encrypt(HOSTILE),
                Encryptors.text("hunter-key", "deadbeef").encrypt("hunter2"),
                key.encrypt("hunter3"));
    ConfigurableApplicationContext application =
        applications.start(ensemble, with(yaml, "encrypt.key=hunter-key", "db.pool=4"));
    assertThat(application.getBean(Database.class))
        .isEqualTo(
            new Database(HOSTILE, "x://hunter2@host", List.of("open", "hunter2", "hunter3"), 4));
    assertThat(application.getBean(Beans.class).password()).isEqualTo(HOSTILE);
    assertThat(application.getEnvironment().getProperty("db.password")).isEqualTo(HOSTILE);
    assertThat(actuator(application))
        .contains("\"open\"", "shop.yml] - 2:13")
        .doesNotContain("hunter", "${b}");

    try (ConfigTree tree = application.getBean(Quorate.class).configTree(path).start()) {
      tree.update(Map.of("a", key.encrypt("s")));
      assertThat(tree.get("a")).contains("s");
    }
  }

  @Test
  void centralSecret_followsChanges_andIsInNoRejectionOrCopy() throws Exception {
    Config<String> document = Quorate.on(client("author")).config("/config/shop.yml", Codec.TEXT);
    document.set("db.password: " + key.encrypt("hunter1"));
    Path copy = directory.resolve("copy");
    ConfigurableApplicationContext application =
        applications.start(
            ensemble,
            Beans.class,
            "spring.config.import=quorate:/config/shop.yml",
            "quorate.secret-keys=" + key.file(),
            "quorate.local-copy=" + copy);
    Applications.Events events = application.getBean(Applications.Events.class);
    assertThat(application.getBean(Database.class).password()).isEqualTo("hunter1");
    document.set("db.password: " + key.encrypt("hunter#{2"));
    events.next(ConfigurationChanged.class);

    Map<String, String> reasons =
        Map.of(
            key.encrypt("hunter 3"),
            "******",
            "'{cipher}00'",
            "no key",
            TestKey.in(directory, "other").encrypt("4"),
            "another key");
    for (Map.Entry<String, String> each : reasons.entrySet()) {
      document.set("db.pool: " + each.getKey());
      String reason = events.next(ConfigurationRejected.class).reason();
      String health =
          application.getBean("quorateConfigReloader", ProblemSource.class).problem().orElseThrow();
      assertThat(reason + health).contains("db.pool", each.getValue()).doesNotContain("hunter");
    }
    assertThat(application.getEnvironment().getProperty("db.password")).isEqualTo("hunter#{2");
    assertThat(actuator(application)).contains("znode /").doesNotContain("hunter");
    try (Stream<Path> files = Files.list(copy)) {
      assertThat(files.filter(file -> file.getFileName().toString().startsWith("import")))
          .singleElement()
          .satisfies(file -> assertThat(file).content().contains("jwe~").doesNotContain("hunter"));
    }
  }

  private static String actuator(ConfigurableApplicationContext application) throws IOException {
    List<SanitizingFunction> sanitizers = List.of(application.getBean(SanitizingFunction.class));
    var beans = new ConfigurationPropertiesReportEndpoint(sanitizers, Show.ALWAYS);
    beans.setApplicationContext(application);
    var environment =
        new EnvironmentEndpoint(application.getEnvironment(), sanitizers, Show.ALWAYS);
    return new ObjectMapper()
        .writeValueAsString(
            List.of(
                beans.configurationPropertiesWithPrefix("db"),
                environment.environment("^(db|encrypt)"),
                environment.environmentEntry("db.url")));
  }

  @Test
  void valueThatCannotBeDecrypted_stopsTheStart() throws IOException {
    assertThat(applications.refusal(ensemble, "db.password=" + key.encrypt("s")))
        .contains("db.password", "no key");
    assertThat(applications.refusal(ensemble, "db.password={cipher}ab")).contains("db.password");
    assertThat(applications.refusal(ensemble, with(key.encrypt("a: b")))).contains("as a whole");
  }

  @ParameterizedTest
  @CsvSource({"%s, a#{1+1}${b}#{", "${missing:%s}, a}b${c", "%s, zq${xj"})
  void secretWithSpringsSyntax_arrivesUnchanged_andStaysHidden(String template, String secret)
      throws IOException {
    ConfigurableApplicationContext application =
        applications.start(
            ensemble, with("db.password: " + template.formatted(key.encrypt(secret))));
    assertThat(application.getBean(Database.class).password()).isEqualTo(secret);
    assertThat(application.getBean(Beans.class).password()).isEqualTo(secret);
    assertThat(actuator(application)).doesNotContain(secret.substring(0, 3));
  }

  @Configuration(proxyBeanMethods = false)
  @PropertySource("${more}")
  static class MoreProperties {}

  @Test
  void fileOfAPropertySourceAnnotation_isDecrypted() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("more.properties"), "db.password=" + key.encrypt("hunter2"));
    ConfigurableApplicationContext application =
        applications.start(ensemble, with("more: " + file.toUri(), MoreProperties.class));
    assertThat(application.getBean(Beans.class).password()).isEqualTo("hunter2");
    assertThat(actuator(application)).doesNotContain("hunter");
  }

  @ParameterizedTest
  @ValueSource(strings = {"db.pool", "db.port"})
  void failedStart_doesNotPrintTheSecret(String property) throws IOException {
    Path log = directory.resolve("log");
    PrintStream out = System.out;
    PrintStream err = System.err;
    try (PrintStream captured = new PrintStream(log.toFile(), UTF_8)) {
      System.setOut(captured);
      System.setErr(captured);
      assertThatThrownBy(
              () ->
                  applications.start(
                      ensemble,
                      with(property + ": " + key.encrypt("hunter 2"), "logging.level.root=WARN")))
          .isNotNull();
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
    assertThat(Files.readString(log))
        .contains(property, "NumberFormatException")
        .doesNotContain("hunter");
  }

  @Test
  void environmentVariable_isDecrypted() {
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(
            new SystemEnvironmentPropertySource(
                "systemEnvironment",
                Map.of(
                    "DB_PASSWORD",
                    key.encrypt("s"),
                    "QUORATE_SECRET_KEYS",
                    key.file().toString())));
    new SecretsPostProcessor.Boot4().postProcessEnvironment(environment, new SpringApplication());
    assertThat(Binder.get(environment).bind("db.password", String.class).get()).isEqualTo("s");
  }
}
