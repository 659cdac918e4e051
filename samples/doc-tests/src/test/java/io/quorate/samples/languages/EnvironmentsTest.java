package io.quorate.samples.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.process.Installation;
import io.quorate.server.process.ServerProcesses;
import io.quorate.spring.Leadership;
import io.quorate.spring.Locked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Staging and production share one ensemble, and differ only in the path behind its servers.
 * Production holds a lock, leads an election, and has a value and an instance. Each kind of client
 * then uses the same names in staging.
 */
@Tag("programs")
class EnvironmentsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String VALUE = "/config/pay/limit";

  @TempDir private Path directory;

  /** Registers at the port 2. */
  @EnableAutoConfiguration
  public static class Pay {
    @Locked("/pay/lock")
    public void charge() {}
  }

  @Test
  void withoutLogins_nothingCrossesOver() throws Exception {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
      check(ensemble.connectString(), Quorate.on(ensemble.client("admin")), "", "");
    }
  }

  @Test
  void withLogins_nothingCrossesOver(@TempDir Path data) throws Exception {
    try (Installation secured =
        new Installation(data, Examples.JVM, "", id -> ServerProcesses.LOOPBACK)) {
      secured.addTenant("/production", "pay", "pay");
      secured.addTenant("/staging", "pay", "billing");

      check(
          secured.servers.connectString(),
          secured.admin,
          secured.files.resolve("pay").toString(),
          secured.files.resolve("billing").toString());
    }
  }

  private void check(String servers, Quorate admin, String productionTls, String stagingTls)
      throws Exception {
    String staging = servers + "/staging";
    admin.releases("/production/config").draft().put("pay/limit", "1".getBytes(UTF_8)).publish();
    admin.releases("/staging/config").draft().put("pay/limit", "2".getBytes(UTF_8)).publish();
    try (Quorate production = connect(servers + "/production", productionTls);
        Quorate java = connect(staging, stagingTls)) {
      production.lock("/pay/lock").acquire(TIMEOUT);
      production.leader("/pay/leader").start().await(TIMEOUT);
      production.register("pay", Instance.at("10.0.0.7", 1)).start().await(TIMEOUT);

      checkLibraries(staging, stagingTls);
      checkJava(java);
      checkSpringAndCommands(staging, stagingTls, java);

      assertThat(portsIn(production)).containsExactly(1);
      assertThat(production.requests("/pay/lock")).hasSize(1);
      assertThat(production.requests("/pay/leader")).hasSize(1);
    }
  }

  private static Quorate connect(String servers, String tls) {
    QuorateClientBuilder builder =
        QuorateClient.builder(servers)
            .sessionTimeout(Duration.ofSeconds(40))
            .requestTimeout(TIMEOUT);
    return Quorate.on((tls.isEmpty() ? builder : builder.tls(Path.of(tls))).build());
  }

  private static List<Integer> portsIn(Quorate environment) throws InterruptedException {
    environment.client().sync();
    try (Discovery pay = environment.discover("pay").passive().start()) {
      pay.await(TIMEOUT);
      return pay.instances().preferred().stream().map(Instance::port).toList();
    }
  }

  private void checkLibraries(String staging, String tls) throws Exception {
    Files.writeString(directory.resolve("shop.key"), Secrets.newKey().privateKey());
    try (Examples examples = new Examples(directory, staging)) {
      if (!tls.isEmpty()) {
        examples.set("QUORATE_TLS", tls);
      }
      Drivers all = Drivers.start(examples, "/pay");
      for (String name : List.of("threads", "node")) {
        Drivers one = all.only(name).run("connect 10");
        one.send("a hold /pay/lock").await("a granted").run("stop a").await("a ended");
        one.send("e elect /pay/leader .").await("e elected").run("stop e").await("e ended");
        one.send("c config " + VALUE).await("c is 2");
        one.send("d discover").await("d has 0").send("r register 2").await("d has 1");
        one.run("stop d").run("stop r").await("r ended");
      }
    }
  }

  private static void checkJava(Quorate staging) throws InterruptedException {
    staging.lock("/pay/lock").acquire(TIMEOUT).close();
    try (LeaderLatch leader = staging.leader("/pay/leader").start();
        Config<String> limit = staging.config(VALUE, Codec.TEXT).start()) {
      leader.await(TIMEOUT);
      limit.await(TIMEOUT);
      assertThat(limit.get()).isEqualTo("2");
    }
    assertThat(portsIn(staging)).isEmpty();
  }

  private static void checkSpringAndCommands(String staging, String tls, Quorate java)
      throws InterruptedException {
    try (ConfigurableApplicationContext spring =
        SpringApplication.run(
            Pay.class,
            "--quorate.connect=" + staging,
            "--quorate.tls=" + tls,
            "--quorate.session-timeout=40s",
            "--quorate.leader.path=/pay/leader",
            "--quorate.registration.port=2",
            "--quorate.registration.drain-time=0s",
            "--spring.application.name=pay",
            "--spring.config.import=quorate:",
            "--spring.main.web-application-type=none",
            "--spring.main.banner-mode=off")) {
      spring.getBean(Pay.class).charge();
      ServerProcesses.await("a term", () -> spring.getBean(Leadership.class).term().isPresent());
      assertThat(spring.getEnvironment().getProperty("limit")).isEqualTo("2");
      assertThat(portsIn(java)).containsExactly(2);

      String login = tls.isEmpty() ? "" : " --tls " + tls;
      assertThat(output(staging, "get " + VALUE + login)).startsWith("2");
      assertThat(output(staging, "service ls pay" + login))
          .contains(":2")
          .doesNotContain("10.0.0.7");
      assertThat(output(staging, "locks /pay" + login))
          .contains("/pay/leader")
          .doesNotContain("/pay/lock");
    }
  }

  private static String output(String servers, String line) {
    CommandRun run = CommandRun.of(servers, line.split(" ", -1));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }
}
